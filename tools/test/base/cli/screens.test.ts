// @module-tag slow
/** What the main commands leave on a terminal's screen. */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { ScratchRepo } from '../../repo/docs/scratch.ts'
import { runInTerminal } from '../../support/pseudo-terminal.ts'
import { quote } from '../../support/quote.ts'

const CTRL_C = '\x03'
const BAR = /[░█]/
const BECOME_LEADER = quote('part1/src/raft.ts', '  private becomeLeader(): void {')
const LOG_LEADING = [` ${BECOME_LEADER}`, "+console.log('leading')"]
const RANDOM_TIMEOUT = quote(
  'part1/src/raft.ts',
  '    const timeoutMs = min + this.random() * (max - min)',
)
const MAY_VOTE = quote(
  'part1/src/raft.ts',
  '(this.votedFor === null || this.votedFor === args.candidateId)',
)

const overlongLines = (text: string) =>
  text.split('\n').filter(({ length }) => length > 80)

// The options of `script` differ on other systems.
describe.runIf(process.platform === 'linux')('in an 80×24 terminal', () => {
  let scratch: ScratchRepo
  const path = (file: string) => join(scratch.folder, file)
  const start = (command: string) => runInTerminal(scratch.folder, command)

  beforeAll(async () => {
    scratch = new ScratchRepo(ROOT)
    // A line on the screen stands in for the browser.
    writeFileSync(
      path('tools/src/base/cli/open.ts'),
      "export const openPage = (url) => process.stdout.write('opens ' + url + '\\n')",
    )
    await scratch.run('npm run exercise -- part1')
    const solution = readFileSync(path('part1/src/raft.ts'), 'utf8')
    writeFileSync(
      path('exercises/part1/src/raft.ts'),
      solution.replace(MAY_VOTE, 'true'),
    )
  })
  afterEach(() => scratch.undo())
  afterAll(() => scratch.remove())

  test('a piped command leaves the terminal as its pager left it', async () => {
    // A pager turns echo off before the command starts, and on again before it ends.
    scratch.write('piped.cjs', [
      "require('node:child_process').execSync('stty echo </dev/tty')",
      "throw new Error('still printed')",
    ])
    const terminal = start('stty -echo; node scripts/run.cjs piped.cjs | cat; stty -a')
    await terminal.exit()
    expect(terminal.scrollback()).toMatch(/Error: still printed.*\secho\s/s)
  })

  test('the first log is in color, and wraps under its text', async () => {
    const terminal = start("./dotest.sh part1 'comes back' --no-open")
    expect(await terminal.exit()).toEqual({
      exitCode: 0,
      written: expect.stringContaining('\x1b[1m'),
    })
    expect(terminal.scrollback()).not.toContain('␛')
    expect(terminal.screen()).toMatch(/ term=4\n {37}voteGranted=true\n/)
    expect(overlongLines(terminal.scrollback())).toEqual([
      expect.stringMatching(/^test log {2}\/.*raft docs .*\.log$/),
      expect.stringMatching(/^timeline {2}file:.*\.html$/),
    ])
  })

  test('a console.log leaves no bar behind', async () => {
    scratch.change('part1/src/raft.ts', LOG_LEADING)
    const terminal = start('./dotest.sh part1 --quick')
    const { written } = await terminal.exit()
    expect(written.slice(written.search(BAR))).toContain('leading')
    expect(terminal.scrollback()).not.toMatch(BAR)
    expect(terminal.screen()).toMatch(/\npart1: \d+ passed\nSlow tests .*$/)
  })

  test('a search shows its bar and one note, in place of a console.log', async () => {
    scratch.change('part1/src/raft.ts', LOG_LEADING)
    const terminal = start('npm run -s explore -- part1 --seeds 100')
    const { written } = await terminal.exit()
    expect(written).toMatch(BAR)
    expect(written).not.toContain('leading')
    expect(terminal.scrollback()).not.toMatch(BAR)
    expect(terminal.scrollback().match(/^note: .* is hidden/gm)).toHaveLength(1)
    expect(terminal.screen()).toMatch(/\npart1: 100 seeds, no violations$/)
  })

  test.for([
    [
      "'timeout is random'",
      /\n\nFAIL {2}each election .*\n {6}Assert.*\n {6}in expectSpread/s,
    ],
    [
      "'a new cluster elects' --seeds 3",
      /\n\nFAIL .*\n {6}Error: no single leader.*\n.*$/,
    ],
    ['elect', /\n {6}Error: no single leader.*\n.*\n\npart1: \d+ failed, \d+ passed$/],
  ] as const)('a failure of %s is on the last screen', async ([args, ending]) => {
    scratch.change('part1/src/raft.ts', [`-${RANDOM_TIMEOUT}`, '+const timeoutMs = max'])
    const terminal = start(`./dotest.sh part1 ${args} --no-open`)
    expect((await terminal.exit()).exitCode).toBe(1)
    expect(terminal.screen()).toMatch(ending)
  })

  test('no bar competes with the reader of a pipe', async () => {
    const terminal = start('npm run -s explore -- part1 --seeds 20 | tee')
    expect((await terminal.exit()).written).not.toMatch(BAR)
    expect(terminal.screen()).toMatch(/^part1: 20 seeds, no violations\n/)
  })

  test('the gallery opens the run on the last screen', async () => {
    const terminal = start('npm run -s gallery -- run vote-forgotten')
    await terminal.exit()
    expect(terminal.scrollback()).toContain('The shortest known run')
    expect(terminal.scrollback()).not.toContain('␛')
    expect(terminal.screen()).toMatch(/\nTimeline: (.*)\nopens \1$/)
  })

  test('the grader ends with its hint, and keeps one tab up to date', {
    tags: 'real-time',
  }, async () => {
    const terminal = start('npm run -s grade -- exercises/part1 --watch --open')
    await terminal.shows('End of run 1')
    appendFileSync(path('exercises/part1/src/raft.ts'), '\n')
    await terminal.shows('End of run 2')
    expect(terminal.scrollback()).toMatch(/\n━{80}\nRun 2 at /)
    expect(terminal.screen()).toMatch(/14%.*\nrequestVote: .*\nlook at .*\nreproduce /s)
    const opened = terminal.scrollback().match(/(?<=^opens ).*/gm)
    expect(opened).toHaveLength(1)
    const page = await fetch(`${opened}`)
    expect(await page.text()).toMatch(/<title>[^<]*counterexample/)
    terminal.type(CTRL_C)
    expect((await terminal.exit()).exitCode).toBe(130)
    const repeat = start('./dotest.sh exercises/part1/src/raft.ts:1 --no-open')
    expect((await repeat.exit()).exitCode).toBe(1)
    expect(repeat.scrollback()).toContain('Repeating the last test of exercises/part1')
  })

  test('an error ends watch mode', async () => {
    // A shell is quicker than starting the warm process for one command.
    await scratch.run('npm run exercise -- part2 --fresh # cold')
    const terminal = start(
      'npm run -s grade -- exercises/part2 --watch --junit README.md/report.xml',
    )
    expect((await terminal.exit()).exitCode).toBe(2)
    expect(terminal.screen()).toMatch(/: 0%\nerror: /)
  })

  test.for([
    ['npm run -s diff -- part1 exercises/part1', '[y/N]'],
    ['./raft.sh part4 put color', 'Ctrl-D'],
  ] as const)('%s prompts, and Ctrl-C ends it quietly', async ([command, prompt]) => {
    const terminal = start(command)
    await terminal.shows(prompt)
    terminal.type(CTRL_C)
    expect((await terminal.exit()).exitCode).toBe(130)
    expect(terminal.screen()).toMatch(/^.*\n?\^C$/)
  })
})
