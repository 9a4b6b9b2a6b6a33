import { readdirSync, readFileSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import type { Plugin } from 'vite'
import type { VitestPluginContext } from 'vitest/node'
import { relativePath } from '../../../base/cli/platform.ts'
import { ROOT } from '../../../base/cli/root.ts'
import { GUARD_VERSION } from '../../../sim/diagnose/guarded-sources.ts'

/** Whether test files get markers now. They do only while a test log is being written. */
export function marksSteps(): boolean {
  return Boolean(process.env.RAFT_LOG)
}

/** Compiles the markers of `mark-steps.ts` into test files. Vitest caches the result. */
export function stepsPlugin(): Plugin {
  const isMarked = (id: string) => marksSteps() && id.endsWith('.test.ts')
  let partFolder = ''
  return {
    name: 'steps',
    enforce: 'pre',
    configResolved({ root }) {
      partFolder = root
    },
    async transform(text, id) {
      if (!isMarked(id)) return null
      const { markSteps } = await import('./mark-steps.ts')
      return markSteps(text, displayPath(id, partFolder))
    },
    configureVitest({ experimental_defineCacheKeyGenerator }: VitestPluginContext) {
      experimental_defineCacheKeyGenerator(({ id }) => (isMarked(id) ? version() : null))
    },
  }
}

/** The site's examples run in a copy of the repository. */
function displayPath(file: string, partFolder: string): string {
  const path = relativePath(ROOT, file)
  const isOutside = path.startsWith('..') || isAbsolute(path)
  return isOutside ? relativePath(join(partFolder, '..'), file) : path
}

/** Changes whenever the code that adds the markers does. The guards use the same parser. */
function version(): string {
  const files = readdirSync(import.meta.dirname).filter((name) => name.endsWith('.ts'))
  const texts = files.map((name) =>
    readFileSync(join(import.meta.dirname, name), 'utf8'),
  )
  return [GUARD_VERSION, ...texts].join()
}
