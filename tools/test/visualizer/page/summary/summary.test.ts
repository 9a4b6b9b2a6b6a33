// @module-tag slow
// @module-tag real-time
import { expect } from 'vitest'
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest as test } from '../../../support/page-test.ts'
import { logOf } from '../../logs.ts'
import { eventfulLog } from '../../real-logs.ts'
import {
  open,
  rowsOf,
  selectedRow,
  textOf,
  usePageFixture,
  writeTimelinePage,
} from '../page-fixture.ts'

usePageFixture()

const START = { event: 'test-start', servers: 3 }
const PASS = { event: 'test-end', status: 'pass' }

function elected(server: number, term: number): object {
  return { event: 'role', role: 'Leader', server, term, msg: `<i>wins</i> ${term}` }
}

test('a timeline opens on its summary, and Back undoes a jump', async () => {
  const viewport = { width: 1280, height: 800 }
  const page = await open(await writeTimelinePage('summary', eventfulLog()), {
    viewport,
  })
  const moments = page.locator('.moments .moment')
  const marks = await page.locator('.strip canvas').getAttribute('data-marks')
  expect(Number(marks)).toBe(await moments.count())
  await moments.filter({ hasText: 'crashed' }).click()
  expect(await textOf(page.locator('.logs .on-disk'))).toContain('set y 2')
  const { y = 0, height = 0 } = (await page.locator('.logs table').boundingBox()) ?? {}
  expect(y + height).toBeLessThanOrEqual(viewport.height)
  await page.keyboard.press('l')
  expect(await textOf(selectedRow(page))).toContain('becomes Leader')
  await page.goBack()
  await expect.poll(() => textOf(selectedRow(page))).toContain('crashes')
  await page.goBack()
  await expect.poll(() => selectedRow(page).getAttribute('data-row')).toBe('0')
})

test('a short window has room for twelve events, and for the selected one’s rule', async () => {
  const viewport = { width: 1280, height: 720 }
  const page = await open(await writeTimelinePage('room', eventfulLog()), { viewport })
  const bottom = (selector: string) =>
    page.locator(selector).evaluate((box) => box.getBoundingClientRect().bottom)
  expect(await bottom('.row:nth-child(12)')).toBeLessThanOrEqual(await bottom('.table'))
  await page.getByRole('button', { name: 'Logs' }).click()
  await page.getByRole('button', { name: 'Overview' }).click()
  expect(await page.locator('.logs table').isVisible()).toBe(true)
  expect(await page.locator('.strip').isVisible()).toBe(false)
  await page.locator('.moment-leader').last().click()
  expect(await bottom('.knew')).toBeLessThan(viewport.height)
  await page.keyboard.press('?')
  expect(await page.locator('.help').evaluate((help) => help.scrollTop)).toBe(0)
})

test('a failing page leaves two thirds of a phone’s screen for its content', async () => {
  const log = eventfulLog('a long name '.repeat(9), new Error('a reason\n'.repeat(9)))
  const viewport = { width: 380, height: 740 }
  const page = await open(await writeTimelinePage('chrome', log), { viewport })
  expect((await page.locator('main').boundingBox())?.y).toBeLessThanOrEqual(740 / 3)
  await page.getByRole('button', { name: 'Filters' }).click()
  expect(await page.getByLabel('Hide heartbeats').isVisible()).toBe(true)
})

test('the terms are one click away, and s returns to the key moments', async () => {
  const page = await open(await writeTimelinePage('summary', eventfulLog()))
  await page.locator('.terms > summary').click()
  const terms = page.locator('.term-list li > button')
  expect(await textOf(terms.first())).toMatch(/Term 1\s+★ Server \d.*votes cast by/is)
  expect(await textOf(page.locator('aside'))).not.toContain('Unknown')
  expect(await page.locator('.status').allTextContents()).toEqual(['pass'])
  await terms.nth(1).click()
  expect(await textOf(selectedRow(page))).toContain('becomes Leader of term 2')
  expect(await terms.first().isVisible()).toBe(true)
  await page.keyboard.press('j')
  expect(await terms.first().isVisible()).toBe(false)
  for (const key of ['s', 'Home', 'Enter']) await page.keyboard.press(key)
  expect(await textOf(selectedRow(page))).toContain('becomes Leader of term 1')
})

test('clicking a cause lists its lines, which lead to the timeline', async () => {
  const viewport = { width: 390, height: 844 }
  const page = await open(await writeTimelinePage('causes', eventfulLog()), { viewport })
  await page.locator('.terms > summary').click()
  await page
    .getByText(/Cause: server \d was isolated at 550 ms/)
    .first()
    .click()
  const lines = page.locator('.cause-lines .evidence')
  expect(await textOf(lines.first())).toMatch(/server \d is disconnected/)
  expect(await textOf(lines.nth(1))).toContain('times out')
  const { y = -1 } = (await lines.first().boundingBox()) ?? {}
  expect(y > 0 && y < viewport.height).toBe(true)
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
  expect(await seriousAccessibilityProblems(page)).toEqual([])
  await lines.first().getByRole('button').click()
  expect(await textOf(selectedRow(page))).toMatch(/isolated|disconnected/)
})

test('thousands of terms are paged, and all can be reached', async () => {
  const elections = Array.from({ length: 3000 }, (_, i) => elected(i % 3, i + 1))
  const page = await open(
    await writeTimelinePage('terms', logOf(START, ...elections, PASS)),
  )
  const terms = page.locator('.term-list li > button')
  expect(await terms.count()).toBe(100)
  await page.locator('.terms > summary').click()
  await terms.first().focus()
  for (const key of ['End', 'Enter']) await page.keyboard.press(key)
  expect(await textOf(selectedRow(page))).toContain('3000')
  await page.getByLabel('Range of terms').selectOption('Terms 1501–1600')
  await terms.first().click()
  expect(await textOf(selectedRow(page))).toContain('1501')
})

test('a violation overrules PASS and links to both lines, on a phone too', async () => {
  const log = logOf(START, elected(0, 1), elected(1, 1), PASS)
  const viewport = { width: 390, height: 844 }
  const page = await open(await writeTimelinePage('split', log), { viewport })
  expect(await page.locator('.status.pass').count()).toBe(0)
  expect(await page.title()).toContain('(violation)')
  const links = page.locator('.violations .evidence button')
  expect(await links.allTextContents()).toEqual(['The log:2', 'The log:3'])
  expect(await textOf(page.locator('.violations'))).toContain('<i>wins</i>')
  expect(await textOf(page.locator('.coverage'))).toMatch(/Violated.*Not checked/s)
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
  expect(await seriousAccessibilityProblems(page)).toEqual([])
  await links.first().click()
  expect(await selectedRow(page).getAttribute('data-row')).toBe('1')
})

test('a cluster log shows names, the time of day and only logged facts', async () => {
  const log = [
    'raft2025/03/01 08:00:00 INFO: aa11 became candidate at term 2',
    'raft2025/03/01 08:00:01 INFO: aa11 became leader at term 2',
    '2025-03-01 08:00:02.000000 I | embed: ready to serve client requests',
    'raft2025/03/22 08:00:01 INFO: aa11 became follower at term 2',
  ].join('\n')
  const page = await open(await writeTimelinePage('cluster', log, true))
  expect(await page.getByRole('columnheader').allInnerTexts()).toEqual([
    'UTC',
    'aa11',
    'What happened',
  ])
  expect(await textOf(page.locator('header'))).not.toMatch(/unfinished|log ends/i)
  expect(await rowsOf(page).count()).toBe(3)
  expect(await rowsOf(page).last().getAttribute('data-break')).toMatch(
    /^21 days.*03-22$/,
  )
  await page.keyboard.press('l')
  expect(await textOf(selectedRow(page))).toContain('08:00:01')
  expect(await textOf(page.locator('.knew'))).toContain('last seen as a candidate')
  expect(await textOf(page.locator('aside'))).not.toMatch(/nobody else|Server \d/)
  await page.getByLabel('Show other lines').check()
  expect(await rowsOf(page).count()).toBe(4)
})
