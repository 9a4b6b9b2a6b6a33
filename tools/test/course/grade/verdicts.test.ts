// @module-tag slow
/** From the replies of the process that runs a student's code to a row of the sheet. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import type { ExercisePlan } from '../../../src/course/exercise/plan.ts'
import {
  exerciseTarget,
  writeFiles,
} from '../../../src/course/exercise/upgrade/upgrade.ts'
import {
  isValidBaseline,
  isWorthExploring,
  markFor,
  NOT_RUN,
} from '../../../src/course/grade/class/mark.ts'
import { formatSheet, summarize } from '../../../src/course/grade/class/mark-sheet.ts'
import { markStudent } from '../../../src/course/grade/class/mark-student.ts'
import { MarkingRun } from '../../../src/course/grade/class/marking-run.ts'
import type { RunnerRequest } from '../../../src/course/grade/runner/protocol.ts'
import { newFolderPath } from '../exercise/copy.ts'
import { oldExercise } from '../exercise/old-folders.ts'

const stage = (tests?: string[]) => ({
  title: '',
  write: [],
  read: '',
  chapter: '',
  tests,
})
/** An untouched exercise passes the `free` tests. */
const PLAN = {
  teaches: '',
  files: [],
  stages: [stage(['a1', 'a2']), stage(['free1']), stage()],
} as ExercisePlan
const NAMES = ['a1', 'a2', 'free1', 'b1', 'b2', 'b3', 'free2']
const NO_CAVEATS = { doubts: [], doubtsIfLow: [] }

type Outcome = 'fails' | 'silent' | 'loops' | 'idles' | 'crashes'
/** What goes wrong, by test, or in `load`, `explorer` or `outside` the tests. */
type Script = Record<string, Outcome>

function stopped(
  outcome: Outcome | undefined,
  test: string | null,
  finished: string[] = [],
) {
  if (outcome === 'crashes') throw new Error('exit', { cause: { test, finished } })
  if (outcome !== 'loops' && outcome !== 'idles') return null
  const fields = { reason: outcome, test, finished, failed: [], runaway: null }
  return { kind: 'stopped', ...fields, isRepeatable: outcome === 'loops' }
}

function replyTo(request: RunnerRequest, script: Script): unknown {
  const errors = [{ name: 'Error', message: 'wrong' }]
  if (request.kind === 'load') {
    if (script.load === 'fails') return { kind: 'unloadable', errors }
    return stopped(script.load, null) ?? { kind: 'loaded', names: NAMES }
  }
  if (request.kind === 'tests') {
    // The files aren't in the order of the stages.
    const names = request.names.toReversed()
    for (const [i, name] of names.entries()) {
      const reply = stopped(script[name], name, names.slice(0, i))
      if (reply) return reply
    }
    const failed = [...names, 'outside'].filter((name) => script[name] === 'fails')
    return {
      kind: 'ran',
      passed: names.filter((name) => script[name] === undefined),
      failures: failed.map((name) => ({ name, seed: null, errors: [] })),
    }
  }
  const { explorer } = script
  const violation = { invariant: 'x', message: 'two leaders', atMs: 0 }
  const found = { seed: 1, schedule: {}, violation, wasIdle: explorer === 'silent' }
  return stopped(explorer, null) ?? { kind: 'explored', found: explorer ? found : null }
}

/** Like a real process, each one must load the code first, and is dead after a stop. */
function runnerFor(script: Script, requests: RunnerRequest[] = []) {
  let isLoaded = false
  let isDead = false
  return {
    async send(request: RunnerRequest) {
      if (isDead || (!isLoaded && request.kind !== 'load')) throw new Error('not ready')
      requests.push(request)
      isDead = true
      const reply = replyTo(request, script) as { kind: string }
      isDead = reply.kind === 'stopped'
      isLoaded = true
      return reply as never
    },
    close() {},
  }
}

async function runTests(script: Script): Promise<MarkingRun> {
  const location = { root: ROOT, part: 'part1', exercise: 'part1', folder: '/none' }
  const run = new MarkingRun(location, PLAN, () => runnerFor(script))
  await run.runTests(1)
  return run
}

const STUBS: Script = { a1: 'fails', a2: 'fails', b1: 'fails', b2: 'fails', b3: 'fails' }
const untouched = await runTests(STUBS)

async function mark(script: Script, caveats = {}) {
  const run = await runTests(script)
  if (isWorthExploring(untouched, run)) await run.explore(1)
  const result = markFor(untouched, run, { ...NO_CAVEATS, ...caveats })
  return { ...result, failure: run.firstFailure ?? '' }
}

const everyTest = (outcome: Outcome): Script =>
  Object.fromEntries(NAMES.map((name) => [name, outcome]))
const THREE_LOOPS: Script = { b3: 'loops', b2: 'loops', b1: 'loops' }

test.each<[Script, string]>([
  [{}, '100 5/5 marked: 45 0 45 10'],
  [STUBS, '0 0/5 marked: 0 0 0 0'],
  [{ a1: 'fails' }, '78 4/5 marked: 22.5 0 45 10'],
  [{ a1: 'fails', a2: 'fails', b1: 'fails', b3: 'fails' }, '25 1/5 marked: 0 0 15 10'],
  [{ free1: 'fails' }, '99 5/5 marked: 45 0 45 10'],
  [{ outside: 'fails' }, '99 5/5 marked: 45 0 45 10'],
  [{ explorer: 'fails' }, '90 5/5 marked: 45 0 45 0'],
  [{ explorer: 'loops' }, '90 5/5 marked: 45 0 45 0'],
  [{ b2: 'loops' }, '85 4/5 marked: 45 0 30 10'],
  [{ b2: 'loops', b3: 'loops' }, '70 3/5 marked: 45 0 15 10'],
  [THREE_LOOPS, '45 2/5 marked: 45 0 0 0'],
  [{ ...THREE_LOOPS, free2: 'loops' }, '45 2/5 check this: 45 0 0 0'],
  [{ b2: 'silent' }, '85 4/5 check this: 45 0 30 10'],
  [{ free2: 'silent' }, '99 5/5 check this: 45 0 45 10'],
  [{ b2: 'idles' }, '85 4/5 check this: 45 0 30 10'],
  [{ b2: 'crashes' }, '85 4/5 check this: 45 0 30 10'],
  [{ explorer: 'silent' }, '90 5/5 check this: 45 0 45 0'],
  [{ explorer: 'idles' }, '90 5/5 check this: 45 0 45 0'],
  [{ explorer: 'crashes' }, '90 5/5 check this: 45 0 45 0'],
  [everyTest('fails'), '0 0/5 marked: 0 0 0 0'],
  [everyTest('loops'), '0 0/5 check this: 0 0 0 0'],
])('%j is marked %s', async (script, expected) => {
  const { mark: points, passed, total, status, ...row } = await mark(script)
  expect(`${points} ${passed}/${total} ${status}: ${row.points.join(' ')}`).toBe(
    expected,
  )
  expect(row.notes.length > 0).toBe(status === 'check this')
  expect(points === 100).toBe(row.failure === '' && row.notes.length === 0)
})

test.each<Script>([
  { load: 'fails' },
  { load: 'loops' },
  { load: 'idles' },
  { load: 'crashes' },
  everyTest('silent'),
  { ...everyTest('silent'), outside: 'fails' },
])('%j runs no test, and gets no mark', async (script) => {
  const row = await mark(script)
  expect(row).toMatchObject({ mark: null, passed: null, status: "couldn't mark" })
  expect(row.points).toEqual([null, null, null, null])
  expect(row.failure + row.notes.join()).not.toBe('')
})

test.each<[Script, RegExp]>([
  [{ b1: 'fails', a2: 'fails', outside: 'fails', explorer: 'fails' }, /a2/],
  [{ explorer: 'fails' }, /two leaders/],
  [{ ...THREE_LOOPS, a1: 'fails' }, /b3.*stopped after 3/],
])('the first failure of %j is %s', async (script, failure) => {
  expect((await mark(script)).failure).toMatch(failure)
})

test('some doubts always need a look, and others only below 100', async () => {
  const [doubts, doubtsIfLow] = [['two copies'], ['a backup']]
  expect(await mark({}, { doubtsIfLow })).toMatchObject({ status: 'marked', notes: [] })
  expect(await mark({}, { doubts })).toMatchObject({ status: 'check this', mark: 100 })
  expect(await mark({ free1: 'fails' }, { doubtsIfLow })).toMatchObject({
    status: 'check this',
    notes: doubtsIfLow,
  })
})

test.each<[Script, boolean]>([
  [STUBS, true],
  [{ ...STUBS, a1: 'loops' }, true],
  [{ ...STUBS, a1: 'idles' }, false],
  [{ ...STUBS, a1: 'silent' }, false],
  [{ load: 'fails' }, false],
])('an untouched exercise with %j is a valid baseline: %s', async (script, isValid) => {
  expect(isValidBaseline(await runTests(script))).toBe(isValid)
})

test('a partial submission that reads the clock is explored, and needs a look', async () => {
  const [dir, folder] = [newFolderPath('class'), newFolderPath('part1')]
  for (const path of [join(dir, 'a'), join(folder, 'src')])
    mkdirSync(path, { recursive: true })
  writeFileSync(join(dir, 'a/raft.ts'), 'const startedAt = Date.now()')
  const files = ['raft.ts', 'messages.ts', 'reads.ts']
  for (const file of files) writeFileSync(join(folder, 'src', file), '')
  const requests: RunnerRequest[] = []
  const startRunner = () => runnerFor({ explorer: 'fails' }, requests)
  const target = exerciseTarget(ROOT, 'part1', folder)
  const markWith = (assignedFiles: string[]) =>
    markStudent(
      dir,
      { name: 'a', uploads: null },
      { part: 'part1', folder, files, assignedFiles, results: untouched, target },
      { part: 'part1', seeds: 7, scenarioSeeds: 3, sandbox: null, startRunner },
    )
  // None of the student's work would be tested.
  expect(await markWith(['reads.ts'])).toMatchObject({ mark: null, path: 'a' })
  const row = await markWith(['raft.ts', 'reads.ts'])
  expect(row).toMatchObject({ student: 'a', path: 'a', mark: 90, status: 'check this' })
  expect(row.notes.join()).toMatch(/^reads.ts is missing.*Date.now/)
  expect(requests.slice(1)).toMatchObject([{ seeds: 3 }, { kind: 'explore', seeds: 7 }])
})

test.each<[string, Script, string]>([
  ['0939de4', { explorer: 'fails' }, 'check this'],
  ['0939de4', {}, 'marked'],
  ['9cd2dc6', { explorer: 'fails' }, 'marked'],
])(
  'code from %s with %j gets “%s”',
  { tags: 'slow' },
  async (release, script, status) => {
    const [dir, folder] = [newFolderPath('class'), newFolderPath('part1')]
    const { given, solved } = oldExercise(release, 'part1')
    writeFiles(
      join(dir, 'a'),
      new Map([...solved].filter(([file]) => /^src/.test(file))),
    )
    writeFiles(folder, given)
    const assignment = { part: 'part1', files: ['raft.ts'], assignedFiles: ['raft.ts'] }
    const row = await markStudent(
      dir,
      { name: 'a', uploads: null },
      {
        ...assignment,
        folder,
        results: untouched,
        target: exerciseTarget(ROOT, 'part1', folder),
      },
      {
        part: 'part1',
        seeds: 1,
        scenarioSeeds: 1,
        sandbox: null,
        startRunner: () => runnerFor(script),
      },
    )
    expect(row.status, row.notes.join()).toBe(status)
  },
)

test('the sheet keeps the released columns first, and cells stay text', async () => {
  const unmarked = markFor(untouched, NOT_RUN, { doubts: ['no code'], doubtsIfLow: [] })
  const doubted = await mark({ a1: 'fails' }, { doubts: ['two copies'] })
  const rows = [
    { ...unmarked, student: '=1', path: '', failure: '' },
    { ...doubted, student: 'b', path: '@b', failure: '\x1b[31min /tmp/raft-grade-1/x' },
    { ...(await mark({})), student: 'c', path: 'c', points: [1 / 3, 0, 0, 10] },
  ]
  expect(formatSheet(rows).split('\n')).toEqual([
    'student,mark,passed,total,failure,path,status,stage1,stage2,stage3,explorer',
    "'=1,,,5,no code,,couldn't mark,,,,",
    `b,78,4,5,"two copies; in …",'@b,check this,22.5,0,45,10`,
    'c,100,5,5,,c,marked,0.33,0,0,10',
  ])
  expect(summarize(rows)).toContain('2 of 3')
})
