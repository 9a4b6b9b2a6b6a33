import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { readPlan } from '../../../src/course/exercise/plan.ts'
import { SolutionPatcher } from '../../../src/course/exercise/solution-patcher.ts'
import {
  hideSolutionBlocks,
  writeSpoilerFreeChapter,
} from '../../../src/course/grade/spoiler-free.ts'
import { bisectMethods } from '../../../src/sim/diagnose/bisect.ts'
import { newFolderPath, replaceInFile } from '../exercise/copy.ts'

describe('bisecting a failure', () => {
  const methods = ['a', 'b', 'c', 'd', 'e', 'f', 'g']
  test.each([
    { wrong: [] },
    { wrong: ['a'] },
    { wrong: ['d'] },
    { wrong: ['g'] },
    { wrong: ['b', 'f'] },
  ])('finds the buggy methods: %j', async ({ wrong: buggy }) => {
    const found = await bisectMethods(methods, async (replaced) =>
      buggy.every((method) => replaced.includes(method)),
    )
    // If the test always passes, the choice of method is arbitrary.
    expect(found).toEqual(buggy.length === 0 ? ['g'] : buggy)
  })

  test('finds nothing if the test fails with every method replaced', async () => {
    expect(await bisectMethods(methods, async () => false)).toEqual([])
    expect(await bisectMethods([], async () => true)).toEqual([])
  })
})

test('stubs are filled in from the solution without shifting line numbers', () => {
  const folder = newFolderPath('part1')
  makeExercise({ root: ROOT, part: 'part1', folder, stage: 2, force: false })
  replaceInFile(folder, 'src/raft.ts', '/ 2) + 1', '/ 2) + 2 - 1')
  const patcher = SolutionPatcher.of(ROOT, 'part1', folder, readPlan(ROOT, 'part1'))
  const method = (name: string) => `src/raft.ts#ConsensusModule.${name}`
  expect(patcher?.written).toEqual([method('majority')])
  expect(patcher?.missing).toContain(method('requestVote'))
  const studentLines = readFileSync(join(folder, 'src/raft.ts'), 'utf8').split('\n')
  const [patched] = patcher?.with([]).values() ?? []
  const lines = (patched ?? '').split('\n')
  expect(patched).not.toContain("'not yet: ")
  expect(lines).toHaveLength(studentLines.length)
  const editedLine = studentLines.findIndex((line) => line.includes('+ 2 - 1'))
  expect(lines[editedLine]).toBe(studentLines[editedLine])
  const [replaced] = patcher?.with([method('majority')]).values() ?? []
  expect(replaced).not.toContain('+ 2 - 1')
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
    '<!-- change: part1/src/server.ts -->\n```diff\n-the solution\n```\n',
    '<!-- run exit 1 -->\n```console\n$ with the edits\n```\n',
    '<!-- run -->\n```console\n$ without them\n```\n',
    'After.',
  ].join('\n')
  const redacted = hideSolutionBlocks(chapter, new Set(['part1/src/raft.ts#A.vote']))
  expect(redacted).toContain('The code of `vote` is hidden')
  expect(redacted).toContain('a helper')
  expect(redacted.match(/This experiment|\$ .*/g)).toEqual([
    'This experiment',
    '$ without them',
  ])
  expect(redacted).not.toContain('the solution')
  expect(redacted).toMatch(/^Before\..*After\.$/s)
})

test('the spoiler-free chapter neither quotes nor links to the solution', async () => {
  const folder = join(newFolderPath('part1'), 'with a space')
  const outDir = join(folder, 'out')
  await writeSpoilerFreeChapter({ root: ROOT, folder, outDir }, 'part1', 'Heartbeats')
  const chapterCopy = readFileSync(join(outDir, 'part1.md'), 'utf8')
  expect(chapterCopy).not.toMatch(/Math\.floor|observeTerm\(reply/)
  expect(chapterCopy).toContain('`observeTerm` comes first')
  const [, link = ''] = /\]\((\S+raft\.ts)\)/.exec(chapterCopy) ?? []
  expect(join(outDir, decodeURI(link))).toBe(join(folder, 'src/raft.ts'))
})

test('the spoiler-free chapter hides the helpers of a method to write', async () => {
  const folder = newFolderPath('part3')
  const outDir = join(folder, 'out')
  await writeSpoilerFreeChapter({ root: ROOT, folder, outDir }, 'part3', '')
  expect(readFileSync(join(outDir, 'part3.md'), 'utf8')).not.toContain('inFlight.delete')
})
