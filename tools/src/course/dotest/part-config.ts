/** What Vitest uses inside a part, an exercise, a puzzle or a part that was copied out. */
import { basename, join } from 'node:path'
import type { ViteUserConfig } from 'vitest/config'
import { relativePath } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { workerCount } from '../../base/cli/workers.ts'
import { listScenarios } from './editor/list-scenarios.ts'
import { guardPlugin } from './vitest/guard-plugin.ts'
import { skipsSlowTests } from './vitest/quick-run.ts'
import { ATTEMPT_SETUP_FILE, preparePart } from './vitest/tests.ts'

/** Runs the tests as dotest.sh does, with its guards against infinite loops. */
export function partConfig(folder: string, maxWorkers = workerCount()): ViteUserConfig {
  const path = relativePath(ROOT, folder)
  const name = path.startsWith('..') ? basename(folder) : path
  const { config: _, ...options } = preparePart(ROOT, path)
  if (process.env.RAFT_TESTS === 'quick') process.env.RAFT_SEEDS ||= '2'
  return {
    plugins: [guardPlugin(folder, name), listScenarios()],
    test: {
      ...options,
      name,
      maxWorkers,
      // Outside the repository, Vitest would find another lockfile and wipe the shared cache.
      experimental: { fsModuleCache: false },
      setupFiles: [ATTEMPT_SETUP_FILE, join(import.meta.dirname, 'vitest/setup.ts')],
      tags: [{ name: 'slow' }, { name: 'exhaustive' }, { name: 'real-time' }],
      ...(skipsSlowTests(folder) && { tagsFilter: ['!slow'] }),
    },
  }
}
