/** Browser tests for editing the code in the playground. */

import { expect } from 'vitest'
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest } from '../../../support/page-test.ts'
import { quote } from '../../../support/quote.ts'
import { exhaustiveUnless } from '../../../support/sizes.ts'
import { editCode, MAJORITY_EXPR } from '../edit-code.ts'
import {
  clockTime,
  DESKTOP,
  loadedResources,
  openPlayground,
  STEP_TIMEOUT_MS,
} from '../pages.ts'

for (const colorScheme of ['light', 'dark'] as const)
  pageTest(
    `editing the code shows the violation and the diff in ${colorScheme} mode`,
    exhaustiveUnless(colorScheme === 'light'),
    async () => {
      const options = { ...DESKTOP, colorScheme }
      const { page, errors, press } = await openPlayground(
        'part=1&servers=4&seed=7',
        options,
      )
      expect(
        (await loadedResources(page)).filter((name) => /own|worker/.test(name)),
      ).toEqual([])
      await press('Edit …')
      await editCode(page, MAJORITY_EXPR, 'Math.ceil(servers / 2)')
      expect(await seriousAccessibilityProblems(page)).toEqual([])
      await page.keyboard.press('Control+Enter')
      await page
        .locator('.alarm', { hasText: 'both elected leader of term 1' })
        .waitFor()
      expect(await page.locator('.caption').textContent()).toMatch(
        /Your run \(4 servers, seed 7.* switched to another run/,
      )
      const difference = page.locator('.variant-card .difference')
      expect(await difference.locator('.removed').textContent()).toContain(MAJORITY_EXPR)
      expect(await difference.locator('.added').textContent()).toContain('Math.ceil')
      expect(await page.locator('figcaption').allTextContents()).toEqual([
        'Original',
        'With your change',
      ])
      expect(await seriousAccessibilityProblems(page)).toEqual([])
      // The editor keeps the edit until it is reset.
      await press('Edit code')
      expect(await page.locator('.editor').textContent()).toContain('part1/src/raft.ts')
      await press('Reset')
      await press('Run')
      await page.locator('figcaption').waitFor({ state: 'detached' })
      expect(errors).toEqual([])
    },
  )

pageTest('an edit is model checked, and its shortest counterexample plays', async () => {
  const { page, errors, press } = await openPlayground('part=1&servers=5&seed=1')
  await press('Edit …')
  await editCode(page, MAJORITY_EXPR, 'Math.floor(servers / 2)')
  await press('Run')
  await press('Play the shortest run')
  await page.locator('.alarm', { hasText: /at 155\.0 ms\..* servers 0 and 1/ }).waitFor()
  expect(await page.locator('.every li').allTextContents()).toEqual([
    'at 150 ms server 0 times out and starts an election',
    'at 155 ms server 1 times out and starts an election',
  ])
  expect(page.url()).toContain(
    'servers=3&seed=1&story=150,0,election,0;155,1,election,0',
  )
  expect(await seriousAccessibilityProblems(page, '.variant-card')).toEqual([])
  // Correct code takes longer to check. Exiting cancels the search.
  await press('Edit code')
  await editCode(page, MAJORITY_EXPR, '1 + Math.floor(servers / 2)')
  await press('Run')
  await page.locator('.every', { hasText: /search [2-4] of/ }).waitFor()
  await press('Exit')
  await expect.poll(() => page.workers(), { timeout: STEP_TIMEOUT_MS }).toEqual([])
  expect(errors).toEqual([])
})

pageTest('“No violation” gives way to a counterexample, or has a warning', async () => {
  const { page, press } = await openPlayground('part=1&servers=3&seed=1')
  await press('Edit …')
  await editCode(page, quote('part1', '[150, 300]'), '[3, 6]')
  await press('Run')
  await page.locator('.variant-card .problem', { hasText: 'DEFAULT_TIMING' }).waitFor()
  await press('Edit code')
  // Only the model checker uses the tests' heartbeat interval, so only it meets this bug.
  const quorum = 'this.timing.heartbeatInterval === 50 ? 1 : Math.floor(servers / 2) + 1'
  await editCode(page, MAJORITY_EXPR, quorum)
  await press('Run')
  const pointer = page.locator('.caption', { hasText: 'The model checker found' })
  await pointer.waitFor()
  await press('Run until it breaks')
  await expect.poll(() => clockTime(page), { timeout: STEP_TIMEOUT_MS }).toBe(30_000)
  await pointer.waitFor()
  expect(await page.locator('.playground').innerText()).not.toMatch(
    /No violation|has no effect/,
  )
})

pageTest('Escape leaves the editor, and a syntax error shows its line', async () => {
  const { page, errors, press } = await openPlayground('part=1&servers=3&seed=1')
  await page.getByRole('button', { name: 'Edit …' }).focus()
  await page.keyboard.press('Enter')
  await page.locator('.cm-content:focus').waitFor()
  await page.keyboard.press('Tab')
  expect(await page.locator('.cm-line').first().textContent()).toMatch(/^ {2}\/\*\*/)
  await page.keyboard.press('Escape')
  const focused = () => page.evaluate<string>('document.activeElement.textContent')
  expect(await focused()).toBe('Run')
  await page.keyboard.press('Tab')
  expect(await focused()).toBe('Reset')
  await editCode(
    page,
    quote('part1', 'private majority(): number {'),
    'private majority(: number {',
  )
  await press('Run')
  await page
    .locator('.said', { hasText: /^Cannot run this code\. Line \d+: / })
    .waitFor()
  await page.locator('.cm-activeLine', { hasText: 'majority(' }).waitFor()
  await page.route('**/worker-*.js', (route) => route.abort())
  await press('Run')
  await page.locator('.said', { hasText: /^Could not load .* downloaded/ }).waitFor()
  await page.keyboard.press('Escape')
  await page.keyboard.press('Escape')
  await page.locator('.editor').waitFor({ state: 'hidden' })
  // Code that never ran survives both closing the editor and a reload.
  await page.reload()
  await press('Edit …')
  await page.locator('.said', { hasText: 'your draft' }).waitFor()
  await page.unrouteAll()
  await press('Run')
  await page.locator('.cm-activeLine', { hasText: 'majority(: number' }).waitFor()
  // Reset also stops an edit that is running, which would otherwise come back.
  await editCode(page, '/**', '/** Mine.')
  await press('Run')
  await page.locator('figcaption', { hasText: 'With your change' }).waitFor()
  await press('Edit …')
  await press('Reset')
  expect(await page.getByLabel('Other drafts').isVisible()).toBe(false)
  await press('Close')
  await press('Edit …')
  expect(await page.locator('.editor .said').textContent()).toBe('')
  expect(await page.locator('.cm-content').textContent()).not.toContain('Mine.')
  await page.locator('figcaption').first().waitFor({ state: 'detached' })
  expect(errors).toEqual([])
})
