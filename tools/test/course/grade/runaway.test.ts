// @module-tag slow
/** The grader stops code that never finishes, and says where it is. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { quote } from '../../support/quote.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { SLOW, solutionWith } from '../exercise/copy.ts'
import { gradeFolder } from './grade-folder.ts'

const COUNT_VOTES_HEADER = quote('part1', 'private countVotes(): void {')
/** The explorer bundles the code into one module, whose URL is that of lab.ts. */
const ONLY_IN_EXPLORER = "if (import.meta.url.endsWith('lab.ts'))"

async function gradeWith(from: string, to: string) {
  const folder = solutionWith('part1', [from, to])
  const lines = readFileSync(join(folder, 'src/raft.ts'), 'utf8').split('\n')
  const line = lines.findIndex((text) => text.includes('/* here */')) + 1
  const graded = await gradeFolder(folder, { seeds: 20 })
  return { ...graded, place: `exercises/part1/src/raft.ts:${line}` }
}

test('a loop in a #private helper is named, with its callers', SLOW, async () => {
  const { failure, place: location } = await gradeWith(
    COUNT_VOTES_HEADER,
    `#spin(): void {\n/* here */ while (this.role) {} }\n${COUNT_VOTES_HEADER} this.#spin()`,
  )
  expect(failure?.why).toBe('#spin is stuck in an infinite loop')
  expect(failure?.mistake).toBe(`${location}, #spin`)
  expect(failure?.details).toContain('startElection → countVotes → #spin')
})

test('an endless chain of zero-delay timers is named', SLOW, async () => {
  const { failure, place: location } = await gradeWith(
    COUNT_VOTES_HEADER,
    `${COUNT_VOTES_HEADER}\n/* here */ this.clock.setTimeout(() => this.countVotes(), 0)`,
  )
  expect(failure?.why).toMatch(/^countVotes is part of an endless chain of timers/)
  expect(failure?.mistake).toBe(`${location}, countVotes`)
})

test('an endless chain of RPCs is named', SLOW, async () => {
  const { failure, place: location } = await gradeWith(
    quote('part1', 'peer.appendEntries(args, (reply) => this.observeTerm(reply.term))'),
    `/* here */ peer.appendEntries(args, (reply) => {
      this.observeTerm(reply.term)
      if (this.role === 'Leader') for (const p of this.peers) this.sendAppendEntries(p)
    })`,
  )
  expect(failure?.why).toMatch(/^sendAppendEntries is part of an endless chain of RPCs/)
  expect(failure?.mistake).toBe(`${location}, sendAppendEntries`)
})

const LOOPS = ['for (const a = []; ; ) a.push(Array(1e6).fill(0.5))', 'for (;;);']

for (const loop of LOOPS)
  test(`the explorer names the loop ${loop}`, {
    ...SLOW,
    ...exhaustiveUnless(loop === LOOPS[0]),
  }, async () => {
    const {
      failure,
      place: location,
      steps,
    } = await gradeWith(
      COUNT_VOTES_HEADER,
      `${COUNT_VOTES_HEADER}\n${ONLY_IN_EXPLORER} /* here */ ${loop}`,
    )
    expect(failure?.why).toMatch(/^countVotes is stuck in .*loop.* \(explorer seed 1,/)
    expect(failure?.mistake).toBe(`${location}, countVotes`)
    expect(steps.at(-1)?.state).toBe('fails')
  })
