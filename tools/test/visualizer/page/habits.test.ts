// @module-tag slow
// @module-tag real-time
/** What people do to any web page without thinking. */
import type { Page } from 'playwright-core'
import { beforeAll, expect } from 'vitest'
import { pageTest as test } from '../../support/page-test.ts'
import { eventfulLog } from '../real-logs.ts'
import { open, selectedRow, usePageFixture, writeTimelinePage } from './page-fixture.ts'

usePageFixture()

const LAPTOP = { width: 1280, height: 720 }
let url: string

beforeAll(async () => {
  url = await writeTimelinePage('habits', eventfulLog())
})

const wholeRows = (page: Page) =>
  page.$$eval('.row', (rows) =>
    rows.flatMap((row) => {
      const { top, bottom } = row.getBoundingClientRect()
      const isAt = (y: number) => row.contains(document.elementFromPoint(20, y))
      return isAt(top + 3) && isAt(bottom - 3) ? [row.id] : []
    }),
  )

const nestedScrollers = (page: Page) =>
  page.$$eval('*', (all) => {
    const boxes = all.filter(
      (box) =>
        (box.tagName === 'HTML' || getComputedStyle(box).overflowY === 'auto') &&
        box.scrollHeight > box.clientHeight + 1,
    )
    return boxes
      .filter((box) => boxes.some((outer) => outer !== box && outer.contains(box)))
      .map((box) => box.className)
  })

test('zooming keeps the chosen event and its neighbors, and nests no scrollbars', async () => {
  const page = await open(url, { viewport: LAPTOP })
  await page.click('.moment-truncation')
  const chosen = await selectedRow(page).getAttribute('id')
  for (const size of [
    LAPTOP,
    { width: 640, height: 360 },
    { width: 380, height: 740 },
  ]) {
    await page.setViewportSize(size)
    await page.evaluate(() => new Promise(requestAnimationFrame))
    await expect.poll(() => wholeRows(page)).toContain(chosen)
    await expect.poll(async () => (await wholeRows(page)).length).toBeGreaterThan(4)
    expect(await nestedScrollers(page)).toEqual([])
    expect(await page.$eval('aside', (box) => box.scrollWidth - box.clientWidth)).toBe(0)
  }
})

test('a double click selects a word, and Ctrl-F goes to the search', async () => {
  const page = await open(url, { viewport: LAPTOP })
  await page.dblclick('#row-2 .text', { position: { x: 5, y: 8 } })
  expect(await selectedRow(page).getAttribute('id')).toBe('row-2')
  expect(await page.evaluate(() => `${getSelection()}`.trim())).toBe('starts')
  await page.keyboard.press('ControlOrMeta+f')
  await page.keyboard.type('truncates')
  await page.keyboard.press('Enter')
  expect(await selectedRow(page).getAttribute('data-event')).toBe('truncate')
})
