/** The verdict at the end of .ci/run. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runHere } from '../../support/run-here.ts'
import { tempFolder } from '../../support/temp-folder.ts'

/** @param reports each test's state, followed by its tags or the word `retried`. */
async function total(reports: Record<string, object>, ...args: string[]) {
  const directory = tempFolder()
  writeFileSync(join(directory, 'steps'), '61.2 100.5 19.6 npm test\n')
  const quick = { a: 'passed', b: 'skipped' }
  for (const [i, [report, states]] of Object.entries({ quick, ...reports }).entries()) {
    const tests = Object.entries(states).map(([name, words]) => {
      const [state, ...tags] = words.split(' ')
      return { name, state, tags, retries: Number(tags.includes('retried')) }
    })
    const results = [{ file: 'x.test.ts', seconds: i, tests }]
    writeFileSync(join(directory, `${report}.json`), JSON.stringify(results))
  }
  return runHere('scripts/testing/total.ts', directory, ...args)
}

const WITH_EXHAUSTIVE = { slow: { b: 'passed', c: 'skipped exhaustive' } }

test.each([
  ['each test ran once', { slow: { a: 'skipped', b: 'passed' } }, '0', '2 passed, 0'],
  ['a test never ran', { slow: { a: 'skipped' } }, '0', '1 passed, 1'],
  ['a test failed', { slow: { b: 'failed' } }, '1', '1 passed, 1'],
  ['only a step failed', { slow: { b: 'passed' } }, '1', '2 passed, 1'],
  ['a test ran only over gRPC', { grpc: { b: 'passed' } }, '0', '2 passed, 1'],
  ['an exhaustive test was left out', WITH_EXHAUSTIVE, '0', '2 passed, 0'],
  ['a full run left one out', WITH_EXHAUSTIVE, '0 --full', '2 passed, 1'],
])('the total when %s', async (_, reports, args, expected) => {
  const run = await total(reports, ...args.split(' '))
  expect(run.stdout.trimEnd().split('\n').at(-1)).toBe(`${expected} failed`)
  expect(run.exitCode).toBe(expected.endsWith(' 0') ? 0 : 1)
})

test('times and retries are reported above the total', async () => {
  const { stdout } = await total({
    slow: { b: 'passed' },
    grpc: { b: 'passed retried' },
  })
  expect(stdout).toMatch(/61 s +120 s {2}npm test/)
  expect(stdout).toMatch(/2 s {2}x.test.ts \(gRPC\)\n +1 s {2}x/)
  expect(stdout).toContain(
    'Flaky: x.test.ts (gRPC) > b\n1 passed only on a retry\n3 passed, 0 failed\n',
  )
})
