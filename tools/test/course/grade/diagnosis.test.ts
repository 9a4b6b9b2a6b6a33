// @module-tag slow
/** The grader names the line that escapes the simulator, and shows type errors. */

import { expect, test, vi } from 'vitest'
import { quote } from '../../support/quote.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { SLOW, solutionWith } from '../exercise/copy.ts'
import { gradeFolder } from './grade-folder.ts'

const INSERTION_POINT = quote(
  'part1',
  '  /** Logs and reports a change of role or term. */',
)

const onMutedOutput = vi.fn()

function gradeWith(...edits: [from: string, to: string][]) {
  onMutedOutput.mockClear()
  const options = { seeds: 20, counterexampleSeeds: 20, onMutedOutput }
  return gradeFolder(solutionWith('part1', ...edits), options)
}

for (const [code, name, fix] of [
  ['return setTimeout(f, ms)', 'setTimeout', 'this.clock.setTimeout'],
  [
    'await new Promise((r) => this.clock.setTimeout(() => r(0), ms)); f()',
    'await',
    '(reply) =>',
  ],
] as const)
  test(`a helper that runs ${code} is blamed, not its caller`, {
    ...SLOW,
    ...exhaustiveUnless(name === 'setTimeout'),
  }, async () => {
    const head = `private ${name === 'await' ? 'async' : ''} after(f: () => void, ms: number)`
    const { failure } = await gradeWith(
      [
        quote('part1', 'this.electionTimer = this.clock.setTimeout'),
        'this.electionTimer = this.after',
      ],
      [INSERTION_POINT, `${head} {\n${code}\n}\n${INSERTION_POINT}`],
    )
    expect(failure?.why).toContain(`after uses ${name},`)
    expect(failure?.mistake).toMatch(/^exercises\/part1\/src\/raft\.ts:\d+, after$/)
    expect(failure?.details).toContain(`| ${code}`)
    expect(failure?.details).toContain(fix)
    expect(failure?.run).toBeUndefined()
    expect(onMutedOutput).not.toHaveBeenCalled()
  })

test('harmless lines do not hide a typo', SLOW, async () => {
  const { failure, diagnoses } = await gradeWith(
    [
      quote('part1', 'this.leaderId = this.id'),
      'this.leaderId = this.id; void Date.now()',
    ],
    [
      quote('part1', 'this.currentTerm += 1'),
      'this.curentTerm += 1; console.log(new Date())',
    ],
    [INSERTION_POINT, 'sleep(ms: number) { setTimeout(() => {}, ms) }'],
  )
  expect(failure?.mistake).toContain('startElection')
  expect(failure?.kind).toBeUndefined()
  expect(onMutedOutput).toHaveBeenCalledOnce()
  // A contributor's unpushed edit to the part gets a warning too.
  expect(diagnoses?.filter((text) => !text.includes('git restore'))).toEqual([
    expect.stringMatching(/^type error: .*'curentTerm'/),
    expect.stringMatching(/^warning: .*startElection uses new Date/),
    expect.stringMatching(/^warning: .*becomeLeader uses Date\.now/),
    expect.stringMatching(/^warning: .*sleep uses setTimeout/),
  ])
})

test('a timestamp hides neither a double vote nor an assertion', SLOW, async () => {
  const { failure } = await gradeWith([
    quote('part1', '(this.votedFor === null || this.votedFor === args.candidateId)'),
    "true; const at = new Date(); console.assert(!at, 'mine')",
  ])
  expect(failure?.why).toContain('requestVote uses new Date')
  expect(failure?.details).toMatch(/^requestVote: .*one vote per term/m)
  expect(onMutedOutput.mock.calls).toEqual([[{ kind: 'assertion', message: 'mine' }]])
})
