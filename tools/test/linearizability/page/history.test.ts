// @module-tag slow
// @module-tag real-time
/** The history page: what it shows, and how a user navigates it. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect } from 'vitest'
import { checkLinearizability } from '../../../src/linearizability/check/check.ts'
import { HistoryPages } from '../../../src/linearizability/command/history-pages.ts'
import { readHistory } from '../../../src/linearizability/read/read.ts'
import type { HistoryRow } from '../../../src/linearizability/read/rows.ts'
import { seriousAccessibilityProblems } from '../../support/accessibility.ts'
import { pageTest as test } from '../../support/page-test.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import {
  open,
  pageDir,
  textOf,
  usePageFixture,
  writeTimelinePage,
} from '../../visualizer/page/page-fixture.ts'

usePageFixture()

const put = { process: 0, f: 'put', key: 'x', value: '1' }
const lostAppend = { process: 3, f: 'append', key: 'x', value: '</script>' }
const rejectedDelete = { process: 4, f: 'delete', key: 'x' }
const get = (process: number) => ({ process, f: 'get', key: 'x' })

/** The second get starts after the first has seen the put, yet finds no value. */
const STALE_HISTORY: readonly HistoryRow[] = [
  { type: 'invoke', time: 0, ...put },
  { type: 'invoke', time: 1, ...lostAppend },
  { type: 'invoke', time: 2, ...get(1) },
  { type: 'ok', time: 5, ...get(1), value: '1', version: 1 },
  { type: 'invoke', time: 5, ...rejectedDelete },
  { type: 'fail', time: 6, ...rejectedDelete },
  { type: 'invoke', time: 6, ...get(2) },
  { type: 'ok', time: 9, ...get(2), value: null },
  { type: 'ok', time: 9.5, ...put, version: 1, previous: null },
]

async function openHistory(
  rows: readonly HistoryRow[],
  options: Parameters<typeof open>[1] = {},
): Promise<Page> {
  const file = join(pageDir, `${crypto.randomUUID()}.ndjson`)
  writeFileSync(file, rows.map((row) => `${JSON.stringify(row)}\n`).join(''))
  const { history, model } = await readHistory(file)
  const limits = { deadline: Number.POSITIVE_INFINITY, maxSteps: 1_000 }
  const checkResult = checkLinearizability(history, { model, split: true, limits })
  const pages = new HistoryPages(pageDir)
  return open(
    await pages.draw('a <b>history</b>', { history, model, found: checkResult }),
    options,
  )
}

const bar = (page: Page, name: string) =>
  page.getByRole('region', { name: 'Operations' }).getByRole('button', { name })
const detailsText = (page: Page) => textOf(page.locator('.details'))

test('draws each operation as a bar, and highlights the one that cannot be linearized', async () => {
  const page = await openHistory(STALE_HISTORY)
  expect(await textOf(page.locator('h1'))).toContain('a <b>history</b>')
  const kinds = await page
    .locator('.field .bar')
    .evaluateAll((bars) => bars.map(({ className }) => className))
  expect(kinds.sort()).toEqual([
    'bar done',
    'bar done',
    'bar done stuck selected',
    'bar not-done',
    'bar unknown',
  ])
  // The page opens at the stuck operation, showing the state that contradicts it.
  const text = await detailsText(page)
  expect(text).toContain('process 2: get x → nothing')
  expect(text).toMatch(/before\s+"1"/)
  expect(text).toContain('✗ nothing')
  expect(text).toContain('No linearization continues from here')
})

test('hover and arrow keys show the state before and after each operation', async () => {
  const page = await openHistory(STALE_HISTORY)
  await bar(page, 'put').hover()
  expect(await detailsText(page)).toMatch(/before\s+nothing\s+put "1"\s+after\s+"1"/)
  expect(await detailsText(page)).toContain('step 1 of the linearization')
  await bar(page, 'append').focus()
  expect(await detailsText(page)).toContain('In this linearization it never does')
  await bar(page, 'put').focus()
  await page.keyboard.press('ArrowRight')
  expect(await detailsText(page)).toContain('process 1: get x')
  await page.keyboard.press('ArrowRight')
  expect(await detailsText(page)).toContain('No linearization continues from here')
})

test('a stale read that goes back in time is shown with the newer read', async () => {
  const staleRead = { stale: true, server: 0, life: 1 } as const
  const page = await openHistory([
    { type: 'invoke', ...put },
    { type: 'ok', ...put, version: 1, previous: null },
    ...['1', null].flatMap((value): HistoryRow[] => [
      { type: 'invoke', ...get(1), stale: true },
      { type: 'ok', ...get(1), value, ...(value && { version: 1 }), ...staleRead },
    ]),
  ])
  expect(await textOf(page.locator('.facts'))).toContain(
    'older state than an earlier read',
  )
  expect(await page.locator('.bar.newer').count()).toBe(1)
  expect(await detailsText(page)).toContain('older state than an earlier read')
})

test('a write with a lower version is shown with the operation it contradicts', async () => {
  const other = { ...put, key: 'y' }
  const page = await openHistory([
    { type: 'invoke', ...put },
    { type: 'ok', ...put, version: 5, previous: null },
    { type: 'invoke', ...other },
    { type: 'ok', ...other, version: 3, previous: null },
  ])
  expect(await textOf(page.locator('.facts'))).toContain('no higher than one observed')
  expect(await detailsText(page)).toContain('no higher than one observed')
  await bar(page, 'put x').focus()
  expect(await detailsText(page)).toContain('contradicts this one')
})

test('the timeline of a linearizability failure links to the history page', async () => {
  const error = { message: 'no order', history: 'file:///a/history.html' }
  const log = [
    { event: 'test-start', time: 0, test: 'one', servers: 1, msg: '' },
    {
      event: 'test-end',
      time: 1,
      test: 'one',
      status: 'fail',
      error,
      msg: '',
    },
  ]
  const lines = log.map((line) => `${JSON.stringify(line)}\n`).join('')
  const page = await open(await writeTimelinePage('fails', lines))
  const link = page.getByRole('link', { name: 'client history' })
  expect(await link.getAttribute('href')).toBe('file:///a/history.html')
})

test('a linearizable history shows its linearization', async () => {
  const page = await openHistory(STALE_HISTORY.filter(({ process }) => process !== 2))
  expect(await textOf(page.locator('.status'))).toMatch(/^linearizable$/i)
  const tops = await page
    .locator('.order-row')
    .evaluateAll((rows) => rows.map((row) => row.getBoundingClientRect().top))
  // A header and two steps, none on top of another.
  expect(new Set(tops).size).toBe(3)
})

for (const colorScheme of ['light', 'dark'] as const) {
  for (const width of [1280, 390]) {
    const options = exhaustiveUnless(width === (colorScheme === 'light' ? 1280 : 390))
    test(`is accessible in ${colorScheme} mode, at ${width} px`, options, async () => {
      const viewport = { width, height: 800 }
      const page = await openHistory(STALE_HISTORY, { colorScheme, viewport })
      expect(await seriousAccessibilityProblems(page)).toEqual([])
      // Only the chart scrolls horizontally, not the page.
      const scrollWidth = await page.evaluate(() => document.documentElement.scrollWidth)
      expect(scrollWidth).toBeLessThanOrEqual(width)
    })
  }
}
