import fc from 'fast-check'
import { expect, test } from 'vitest'
import { shorten } from '../../../src/base/events/text.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { testAtSizes } from '../../support/sizes.ts'
import { write, writeAll } from '../../visualizer/logs.ts'

const START_LINES = [0, 1, 2].map((id) => `[${id}] listening at [::]:900${id}`)
const STOP_LINES = [0, 1, 2].map((id) => `[${id}] becomes Dead`)

function election(
  leader: number,
  voter: number,
  term: number,
  voterTerm = term - 1,
): string[] {
  const request = `{Term:${term} CandidateId:${leader}}`
  const reply = `{Term:${term} VoteGranted:true}`
  return [
    `[${leader}] becomes Candidate (currentTerm=${term}); log=[]`,
    `[${leader}] sending RequestVote to ${voter}: ${request}`,
    `[${voter}] RequestVote: ${request} [currentTerm=${voterTerm}, votedFor=-1]`,
    `[${voter}] becomes Follower with term=${term}; log=[]`,
    `[${voter}] ... RequestVote reply: &${reply}`,
    `[${leader}] received RequestVoteReply ${reply}`,
    `[${leader}] becomes Leader; term=${term}; log=[]`,
  ]
}

function passingTest(name: string, ...lines: string[]): string[] {
  return [`=== RUN   ${name}`, ...START_LINES, ...lines, `--- PASS: ${name} (1.00s)`]
}

async function analyze(...lines: string[]) {
  const { pages, problems } = await write(
    lines.join('\n').replaceAll(/^\[/gm, '09:00:00.5 ['),
  )
  const violations = pages.flatMap(({ analysis }) => analysis.violations)
  const warnings = pages.flatMap(({ analysis }) => analysis.warnings)
  return { violations, warnings, problems, terms: pages.at(-1)?.analysis.terms }
}

const CLEAN = { violations: [], warnings: [], problems: [] }
const FIRST_TEST = passingTest('TestA', ...election(0, 1, 1), ...STOP_LINES)

test('leaders and voters are summarized despite stale timers and requests', async () => {
  const stale = [
    '[0] election timer started (200ms), term=0',
    '[0] sending AppendEntries to 2: ni=0, args={Term:1 LeaderId:0}',
  ]
  const log = passingTest('TestB', ...election(0, 1, 1), ...election(1, 0, 2), ...stale)
  expect(await analyze(...FIRST_TEST, ...log)).toMatchObject({
    ...CLEAN,
    terms: [
      { term: 1, leader: '0', voters: ['0', '1'] },
      { term: 2, leader: '1', voters: ['0', '1'] },
    ],
  })
})

test('a real split brain is reported with its lines, also in a later test', async () => {
  const log = [
    ...FIRST_TEST,
    ...passingTest('TestB', ...election(0, 1, 1), ...election(2, 1, 1, 1)),
  ]
  const { violations } = await analyze(...log)
  expect(violations.map(({ invariant }) => invariant)).toEqual([
    'One Vote per Term',
    'Election Safety',
  ])
  expect(violations[1]?.evidence.map(({ line }) => log[line - 1])).toEqual(
    [0, 2].map((id) => `[${id}] becomes Leader; term=1; log=[]`),
  )
})

test('a term that decreases is a violation, but only a warning across a restart', async () => {
  const before = [
    ...election(0, 1, 1),
    ...election(1, 0, 2),
    '[0] election timer started (200ms), term=0',
  ]
  const restart = ['[TEST] Restart 0', '[0] listening at [::]:9000']
  const after = '[0] becomes Follower with term=1; log=[]'
  const expected = [{ invariant: 'Monotonic Term' }]
  expect(await analyze(...passingTest('TestA', ...before, after))).toMatchObject({
    ...CLEAN,
    violations: expected,
  })
  expect(
    await analyze(...passingTest('TestA', ...before, ...restart, after)),
  ).toMatchObject({ ...CLEAN, warnings: expected })
})

test('a warning counts the tests that it does not name', async () => {
  const names = Array.from({ length: 8 }, (_, i) => `TestWithAFairlyLongName${i}`)
  const lines = [
    ...names.flatMap((name) => [`=== RUN   ${name}`, `=== PAUSE ${name}`]),
    ...names.map((name) => `=== CONT  ${name}`),
    ...names.map(
      (_, i) => `07:16:21.94620${i} [0] becomes Follower with term=0; log=[]`,
    ),
    ...names.map((name) => `--- PASS: ${name} (0.04s)`),
  ]
  const { problems } = await writeAll({ 'go.txt': `${lines.join('\n')}\n` })
  expect(problems).toEqual([expect.stringMatching(/(Name\d.*){5} and 3 more\)/)])
  expect(shorten('abcdef', 2)).toBe('ab… (4 more characters)')
})

test('parallel tests get a warning instead of a verdict, unless they take turns', async () => {
  const paused = ['A', 'B'].flatMap((id) => [
    `=== RUN   Test${id}`,
    `=== PAUSE Test${id}`,
  ])
  const first = [...paused, '=== CONT  TestA', ...election(0, 1, 1), ...STOP_LINES]
  const second = ['=== CONT  TestB', ...election(2, 1, 1)]
  expect(await analyze(...first, ...second, ...election(1, 0, 1))).toMatchObject({
    ...CLEAN,
    problems: [expect.stringContaining('-parallel 1')],
  })
  expect(await analyze(...first, '--- PASS: TestA (1.00s)', ...second)).toMatchObject(
    CLEAN,
  )
})

test.each([
  ['a second cluster', [...election(0, 1, 1), ...STOP_LINES, ...START_LINES]],
  ['a server revived by a late reply', ['[1] becomes Follower with term=7; log=[]']],
])('%s gets a warning instead of a verdict', async (_name, lines) => {
  const log = passingTest('TestB', ...lines, ...election(2, 1, 1))
  expect(await analyze(...FIRST_TEST, ...log)).toMatchObject({
    ...CLEAN,
    problems: [expect.stringContaining('(TestB)')],
  })
})

testAtSizes(
  'a cluster that outlives its test raises no alarm in any interleaving',
  { quick: 3, full: 20 },
  async (runs) => {
    const interleavings = fc.array(fc.boolean(), { minLength: 28, maxLength: 28 })
    const property = fc.asyncProperty(
      fc.nat(10),
      interleavings,
      async (testEnd, choices) => {
        const leaked = [...election(0, 1, 1), ...election(1, 0, 2)]
        const current = [...election(2, 1, 1), ...election(2, 1, 2)]
        const first = passingTest('TestA', ...leaked.splice(0, testEnd))
        const mixed = choices.flatMap((isCurrent) =>
          (isCurrent ? current : leaked).splice(0, 1),
        )
        expect(await analyze(...first, ...passingTest('TestB', ...mixed))).toMatchObject(
          {
            violations: [],
            warnings: [],
          },
        )
      },
    )
    await fc.assert(property, seeded(runs))
  },
)
