// @module-tag slow
/** `grade --class`, from a class's directory to its sheet. */
import { cpSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { ScratchRepo } from '../../repo/docs/scratch.ts'
import { BUBBLEWRAP } from '../../support/bubblewrap.ts'
import { quote } from '../../support/quote.ts'
import { newFolderPath, replaceInFile, SLOW } from './copy.ts'

/** @param edits by student. Each hands in our `src` with that edit. */
function classWith(edits: Record<string, [from: string, to: string]>): string {
  const dir = newFolderPath('class')
  for (const [student, edit] of Object.entries(edits)) {
    cpSync(join(ROOT, 'part1/src'), join(dir, student, 'src'), { recursive: true })
    replaceInFile(join(dir, student), 'src/raft.ts', ...edit)
  }
  return dir
}

/** @returns the rows, and the last line on stderr. */
async function sheetOf(dir: string, part = 'part1'): Promise<unknown[]> {
  // Left over from a chapter's experiment.
  const env = { RAFT_UNRELIABLE_RPC: '1', RAFT_FORCE_MORE_REELECTION: '1' }
  const run = execa({ cwd: ROOT, lines: true, env })
  const { stdout, stderr } =
    await run`npm run -s grade -- ${part} --class ${dir} --seeds 5 ${BUBBLEWRAP ? [] : '--no-sandbox'}`
  return [...stdout, stderr.at(-1)]
}

const MAJORITY = quote('part1', 'private majority(): number {')

test('a class is ranked, and left as it is', SLOW, async () => {
  const dir = classWith({
    bug: [MAJORITY, '$& if (this.peers.length === 3) return 2'],
    correct: [MAJORITY, '$& if (process.env.RAFT_UNRELIABLE_RPC) return 0;'],
  })
  renameSync(join(dir, 'correct/src/raft.ts'), join(dir, 'correct_7_8_raft-1.ts'))
  rmSync(join(dir, 'correct'), { recursive: true })
  mkdirSync(join(dir, '=1+1, empty'))
  const folder = join(dir, 'half/part1')
  makeExercise({ root: ROOT, part: 'part1', folder, stage: 3, force: false })
  const files = readdirSync(join(dir, 'bug'), { recursive: true })
  expect(await sheetOf(dir)).toEqual([
    'student,mark,passed,total,failure,path,status,stage1,stage2,stage3,stage4,stage5,explorer',
    expect.stringMatching(/^"'=1\+1, empty",,,\d+,found no src.*,,couldn't mark,{6}$/),
    expect.stringMatching(/^bug,[89]\d,.*half of an even cluster.*,bug\/src,marked,/),
    expect.stringMatching(
      /^correct,100,(\d+),\1,,correct_7_8_raft-1.ts,marked(,18){5},10$/,
    ),
    expect.stringMatching(
      /^half,[34]\d,.*is not written yet.*,half\/part1\/src,marked,/,
    ),
    expect.stringContaining('1 of 4'),
  ])
  expect(readdirSync(join(dir, 'bug'), { recursive: true })).toEqual(files)
})

test('a hang fails one test, and three fail the rest', {
  ...SLOW,
  tags: 'exhaustive',
}, async () => {
  const dir = classWith({
    always: [quote('part1', 'private resetElectionTimer(): void {'), '$& for (;;);'],
    once: [MAJORITY, '$& while (this.peers.length === 3);'],
  })
  const [, always, once] = await sheetOf(dir)
  expect(always).toMatch(
    /^always,0,.*resetElectionTimer is stuck.*stopped after 3.*check this/,
  )
  expect(once).toMatch(/^once,[89]\d,.*majority is stuck.*,marked,/)
})

test('a full report needs only src', SLOW, async () => {
  const repo = new ScratchRepo(ROOT)
  onTestFinished(() => repo.remove())
  await repo.run('mkdir -p exercises/part1 && cp -R part1/src exercises/part1')
  const { output } = await repo.run('npm run -s grade -- exercises/part1 --seeds 1')
  expect(output).toContain('exercises/part1: 100%')
})
