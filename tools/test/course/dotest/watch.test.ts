// @module-tag slow
// @module-tag real-time
/** End-to-end tests of `dotest.sh --watch`, in a copy of the repository. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { ScratchRepo } from '../../repo/docs/scratch.ts'
import { blockStorage } from '../../support/block-storage.ts'
import { pageTest } from '../../support/page-test.ts'
import {
  browser,
  selectedRow,
  textOf,
  usePageFixture,
} from '../../visualizer/page/page-fixture.ts'

/** Enough to start processes on a busy machine. */
const LONG_WAIT = { timeout: 120_000, interval: 100 }

let scratch: ScratchRepo
let raftFile = ''
let source = ''

beforeAll(() => {
  scratch = new ScratchRepo(ROOT)
  raftFile = join(scratch.folder, 'part1/src/raft.ts')
  source = readFileSync(raftFile, 'utf8')
})
afterAll(() => scratch.remove())

/** Starts watch mode, and waits for the first run. */
async function watch(...args: readonly string[]) {
  const command = execa(
    join(scratch.folder, 'dotest.sh'),
    ['part1', ...args, '--watch'],
    {
      env: { CI: '1', NO_COLOR: '1' },
      all: true,
      detached: true,
      reject: false,
    },
  )
  let output = ''
  command.all.on('data', (text) => {
    output += text
  })
  onTestFinished(async () => {
    command.kill('SIGINT')
    await command
    writeFileSync(raftFile, source)
  })
  const runCount = () => output.split('Watching part1 for changes').length - 1
  const waitForRuns = (count: number) =>
    vi.waitUntil(() => runCount() >= count, LONG_WAIT)
  await waitForRuns(1)
  const address = /^live +(http:.*)$/m.exec(output)?.[1] ?? ''
  return {
    command,
    address,
    waitForRuns,
    runCount,
    output: () => output,
  }
}

/** Saves by renaming a new file over the old one, as some editors do. */
function replaceFile(text: string): void {
  writeFileSync(`${raftFile}.new`, text)
  renameSync(`${raftFile}.new`, raftFile)
}

/** The process groups that have a live member. Some systems also list zombies. */
async function runningGroups(): Promise<string[]> {
  const { stdout } = await execa('ps', ['-A', '-o', 'pgid=,stat='])
  const rows = stdout.split('\n').map((line) => line.trim().split(/\s+/))
  return rows.flatMap(([group = '', state]) => (state?.startsWith('Z') ? [] : group))
}

/** The source with a line inserted just before a server takes on the given role. */
function withLine(line: string, role = 'Candidate'): string {
  return source.replace(`this.noteChange(\`becomes ${role}`, `${line}\n$&`)
}

const withTraceMessage = (text: string) => withLine(`this.trace('note', '${text}')`)

test(
  'reruns on every save, and Ctrl-C leaves no processes behind',
  LONG_WAIT,
  async () => {
    const { command, output, waitForRuns } = await watch('comes back')
    writeFileSync(raftFile, withTraceMessage('written in place'))
    await waitForRuns(2)
    expect(output()).toContain('written in place')
    replaceFile(withTraceMessage('replaced'))
    await waitForRuns(3)
    expect(output()).toContain('replaced')
    command.kill('SIGINT')
    await command
    expect(output().match(/was saved/g)).toHaveLength(2)
    // Its children are in its process group, and exit after it does.
    const hasExited = async () => !(await runningGroups()).includes(`${command.pid}`)
    await expect.poll(hasExited, LONG_WAIT).toBe(true)
  },
)

test('a save cancels a run that hangs', LONG_WAIT, async () => {
  const { output, waitForRuns } = await watch('comes back')
  // Not a loop, which its guard could stop before the save does.
  const hang = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)'
  writeFileSync(raftFile, withLine(hang, 'Leader'))
  const hasStarted = () => output().split('becomes Candidate in term 1').length > 2
  await vi.waitUntil(hasStarted, LONG_WAIT)
  writeFileSync(raftFile, source)
  await waitForRuns(3)
  expect(output().match(/^(?:PASS|FAIL) /gm)).toEqual(['PASS ', 'PASS '])
})

test(
  'serves the timeline only with the token, and never cross-origin',
  LONG_WAIT,
  async () => {
    const { address, output } = await watch('comes back')
    const { origin, pathname } = new URL(address)
    const fetchStatus = async (url: string, headers = {}) =>
      (await fetch(url, { headers })).status
    expect(await fetchStatus(address)).toBe(200)
    expect(await fetchStatus(address, { origin: 'http://127.0.0.1:1' })).toBe(403)
    const [, token = ''] = pathname.split('/')
    expect(await fetchStatus(origin)).toBe(404)
    expect(await fetchStatus(address.replace(token, 'A'.repeat(token.length)))).toBe(404)
    expect(await fetchStatus(`${origin}/${token}/docs/part1.md`)).toBe(200)
    expect(await fetchStatus(`${origin}/${token}/package.json`)).toBe(404)
    expect(await fetchStatus(`${origin}/${token}/docs/..%2fREADME.md`)).toBe(404)
    // The saved file works without a server, and doesn't try to connect to one.
    const file = /^timeline +(file:.*)$/m.exec(output())?.[1] ?? ''
    expect(readFileSync(new URL(file), 'utf8')).not.toMatch(/connect-src|data-news/)
  },
)

test(
  'rejects a pattern that matches several tests, and --seeds',
  LONG_WAIT,
  async () => {
    const { output, exitCode } = await scratch.run("./dotest.sh part1 'leader' --watch")
    expect(output).toMatch(
      /^error: --watch repeats one test; .*:\n {2}a new cluster elects/,
    )
    expect(exitCode).toBe(2)
    const seeds = await scratch.run("./dotest.sh part1 'comes back' --watch --seeds 9")
    expect(seeds.output).toMatch(/^error: .*'--watch' cannot be used with .*\n?$/)
    expect(seeds.exitCode).toBe(2)
  },
)

describe('the open timeline', () => {
  usePageFixture()

  pageTest('shows the new run and keeps the selected event', async () => {
    const { address, output } = await watch('comes back')
    const page = await browser.newPage()
    onTestFinished(() => page.close())
    await page.goto(address)
    await page.waitForSelector('body[data-ready]')
    const blockedPage = await browser.newPage()
    onTestFinished(() => blockedPage.close())
    await blockStorage(blockedPage)
    await blockedPage.goto(address)
    await blockedPage.waitForSelector('body[data-ready]')
    await blockedPage.keyboard.press('l')
    await blockedPage.waitForURL(/[#&]e=\d/)
    // Jump to the last leader's election.
    for (const key of ['l', 'l']) await page.keyboard.press(key)
    await page.waitForURL(/[#&]e=\d/)
    const selected = await textOf(selectedRow(page))
    expect(selected).toMatch(/L t4\s.*becomes Leader$/s)

    writeFileSync(raftFile, withTraceMessage('one more event'))
    await page.locator('.row', { hasText: 'one more event' }).first().waitFor(LONG_WAIT)
    expect(await textOf(selectedRow(page))).toBe(selected)

    replaceFile(withLine("throw new Error('too <b>bad')", 'Leader'))
    await page.locator('.failure', { hasText: 'too <b>bad' }).first().waitFor(LONG_WAIT)
    // Without storage, a page loses only its selection.
    await blockedPage.locator('.failure').first().waitFor(LONG_WAIT)

    // Code that fails to load leaves the page as it was.
    writeFileSync(raftFile, `${source}\n}`)
    await vi.waitUntil(() => output().includes('cannot be loaded'), LONG_WAIT)
    expect(await page.locator('.failure').count()).toBeGreaterThan(0)

    writeFileSync(raftFile, source)
    await page.locator('.status.pass').waitFor(LONG_WAIT)
    // The selected event was missing from the failed run, and is now restored.
    expect(await textOf(selectedRow(page))).toBe(selected)
  })
})
