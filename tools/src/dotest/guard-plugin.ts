import { readFileSync, realpathSync } from 'node:fs'
import { relative, sep } from 'node:path'
import type { Plugin } from 'vite'
import type { VitestPluginContext } from 'vitest/node'
import { GUARD_VERSION, isGuarded } from '../diagnose/guarded-sources.ts'

/** Compiles loop guards into a part's sources. Vitest caches the result. */
export function guardPlugin(folder: string, part: string): Plugin {
  const realFolder = realpathSync(folder)
  const fileOf = (id: string) => relative(realFolder, id).replaceAll(sep, '/')
  return {
    name: 'guard',
    enforce: 'pre',
    async load(id) {
      if (!isGuarded(fileOf(id))) return null
      const { instrument } = await import('../diagnose/instrument.ts')
      return instrument(readFileSync(id, 'utf8'), `${part}/${fileOf(id)}`)
    },
    configureVitest({ experimental_defineCacheKeyGenerator }: VitestPluginContext) {
      experimental_defineCacheKeyGenerator(({ id }) =>
        isGuarded(fileOf(id)) ? GUARD_VERSION : null,
      )
    },
  }
}
