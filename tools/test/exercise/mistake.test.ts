import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../../src/cli/root.ts'
import { Lender } from '../../src/exercise/lend.ts'
import { makeExercise } from '../../src/exercise/make.ts'
import { readPlan } from '../../src/exercise/plan.ts'
import { withoutCode, writeWithoutCode } from '../../src/grade/chapter.ts'
import { findMistake } from '../../src/grade/mistake.ts'
import { change, emptyFolder } from './copy.ts'

describe('bisecting a failure', () => {
  const all = ['a', 'b', 'c', 'd', 'e', 'f', 'g']
  test.each([
    { wrong: [] },
    { wrong: ['a'] },
    { wrong: ['d'] },
    { wrong: ['g'] },
    { wrong: ['b', 'f'] },
  ])('finds the buggy methods: %j', async ({ wrong }) => {
    const found = await findMistake(all, async (given) =>
      wrong.every((method) => given.includes(method)),
    )
    // If the test always passes, the choice of method is arbitrary.
    expect(found).toEqual(wrong.length === 0 ? ['g'] : wrong)
  })

  test('finds nothing if the test fails with every method replaced', async () => {
    expect(await findMistake(all, async () => false)).toEqual([])
    expect(await findMistake([], async () => true)).toEqual([])
  })
})

test('stubs are filled in from the solution without shifting line numbers', () => {
  const folder = emptyFolder('part1')
  makeExercise({ root: ROOT, part: 'part1', folder, stage: 2, force: false })
  change(folder, 'src/raft.ts', '/ 2) + 1', '/ 2) + 2 - 1')
  const lender = Lender.of(ROOT, 'part1', folder, readPlan(ROOT, 'part1'))
  const method = (name: string) => `src/raft.ts#ConsensusModule.${name}`
  expect(lender?.written).toEqual([method('majority')])
  expect(lender?.missing).toContain(method('requestVote'))
  const own = readFileSync(join(folder, 'src/raft.ts'), 'utf8').split('\n')
  const [lent] = lender?.with([]) ?? []
  const lines = (lent?.text ?? '').split('\n')
  expect(lent?.text).not.toContain("'not yet: ")
  expect(lines).toHaveLength(own.length)
  const at = own.findIndex((line) => line.includes('+ 2 - 1'))
  expect(lines[at]).toBe(own[at])
  const [given] = lender?.with([method('majority')]) ?? []
  expect(given?.text).not.toContain('+ 2 - 1')
})

test('the spoiler-free chapter hides the solution’s code', () => {
  const chapter = [
    'Before.',
    '',
    '<!-- excerpt: part1/src/raft.ts#A.vote from "a" to "b" -->',
    '```ts',
    'the solution',
    '```',
    '',
    '<!-- excerpt: part1/src/raft.ts#A.other -->',
    '```ts',
    'a helper',
    '```',
    '',
    '<!-- change: part1/src/raft.ts -->',
    '```diff',
    '-the solution',
    '```',
    '',
    'After.',
  ].join('\n')
  const bare = withoutCode(chapter, new Set(['part1/src/raft.ts#A.vote']))
  expect(bare).toContain('The code of `vote` is hidden')
  expect(bare).toContain('a helper')
  expect(bare).not.toContain('the solution')
  expect(bare).toMatch(/^Before\..*After\.$/s)
})

test('the spoiler-free chapter neither quotes nor links to the solution', async () => {
  const folder = emptyFolder('part1')
  const outDir = join(folder, 'out')
  await writeWithoutCode({ root: ROOT, folder, outDir }, 'part1', 'Heartbeats')
  const copy = readFileSync(join(outDir, 'part1.md'), 'utf8')
  expect(copy).not.toMatch(/Math\.floor|observeTerm\(reply/)
  expect(copy).toContain('`observeTerm` comes first')
  const [, link = ''] = /\]\((\S+raft\.ts)\)/.exec(copy) ?? []
  expect(join(outDir, link)).toBe(join(folder, 'src/raft.ts'))
})
