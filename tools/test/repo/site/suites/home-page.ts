/** Browser tests for the home page and its live election. */

import { expect } from 'vitest'
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest } from '../../../support/page-test.ts'
import { navigate, openHome } from '../pages.ts'

pageTest(
  'the home page shows an election, and one click crashes the leader',
  async () => {
    const page = await openHome()
    await page.locator('.election .node.role-leader').waitFor()
    await page.getByRole('button', { name: 'Crash the leader' }).click()
    await page.locator('.election .node.crashed').waitFor()
    await page.locator('.election .node.role-leader').waitFor()
    await page.getByRole('button', { name: /^Restart server/ }).click()
    await page.locator('.election .node.crashed').waitFor({ state: 'detached' })
    await page.getByRole('button', { name: 'Pause' }).click()
    expect(await seriousAccessibilityProblems(page)).toEqual([])
    const terms = () => page.locator('.stage .term').allTextContents()
    const before = await terms()
    await page.getByRole('link', { name: 'Continue in the playground' }).click()
    await page.locator('.transport').waitFor()
    await page.locator('.node.role-leader', { hasNotText: 'term 1' }).waitFor()
    expect(await terms()).toEqual(before)
  },
)

pageTest('code and the home page’s election fit in half of a screen', async () => {
  const page = await openHome({ viewport: { width: 960, height: 900 } })
  expect((await page.locator('.stage').boundingBox())?.width).toBeGreaterThan(340)
  for (const chapter of ['part1', 'part2']) {
    await navigate(page, chapter)
    const cutOff = await page
      .locator('.vp-doc pre')
      .evaluateAll((blocks) =>
        blocks
          .filter((pre) => pre.scrollWidth > pre.clientWidth)
          .map((pre) => pre.textContent),
      )
    expect(cutOff).toEqual([])
  }
})
