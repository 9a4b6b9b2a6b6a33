// @module-tag slow
// @module-tag real-time
import type { Page } from 'playwright-core'
import { beforeAll, describe, expect } from 'vitest'
import { seriousAccessibilityProblems } from '../../support/accessibility.ts'
import { pageTest as test } from '../../support/page-test.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { currentLeader, eventfulLog, realLog } from '../real-logs.ts'
import {
  open,
  rowsOf,
  selectedRow,
  textOf,
  usePageFixture,
  writeTimelinePage,
} from './page-fixture.ts'

usePageFixture()

const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true }

let eventfulUrl: string
let manyEntriesUrl: string

beforeAll(async () => {
  eventfulUrl = await writeTimelinePage('eventful', eventfulLog())
  const log = realLog({ test: 'many entries' }, (simulation) => {
    simulation.advance(400)
    for (let i = 1; i <= 40; i += 1) {
      simulation.submit(currentLeader(simulation), `set key${i} ${'value '.repeat(i)}`)
    }
    simulation.advance(200)
  })
  manyEntriesUrl = await writeTimelinePage('many', log)
})

/** An element's bounding box in viewport pixels. */
async function boundingBox(page: Page, selector: string) {
  const box = await page.locator(selector).boundingBox()
  return box ?? { x: 0, y: 0, width: 0, height: 0 }
}

describe('on a phone', () => {
  test('the details sheet doesn’t cover the selected row', async () => {
    const page = await open(`${eventfulUrl}#e=300`, PHONE)
    await rowsOf(page).nth(12).tap()
    const row = await boundingBox(page, '.row[aria-selected=true]')
    const sheet = await boundingBox(page, 'aside')
    expect(row.y).toBeGreaterThan(0)
    expect(row.y + row.height).toBeLessThanOrEqual(sheet.y)
    expect(sheet.height).toBeGreaterThan(844 * 0.3)
    expect(sheet.y + sheet.height).toBeLessThanOrEqual(845)
    expect(await textOf(page.locator('aside'))).toContain('Servers after event')
  })

  test('the sheet can be dragged, tapped closed and resized with the keyboard', async () => {
    const page = await open(`${eventfulUrl}#e=300`, PHONE)
    await rowsOf(page).nth(12).tap()
    const height = async () => (await boundingBox(page, 'aside')).height
    const halfHeight = await height()
    const handle = await boundingBox(page, '.handle')
    await page.mouse.move(200, handle.y + 12)
    await page.mouse.down()
    await page.mouse.move(200, handle.y - 200)
    await page.mouse.up()
    expect(await height()).toBeGreaterThan(halfHeight + 150)
    const separator = page.getByRole('separator', { name: 'Height of the details' })
    expect(Number(await separator.getAttribute('aria-valuenow'))).toBeGreaterThan(60)
    await page.locator('.handle').click()
    expect(await height()).toBeLessThan(100)
    await separator.focus()
    await page.keyboard.press('Enter')
    expect(await height()).toBeCloseTo(halfHeight, -1)
    const row = await selectedRow(page).getAttribute('id')
    await page.keyboard.press('ArrowUp')
    expect(await height()).toBeGreaterThan(halfHeight + 50)
    expect(await selectedRow(page).getAttribute('id')).toBe(row)
  })

  for (const theme of ['light', 'dark'] as const)
    test(
      `axe finds no serious problems in ${theme} mode`,
      exhaustiveUnless(theme === 'light'),
      async () => {
        const page = await open(`${eventfulUrl}#e=300`, { ...PHONE, colorScheme: theme })
        await rowsOf(page).nth(12).tap()
        await page.locator('.legend summary').click()
        expect(await seriousAccessibilityProblems(page)).toEqual([])
      },
    )
})

describe('large values', () => {
  test('many entries are summarized in the row, and expandable in the panel', async () => {
    const page = await open(`${manyEntriesUrl}#hb=1&look=lanes&q=appends+entries+1–40`)
    await page.keyboard.press('n')
    const summary = selectedRow(page).locator('.field-summary')
    expect(await textOf(summary)).toMatch(/^\+40 \[set key1 value .* …\]$/)
    expect((await textOf(summary)).length).toBeLessThan(90)
    const expander = page.locator('.fields .unfolding')
    expect(await textOf(expander.locator('summary'))).toMatch(/^40 items \[\{"index":1,/)
    expect(await expander.locator('li').count()).toBe(0)
    await expander.locator('summary').click()
    await expander.locator('li').last().waitFor()
    expect(await expander.locator('li').count()).toBe(40)
    expect(await textOf(expander.locator('li').last())).toContain(
      'set key40 value value',
    )
    expect(await seriousAccessibilityProblems(page)).toEqual([])
  })

  test('an RPC’s entries are expandable next to its other fields', async () => {
    const page = await open(`${manyEntriesUrl}#hb=1&look=lanes&q=appends+entries+1–40`)
    for (const key of 'nnM') await page.keyboard.press(key)
    const step = page.locator('.rpc li').first()
    await step.locator('summary').click()
    await step.locator('.list li').last().waitFor()
    expect(await step.locator('.list li').count()).toBe(40)
    expect(await textOf(step)).toContain('prevLogIndex: 0')
  })
})
