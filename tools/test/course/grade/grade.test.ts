// @module-tag slow
/** Stubs score 0%, the solution scores 100%, and a bug scores less. */

import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { applyBug, readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { partsWithExercise, readPlan } from '../../../src/course/exercise/plan.ts'
import { SolutionPatcher } from '../../../src/course/exercise/solution-patcher.ts'
import { SubmissionRunner } from '../../../src/course/grade/runner/submission-runner.ts'
import { quote } from '../../support/quote.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { copySolution, newFolderPath, replaceInFile, SLOW } from '../exercise/copy.ts'
import { gradeFolder } from './grade-folder.ts'

const parts = partsWithExercise(ROOT)

// Each grade runs in its own process, so these can run concurrently.
describe.concurrent.each(parts)('the exercise for %s', (part) => {
  const plan = readPlan(ROOT, part)

  test('scores 0% when it is new', SLOW, async () => {
    const folder = newFolderPath(part)
    makeExercise({ root: ROOT, part, folder, stage: 1, force: false })
    const { percent, failure } = await gradeFolder(folder)
    expect(percent).toBe(0)
    expect(failure?.stage).toBe(plan.stages[0]?.title)
    expect(failure?.why).toMatch(/^\w+ is not written yet \(.+\)$/)
  })

  // The grader tests unfinished work in this state, with the solution in every stub.
  test('scores 100% with the solution', {
    ...SLOW,
    ...exhaustiveUnless(part === 'part4'),
  }, async () => {
    const folder = newFolderPath(part)
    makeExercise({ root: ROOT, part, folder, stage: 1, force: false })
    const solvedFiles = SolutionPatcher.of(ROOT, part, folder, plan)?.with([]) ?? []
    for (const [path, text] of solvedFiles) writeFileSync(path, text)
    const graded = await gradeFolder(folder)
    expect(graded.failure).toBeNull()
    expect(graded.percent).toBe(100)
  })
})

/** EXERCISE_ALL=1 tries the whole gallery, which takes minutes. */
const SAMPLE_BUGS = ['hurries-who-forgot', 'waits-too-late']

const bugs = readGallery().bugs.filter(
  ({ name }) => process.env.EXERCISE_ALL || SAMPLE_BUGS.includes(name),
)

for (const bug of bugs)
  test.concurrent(`the bug ${bug.name} loses points`, {
    ...SLOW,
    ...exhaustiveUnless(bug.name === SAMPLE_BUGS[1]),
  }, async () => {
    const folder = copySolution(bug.part)
    writeFileSync(join(folder, bug.path.slice(bug.part.length)), applyBug(bug))
    const { percent, failure } = await gradeFolder(folder, { seeds: 1_000 })
    expect(percent).toBeLessThan(100)
    expect(failure?.why).not.toBe('')
  })

test(
  'every stage before the first stub passes, even behind a symlink',
  SLOW,
  async () => {
    const part = 'part6'
    const { stages } = readPlan(ROOT, part)
    const lastStubStage = stages.findLastIndex(({ write }) => write.length > 0)
    const parentDir = newFolderPath(part)
    mkdirSync(join(parentDir, 'private/var'), { recursive: true })
    symlinkSync('private/var', join(parentDir, 'var'))
    const folder = join(parentDir, 'var', part)
    makeExercise({ root: ROOT, part, folder, stage: lastStubStage + 1, force: false })
    const { percent, steps, failure } = await gradeFolder(folder)
    expect(steps[0]?.state).toBe('holds')
    expect(percent).toBe(Math.floor((100 * lastStubStage) / (stages.length + 2)))
    expect(failure?.why).toMatch(/^\w+ is not written yet \(.+\)$/)
  },
)

test('stress tests are left out of the last stage', SLOW, async () => {
  const part = 'part5'
  const files = ['test/sessions.test.ts']
  const sources = { part, folder: copySolution(part), files }
  const runner = new SubmissionRunner()
  onTestFinished(() => runner.close())
  const reply = await runner.send({ kind: 'load', sources })
  const names = reply.kind === 'loaded' ? reply.names : []
  expect(names).toContain('a thousand clients stay within the session limit')
  expect(names).not.toContain('a million clients stay within the session limit')
})

test('a search reports its progress, and ends with its budget', SLOW, async () => {
  const part = 'part1'
  const files = ['test/rules.test.ts']
  const sources = { part, folder: copySolution(part), files }
  const runner = new SubmissionRunner()
  onTestFinished(() => runner.close())
  await runner.send({ kind: 'load', sources })
  let tried = 0
  const reply = await runner.send(
    { kind: 'explore', seeds: 10_000, maxEvents: 50_000, texts: new Map() },
    (schedules) => {
      tried += schedules
    },
  )
  expect(reply).toEqual({ kind: 'explored', seeds: tried, found: null })
  expect(tried).toBeLessThan(10_000)
})

test('a client that crashes gets a counterexample', {
  ...SLOW,
  tags: 'exhaustive',
}, async () => {
  const folder = copySolution('part4')
  replaceInFile(
    folder,
    'src/client.ts',
    quote('part4/src/client.ts', 'new Hedger('),
    'new Missing(',
  )
  const { failure } = await gradeFolder(folder, { seeds: 1, counterexampleSeeds: 20 })
  expect(failure?.run?.what).toContain('Missing is not defined')
})

describe.concurrent('the first failure', () => {
  test('reports the invariant, seed, time and timeline', SLOW, async () => {
    const folder = copySolution('part1')
    replaceInFile(
      ...([
        folder,
        'src/raft.ts',
        quote('part1', 'this.votesReceived = new Set([this.id])'),
      ] as const),
      'this.votesReceived.add(this.id)',
    )
    const { failure } = await gradeFolder(folder)
    const secondRun = await gradeFolder(folder)
    expect(secondRun.failure).toEqual(failure)
    expect(failure?.why).toMatch(/ \(seed \d+, at \d+ ms\)$/)
    expect(failure?.command).toMatch(/^\.\/dotest\.sh exercises\/part1 '.+' --seed \d+$/)
    expect(existsSync(fileURLToPath(failure?.timeline ?? ''))).toBe(true)
    expect(failure?.rule).toBe('Election Safety')
    expect(failure?.read).toBe('Figure 3; §5.2; docs/part1.md, “Asking for votes”')
  })

  test('reports a stub even if no test calls it', SLOW, async () => {
    const folder = copySolution('part1')
    const text = readFileSync(join(folder, 'src/raft.ts'), 'utf8')
    const [, body = ''] = /countVotes\(\): void \{(.+?)\n {2}\}/s.exec(text) ?? []
    replaceInFile(
      folder,
      'src/raft.ts',
      body,
      "throw new Error('not yet: countVotes (5.2)')",
    )
    replaceInFile(folder, 'src/raft.ts', quote('part1', '    this.countVotes()\n'), '')
    const { percent, failure } = await gradeFolder(folder)
    expect(failure?.why).toBe('countVotes is not written yet (5.2)')
    expect(failure?.details).toBe('')
    expect(percent).toBe(0)
    replaceInFile(folder, 'src/raft.ts', 'this.countVotes()', '')
    const unused = await gradeFolder(folder)
    expect(unused.failure?.details).toContain('Nothing calls countVotes')
  })

  test('is blamed on the buggy method’s own stage', SLOW, async () => {
    const folder = copySolution('part1')
    // Stage 1 now calls a buggy method from stage 3.
    const voteCheck = quote('part1', 'if (this.votesReceived.size')
    const roleCheck = "if (!this.isStill('Candidate', this.currentTerm)) return"
    replaceInFile(folder, 'src/raft.ts', voteCheck, `${roleCheck}\n${voteCheck}`)
    replaceInFile(
      folder,
      'src/raft.ts',
      quote('part1', 'this.currentTerm === term'),
      'this.currentTerm++ === term',
    )
    const { steps, failure } = await gradeFolder(folder)
    expect(failure?.mistake).toContain('isStill')
    expect(steps.slice(0, 3).map(({ state }) => state)).toEqual([
      'holds',
      'holds',
      'fails',
    ])
  })

  test('names a #private helper that contains the bug', SLOW, async () => {
    const folder = copySolution('part1')
    const majorityHeader = quote('part1', 'private majority(): number {')
    const helper = '#half(n: number): number { return Math.ceil(n / 2) }'
    replaceInFile(
      folder,
      'src/raft.ts',
      quote('part1', 'Math.floor(servers / 2) + 1'),
      'this.#half(servers)',
    )
    replaceInFile(folder, 'src/raft.ts', majorityHeader, `${helper}\n${majorityHeader}`)
    const { failure } = await gradeFolder(folder)
    expect(failure?.mistake).toMatch(/raft\.ts:\d+, majority \(also check #half\)$/)
  })

  test('reports a test that hangs', SLOW, async () => {
    const folder = copySolution('part4')
    const firstLine = quote('part4/src/client.ts', 'let backoffMs = MIN_BACKOFF_MS')
    replaceInFile(
      folder,
      'src/client.ts',
      firstLine,
      `await new Promise(() => {})\n${firstLine}`,
    )
    const { failure } = await gradeFolder(folder)
    expect(failure?.why).toMatch(/^“.+” hangs waiting for something that never happens$/)
  })

  const countVotesHeader = quote('part1', 'private countVotes(): void {')
  // blame.test.ts and runaway.test.ts have such loops too.
  const endlessCode = [
    [
      // Backtracks practically forever, with no loop to guard.
      "/(a+)+$/.test('a'.repeat(60) + '!')",
      /did not finish within 3 s of CPU time$/,
    ],
    [
      'const a: object[] = []; for (;;) a.push(Array(1e6).fill(0.5))',
      /^countVotes is stuck in an infinite loop( that keeps allocating memory)?$/,
    ],
    ["for (;;) console.log('hello')", /^countVotes is stuck in an infinite loop$/],
  ] as const
  const brokenCode = [
    [
      '(null as unknown as Peer).id',
      /threw TypeError: .* at exercises\/part1\/src\/raft\.ts:\d+$/,
    ],
    ["void Promise.reject(new Error('lost'))", /^Unhandled error: lost$/],
    ['if (', /^Your code failed to load: exercises\/part1\/src\/raft\.ts:\d+:\d+: /],
  ] as const
  test.each(endlessCode)('explains %s', { ...SLOW, tags: 'exhaustive' }, expectExplained)
  test.each(brokenCode)('explains %s', SLOW, expectExplained)

  async function expectExplained(code: string, pattern: RegExp) {
    const folder = copySolution('part1')
    replaceInFile(
      folder,
      'src/raft.ts',
      countVotesHeader,
      `${countVotesHeader}\n    ${code}\n`,
    )
    // Use a short CPU limit for the regex, which never finishes.
    const cpuLimitS = code.startsWith('/') ? 3 : undefined
    const runner = new SubmissionRunner(cpuLimitS)
    const { percent, failure } = await gradeFolder(folder, { runner })
    expect(failure?.why).toMatch(pattern)
    expect(percent).toBe(0)
  }
})
