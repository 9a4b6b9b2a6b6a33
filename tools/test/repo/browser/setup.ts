/** Global setup for the tools' tests: finds a browser if any of them needs one. */
import { readFileSync } from 'node:fs'
import type { TestProject } from 'vitest/node'
import { findBrowser } from '../../../src/repo/browser/find.ts'

declare module 'vitest' {
  interface ProvidedContext {
    hasBrowser: boolean
  }
}

/** Done once up front, so that workers don't each install their own. */
export default async function setup(project: TestProject) {
  // Every test that needs a browser is slow.
  if (project.config.tagsFilter?.includes('!slow')) return undefined
  if (!project.vitest.state.getPaths().some(needsBrowser)) return undefined
  try {
    // `npm test` installs nothing that is not in the lockfile.
    await findBrowser(process.env.RAFT_TESTS !== 'quick')
    project.provide('hasBrowser', true)
    return undefined
  } catch (error) {
    project.provide('hasBrowser', false)
    const { message } = error as Error
    // Printed at teardown, so that it appears below the summary, where people look.
    return () => {
      process.stderr.write(`Skipped the tests that need a browser. ${message}\n`)
    }
  }
}

function needsBrowser(testFile: string): boolean {
  return readFileSync(testFile, 'utf8').includes('/page-test.ts')
}
