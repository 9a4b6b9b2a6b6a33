import { statSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseCLI } from 'vitest/node'

/** `npm test` leaves out the slow tests, unless you name them or their files. */
export function skipsSlowTests(root: string): boolean {
  if (process.env.RAFT_TESTS !== 'quick') return false
  const { filter, options } = parseCLI(['vitest', ...process.argv.slice(2)])
  const isDirectory = (path: string): boolean =>
    statSync(resolve(root, path), { throwIfNoEntry: false })?.isDirectory() === true
  return options.testNamePattern === undefined && filter.every(isDirectory)
}
