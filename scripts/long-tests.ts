/** Classifies test files by name. All paths and globs are relative to the repository. */
import { readdirSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { createFilter, normalizePath } from 'vite'
import { parseCLI } from 'vitest/node'

/** Tests that start processes or a browser. Name new ones `*.slow.test.ts`. */
const SLOW = [
  '**/*.slow.test.ts',
  'part*/test/{backup,changing,limits,main,processes,readme,ready}.test.ts',
  'part*/test/{snapshot-failure,storage-lock,tls}.test.ts',
  'tools/test/{browser,package,viz/browser}/**',
  'tools/test/*/{cli,command,commands}.test.ts',
  'tools/test/{dotest,dotest-watch,ending,hostile,install}.test.ts',
  'tools/test/{cluster/page,exercise/{grade,types},explore/hostile,site/site}.test.ts',
]

/** Quick tests that wait for real sockets, timers or file watchers. */
const QUICK_REAL_TIME = [
  'part*/test/{client,gate,hostile,http*,joining,server}.test.ts',
  'tools/test/{cluster/{network,web},formats/folders,file-watcher,serving}.test.ts',
]

// Resolved globs would include the checkout's path, which may contain glob syntax.
function matcher(globs: readonly string[]): (file: string) => boolean {
  return createFilter(globs, null, { resolve: false })
}

export const isSlow = matcher(SLOW)
export const runsInRealTime = matcher([...SLOW, ...QUICK_REAL_TIME])

export function listTestFiles(root: string, projects: readonly string[]): string[] {
  return projects.flatMap((name) =>
    readdirSync(join(root, name, 'test'), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.test.ts'))
      .map((file) => normalizePath(join(name, 'test', file))),
  )
}

/**
 * The files to exclude. A quick run skips slow files unless the user names them, and a
 * long run skips all the others.
 *
 * @param mode the value of RAFT_TESTS.
 * @param args vitest's command-line arguments.
 */
export function excludedFiles(
  mode: string | undefined,
  root: string,
  files: readonly string[],
  args: readonly string[],
): string[] {
  if (mode === 'long') return files.filter((file) => !isSlow(file))
  if (mode !== 'quick') return []
  const { filter, options } = parseCLI(['vitest', ...args])
  // A named test can be in any file.
  if (options.testNamePattern !== undefined) return []
  const filters = filter.map((text) =>
    normalizePath(relative(root, resolve(root, text))).toLowerCase(),
  )
  const matches = (path: string): boolean =>
    filters.length === 0 || filters.some((text) => path.toLowerCase().includes(text))
  const selected = files.filter(matches)
  // Named files run, and so does a directory that has only slow files.
  if (selected.every(isSlow)) return []
  return selected.filter((file) => isSlow(file) && matches(`${dirname(file)}/`))
}
