import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type {
  Browser,
  BrowserContext,
  BrowserContextOptions,
  Locator,
  Page,
} from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, vi } from 'vitest'
import { launchBrowser } from '../../../src/repo/browser/launch.ts'
import { writeTimelines } from '../../../src/visualizer/command/timelines.ts'
import { logInput } from '../logs.ts'

/** Shared by the tests in a file: a browser, and a directory for the pages. */
export let browser: Browser
export let pageDir: string
let sharedContext: BrowserContext | undefined

const TIMEOUT_MS = 120_000
const VIEWPORT = { width: 1400, height: 900 }

/** Every test file must call this, because the module is only loaded once. */
export function usePageFixture(): void {
  // Don't fail just because the machine is busy.
  vi.setConfig({ testTimeout: TIMEOUT_MS, hookTimeout: TIMEOUT_MS })
  beforeAll(async () => {
    pageDir = mkdtempSync(join(tmpdir(), 'viz page '))
    browser = await launchBrowser('--process-per-site')
    sharedContext = undefined
  })
  afterAll(async () => {
    await browser?.close()
    rmSync(pageDir, { recursive: true, force: true })
  })
}

/** Writes a log's page. @returns its URL. */
export async function writeTimelinePage(
  name: string,
  log: string,
  allLines = false,
): Promise<string> {
  const outDir = join(pageDir, name)
  const { pages } = await writeTimelines({ inputs: [logInput(log)], outDir, allLines })
  return pathToFileURL(pages[0]?.file ?? '').href
}

/**
 * A new renderer process is a third of the cost of opening a page. The pages of a context
 * share one, for as long as any of them is open.
 */
async function createSharedContext(): Promise<BrowserContext> {
  const context = await browser.newContext({ viewport: VIEWPORT })
  const blank = join(pageDir, 'blank.html')
  writeFileSync(blank, '')
  await (await context.newPage()).goto(pathToFileURL(blank).href)
  return context
}

/** Only the options that a page can't set for itself need a context of their own. */
async function newPage(options: BrowserContextOptions): Promise<Page> {
  const { viewport, colorScheme, ...others } = options
  if (Object.keys(others).length > 0)
    return browser.newPage({ viewport: VIEWPORT, ...options })
  sharedContext ??= await createSharedContext()
  const page = await sharedContext.newPage()
  if (viewport) await page.setViewportSize(viewport)
  if (colorScheme) await page.emulateMedia({ colorScheme })
  return page
}

/** Opens a page in a new tab. Any page error fails the test. */
export async function open(
  href: string,
  options: BrowserContextOptions = {},
): Promise<Page> {
  const page = await newPage(options)
  page.setDefaultTimeout(TIMEOUT_MS)
  const errors: string[] = []
  page.on('pageerror', (error) => errors.push(error.message))
  page.on('console', (line) => {
    if (line.type() === 'error') errors.push(line.text())
  })
  page.on('request', (request) => {
    if (!request.url().startsWith('file:'))
      errors.push(`unexpected request for ${request.url()}`)
  })
  onTestFinished(async () => {
    await page.close()
    expect(errors).toEqual([])
  })
  await page.goto(href)
  await page.waitForSelector('body[data-ready]')
  return page
}

/** An element's visible text. */
export const textOf = (element: Locator) => element.innerText()
export const rowsOf = (page: Page) => page.locator('.row')
export const selectedRow = (page: Page) => page.locator('.row[aria-selected=true]')
