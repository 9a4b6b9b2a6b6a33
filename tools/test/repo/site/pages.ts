/** Opens and reads the built site's pages in the browser. */

import type { BrowserContextOptions, Page } from 'playwright-core'
import { onTestFinished } from 'vitest'
import { pageTest } from '../../support/page-test.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { sharedBrowser, siteAddress } from './built-site.ts'
import { BASE } from './site.ts'

/** Shorter than the test timeout, so that a failure names the step. */
export const STEP_TIMEOUT_MS = 90_000

export const PHONE = { viewport: { width: 380, height: 760 }, hasTouch: true }
export const DESKTOP = { viewport: { width: 1280, height: 900 } }

/** The phone is the hardest to fit, so CI runs the other screens only with --full. */
export function onEachScreen(
  name: string,
  run: (options: BrowserContextOptions) => Promise<void>,
) {
  for (const [screen, options] of [
    ['a desktop', DESKTOP],
    ['a phone', PHONE],
    ['a desktop in dark mode', { ...DESKTOP, colorScheme: 'dark' }],
  ] as const)
    pageTest(`${name} on ${screen}`, exhaustiveUnless(options === PHONE), () =>
      run(options),
    )
}

/** Elements that appear once a page's script has run. */
const READY_SELECTORS: Readonly<Record<string, string>> = {
  index: '.election .node',
  playground: '.playground .node',
  puzzles: '.listing .line',
}

/** Opens a blank page that lasts until the test ends, and collects its errors. */
export async function newPage(options: BrowserContextOptions = DESKTOP) {
  const page = await sharedBrowser().newPage(options)
  onTestFinished(() => page.close())
  // A busy machine shouldn't fail the test.
  page.setDefaultTimeout(STEP_TIMEOUT_MS)
  const errors: string[] = []
  page.on('pageerror', (error) => errors.push(String(error)))
  return { page, errors }
}

/** Opens the playground at a link, and collects the page's errors. */
export async function openPlayground(
  hash: string,
  options: BrowserContextOptions = DESKTOP,
) {
  const { page, errors } = await newPage(options)
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text())
  })
  await page.goto(`${siteAddress()}/playground.html#${hash}`)
  await page.locator('.playground').waitFor()
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click()
  return { page, errors, press }
}

/** Opens the home page and waits for its script, without which input is ignored. */
export async function openHome(options: BrowserContextOptions = DESKTOP) {
  const { page } = await newPage(options)
  await page.goto(`${siteAddress()}/`)
  await page.locator('.election .node').first().waitFor()
  return page
}

/** Navigates by clicking a link. The site and axe stay loaded, which saves seconds. */
export async function navigate(page: Page, name: string): Promise<void> {
  await page.evaluate(`{
    const link = document.createElement('a')
    link.href = '${BASE}${name}.html'
    document.body.append(link)
    link.click()
    link.remove()
  }`)
  const docSelector = `.vp-doc.${(BASE + name).replaceAll('/', '_')}`
  await page
    .locator(READY_SELECTORS[name] ?? docSelector)
    .first()
    .waitFor()
}

export function clockTime(page: Page): Promise<number> {
  return page
    .locator('.clock')
    .textContent()
    .then((text) => Number.parseFloat(text ?? ''))
}

/** The URLs of the resources that the page has loaded. */
export function loadedResources(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(
    'performance.getEntriesByType("resource").map(({ name }) => name)',
  )
}
