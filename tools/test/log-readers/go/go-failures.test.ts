import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { FLAG } from '../../../src/visualizer/format/page-format.ts'
import { testAtSizes } from '../../support/sizes.ts'
import { pageOf, write } from '../../visualizer/logs.ts'

const RUN = '=== RUN   TestA'
const EVENT = '09:00:00.5 [1] becomes Candidate (currentTerm=1); log=[]'
const FAIL = '--- FAIL: TestA (0.10s)'
const PACKAGE_FAILED = 'FAIL\texample.org/a\t0.2s'

async function resultsOf(...lines: string[]) {
  const { pages } = await write(lines.join('\n'))
  return pages.map(({ status, failure }) => (failure ? `${status}: ${failure}` : status))
}

async function rowsOf(...lines: string[]) {
  const { timeline } = await pageOf(lines.join('\n'))
  return Array.from({ length: timeline.rows }, (_, row) => ({
    text: timeline.message.at(row),
    time: timeline.times[row],
    isFailure: ((timeline.flags[row] ?? 0) & FLAG.failure) !== 0,
  }))
}

function jsonOutput(Test: string, line: string): string {
  return JSON.stringify({ Action: 'output', Test, Output: `${line}\n` })
}

test.each([
  ['log.Fatal', ['09:00:01 disk full', 'exit status 1'], '09:00:01 disk full'],
  ['log.Fatal amid other output', ['disk full', EVENT, PACKAGE_FAILED], 'disk full'],
  [
    'a tagged log.Fatal',
    ['09:00:01 [1] disk full', PACKAGE_FAILED],
    'The test binary exited after: disk full',
  ],
  ['a panic after the result', [FAIL, 'panic: nil map'], 'panic: nil map'],
  ['a message after the result', [FAIL, '    a_test.go:9: late'], 'a_test.go:9: late'],
  ['an annotated message', ['##[error]    a_test.go:9: bad', FAIL], 'a_test.go:9: bad'],
  ['an annotated panic', [FAIL, '##[error]panic: nil map'], 'panic: nil map'],
])(
  '%s is the reason for the failure, not an earlier t.Log',
  async (_name, end, reason) => {
    expect(await resultsOf(RUN, '    a_test.go:3: seed 7', EVENT, ...end)).toEqual([
      `fail: ${reason}`,
    ])
  },
)

test('a crash fails neither a paused test nor a test of another package', async () => {
  const lines = ['=== RUN   TestP', '=== PAUSE TestP', RUN, 'disk full', PACKAGE_FAILED]
  expect(
    await resultsOf(...lines, '=== RUN   TestB', '    b_test.go:3: seed 7'),
  ).toEqual(['unfinished', 'fail: disk full', 'unfinished'])
})

test('a panic in a subtest explains its parent but not its sibling', async () => {
  const starts = [RUN, `${RUN}/x`, `${RUN}/y`]
  const ends = [FAIL, '    --- PASS: TestA/x (0.00s)', '    --- FAIL: TestA/y (0.00s)']
  expect(await resultsOf(...starts, ...ends, 'panic: nil')).toEqual([
    'fail: panic: nil',
    'pass',
    'fail: panic: nil',
  ])
})

test('with -json, a parent keeps the failure that follows its subtest', async () => {
  expect(
    await resultsOf(
      jsonOutput('TestA', RUN),
      jsonOutput('TestA/x', `${RUN}/x`),
      jsonOutput('TestA', '    a_test.go:9: bad'),
      jsonOutput('TestA/x', '--- PASS: TestA/x (0.00s)'),
      jsonOutput('TestA', FAIL),
    ),
  ).toEqual(['fail: a_test.go:9: bad', 'pass'])
})

test('with -json, log.Fatal keeps its reason', async () => {
  const end = JSON.stringify({ Action: 'fail', Test: 'TestA' })
  expect(
    await resultsOf(jsonOutput('TestA', RUN), jsonOutput('TestA', 'disk full'), end),
  ).toEqual(['fail: disk full'])
})

test.each(['2025/06/07 09:00:00.5', '2025/06/07 09:00:00 raft.go:88:'])(
  'the log header "%s" does not hide an event',
  async (header) => {
    expect(await rowsOf(RUN, EVENT.replace('09:00:00.5', header))).toEqual(
      await rowsOf(RUN, EVENT),
    )
  },
)

test('a message before the first timestamp is not drawn at midnight', async () => {
  expect(await rowsOf(RUN, '    a_test.go:3: seed 7', EVENT)).toMatchObject([
    { time: 0 },
    { time: 0 },
  ])
})

testAtSizes(
  'rows keep their order, and only the last messages of a failed test are marked',
  { quick: 3, full: 25 },
  async (runs) => {
    const prefixes = fc.array(fc.constantFrom('    a_test.go:3: ', '09:00:00 [0] ', ''))
    const verdicts = fc.constantFrom('PASS', 'SKIP', 'FAIL')
    const property = fc.asyncProperty(
      prefixes,
      verdicts,
      async (linePrefixes, verdict) => {
        const lines = linePrefixes.map((prefix, i) => `${prefix}line ${i}`)
        const shown = await rowsOf(
          RUN,
          ...lines,
          EVENT,
          '    a_test.go:9: last',
          FAIL.replace('FAIL', verdict),
        )
        expect(shown.slice(0, -3).map(({ text }) => text)).toEqual(
          lines.map((_, i) => expect.stringContaining(`line ${i}`)),
        )
        expect(shown.filter((row) => row.isFailure).map(({ text }) => text)).toEqual(
          verdict === 'FAIL' ? ['a_test.go:9: last'] : [],
        )
      },
    )
    await fc.assert(property, seeded(runs))
  },
)
