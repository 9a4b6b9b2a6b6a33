import { realpathSync } from 'node:fs'
import { posix } from 'node:path'
import type { Plugin } from 'vite'
import type { VitestPluginContext } from 'vitest/node'
import { readText } from '../../../base/cli/files/read-text.ts'
import { relativePath } from '../../../base/cli/platform.ts'
import { GUARD_VERSION, isGuarded } from '../../../sim/diagnose/guarded-sources.ts'

/**
 * Compiles loop guards into a part's sources. Vitest caches the result.
 *
 * @param part the folder's name in reports.
 * @param overrides text to use instead of what is on disk, by path.
 */
export function guardPlugin(
  folder: string,
  part: string,
  overrides: ReadonlyMap<string, string> = new Map(),
  needsGuards = isGuarded,
): Plugin {
  const realFolder = realpathSync(folder)
  const fileOf = (id: string) => relativePath(realFolder, id)
  return {
    name: 'guard',
    enforce: 'pre',
    async load(id) {
      if (!needsGuards(fileOf(id))) return overrides.get(id) ?? null
      const { instrument } = await import('../../../sim/diagnose/instrument.ts')
      const text = overrides.get(id) ?? readText(id)
      return instrument(text, posix.join(part, fileOf(id)))
    },
    configureVitest({ experimental_defineCacheKeyGenerator }: VitestPluginContext) {
      experimental_defineCacheKeyGenerator(({ id }) => {
        // The cache's key comes from the file on disk.
        if (overrides.has(id)) return false
        return needsGuards(fileOf(id)) ? GUARD_VERSION : null
      })
    },
  }
}
