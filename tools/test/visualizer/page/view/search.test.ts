// @module-tag slow
// @module-tag real-time

import { beforeAll, describe, expect } from 'vitest'
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest as test } from '../../../support/page-test.ts'
import { exhaustiveUnless } from '../../../support/sizes.ts'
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

let eventfulUrl: string

beforeAll(async () => {
  eventfulUrl = await writeTimelinePage('eventful', eventfulLog())
})

describe('a search', () => {
  test('highlights and counts matches in the table and the overview', async () => {
    const page = await open(`${eventfulUrl}#hb=1`)
    const before = await rowsOf(page).first().getAttribute('id')
    const overview = page.locator('.strip canvas')
    expect(await overview.getAttribute('data-found')).toBe('0')
    await page.keyboard.press('/')
    await page.keyboard.type('SET Y')
    const hits = page.locator('.hits')
    expect(await textOf(hits)).toContain('22 found')
    // Other rows stay visible, to give the matches context.
    expect(await rowsOf(page).first().getAttribute('id')).toBe(before)
    await page.keyboard.press('Enter')
    expect(await textOf(hits)).toContain('1 of 22 found')
    expect(await textOf(selectedRow(page).locator('mark'))).toBe('set y')
    expect(await selectedRow(page).getAttribute('data-found')).not.toBeNull()
    expect(Number(await overview.getAttribute('data-found'))).toBeGreaterThan(3)
  })

  test('steps through matches, and wraps around', async () => {
    const page = await open(`${eventfulUrl}#hb=1&q=becomes+leader`)
    const matchStatus = page.locator('.hits [role=status]')
    for (const term of [1, 2]) {
      await page.keyboard.press('n')
      expect(await textOf(selectedRow(page))).toContain(`becomes Leader of term ${term}`)
      expect(await textOf(matchStatus)).toBe(`${term} of 5 found`)
    }
    await page.keyboard.press('N')
    expect(await textOf(matchStatus)).toBe('1 of 5 found')
    await page.getByRole('button', { name: 'Next match' }).click()
    expect(await textOf(matchStatus)).toBe('2 of 5 found')
    for (const key of 'NN') await page.keyboard.press(key)
    const toast = page.locator('.toast')
    expect(await textOf(toast)).toBe('The search continues from the bottom.')
    expect(await textOf(matchStatus)).toBe('5 of 5 found')
    const { y = 0, height = 0 } = (await toast.boundingBox()) ?? {}
    expect(y + height).toBeLessThan((await page.locator('main').boundingBox())?.y ?? 0)
    await page.clock.install()
    await page.keyboard.press('n')
    expect(await textOf(matchStatus)).toBe('1 of 5 found')
    expect(await textOf(toast)).toBe('The search continues from the top.')
    await page.clock.fastForward(10_000)
    expect(await toast.isVisible()).toBe(false)
    for (const key of 'Nk') await page.keyboard.press(key)
    expect(await toast.isVisible()).toBe(false)
  })

  test('finds a role and term as the badge shows them', async () => {
    const page = await open(`${eventfulUrl}#hb=1&q=L+t2`)
    await page.keyboard.press('n')
    expect(await textOf(selectedRow(page))).toContain('becomes Leader of term 2')
  })

  test('reveals a hidden heartbeat, and so does a link', async () => {
    const page = await open(`${eventfulUrl}#hb=0&q=heartbeat`)
    expect(await textOf(page.locator('.hits [role=status]'))).toMatch(/^[\d,]+ found$/)
    await page.keyboard.press('N')
    const id = await selectedRow(page).getAttribute('id')
    const row = Number(await selectedRow(page).getAttribute('data-row'))
    await page.goto(`${eventfulUrl}#hb=0&e=1`)
    await page.locator('.row[data-row="0"][aria-selected=true]').waitFor()
    await page.goto(`${eventfulUrl}#hb=0&e=${row + 1}`)
    await page.locator(`[id="${id}"][aria-selected=true]`).waitFor()
    for (const key of 'MM') await page.keyboard.press(key)
    expect(await textOf(selectedRow(page))).toContain('heartbeat')
    expect(await selectedRow(page).getAttribute('id')).not.toBe(id)
  })

  test('reports how many matches the filters hide', async () => {
    const page = await open(`${eventfulUrl}#hb=1&q=becomes+leader`)
    await page.locator('.menu summary', { hasText: 'Events' }).click()
    await page.getByLabel('Role changes').uncheck()
    const matchStatus = page.locator('.hits [role=status]')
    expect(await textOf(matchStatus)).toBe('0 found, 5 hidden')
  })

  test('finds and highlights a row’s whole sentence', async () => {
    const page = await open(`${eventfulUrl}#hb=1&q=sends+RequestVote+to+0`)
    await page.keyboard.press('n')
    const sentence = await textOf(selectedRow(page).locator('.sentence'))
    expect(sentence).toMatch(/^Server 1 sends .*: /)
    await page.getByRole('searchbox').fill(sentence)
    expect(await selectedRow(page).getAttribute('data-found')).not.toBeNull()
    const marks = await selectedRow(page).locator('mark').allTextContents()
    expect(marks.join('')).toBe(sentence)
  })

  test('finds a field even when the row’s text doesn’t show it', async () => {
    const page = await open(`${eventfulUrl}#hb=1&q=conflictIndex:1`)
    await page.keyboard.press('n')
    expect(await textOf(selectedRow(page))).toContain('rejected, conflictTerm 1')
    expect(await selectedRow(page).getAttribute('data-found')).not.toBeNull()
  })
})

describe('following a message', () => {
  test('by keyboard, to its arrival, its effects and back', async () => {
    const page = await open(`${eventfulUrl}#hb=1&q=sends+RequestVote+to+0`)
    await page.keyboard.press('n')
    const expectRowText = async (text: string) =>
      expect(await textOf(selectedRow(page).locator('.sentence'))).toContain(text)
    await expectRowText('Server 1 sends RequestVote to 0')
    await page.keyboard.press('m')
    await expectRowText('Server 0 receives RequestVote from 1')
    await page.keyboard.press('m')
    await expectRowText('Server 0 persists term 1: no vote yet')
    for (const key of 'mmmm') await page.keyboard.press(key)
    await expectRowText('Server 0 replies to RequestVote from 1')
    await page.keyboard.press('M')
    await expectRowText('Server 0 receives RequestVote from 1')
    for (const key of 'MM') await page.keyboard.press(key)
    await expectRowText('Server 1 times out')
    await page.keyboard.press('M')
    expect(await textOf(page.locator('.toast'))).toContain('does not show')
  })

  test('by clicking its cause and its effects', async () => {
    const page = await open(`${eventfulUrl}#hb=1&q=becomes+leader`)
    await page.keyboard.press('n')
    const panel = page.locator('.telling')
    await panel.getByRole('button', { name: 'receives RequestVote reply' }).click()
    const replyText = 'Server 1 receives RequestVote reply from 4'
    expect(await textOf(selectedRow(page))).toContain(replyText)
    const effects = panel.locator('.chain', { hasText: 'Effects' })
    expect(await effects.getByRole('button').count()).toBe(5)
    await effects.getByRole('button', { name: 'becomes Leader' }).click()
    expect(await textOf(selectedRow(page))).toContain('becomes Leader of term 1')
  })
})

describe('the panel', () => {
  test('starts with what happened, why it matters, and what the server knew', async () => {
    const page = await open(`${eventfulUrl}#hb=1&q=truncates`)
    await page.keyboard.press('n')
    const panel = page.locator('.selected-event > :first-child')
    const paragraphs = panel.locator('h2, .rule, .knew')
    await paragraphs.nth(2).waitFor()
    expect(await paragraphs.allInnerTexts()).toEqual([
      'Server 1 truncates its log from entry 2',
      expect.stringMatching(
        /^The paper’s rule: An entry with the same index but a different term .* \(Figure 2, Append/,
      ),
      'Before this, Server 1 was a follower in term 2, had not voted in that term, and its log ' +
        'ended with entry 2 of term 1. Its entry 2 was from term 1, and its ' +
        'commit index was 1.',
    ])
  })

  for (const theme of ['light', 'dark'] as const)
    test(
      `axe finds no serious problems in ${theme} mode`,
      exhaustiveUnless(theme === 'light'),
      async () => {
        const page = await open(`${eventfulUrl}#hb=1&q=set+y`, { colorScheme: theme })
        for (const key of 'nnnnnnn') await page.keyboard.press(key)
        await page.locator('.knew').waitFor()
        expect(await seriousAccessibilityProblems(page)).toEqual([])
      },
    )
})
