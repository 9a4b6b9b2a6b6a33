// @module-tag slow
/** The grader's pages show the student's own code, and their commands reproduce them. */

import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listFilesRecursively } from '../../../src/base/parts/files.ts'
import { readLastRun } from '../../../src/course/dotest/editor/last-run.ts'
import type { GradeFailure } from '../../../src/course/grade/failure.ts'
import { rememberFailure } from '../../../src/course/grade/remember.ts'
import { quote } from '../../support/quote.ts'
import { createExercise, replaceInFile, SLOW } from '../exercise/copy.ts'
import { gradeFolder } from './grade-folder.ts'

async function failureOf(
  folder: string,
  counterexampleSeeds: number,
): Promise<GradeFailure> {
  const name = relative(ROOT, folder)
  const { failure } = await gradeFolder(folder, {
    name,
    outDir: join(folder, 'grade out'),
    seeds: 300,
    counterexampleSeeds,
    onResult: (result) => rememberFailure(name, result),
  })
  expect(failure).not.toHaveProperty('copy')
  return failure as GradeFailure
}

/** Without what depends on how the run was started: its title, paths and stack. */
function eventsOf(log: string): string[] {
  const lines = readFileSync(log, 'utf8').trimEnd().split('\n')
  return lines.map((line) => {
    const { test: _, part: __, replay: ___, error: ____, ...event } = JSON.parse(line)
    return JSON.stringify({ ...event, testSource: event.testSource?.excerpts })
  })
}

/** Runs the command on a page, and compares the events. @returns that command. */
async function expectReplays(folder: string, page: 'failure' | 'run'): Promise<string> {
  const log = join(folder, 'grade out', `${page}.log`)
  const { replay } = JSON.parse(readFileSync(log, 'utf8').split('\n')[0] ?? '')
  const outDirFlag = replay.startsWith('npm') ? ` --out-dir '${join(folder, page)}'` : ''
  const options = { cwd: ROOT, shell: true, reject: false }
  const { stdout, exitCode } = await execa(replay + outDirFlag, options)
  expect(exitCode, stdout).toBe(1)
  const pagesDir = dirname(fileURLToPath(/file:\/\/\S+/.exec(stdout)?.[0] ?? ''))
  const [replayedLog = ''] = listFilesRecursively(pagesDir).filter((f) =>
    f.endsWith('.log'),
  )
  const [original, replayedEvents] = [
    eventsOf(log),
    eventsOf(join(pagesDir, replayedLog)),
  ]
  expect(original.length).toBeGreaterThan(5)
  // A diff of two whole logs would take minutes.
  for (const [i, event] of original.entries()) expect(replayedEvents[i]).toBe(event)
  expect(replayedEvents.length).toBe(original.length)
  return replay
}

const RAFT_FILE = 'src/raft.ts'

function keepOldVotes(folder: string): void {
  const from = quote('part1', 'this.votesReceived = new Set([this.id])')
  replaceInFile(folder, RAFT_FILE, from, 'this.votesReceived.add(this.id)')
}

test('a failed test and its counterexample replay in the exercise', SLOW, async () => {
  const folder = createExercise('part1')
  keepOldVotes(folder)
  const { timeline, run, test, seed } = await failureOf(folder, 300)
  expect(run?.timeline).not.toBe(timeline)
  const name = relative(ROOT, folder)
  expect(readLastRun(name)).toMatchObject({ test, seed })
  expect(await expectReplays(folder, 'failure')).toContain(`./dotest.sh ${name} '`)
  await expectReplays(folder, 'run')
})

test('they also replay while later methods are stubs', {
  ...SLOW,
  tags: 'exhaustive',
}, async () => {
  const folder = createExercise('part1', 3)
  keepOldVotes(folder)
  const { command } = await failureOf(folder, 300)
  const name = relative(ROOT, folder)
  expect(readLastRun(name)).toEqual({ command, copy: `${name}/.graded/failure/part1` })
  expect(await expectReplays(folder, 'failure')).toBe(command)
  await expectReplays(folder, 'run')
})

test('an explorer failure and its counterexample replay', {
  ...SLOW,
  tags: 'exhaustive',
}, async () => {
  const folder = createExercise('part2')
  replaceInFile(
    folder,
    RAFT_FILE,
    quote('part2', '[peer.id, 0]'),
    // A rule test would catch a stale matchIndex in the first few terms.
    '[peer.id, this.currentTerm > 4 ? (this.matchIndex.get(peer.id) ?? 0) : 0]',
  )
  // The exercise's own tests may be edited or old, and the grader doesn't use them.
  writeFileSync(join(folder, 'test/lab.ts'), 'export {}\n')
  const { why, timeline, run } = await failureOf(folder, 300)
  expect(why).toMatch(/^becomeLeader: .*\(explorer seed \d+/)
  expect(run?.timeline).not.toBe(timeline)
  await expectReplays(folder, 'failure')
  await expectReplays(folder, 'run')
})
