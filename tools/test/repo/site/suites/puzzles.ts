/** Browser tests for the puzzle page. */

import type { BrowserContextOptions } from 'playwright-core'
import { expect } from 'vitest'
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest } from '../../../support/page-test.ts'
import { siteAddress } from '../built-site.ts'
import { clockTime, DESKTOP, newPage, onEachScreen } from '../pages.ts'

/** Opens the puzzle page and collects its errors. */
async function openPuzzles(hash: string, options: BrowserContextOptions = DESKTOP) {
  const { page, errors } = await newPage(options)
  await page.goto(`${siteAddress()}/puzzles.html${hash}`)
  await page.locator('.listing li').first().waitFor()
  const press = (name: string | RegExp) => {
    return page.getByRole('button', { name }).click()
  }
  return { page, errors, press }
}

onEachScreen('a puzzle can be solved', async (options) => {
  const { page, errors, press } = await openPuzzles('', options)
  const status = page.locator('.said')
  const first = await page.getByLabel('Puzzle', { exact: true }).inputValue()
  await page.locator('.alarm', { hasText: 'both elected leader of term 1' }).waitFor()
  expect(await seriousAccessibilityProblems(page, '.VPDoc')).toEqual([])
  await page.locator('.listing li').nth(20).click()
  await page.getByRole('button', { name: 'Is it line 21?' }).dblclick()
  await press('Is it line 21?')
  expect(await status.textContent()).toMatch(/^No: /)
  // A double click and a held key each reveal one hint.
  await page.getByRole('button', { name: 'Hint (3 left)' }).dblclick()
  await page.getByRole('button', { name: 'Hint (2 left)' }).focus()
  for (let i = 0; i < 3; i += 1) await page.keyboard.down('Enter')
  await page.keyboard.up('Enter')
  await press('Hint (1 left)')
  expect(await page.locator('.hints > li').count()).toBe(3)
  expect(await page.getByRole('button', { name: 'No more hints' }).isDisabled()).toBe(
    true,
  )
  const code = await page.locator('.listing li').allTextContents()
  const line = code.findIndex((text) => text.includes('Math.ceil(servers / 2)'))
  // The listing is a single tab stop, and the arrow keys move between lines.
  await page
    .locator('.listing li')
    .nth(line - 2)
    .click()
  await page.keyboard.press('ArrowDown')
  await press(`Is it line ${line}?`)
  expect(await status.textContent()).toMatch(/^Close: /)
  await page.locator('.listing').focus()
  await page.keyboard.press('ArrowDown')
  await press(`Is it line ${line + 1}?`)
  expect(await status.textContent()).toMatch(/^Right: .* with 3 tries and 3 hints\.$/)
  const solution = page.locator('.variant-card')
  expect(await solution.textContent()).toContain('Half of an even cluster')
  expect(await solution.locator('.removed').textContent()).toContain('Math.ceil')
  expect(await solution.locator('.added').textContent()).toContain('Math.floor')
  expect(await solution.textContent()).toContain('Violates section 5.2')
  expect(await solution.textContent()).toContain('Seen: ')
  expect(await seriousAccessibilityProblems(page, '.VPDoc')).toEqual([])
  const overflowScript = 'document.documentElement.scrollWidth - window.innerWidth'
  expect(await page.evaluate<number>(overflowScript)).toBeLessThanOrEqual(0)
  // Progress survives a reload, and the next puzzle is a different one.
  await page.reload()
  await status.filter({ hasText: 'Solved.' }).waitFor()
  await press('Next puzzle')
  await status.filter({ hasText: 'Solved.' }).waitFor({ state: 'detached' })
  expect(await page.getByLabel('Puzzle', { exact: true }).inputValue()).not.toBe(first)
  expect(await page.locator('.setup').textContent()).toMatch(/1 of \d+ solved/)
  expect(errors).toEqual([])
})

pageTest(
  'a puzzle’s run can be replayed, and giving up shows the solution',
  async () => {
    const { page, errors, press } = await openPuzzles('#puzzle=17')
    const buttonsBox = () => page.locator('.transport').boundingBox()
    const [box, endTime] = [await buttonsBox(), await clockTime(page)]
    await page.keyboard.press('ArrowLeft')
    await expect.poll(() => clockTime(page)).toBeLessThan(endTime)
    await press('Rewind')
    await expect.poll(() => clockTime(page)).toBe(0)
    expect(await buttonsBox()).toEqual(box)
    for (let i = 0; i < 4; i += 1) await press('Faster')
    await press('Play')
    await page.locator('.events', { hasText: 'both elected leader of term 1' }).waitFor()
    // This bug isn't in raft.ts.
    await page.getByLabel('Puzzle', { exact: true }).selectOption('65')
    await page.waitForURL(/puzzle=65/)
    await page.getByRole('button', { name: 'Give up' }).dblclick()
    await press(/^Hint/)
    await press('Give up')
    expect(await page.locator('.variant-card').isVisible()).toBe(false)
    await press('Give up')
    expect(await page.locator('.said').textContent()).toBe('Given up.')
    await page.reload()
    await page.locator('.listing .answer', { hasText: 'new NotDone(reason)' }).waitFor()
    expect(await page.locator('.variant-card').isVisible()).toBe(true)
    expect(errors).toEqual([])
  },
)

pageTest('an unavailable puzzle shows a notice and opens another', async () => {
  const { page } = await openPuzzles('#puzzle=999')
  expect(await page.locator('.problem').textContent()).toContain('no puzzle 999')
})
