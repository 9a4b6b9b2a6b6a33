/** Browser tests for running the gallery's bugs in the playground. */

import { expect } from 'vitest'
import cases from '../../../../../playground/src/explorer/cases.json' with {
  type: 'json',
}
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest } from '../../../support/page-test.ts'
import { exhaustiveUnless } from '../../../support/sizes.ts'
import { loadedResources, openPlayground } from '../pages.ts'

pageTest('a bug runs beside the original until it violates an invariant', async () => {
  const { page, errors, press } = await openPlayground('part=1')
  const loaded = await loadedResources(page)
  expect(loaded.filter((name) => /gallery|chooser/.test(name))).toEqual([])
  await press('Break it …')
  await page.getByLabel('Filter bugs').fill('majority')
  expect(await seriousAccessibilityProblems(page)).toEqual([])
  await page.locator('.chooser li button', { hasText: 'Half of an even' }).click()
  await page.locator('figcaption', { hasText: 'With the bug' }).waitFor()
  await press('Run until it breaks')
  await page.locator('.alarm', { hasText: 'both elected leader of term 1' }).waitFor()
  expect(await page.locator('.node.role-leader').count()).toBeGreaterThanOrEqual(2)
  expect(await page.locator('.explanation').isVisible()).toBe(false)
  // The panels follow the cluster that was clicked.
  const titles = () => page.locator('.server h3, .events h3').allTextContents()
  const serverIn = (cluster: number) =>
    page.locator('.stage').nth(cluster).locator('.node').first()
  await serverIn(0).click()
  await expect
    .poll(titles)
    .toEqual(['Server 0 (original): Candidate in term 1', 'Events (original)'])
  await serverIn(1).click()
  await expect
    .poll(titles)
    .toEqual(['Server 0 (with the bug): Leader in term 1', 'Events (with the bug)'])
  expect(await page.locator('.server').innerText()).toContain('has stopped')
  expect(await seriousAccessibilityProblems(page)).toEqual([])
  const halfScreen = { viewport: { width: 720, height: 800 } }
  const shared = await openPlayground(page.url().split('#')[1] ?? '', halfScreen)
  await shared.page.locator('.alarm', { hasText: 'of term 1' }).waitFor()
  const boxOf = (selector: string) => shared.page.locator(selector).last().boundingBox()
  const { y = 800, height = 0 } = (await boxOf('.stage')) ?? {}
  expect(y + height).toBeLessThan((await boxOf('.bar'))?.y ?? 0)
  await shared.press('Exit')
  await shared.page.locator('figcaption').waitFor({ state: 'detached' })
  expect(errors).toEqual([])
})

for (const [name, { part, violation }] of Object.entries(cases)) {
  const options = exhaustiveUnless(name === 'torn-tail-left')
  pageTest(`the explorer runs ${name} in the page`, options, async () => {
    const hash = `part=${part.slice('part'.length)}&mistake=${name}`
    const { page, errors, press } = await openPlayground(hash)
    await page.locator('.variant-card .steps').waitFor()
    await press('Run until it breaks')
    const outcomes = page.locator('.variant-card .ends p')
    await outcomes.last().waitFor()
    expect(await outcomes.allTextContents()).toEqual([
      `With the bug: ${violation.message.split('\n')[0]}.`,
      'Original: no violation.',
    ])
    expect(await seriousAccessibilityProblems(page)).toEqual([])
    await press('Exit')
    await outcomes.last().waitFor({ state: 'detached' })
    expect(errors).toEqual([])
  })
}
