// @module-tag slow
/** What dotest.sh and the explorer print for a beginner's slips, end to end. */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { ScratchRepo } from '../../repo/docs/scratch.ts'
import { quote } from '../../support/quote.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'

const RAFT_FILE = 'part1/src/raft.ts'
const METHOD_HEADER = quote('part1', '  private becomeLeader(): void {')
const INSERTED_LINE =
  readFileSync(join(ROOT, RAFT_FILE), 'utf8').split('\n').indexOf(METHOD_HEADER) + 2
const LOCATION = `${RAFT_FILE}:${INSERTED_LINE}`
const DOTEST = "./dotest.sh part1 'elects one leader' --no-open"
const EXPLORE = 'npm run -s explore -- part1 --seeds 1 --no-open'

let repo: ScratchRepo
beforeAll(() => {
  repo = new ScratchRepo(ROOT)
})
afterEach(() => repo.undo())
afterAll(() => repo.remove())

function injectCode(code: string) {
  repo.change(RAFT_FILE, [` ${METHOD_HEADER}`, `+${code}`])
}

/** The comment makes it run in a shell of its own, which must exit by itself. */
const run = (command: string) => repo.run(`${command} # cold`)

/** Both commands print the same diagnosis, so CI runs the explorer only with --full. */
function withEachCommand(name: string, check: (command: string) => Promise<void>) {
  for (const command of [DOTEST, EXPLORE])
    test(`${command} ${name}`, exhaustiveUnless(command === DOTEST), () =>
      check(command),
    )
}

function readPage(output: string) {
  return readFileSync(new URL(/file:\/\/.*\.html$/m.exec(output)?.[0] ?? ''), 'utf8')
}

withEachCommand('names a loop, and shows the run', async (command) => {
  injectCode(
    'for (;;) for (const p of this.peers) console.log(this.sendAppendEntries(p))',
  )
  const { output, exitCode } = await run(command)
  // This loop also allocates, so either the CPU limit or the memory limit can stop it.
  expect(output.replace(' that keeps allocating memory', '')).toContain(
    `becomeLeader is stuck in an infinite loop, at ${LOCATION}`,
  )
  expect(output.split('\n').length).toBeLessThan(2_000)
  expect(readPage(output)).toContain('data-status="fail"')
  expect(exitCode).toBe(1)
})

test('a whole part stops at the first loop, even if the code catches it', async () => {
  injectCode('try { while (this.role); } catch {}')
  const { output, exitCode } = await run('./dotest.sh part1 --no-open')
  expect(output).toContain(`becomeLeader is stuck in an infinite loop, at ${LOCATION}`)
  expect(output).toContain('Any remaining tests were skipped')
  expect(output.match(/^FAIL/gm)?.length).toBeLessThanOrEqual(2)
  expect(exitCode).toBe(1)
})

test('the explorer ends, although a real timer would keep it alive', async () => {
  injectCode("if (this.id >= 0) return void setInterval(() => this.trace('a', 'b'), 1)")
  const { output, exitCode } = await run(EXPLORE)
  expect(output).toContain(`error: ${LOCATION}: becomeLeader uses setInterval,`)
  expect(output).not.toContain('node_modules')
  expect(exitCode).toBe(1)
})

withEachCommand('only warns if it passes, and shows console output', async (command) => {
  injectCode("Math.random(); console.log('won with', this.votesReceived)")
  const { output, exitCode } = await run(command)
  expect(output).toContain(`warning: ${LOCATION}: becomeLeader uses Math.random,`)
  // Only dotest.sh prints the server's events around it.
  expect(output).toMatch(
    command === DOTEST
      ? / (\d) +Candidate t1 +\[console\] won with Set\(2\) \{ \1, \d \}\n.* \1 +Leader /
      : /won with/,
  )
  expect(exitCode).toBe(0)
})

withEachCommand('shows a type error, then the crash and its caller', async (command) => {
  injectCode('this.votesRecieved.clear()')
  const { output } = await run(command)
  const [, after = ''] = output.split(
    `type error: ${LOCATION}: Property 'votesRecieved'`,
  )
  expect(after).toContain("Cannot read properties of undefined (reading 'clear')")
  expect(after).toMatch(/reading 'clear'.*becomeLeader.*called from countVotes/s)
  expect(after).not.toContain('tools/')
})

test('a syntax error is printed once, with its line', async () => {
  injectCode('this.stop(;')
  const { output, exitCode } = await run('./dotest.sh part1')
  expect(output.split(LOCATION)).toHaveLength(2)
  expect(output).toContain(`${INSERTED_LINE} | this.stop(;`)
  expect(exitCode).toBe(1)
})

test('a search hides console output, but a replay and a timeline keep it', async () => {
  const header = quote('part1', 'export interface ConsensusModuleOptions {')
  repo.change(RAFT_FILE, ["+import { log } from 'node:console'", ` ${header}`])
  const asserts = "for (const n of [1, 2, 3]) console.assert(n < 2, 'check %d', n)"
  injectCode(`log('won', 'with'); console.table([1]); ${asserts}; this.currentTerm = 0`)
  for (const flags of ['--seeds 3', '--model-check']) {
    const { output } = await run(EXPLORE.replace('--seeds 1', flags))
    expect(output).not.toMatch(/won with|promises/)
    expect(output.match(/console output is hidden/g)).toHaveLength(1)
    expect(output.match(/check \d/g)).toEqual(['check 2'])
    const log = new URL(`${/file:.*(?=\.html$)/m.exec(output)}.log`)
    expect(readFileSync(log, 'utf8')).toContain('won with')
  }
  expect((await run(EXPLORE)).output).toContain('won with')
})

test('a scenario fails for a missing await or an unknown server', async () => {
  const bodies = [
    'h.sleepMs(9)',
    'h.pausePeer(undefined)',
    "h.cutLink(0, '1')",
    'h.sleepMs(1); await h.sleepMs(9)',
  ]
  repo.write('part1/test/own.test.ts', [
    "import { scenario } from './harness.ts'",
    ...bodies.map((body, i) => `scenario('own ${i}', 3, async (h) => { ${body} })`),
  ])
  const { output } = await run("./dotest.sh part1 '^own' --no-open")
  expect(output.match(/^FAIL/gm)).toHaveLength(3)
  expect(output).toContain('sleepMs() returns a promise that the scenario never awaits')
  expect(output).toContain('warning: part1/test/own.test.ts:5: sleepMs()')
  expect(output).toContain('no server undefined in this cluster; the IDs are 0, 1, 2')
  expect(output).toContain('no server "1" in this cluster')
})

test('a mistyped test name gets the nearest matches', async () => {
  const { output, exitCode } = await run("./dotest.sh part1 'elcts one laeder'")
  expect(output).toContain('matches are\n  a new cluster elects one leader and keeps it')
  expect(exitCode).toBe(2)
})

test('a vague failure lists the rules that the code breaks', async () => {
  injectCode('if (this.id >= 0) return')
  const { output } = await run(DOTEST)
  expect(output).toMatch(
    /no single leader.*takes a git history.*tests fail too.*needs a majority of votes/s,
  )
})
