/** Measures how long a user waits for feedback after editing a part, against targets. */
import { utimesSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import type { Page } from 'playwright-core'
import { ROOT } from '../src/base/cli/root.ts'
import { launchBrowser } from '../src/repo/browser/launch.ts'
import { formatTable } from './report.ts'
import { median, repeat } from './statistics.ts'

const REPETITIONS = 5
const DOTEST_PATH = join(ROOT, 'dotest.sh')
/** Stops the commands from opening a browser. */
const EXEC_OPTIONS = { cwd: ROOT, env: { CI: '1', NO_COLOR: '1' } }

const TEST_PATTERNS = { part1: 'comes back', part7: 'grows from one server' }

/** @returns a table of actions, with the measured and target time for each. */
export async function measureEditLoop(): Promise<string> {
  const rows = [
    ['`npm test`', await timeCommand('npm', 'test'), 60],
    [
      'one test of part 1',
      await medianAfterWarmUp(() =>
        timeCommand(DOTEST_PATH, 'part1', TEST_PATTERNS.part1),
      ),
      1.2,
    ],
    ['from saving part 1 to the new timeline', await measureSave('part1'), 0.5],
    ['from saving part 7 to the new timeline', await measureSave('part7'), 1],
  ] as const
  const cells = rows.map(([action, seconds, target]) => {
    return [action, `${seconds.toFixed(2)} s`, `${target} s`]
  })
  return formatTable([['', 'time', 'target'], ...cells])
}

async function timeCommand(program: string, ...args: string[]): Promise<number> {
  return (await execa(program, args, EXEC_OPTIONS)).durationMs / 1_000
}

/** Touches the file without changing its contents. */
async function measureSave(part: keyof typeof TEST_PATTERNS): Promise<number> {
  const watchProcess = execa(DOTEST_PATH, [part, TEST_PATTERNS[part], '--watch'], {
    ...EXEC_OPTIONS,
    reject: false,
  })
  const browser = await launchBrowser()
  try {
    const page = await browser.newPage()
    await page.goto(await readLiveUrl(watchProcess.stdout))
    return await medianAfterWarmUp(() =>
      timeSaveToReload(page, join(ROOT, part, 'src/raft.ts')),
    )
  } finally {
    await browser.close()
    watchProcess.kill('SIGINT')
    await watchProcess
  }
}

async function timeSaveToReload(page: Page, file: string): Promise<number> {
  // Pause as a user would, which gives the next run time to get ready.
  await page.waitForTimeout(500)
  const loaded = page.waitForEvent('load')
  const now = new Date()
  utimesSync(file, now, now)
  await loaded
  return (Date.now() - now.getTime()) / 1_000
}

async function readLiveUrl(output: AsyncIterable<Buffer>): Promise<string> {
  let text = ''
  for await (const chunk of output) {
    text += chunk
    const address = /^live +(http:.*)$/m.exec(text)?.[1]
    if (address !== undefined) return address
  }
  throw new Error(`dotest.sh --watch exited early:\n${text}`)
}

async function medianAfterWarmUp(measure: () => Promise<number>): Promise<number> {
  await measure()
  return median(await repeat(REPETITIONS, measure))
}
