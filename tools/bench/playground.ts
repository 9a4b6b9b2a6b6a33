/**
 * Measures the playground's frame rate under load and the script time per frame, with an
 * empty page as the baseline. It asserts nothing, since timings on a busy machine are
 * unreliable.
 */
import type { Browser, Page } from 'playwright-core'
import { createTempDir } from '../src/base/cli/cleanup.ts'
import { printLine } from '../src/base/cli/terminal/print.ts'
import { requireBrowser } from '../src/repo/browser/find.ts'
import { launchBrowser } from '../src/repo/browser/launch.ts'
import { serveSite } from '../test/repo/site/site.ts'
import type { BenchmarkMain } from './benchmark.ts'
import { quantile } from './statistics.ts'

const FRAME_COUNT = 600
/** Longer than any promise chain in a frame. */
const MICROTASK_DEPTH = 50
const FRAME_MS = 1000 / 60

/** For each frame, the ms since the previous one and the ms spent in script. */
interface FrameTimings {
  readonly apart: readonly number[]
  readonly script: readonly number[]
}

export const run: BenchmarkMain = async (command, args) => {
  command.parse(args, { from: 'user' })
  await requireBrowser()
  const server = await serveSite(createTempDir('raft-site-'))
  const browser = await launchBrowser()
  try {
    const baseline = await measureEmpty(browser)
    printLine(`an empty page:           ${describeFrames(baseline)}`)
    for (const servers of [3, 5, 7]) {
      const frames = await measurePlayground(browser, server.address, servers)
      const ratio = quantile(frames.apart, 0.5) / quantile(baseline.apart, 0.5)
      printLine(
        `part 3 with ${servers} servers:   ${describeFrames(frames)}; ` +
          `${ratio.toFixed(2)} × the empty page`,
      )
    }
    return 0
  } finally {
    await browser.close()
    await server.close()
  }
}

async function measureEmpty(browser: Browser): Promise<FrameTimings> {
  const page = await browser.newPage()
  await page.evaluate(
    'requestAnimationFrame(function next() { requestAnimationFrame(next) })',
  )
  return measure(page)
}

async function measurePlayground(
  browser: Browser,
  siteUrl: string,
  servers: number,
): Promise<FrameTimings> {
  const page = await browser.newPage()
  await page.goto(`${siteUrl}/playground.html#part=3&servers=${servers}&seed=1`)
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click()
  for (let i = 0; i < 2; i += 1) await press('Faster')
  await press('Play')
  return measure(page)
}

async function measure(page: Page): Promise<FrameTimings> {
  const frames = await page.evaluate<FrameTimings>(`new Promise((resolve) => {
    const [apart, script] = [[], []]
    const original = window.requestAnimationFrame.bind(window)
    let last = performance.now()
    window.requestAnimationFrame = (callback) => original(async (now) => {
      apart.push(now - last)
      last = now
      const start = performance.now()
      callback(now)
      // Drawing is asynchronous, so let its promises settle.
      for (let i = 0; i < ${MICROTASK_DEPTH}; i += 1) await null
      script.push(performance.now() - start)
      if (script.length === ${FRAME_COUNT}) resolve({ apart, script })
    })
  })`)
  await page.close()
  return frames
}

function describeFrames({ apart, script }: FrameTimings): string {
  const perSecond = (1000 * apart.length) / apart.reduce((sum, ms) => sum + ms, 0)
  const [p50, p99] = [quantile(script, 0.5), quantile(script, 0.99)]
  const percent = (100 * p50) / FRAME_MS
  return (
    `${perSecond.toFixed(0)} frames/s; script time ${p50.toFixed(1)} ms per frame ` +
    `(p99 ${p99.toFixed(1)}), ${percent.toFixed(0)}% of the frame budget`
  )
}
