// @module-tag slow
// @module-tag real-time

import { join } from 'node:path'
import { execa } from 'execa'
import type { Page } from 'playwright-core'
import { beforeAll, expect } from 'vitest'
import { beginFault } from '../../../../src/sim/simulator/faults/index.ts'
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest as test } from '../../../support/page-test.ts'
import { exhaustiveUnless } from '../../../support/sizes.ts'
import { currentLeader, eventfulLog, realLog } from '../../real-logs.ts'
import {
  open,
  selectedRow,
  textOf,
  usePageFixture,
  writeTimelinePage,
} from '../page-fixture.ts'

usePageFixture()

const LAPTOP = { viewport: { width: 1280, height: 800 } }
const PHONE = { viewport: { width: 390, height: 844 } }

/** Page URLs by cluster size, and the URL of a run with every kind of fault. */
const urlsBySize = new Map<number, string>()
let eventfulUrl: string

beforeAll(async () => {
  for (const servers of [3, 5, 7]) {
    urlsBySize.set(
      servers,
      await writeTimelinePage(`${servers} servers`, logForClusterSize(servers)),
    )
  }
  eventfulUrl = await writeTimelinePage('eventful', eventfulLog())
})

/** An election, two commands and then an isolated leader, in a cluster of this size. */
function logForClusterSize(servers: number): string {
  return realLog({ test: `${servers} servers`, servers }, (simulation) => {
    simulation.advance(400)
    const first = currentLeader(simulation)
    simulation.submit(first, 'set x 1')
    simulation.submit(first, 'set y 2')
    simulation.advance(150)
    beginFault(simulation, { kind: 'disconnect', server: first })
    simulation.advance(700)
    simulation.submit(currentLeader(simulation), 'set z 3')
    simulation.advance(200)
  })
}

interface TextOverflow {
  readonly all: number
  readonly cut: readonly string[]
  /** The clipped texts that lost part of the message, not just trailing fields. */
  readonly words: readonly string[]
}

/** Finds the texts that overflow their cells, across all unfiltered rows. */
async function measureOverflow(page: Page): Promise<TextOverflow> {
  await page.evaluate(() => window.dispatchEvent(new Event('beforeprint')))
  return page.locator('.printout').evaluate((allRows: HTMLElement) => {
    allRows.style.display = 'block'
    const texts = [
      ...allRows.querySelectorAll<HTMLElement>('.lines, .words, .words .field-summary'),
    ]
    const clipped = texts.filter(
      (text) =>
        text.scrollHeight > text.clientHeight + 1 || text.scrollWidth > text.clientWidth,
    )
    const isMessageClipped = (text: HTMLElement) => {
      const message = text.querySelector('.text') ?? text
      return (
        message.getBoundingClientRect().bottom > text.getBoundingClientRect().bottom + 1
      )
    }
    const contents = (texts: HTMLElement[]) =>
      texts.map((text) => text.textContent ?? '')
    return {
      all: texts.length,
      cut: contents(clipped),
      words: contents(clipped.filter(isMessageClipped)),
    }
  })
}

for (const servers of [5, 7])
  test(
    `no text is clipped on a laptop with ${servers} servers`,
    exhaustiveUnless(servers === 7),
    async () => {
      const page = await open(`${urlsBySize.get(servers)}#hb=1`, LAPTOP)
      expect(await page.getByLabel('Lanes').isChecked()).toBe(true)
      const { all, cut } = await measureOverflow(page)
      expect(all).toBeGreaterThan(400)
      expect(cut).toEqual([])
    },
  )

test('no fault description is clipped on a laptop', async () => {
  const page = await open(`${eventfulUrl}#hb=1`, LAPTOP)
  const { all, cut } = await measureOverflow(page)
  expect(all).toBeGreaterThan(1000)
  expect(cut).toEqual([])
})

test('nothing is clipped in the tutorial’s first timeline', async () => {
  const root = join(import.meta.dirname, '../../../../..')
  const args = ['part1', 'comes back', '--seed', '1', '--no-open']
  const { stdout } = await execa(join(root, 'dotest.sh'), args)
  const [, address = ''] = /^timeline {2}(file:.*)$/m.exec(stdout) ?? []
  const page = await open(`${address}#hb=1`, LAPTOP)
  expect(await page.getByLabel('Lanes').isChecked()).toBe(false)
  const { all, cut } = await measureOverflow(page)
  expect(all).toBeGreaterThan(150)
  expect(cut).toEqual([])
})

test('in half of a screen, three columns fit their text and get half the height', async () => {
  const viewport = { width: 960, height: 900 }
  const page = await open(`${urlsBySize.get(3)}#hb=1&at=400`, { viewport })
  const headers = await page.locator('.head .cell').allInnerTexts()
  expect(headers).toEqual(['ms', 'TEST', 'Server 0', 'Server 1', 'Server 2'])
  expect(await page.locator('.logs table').isVisible()).toBe(true)
  expect((await page.getByRole('grid').boundingBox())?.height).toBeGreaterThan(450)
  expect((await measureOverflow(page)).cut).toEqual([])
})

test('half of a screen gets columns or lanes, and not the layout of a phone', async () => {
  const page = await open(urlsBySize.get(3) ?? '', LAPTOP)
  const looks = { 720: 'lanes', 960: 'columns', 1050: 'lanes' }
  for (const [width, look] of Object.entries(looks)) {
    await page.setViewportSize({ width: Number(width), height: 800 })
    await page.waitForSelector(`.table[data-look=${look}]:not(.narrow)`)
  }
})

for (const n of [3, 5, 7])
  test(
    `no message is clipped on a phone with ${n} servers`,
    exhaustiveUnless(n === 7),
    async () => {
      const page = await open(`${urlsBySize.get(n)}#hb=1`, PHONE)
      expect(await page.getByLabel('Lanes').isChecked()).toBe(true)
      const { cut, words } = await measureOverflow(page)
      expect(words).toEqual([])
      // Only the last field (a log entry, or a reply's request) may be clipped. The panel
      // shows it.
      const others = cut.filter(
        (text) =>
          !/, ((after|last) entry \d+ of term \d+|for (heartbeat|entr)[^,]*)$/.test(
            text,
          ),
      )
      expect(others).toEqual([])
      const tableWidth = await page
        .getByRole('grid')
        .evaluate((grid) => grid.scrollWidth)
      expect(tableWidth).toBeLessThanOrEqual(390)
    },
  )

test('a checkbox or a key switches the view mode, which is saved in the URL', async () => {
  const page = await open(urlsBySize.get(3) ?? '', LAPTOP)
  await page.getByText('More', { exact: true }).click()
  await page.getByLabel('Lanes').check()
  const headers = await page.locator('.head .cell').allInnerTexts()
  expect(headers).toEqual(['ms', 'TEST', 'S0', 'S1', 'S2', 'What happened'])
  await page.waitForFunction(() => location.hash.includes('look=lanes'))
  const sharedPage = await open(page.url(), LAPTOP)
  expect(await sharedPage.getByLabel('Lanes').isChecked()).toBe(true)
  await sharedPage.keyboard.press('v')
  expect(await sharedPage.getByLabel('Lanes').isChecked()).toBe(false)
})

test('the view mode adapts to the width unless the user chose one', async () => {
  const page = await open(urlsBySize.get(3) ?? '', LAPTOP)
  await page.keyboard.press('l')
  const row = await selectedRow(page).getAttribute('id')
  await page.setViewportSize(PHONE.viewport)
  await page.waitForSelector('.table[data-look=lanes].narrow')
  expect(await page.locator(`#${row}`).count()).toBe(1)
  await page.setViewportSize(LAPTOP.viewport)
  await page.waitForSelector('.table[data-look=columns]')
  await page.keyboard.press('v')
  await page.setViewportSize({ width: 1900, height: 800 })
  expect(await page.getByLabel('Lanes').isChecked()).toBe(true)
})

test('lanes mode shows an icon in the server’s lane and a sentence next to it', async () => {
  const page = await open(eventfulUrl, LAPTOP)
  await page.keyboard.press('l')
  const row = selectedRow(page)
  expect(await textOf(row.locator('.sentence'))).toBe(
    'Server 1 becomes Leader of term 1',
  )
  expect(await textOf(row.locator('.on.role-leader .chip'))).toBe('t1')
  expect(await textOf(row.locator('.on .sign'))).toBe('◆')
  await page.keyboard.press('f')
  expect(await textOf(row.locator('.sentence'))).toBe('server 1 is disconnected')
  const mark = row.locator('.lane.fault-disconnect .mark.begins')
  expect(await textOf(mark)).toBe('⚡')
  expect(await mark.getAttribute('title')).toBe('isolated')
  const arrows = await page.locator('.sheet canvas').getAttribute('data-arrows')
  expect(Number(arrows)).toBeGreaterThan(5)
})

test('rows rendered while scrolling stay in order and leave no gaps', async () => {
  const page = await open(`${eventfulUrl}#hb=1&lost=1`, LAPTOP)
  const table = page.getByRole('grid')
  for (const deltaPx of [400, 700, 5000, -300, -4000, 30_000, -20_000, -99_999]) {
    await table.evaluate((element, px) => {
      element.scrollTop += px
      return new Promise((done) =>
        requestAnimationFrame(() => requestAnimationFrame(done)),
      )
    }, deltaPx)
    const rows = await page.locator('.row').evaluateAll((all) =>
      all.map((row) => ({
        row: Number(row.getAttribute('data-row')),
        top: row.getBoundingClientRect().top,
        gap: row.hasAttribute('data-break') ? 22 : 0,
      })),
    )
    for (const [i, { row, top, gap }] of rows.slice(1).entries()) {
      const before = rows[i] ?? { row: 0, top: 0 }
      expect([row, top]).toEqual([before.row + 1, before.top + 31 + gap])
    }
    const overview = page.getByRole('slider')
    const firstVisibleRow = Number(await overview.getAttribute('aria-valuenow')) - 1
    const head = await page.locator('.headgroup').boundingBox()
    const bottom = (head?.y ?? 0) + (head?.height ?? 0)
    expect(rows.filter(({ top }) => top <= bottom + 1).at(-1)?.row).toBe(firstVisibleRow)
  }
})

test('rows fill the table at every small step of a scroll, down and up', async () => {
  const page = await open(`${eventfulUrl}#hb=1`, LAPTOP)
  const gaps = await page.getByRole('grid').evaluate((table) => {
    const steps = [...Array(40).fill(50), ...Array(40).fill(-50)]
    return steps.map((px) => {
      table.scrollTop += px
      table.dispatchEvent(new Event('scroll'))
      const rows = [...table.querySelectorAll('.row')]
      const [head, first, last, all] = [
        table.firstElementChild,
        rows[0],
        rows.at(-1),
        table,
      ].map((element) => element?.getBoundingClientRect() as DOMRect) as [
        DOMRect,
        DOMRect,
        DOMRect,
        DOMRect,
      ]
      return Math.max(first.top - head.bottom, all.bottom - last.bottom)
    })
  })
  expect(Math.max(...gaps)).toBeLessThan(1)
})

for (const scheme of ['light', 'dark'] as const)
  test(
    `axe finds no serious problems in ${scheme} mode`,
    exhaustiveUnless(scheme === 'dark'),
    async () => {
      for (const size of [LAPTOP, PHONE]) {
        const page = await open(`${eventfulUrl}#hb=1&look=lanes`, {
          ...size,
          colorScheme: scheme,
        })
        for (const key of 'llff') await page.keyboard.press(key)
        expect(await seriousAccessibilityProblems(page)).toEqual([])
      }
    },
  )
