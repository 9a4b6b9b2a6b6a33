// @module-tag slow
// @module-tag real-time
/**
 * End-to-end tests of dotest.sh, in a copy of the repository with spaces in its path.
 */
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { JsonTestResults } from 'vitest/node'
import { ROOT } from '../../../src/base/cli/root.ts'
import { WarmProcess } from '../../repo/docs/scratch.ts'
import { type Files, sharedTempFolder, writeFiles } from '../../support/temp-folder.ts'
import { skipTypeChecks } from './type-checks.ts'

const COPIED_FILES = [
  'dotest.sh',
  'package.json',
  'pnpm-lock.yaml',
  'tsconfig.json',
  'vitest.config.ts',
]
const COPIED_FOLDERS = ['scripts', 'tools', 'part1']

/** Enough to start processes on a busy machine. */
const TIMEOUT_MS = 300_000

const sandbox = sharedTempFolder()
const repoCopy = join(sandbox, 'a copy')
const otherFolder = join(sandbox, 'another folder')

const readFixture = (name: string) =>
  readFileSync(join(import.meta.dirname, `fixtures/${name}.txt`), 'utf8')

function copy(from: string, to: string, excluded: RegExp): void {
  const filter = (path: string) => !excluded.test(path)
  const options = { recursive: true, verbatimSymlinks: true, filter }
  cpSync(join(ROOT, from), join(repoCopy, to), options)
}

/** Part 1 with only these tests, so that a run doesn't load or rerun all of ours. */
function addPart(name: string, tests: Files): void {
  copy('part1', name, /\.test\.ts$/)
  writeFiles(join(repoCopy, name, 'test'), tests)
}

beforeAll(() => {
  mkdirSync(otherFolder)
  // The caches are only valid where they were made.
  for (const name of [...COPIED_FILES, ...COPIED_FOLDERS])
    copy(name, name, /tools\/dist$/)
  symlinkSync(join(ROOT, 'node_modules'), join(repoCopy, 'node_modules'))
  skipTypeChecks(repoCopy)
  writeFiles(repoCopy, {
    'part1/test/fixture.test.ts': readFixture('failing'),
    'part8/test/lab.ts': '',
    'part8/test/broken.test.ts': readFixture('broken'),
  })
  const fixtures = ['attempts', 'failing', 'once', 'own-styles', 'two-servers']
  addPart(
    'part4',
    Object.fromEntries(fixtures.map((name) => [`${name}.test.ts`, readFixture(name)])),
  )
})

let warmProcess: WarmProcess | null = null
afterAll(() => warmProcess?.end())

interface Outcome {
  readonly exitCode: number
  readonly output: string
  readonly log: string
  readonly timeline: string
}

async function dotest(
  args: string[],
  variables: Record<string, string> = {},
): Promise<Outcome> {
  const { PATH = '', HOME = '' } = process.env
  const run = await execa(join(repoCopy, 'dotest.sh'), args, {
    cwd: otherFolder,
    env: { PATH, HOME, CI: '1', ...variables },
    extendEnv: false,
    reject: false,
    stripFinalNewline: false,
  })
  return parseOutcome(run.stdout + run.stderr, run.exitCode)
}

/** Like `dotest`, but reuses a running process, which halves the time. */
async function dotestWarm(args: string[]): Promise<Outcome> {
  warmProcess ??= new WarmProcess(repoCopy)
  const program = 'tools/src/course/dotest/cli.ts'
  const { output, exitCode } = await warmProcess.run({ program, args, banner: '' })
  return parseOutcome(output, exitCode)
}

function parseOutcome(output: string, exitCode = -1): Outcome {
  const timeline = /^timeline {2}(.*)$/m.exec(output)?.[1] ?? ''
  const log = /^test log {2}(.*)$/m.exec(output)?.[1] ?? ''
  return { exitCode, output, log, timeline }
}

function readLog(file: string) {
  const lines = readFileSync(file, 'utf8').trim().split('\n')
  return lines.map((line) => JSON.parse(line))
}

describe('dotest.sh', { timeout: TIMEOUT_MS }, () => {
  test('prints the events and timeline of the matching test', async () => {
    const run = await dotest(['part1', 'COMES BACK'])
    expect(run.output).toMatch(/^ +0\.000 {2}1 +Follower {2}t0 +starts as a follower/m)
    expect(run.output).toMatch(/becomes Candidate in term 1 {2}votedFor=\d$/m)
    expect(run.output).toMatch(/TEST +line \d+ +✓ expect\(next\.term\).* → \d/)
    expect(run.output).toMatch(/^PASS {2}a follower that comes back .* \(\d+ ms\)$/m)
    expect(run.output.match(/^PASS/gm)).toHaveLength(1)
    expect(run.exitCode).toBe(0)
    expect(run.log.startsWith(join(repoCopy, 'timelines/part1/seed-1/'))).toBe(true)
    expect(readFileSync(new URL(run.timeline), 'utf8')).toContain(
      'a follower that comes',
    )
    expect(run.output).not.toContain('\u001b')
  })

  test.each([
    ['', '3'],
    ['1', '0'],
  ])(
    'a shell pipe gets the folded events too, with RAFT_BRIEF=%s',
    async (brief, count) => {
      const command = "./dotest.sh part1 'comes back' --no-open | grep -c 'becomes Dead'"
      const env = { PATH: process.env.PATH, HOME: process.env.HOME, RAFT_BRIEF: brief }
      const options = { cwd: repoCopy, env, extendEnv: false, reject: false }
      expect((await execa('sh', ['-c', command], options)).stdout).toBe(count)
    },
  )

  test('writes an identical log for the same seed, and keeps other seeds’ logs', async () => {
    const args = (seed: string) => ['part1', 'elects one leader', '--seed', seed]
    const first = await dotest(args('5'))
    const text = readFileSync(first.log, 'utf8')
    const [rerun, other] = [await dotestWarm(args('5')), await dotestWarm(args('6'))]
    expect(rerun.log).toBe(first.log)
    expect(readFileSync(rerun.log, 'utf8')).toBe(text)
    expect(other.log).not.toBe(first.log)
    expect(other.timeline).not.toBe(first.timeline)
    expect(readFileSync(other.log, 'utf8')).not.toBe(text)
    expect(readFileSync(first.log, 'utf8')).toBe(text)
  })

  test('reports where and why a test failed, and how to replay it', async () => {
    const run = await dotest(['part1', 'from seed 3 on'], { RAFT_SEED: '4' })
    expect(run.exitCode).toBe(1)
    expect(run.output).toMatch(/^FAIL {2}the fixture fails from seed 3 on/m)
    expect(run.output).toContain('AssertionError: the seed is too large')
    expect(run.output).toMatch(/at part1\/test\/fixture\.test\.ts:10:47$/m)
    expect(run.output).toMatch(/^ *> +\d+ \| .*toBeLessThan\(3\)$/m)
    const replay = "./dotest.sh part1 'the fixture fails from seed 3 on' --seed 4"
    expect(run.output).toContain(`replay: ${replay}`)
    expect(readFileSync(new URL(run.timeline), 'utf8')).toContain('data-status="fail"')
  })

  test('reports the same details for a test that builds its own harness', async () => {
    const run = await dotestWarm(['part4', 'by hand'])
    expect(run.exitCode).toBe(1)
    expect(run.output).toContain('AssertionError: by hand: expected 1 to be 9')
    // Vitest's diff colors are stripped, since this isn't a terminal.
    expect(run.output).toMatch(/^ *[+] Received$/m)
    const replay = "./dotest.sh part4 'a harness made by hand' --seed 7"
    expect(run.output).toContain(`replay: ${replay}`)
    expect(run.output).toMatch(/TEST +fails: by hand: expected 1 to be 9/)
    expect(readFileSync(new URL(run.timeline), 'utf8')).toContain('data-status="fail"')
  })

  test('a rule test’s servers share one short log, with the messages fed in', async () => {
    const run = await dotestWarm(['part4', 'two servers'])
    expect(run.output).toMatch(/ 0 +Follower +t0 +receives RequestVote from 1 {2}term=5/)
    expect(run.output).toMatch(/ 0#2 +Follower +t2 +replies to .* voteGranted=true/)
    expect(run.output.match(/^timeline/gm)).toHaveLength(1)
    expect(readFileSync(new URL(run.timeline), 'utf8')).toContain('data-status="pass"')
    const log = readFileSync(run.log, 'utf8')
    expect(log).toContain('x… (1,000,000 characters)')
    expect(log.length).toBeLessThan(10_000)
  })

  test('the log of a learner’s own test agrees with Vitest’s verdict', async () => {
    const run = await dotestWarm(['part4', 'own style'])
    const lines = readLog(run.log)
    const linesOf = (name: string) => lines.filter(({ test }) => test.endsWith(name))
    const verdicts = {
      soft: 'fail',
      differs: 'fail',
      'too few assertions': 'fail',
      retry: 'pass',
      'expected to fail': 'pass',
      skip: 'skip',
      spies: 'pass',
      'concurrent 5': 'fail',
      'concurrent 6': 'pass',
    }
    for (const [name, status] of Object.entries(verdicts))
      expect(linesOf(name).at(-1), name).toMatchObject({ event: 'test-end', status })
    expect(run.output.match(/^FAIL /gm)).toHaveLength(7)
    expect(linesOf('undecided').at(-1).error).not.toHaveProperty('invariant')
    for (const [name, line] of Object.entries({ 'then hard': 12, 'then unsafe': 18 })) {
      expect(linesOf(name).at(-1).error).toMatchObject({
        message: expect.stringContaining('second'),
        others: [{ message: expect.stringContaining('first'), line }],
      })
    }
    const { error } = linesOf('differs').at(-1)
    expect(error.diff).toBe('expected role: Dead, but got role: Leader')
    expect(error.message).not.toContain('replay:')
    expect(linesOf('expected violation').slice(-2)).toMatchObject([
      { event: 'check', invariant: 'Linearizability' },
      { event: 'test-end', status: 'pass' },
    ])
    expect(linesOf('skip').filter(({ step }) => step?.status)).toEqual([])
    for (const term of [5, 6]) {
      const own = linesOf(`concurrent ${term}`)
      expect(own.some(({ step }) => step?.status === 'fail')).toBe(term === 5)
      expect(new Set(own.flatMap((line) => line.term || []))).toEqual(new Set([term]))
    }
  })

  describe('with concurrent, retry and repeats', () => {
    test('each attempt has its own log, steps and verdict', async () => {
      const run = await dotestWarm(['part4', 'attempts'])
      expect(run.output.match(/^(PASS .* fail|FAIL .* pass):.*/gm)).toBeNull()
      expect(run.output.match(/^(PASS|FAIL) /gm)).toHaveLength(41)
      const lines = readLog(run.log)
      const valuesOf = (name: string, event: string, field: string) =>
        lines
          .filter((line) => line.test === name && line.event === event)
          .map((line) => line[field])
      const statuses = {
        'pass: flaky': 'fail pass',
        'fail: unsafe': 'fail fail',
        'fail: repeats': 'pass fail pass',
        'fail: both': 'fail fail pass',
        'pass: both': 'fail pass fail pass',
        'pass: expected': 'pass',
      }
      for (const suite of ['attempts alone', 'attempts together'])
        for (const [name, expected] of Object.entries(statuses)) {
          const logged = valuesOf(`${suite} > ${name}`, 'test-end', 'status')
          expect(logged.join(' '), `${suite} > ${name}`).toBe(expected)
        }
      const replays = run.output.match(/(?<=replay: .*)alone > fail: repeats.*/g)
      expect(replays).toEqual(["alone > fail: repeats' --seed 2"])
      for (const name of ['twin', 'twin (2)', 'sequential']) {
        const test = `attempts > pass: ${name}`
        const [seed] = valuesOf(test, 'test-start', 'seed')
        const results = valuesOf(test, 'test-step', 'step').filter(
          ({ status, result }) => status === 'pass' && /^\d+$/.test(result),
        )
        expect(results, name).toMatchObject([{ result: `${seed}` }])
        if (name !== 'sequential')
          expect(valuesOf(test, 'console', 'msg')).toEqual([`printed by ${seed}`])
      }
    })

    test('the seed to replay is that of the repeat that failed', async () => {
      const run = await dotestWarm(['part4', 'alone > fail: repeats', '--seeds', '1'])
      expect(run.output).toContain('Seed 2 is the first that fails')
    })

    test.each(['shared cluster', 'cluster that a hook stops'])(
      'the final checks of a %s fail the run',
      async (suite) => {
        const run = await dotestWarm(['part4', suite])
        expect(run.exitCode).toBe(1)
        expect(run.output.match(/^ +replay: /gm)).toHaveLength(1)
        expect(readLog(run.log).at(-1)).toMatchObject({ test: suite, status: 'fail' })
      },
    )

    test('without a log, the verdicts and replay commands are right too', async () => {
      const vitest = join(ROOT, 'node_modules/vitest/vitest.mjs')
      const args = [vitest, 'run', 'attempts', '--reporter=json']
      const { stdout } = await execa(process.execPath, args, {
        cwd: join(repoCopy, 'part4'),
        env: { CI: '', RAFT_SEEDS: '1' },
        reject: false,
      })
      const report: JsonTestResults = JSON.parse(stdout)
      const tests = report.testResults.flatMap((each) => each.assertionResults)
      expect(tests).toHaveLength(43)
      for (const { ancestorTitles, title, status, meta } of tests) {
        const name = [...ancestorTitles, title].join(' > ')
        expect(status, name).toBe(`${title.slice(0, 4)}ed`)
        for (const note of meta.replayNotes ?? []) expect(note).toContain(`'${name}'`)
      }
    })
  })

  test('finds the first failing seed and shows its timeline', async () => {
    const run = await dotestWarm(['part4', 'from', 'seed', '3', 'on', '--seeds', '10'])
    expect(run.exitCode).toBe(1)
    expect(run.output).toContain('Seed 3 is the first that fails')
    expect(run.output).toMatch(/TEST +line 10 +✕ expect\(h\.run\.seed.* → 3$/m)
    expect(run.log).toContain(join('timelines', 'part4', 'seed-3'))
    expect(run.timeline).toMatch(/seed-3\/.*\.html$/)
    const repeated = await dotestWarm(['part4/src/raft.ts:1'])
    expect(repeated.output).toMatch(/^Repeating .*from seed 3 on”, with seed 3/)
    expect(repeated).toMatchObject({ exitCode: 1, log: run.log })
    const passing = await dotestWarm(['part4', 'from seed 3 on', '--seeds', '2'])
    expect(passing.output).toContain('Seeds 1 to 2 all passed.')
    expect(passing.output).not.toContain('becomes Leader')
    expect(passing.exitCode).toBe(0)
  })

  test('sums up a whole part, and shows one failure in full', async () => {
    const run = await dotestWarm(['part1'])
    expect(run.exitCode).toBe(1)
    expect(run.output).not.toContain('PASS')
    expect(run.output).toMatch(/^Seed \d+ fails; replaying it with the test log:$/m)
    expect(run.output.match(/^test log/gm)).toHaveLength(1)
    expect(readFileSync(new URL(run.timeline), 'utf8')).toContain('data-status="fail"')
    // The tests on real sockets are not run after a failure.
    expect(run.output).toMatch(
      /^part1: \d failed, \d\d passed, \d+ not run\nSlow tests were left out.*\n$/m,
    )
  })

  test('links the timeline of a rule test that fails in a whole part', async () => {
    addPart('part5', {
      'rules-mine.test.ts': `import { expect, test } from 'vitest'
      import { startServer } from './support/rules-setup.ts'
      test('a rule that holds', () => void startServer(3))
      test('my rule', () => expect(startServer(3).votes).toHaveLength(1))`,
    })
    const run = await dotestWarm(['part5', '--quick'])
    expect(run.timeline).toMatch(/my-rule\.html$/)
    expect(readFileSync(new URL(run.timeline), 'utf8')).toContain('data-status="fail"')
  })

  test('tells a timeout from a failure that does not repeat', async () => {
    const asleep = await dotestWarm(['part4', 'once asleep', '--seeds', '1'])
    expect(asleep.output).toMatch(/The replay passed\. The first run timed out.*2000ms/s)
    expect(asleep.output).not.toContain('deterministic')
    const wrong = await dotestWarm(['part4', 'once wrong', '--seeds', '1'])
    expect(wrong.output).toMatch(/not deterministic.*expected false to be true/s)
    expect([asleep.exitCode, wrong.exitCode]).toEqual([1, 1])
  })

  test('goes on to the slow tests unless --quick is given', async () => {
    writeFiles(join(repoCopy, 'part2/test'), {
      'lab.ts': '',
      'own.test.ts': `import { expect, test } from 'vitest'
      test('long', { tags: 'slow' }, () => expect(1).toBe(2))
      test('short', () => {})`,
    })
    const all = await dotest(['part2'])
    expect(all.output).toMatch(/^PASS {2}short.*part2: 1 passed.*FAIL {2}long/s)
    expect(all.exitCode).toBe(1)
    expect((await dotestWarm(['part2', '--quick'])).exitCode).toBe(0)
    expect((await dotestWarm(['part2', 'long', '--quick'])).exitCode).toBe(2)
  })

  test('hides routine heartbeats unless --verbose is given', async () => {
    const folded = await dotestWarm(['part1', 'comes back'])
    expect(folded.output).toMatch(/^ {37}… \d+ heartbeats$/m)
    expect(folded.output).toMatch(/^ {37}… \d+ heartbeats, \d+ messages lost$/m)
    expect(folded.output).not.toMatch(/sends AppendEntries/)
    // A rejected heartbeat affects the leader, so it is shown from its arrival.
    const rejectedAt = folded.output.indexOf('success=false')
    const before = folded.output.slice(0, rejectedAt).split('\n').at(-2)
    expect(before).toMatch(/2 +Candidate t3 +receives AppendEntries from 1/)
    const verbose = await dotestWarm(['part1', 'comes back', '--verbose'])
    expect(verbose.output).toMatch(/sends AppendEntries/)
    expect(verbose.output).not.toMatch(/heartbeats/)
  })

  test('an exact name selects only that test, even if others contain it', async () => {
    const exactMatch = await dotestWarm(['part1', 'the fixture'])
    expect(exactMatch.output).toMatch(/^PASS {2}the fixture \(/m)
    expect(exactMatch.output).not.toContain('from seed 3 on')
    expect(exactMatch.exitCode).toBe(0)
    const regexMatch = await dotestWarm(['part1', 'the fix.ure', '--seed', '2'])
    expect(regexMatch.output.match(/^PASS/gm)).toHaveLength(2)
    expect(regexMatch.timeline).toMatch(/index\.html$/)
  })

  test('FILE:LINE runs one of two tests with the same name, under an editor’s debugger', async () => {
    const file = join(repoCopy, 'part3/test/twins.test.ts')
    writeFiles(dirname(file), {
      'lab.ts': '',
      'twins.test.ts': `import { expect, test } from 'vitest'
      test('twin', () => expect(1).toBe(2))
      test('twin', () => {})`,
    })
    const run = await dotest([`${file}:3`, '--inspect-brk=0'], {
      NODE_OPTIONS: '--inspect=127.0.0.1:0',
    })
    expect(run.output.match(/^(PASS|FAIL)/gm)).toEqual(['PASS'])
    expect(run.exitCode).toBe(0)
  })

  test('runs in real time over gRPC', async () => {
    const run = await dotestWarm(['part1', 'cluster of one', '--network', 'grpc'])
    expect(run.output).toMatch(/becomes Leader of term 1/)
    expect(run.log).toContain('seed-1-grpc')
    expect(run.exitCode).toBe(0)
  })

  test('lists the tests when none matches', async () => {
    const noTest = await dotestWarm(['part1', 'nothing like it'])
    expect(noTest.output).toContain('no test of part1 matches "nothing like it"')
    expect(noTest.output).toMatch(/^ {2}a cluster of one elects itself$/m)
    expect(noTest.exitCode).toBe(2)
  })

  test('names the test file that fails to load', async () => {
    const run = await dotestWarm(['part8'])
    expect(run.output).toContain('The tests of part8 cannot be loaded')
    expect(run.output).toContain('broken.test.ts')
    expect(run.exitCode).toBe(1)
  })

  test('caches the test list, and refreshes it when it is stale', async () => {
    const write = (path: string, text: string) =>
      writeFiles(join(repoCopy, 'part9'), { [path]: text })
    write('test/lab.ts', '')
    const body = "test.each(names)('the test %s', () => {})"
    const imports =
      "import { test } from 'vitest'\nimport { names } from '../src/names.ts'"
    write('test/names.test.ts', `${imports}\n${body}`)
    write('src/names.ts', "export const names = ['one']")
    for (const _ of ['found', 'known']) {
      const run = await dotest(['part9', 'one'])
      expect(run.output).toContain('PASS  the test one')
      expect(run.exitCode).toBe(0)
    }
    write('src/names.ts', "export const names = ['two']")
    const removed = await dotest(['part9', 'one'])
    expect(removed.output).toContain('no test of part9 matches "one"')
    expect(removed.exitCode).toBe(2)
    expect((await dotest(['part9', 'two'])).output).toContain('PASS  the test two')
    write('src/names.ts', 'export const names = [')
    const broken = await dotest(['part9', 'two'])
    expect(broken.output).toContain('The tests of part9 cannot be loaded')
    expect(broken.output).toMatch(/SyntaxError: .+\n +at part9\/src\/names\.ts:1:/)
    expect(broken.output).not.toContain('PASS')
    expect(broken.exitCode).toBe(1)
  })

  test('a bad option or setting gives a one-line error without a stack trace', async () => {
    const option = await dotest(['part1', 'a', '--seed', 'seven'])
    expect(option.output).toMatch(/^error: .*'seven' is invalid.*\n$/)
    expect(option.exitCode).toBe(2)
    const setting = await dotest(['part1', 'a'], { RAFT_SEED: 'x' })
    expect(setting.output).toMatch(/^error: RAFT_SEED is "x"; .*\n$/)
    expect(setting.exitCode).toBe(2)
  })
})
