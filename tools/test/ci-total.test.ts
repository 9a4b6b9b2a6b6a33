/** The verdict at the end of .ci/run. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runHere } from './run-here.ts'

const QUICK_RESULTS = { a: 'passed', b: 'skipped' }

test.each([
  ['each test ran once', { slow: { a: 'skipped', b: 'passed' } }, 0, '2 passed, 0'],
  ['a test never ran', { slow: { a: 'skipped' } }, 0, '1 passed, 1'],
  ['a test failed', { slow: { b: 'failed' } }, 1, '1 passed, 1'],
  ['only a step failed', { slow: { b: 'passed' } }, 1, '2 passed, 1'],
  ['a test ran only over gRPC', { grpc: { b: 'passed' } }, 0, '2 passed, 1'],
])('the total when %s', async (_, reports, failedSteps, total) => {
  const directory = mkdtempSync(join(tmpdir(), 'raft-total-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const [name, tests] of Object.entries({ quick: QUICK_RESULTS, ...reports })) {
    const assertionResults = Object.entries(tests).map(([fullName, status]) => ({
      fullName,
      status,
    }))
    const report = { testResults: [{ name: 'x.test.ts', assertionResults }] }
    writeFileSync(join(directory, `${name}.json`), JSON.stringify(report))
  }
  const run = await runHere('scripts/testing/total.ts', directory, `${failedSteps}`)
  expect(run.stdout.trimEnd().split('\n').at(-1)).toBe(`${total} failed`)
  expect(run.exitCode).toBe(total.endsWith(' 0') ? 0 : 1)
})
