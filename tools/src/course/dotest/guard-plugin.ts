import { readFileSync, realpathSync } from 'node:fs'
import type { Plugin } from 'vite'
import type { VitestPluginContext } from 'vitest/node'
import { relativePath } from '../../base/cli/platform.ts'
import { GUARD_VERSION, isGuarded } from '../../sim/diagnose/guarded-sources.ts'

/**
 * Compiles loop guards into a part's sources. Vitest caches the result.
 *
 * @param overrides text to use instead of what is on disk, by path.
 */
export function guardPlugin(
  folder: string,
  part: string,
  overrides: ReadonlyMap<string, string> = new Map(),
): Plugin {
  const realFolder = realpathSync(folder)
  const fileOf = (id: string) => relativePath(realFolder, id)
  return {
    name: 'guard',
    enforce: 'pre',
    async load(id) {
      if (!isGuarded(fileOf(id))) return overrides.get(id) ?? null
      const { instrument } = await import('../../sim/diagnose/instrument.ts')
      const text = overrides.get(id) ?? readFileSync(id, 'utf8')
      return instrument(text, `${part}/${fileOf(id)}`)
    },
    configureVitest({ experimental_defineCacheKeyGenerator }: VitestPluginContext) {
      experimental_defineCacheKeyGenerator(({ id }) => {
        // The cache's key comes from the file on disk.
        if (overrides.has(id)) return false
        return isGuarded(fileOf(id)) ? GUARD_VERSION : null
      })
    },
  }
}
