/** `grade --class`: the formula, finding each student's code, and the sheet. */
import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'
import { ROOT } from '../../src/cli/root.ts'
import { makeExercise } from '../../src/exercise/make.ts'
import { markFor } from '../../src/grade/mark.ts'
import { findSources } from '../../src/grade/submissions.ts'
import { ScratchRepo } from '../docs/scratch.ts'
import { quote } from '../quote.ts'
import { newFolderPath, replaceInFile, SLOW } from './copy.ts'

test.each([
  ['0/2 0/900', false, true, 0],
  ['2/2 0/900', false, true, 45],
  ['2/2 300/900 0/0', true, true, 70],
  ['2/2 899/900', true, true, 99],
  ['2/2 900/900', true, false, 100],
])('%s, explorer %s, failure %s: %i', (tallies, passesExplorer, hasFailure, mark) => {
  const stages = tallies.split(' ').map((tally) => {
    const [passed = 0, total = 0] = tally.split('/').map(Number)
    return { passed, total }
  })
  expect(markFor({ stages, passesExplorer, hasFailure })).toBe(mark)
})

function submissionWith(files: string): string {
  const folder = newFolderPath('student')
  for (const file of files.split(' ')) {
    mkdirSync(dirname(join(folder, file)), { recursive: true })
    writeFileSync(join(folder, file), '')
  }
  return folder
}

const REPOSITORY = 'dotest.sh part2/exercise.json part2/src/raft.ts'

test.each([
  ['raft.ts', ''],
  ['zip/src/raft.ts __MACOSX/zip/src/raft.ts', 'zip/src'],
  ['part1/src/raft.ts part2/src/raft.ts part2-before-1/src/raft.ts', 'part2/src'],
  [`${REPOSITORY} exercises/part2/src/raft.ts`, 'exercises/part2/src'],
])('the code is found among %s', (files, expected) => {
  const folder = submissionWith(files)
  expect(findSources(folder, 'part2')).toBe(join(folder, expected))
})

test.each([
  [REPOSITORY, 'found no src/raft.ts'],
  ['new/src/raft.ts old/src/raft.ts', 'found both new/src and old/src'],
])('nothing is marked among %s', (files, reason) => {
  expect(() => findSources(submissionWith(files), 'part2')).toThrow(reason)
})

/** @param edits by student. Each hands in our `src` with that edit. */
function classWith(edits: Record<string, [from: string, to: string]>): string {
  const dir = newFolderPath('class')
  for (const [student, edit] of Object.entries(edits)) {
    cpSync(join(ROOT, 'part1/src'), join(dir, student, 'src'), { recursive: true })
    replaceInFile(join(dir, student), 'src/raft.ts', ...edit)
  }
  return dir
}

async function sheetOf(dir: string): Promise<string[]> {
  const run = execa({ cwd: ROOT, lines: true })
  return (await run`npm run -s grade -- part1 --class ${dir} --seeds 5`).stdout
}

const MAJORITY = quote('part1', 'private majority(): number {')

test('a class is ranked, and left as it is', { ...SLOW, tags: 'slow' }, async () => {
  const dir = classWith({
    bug: [MAJORITY, '$& if (this.peers.length === 3) return 2'],
    correct: [quote('part1', 'heartbeatInterval: 50'), 'heartbeatInterval: 60'],
  })
  mkdirSync(join(dir, '=1+1, empty'))
  const folder = join(dir, 'half/part1')
  makeExercise({ root: ROOT, part: 'part1', folder, stage: 3, force: false })
  const files = readdirSync(join(dir, 'bug'), { recursive: true })
  expect(await sheetOf(dir)).toEqual([
    'student,mark,passed,total,failure',
    expect.stringMatching(/^"'=1\+1, empty",0,0,\d+,found no src/),
    expect.stringMatching(/^bug,[89]\d,.*half of an even cluster/),
    expect.stringMatching(/^correct,100,(\d+),\1,$/),
    expect.stringMatching(/^half,[34]\d,.*is not written yet/),
  ])
  expect(readdirSync(join(dir, 'bug'), { recursive: true })).toEqual(files)
})

test('a hang fails one test, and three fail the rest', {
  ...SLOW,
  tags: ['slow', 'exhaustive'],
}, async () => {
  const dir = classWith({
    always: [quote('part1', 'private resetElectionTimer(): void {'), '$& for (;;);'],
    once: [MAJORITY, '$& while (this.peers.length === 3);'],
  })
  const [, always, once] = await sheetOf(dir)
  expect(always).toMatch(/^always,0,.*resetElectionTimer is stuck.*stopped after 3/)
  expect(once).toMatch(/^once,[89]\d,.*majority is stuck/)
})

test('a full report needs only src', { ...SLOW, tags: 'slow' }, async () => {
  const repo = new ScratchRepo(ROOT)
  onTestFinished(() => repo.remove())
  await repo.run('mkdir -p exercises/part1 && cp -R part1/src exercises/part1')
  const { output } = await repo.run('npm run -s grade -- exercises/part1 --seeds 1')
  expect(output).toContain('exercises/part1: 100%')
})
