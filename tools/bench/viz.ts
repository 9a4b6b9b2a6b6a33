/**
 * Measures how long a timeline takes to write, open and filter, using synthetic logs. It
 * asserts nothing, since timings on a busy machine are unreliable.
 */

import { createWriteStream } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { execa, execaNode } from 'execa'
import type { Browser } from 'playwright-core'
import { createTempDir } from '../src/base/cli/cleanup.ts'
import { printLine } from '../src/base/cli/terminal/print.ts'
import { requireBrowser } from '../src/repo/browser/find.ts'
import { launchBrowser } from '../src/repo/browser/launch.ts'
import { memberLog } from '../test/log-readers/synthetic-etcd.ts'
import { SyntheticLog } from '../test/visualizer/synthetic-log.ts'
import type { BenchmarkMain } from './benchmark.ts'
import { formatInteger, formatMedianAndRange, formatMiB, formatMs } from './report.ts'
import { repeat } from './statistics.ts'
import type { ReadCost, ReadRequest } from './viz-reader.ts'

const REPETITIONS = 5
/** Chromium's address bar loads pages of its own, which would compete with ours. */
const DISABLE_OMNIBOX_PAGES = '--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup'
const READER_PATH = fileURLToPath(new URL('viz-reader.ts', import.meta.url))
const VIZ_PATH = fileURLToPath(new URL('../bin/raft-testlog-viz.js', import.meta.url))

export const run: BenchmarkMain = async (command, args) => {
  const { browser } = command
    .option('--no-browser', 'measure only the CPU time and memory to write a timeline')
    .parse(args, { from: 'user' })
    .opts<{ browser: boolean }>()
  if (browser) await requireBrowser()
  for (const lineCount of [100_000, 1_000_000]) {
    const folder = createTempDir('bench-viz-')
    const log = join(folder, 'test.log')
    const chunks = new SyntheticLog(`${lineCount} lines`).chunks(lineCount)
    await pipeline(Readable.from(chunks), createWriteStream(log))
    printLine(`\n${formatInteger(lineCount)} lines, ${await formatFileSize(log)}`)
    await measureCost([log], folder)
    if (!browser) continue
    const page = await measureWriting(log, folder, lineCount > 100_000 ? 1 : REPETITIONS)
    await measureOpening(pathToFileURL(page).href)
    await measureInteractions(pathToFileURL(page).href)
  }
  await measureEtcd(1_000_000)
  return 0
}

async function measureEtcd(lineCount: number): Promise<void> {
  const folder = createTempDir('bench-viz-')
  const logs = [1, 2, 3].map((member) => join(folder, `node${member}.log`))
  for (const [member, log] of logs.entries()) {
    await pipeline(Readable.from(memberLog(member, lineCount)), createWriteStream(log))
  }
  const sizes = await Promise.all(logs.map(formatFileSize))
  printLine(`\n${formatInteger(lineCount)} etcd lines, ${sizes.join(' + ')}`)
  await measureCost(logs, folder)
}

async function measureCost(inputs: readonly string[], folder: string): Promise<void> {
  const requests: Record<string, ReadRequest> = {
    'read and parse only': { inputs },
    'whole timeline': { inputs, outDir: join(folder, 'cost') },
  }
  for (const [name, request] of Object.entries(requests)) {
    const { stdout } = await execaNode(READER_PATH, [JSON.stringify(request)], {
      nodeOptions: ['--import', 'tsx'],
    })
    const { cpuMs, peakBytes }: ReadCost = JSON.parse(stdout)
    printRow(name, `${formatMs(cpuMs)} of CPU time, ${formatMiB(peakBytes)} of memory`)
  }
}

async function measureWriting(
  log: string,
  folder: string,
  repetitions: number,
): Promise<string> {
  const outDir = join(folder, 'out')
  const write = () => execa(process.execPath, [VIZ_PATH, '--out-dir', outDir, log])
  // Run once first to bundle and cache the page's script.
  await write()
  const times = await repeat(repetitions, async () => (await write()).durationMs)
  const [name = ''] = (await readdir(outDir)).filter((file) => file.endsWith('.html'))
  const page = join(outDir, name)
  printRow('written in', `${formatMedianAndRange(times)}; ${await formatFileSize(page)}`)
  return page
}

async function measureOpening(url: string): Promise<void> {
  const timings = await repeat(REPETITIONS, async () => {
    const browser = await launchBrowser(DISABLE_OMNIBOX_PAGES)
    return timeOpening(browser, url).finally(() => browser.close())
  })
  printRow('load event after', formatMedianAndRange(timings.map(({ loadMs }) => loadMs)))
  printRow(
    'settled after',
    formatMedianAndRange(timings.map(({ settledMs }) => settledMs)),
  )
}

/** Measured by the page's own clock, from the start of navigation. */
interface OpenTimings {
  readonly loadMs: number
  readonly settledMs: number
}

/**
 * Opens a URL the way a user would. Playwright's own pages record network traffic as if
 * DevTools were open, which adds half a second for an 18 MB page.
 */
async function timeOpening(browser: Browser, url: string): Promise<OpenTimings> {
  const session = await browser.newBrowserCDPSession()
  const { targetId } = await session.send('Target.createTarget', { url: 'about:blank' })
  const { sessionId } = await session.send('Target.attachToTarget', { targetId })
  const send = async (id: number, method: string, params: object) => {
    const reply = new Promise<string>((resolve) => {
      session.on('Target.receivedMessageFromTarget', ({ message }) => {
        if (JSON.parse(message).id === id) resolve(message)
      })
    })
    const message = JSON.stringify({ id, method, params })
    await session.send('Target.sendMessageToTarget', { sessionId, message })
    return JSON.parse(await reply).result
  }
  await send(1, 'Page.navigate', { url })
  const evaluation = {
    expression: WAIT_UNTIL_IDLE,
    awaitPromise: true,
    returnByValue: true,
  }
  return (await send(2, 'Runtime.evaluate', evaluation)).result.value
}

/** Resolves once the page is ready and idle for two frames. */
const WAIT_UNTIL_IDLE = `(async () => {
  while (!document.body?.dataset.ready) await new Promise((done) => setTimeout(done, 5))
  await new Promise((done) => requestAnimationFrame(() =>
    requestAnimationFrame(() => requestIdleCallback(done, { timeout: 1000 }))))
  const [{ loadEventEnd }] = performance.getEntriesByType('navigation')
  return { loadMs: loadEventEnd, settledMs: performance.now() }
})()`

async function measureInteractions(url: string): Promise<void> {
  const browser = await launchBrowser(DISABLE_OMNIBOX_PAGES)
  const page = await browser.newPage()
  await page.goto(url, { timeout: 300_000 })
  await page.waitForSelector('body[data-ready]', { timeout: 300_000 })
  for (const [name, script] of Object.entries(ACTION_SCRIPTS)) {
    const times = await repeat(REPETITIONS, async () => {
      const time: number = await page.evaluate(`(${TIME_ACTION})(() => { ${script} })`)
      await page.evaluate(`(${TIME_ACTION})(() => { ${RESET_SCRIPT} })`)
      return time
    })
    printRow(name, formatMedianAndRange(times))
  }
  for (const px of [30, 600]) {
    const frameRate: number = await page.evaluate(`(${MEASURE_SCROLLING})(${px})`)
    printRow(
      `scrolled by ${px} px`,
      `${formatInteger(frameRate)} frames/s in the lane view`,
    )
  }
  await browser.close()
}

/** Runs an action, and returns the time until the page has drawn its result. */
const TIME_ACTION = `async (action) => {
  const start = performance.now()
  action()
  await new Promise((done) => requestAnimationFrame(() => setTimeout(done)))
  return performance.now() - start
}`

/** Scrolls the table on every frame for two seconds, and returns the frame rate. */
const MEASURE_SCROLLING = `async (px) => {
  const table = document.querySelector('.table')
  const start = performance.now()
  let frames = 0
  while (performance.now() - start < 2000) {
    table.scrollTop += px
    await new Promise(requestAnimationFrame)
    frames += 1
  }
  return (1000 * frames) / (performance.now() - start)
}`

const searchScript = (text: string) => `
  const field = document.querySelector('input[type=search]')
  field.focus()
  field.value = '${text}'
  field.dispatchEvent(new Event('input'))`
const clickScript = (label: string) => `
  const labels = [...document.querySelectorAll('label')]
  labels.find((label) => label.textContent.trim() === '${label}').click()`
const RESET_SCRIPT = `${searchScript('')}
  const buttons = [...document.querySelectorAll('.count button')]
  buttons.find((button) => button.textContent === 'Show all')?.click()`

/** Searches with few matches, with many, and across columns, and two filters. */
const ACTION_SCRIPTS: Readonly<Record<string, string>> = {
  'search "value123"': searchScript('value123'),
  'search "becomes"': searchScript('becomes'),
  'search "Server 2 s"': searchScript('Server 2 s'),
  'filter: heartbeats': clickScript('Hide heartbeats'),
  'filter: server 2': clickScript('Server 2'),
}

async function formatFileSize(file: string): Promise<string> {
  return formatMiB((await stat(file)).size)
}

function printRow(label: string, value: string): void {
  printLine(`  ${label.padEnd(22)} ${value}`)
}
