// @module-tag slow
// @module-tag real-time
/** Runs all of the site's suites from one file, because each build takes minutes. */

import { afterAll, beforeAll, expect } from 'vitest'
import { blockStorage } from '../../support/block-storage.ts'
import { pageTest } from '../../support/page-test.ts'
import { BUILD_TIMEOUT_MS, siteAddress, startSite, stopSite } from './built-site.ts'
import { newPage } from './pages.ts'
import './suites/html.ts'
import './suites/chapters.ts'
import './suites/search.ts'
import './suites/home-page.ts'
import './suites/accessibility.ts'
import './suites/puzzles.ts'
import './suites/playground-controls.ts'
import './suites/playground-links.ts'
import './suites/playground-bugs.ts'
import './suites/playground-editor.ts'
import './suites/playground-parity.ts'
import './suites/playground-sandbox.ts'

beforeAll(startSite, BUILD_TIMEOUT_MS)
afterAll(stopSite)

// Keep a pageTest here: browser/setup.ts looks for its import in test files only.
pageTest('search, puzzles and diffs work with site data blocked', async () => {
  const { page, errors } = await newPage()
  await blockStorage(page)
  await page.goto(`${siteAddress()}/puzzles.html`)
  await page.locator('.listing .line').first().waitFor()
  await page.locator('#local-search button').click()
  await page.locator('#localsearch-input').waitFor()
  await page.goto(`${siteAddress()}/diffs/part2/index.html`)
  await page.locator('#all-lines').check()
  expect(await page.locator('.fold:visible').count()).toBe(0)
  expect(errors).toEqual([])
})
