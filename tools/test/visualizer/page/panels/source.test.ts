// @module-tag slow
// @module-tag real-time
import { expect } from 'vitest'
import { STEP_LOG } from '../../../course/dotest/steps/logs.ts'
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest as test } from '../../../support/page-test.ts'
import {
  open,
  rowsOf,
  selectedRow,
  textOf,
  usePageFixture,
  writeTimelinePage,
} from '../page-fixture.ts'

usePageFixture()

test('an event leads to its line of the test, and a line to its moment', async () => {
  const viewport = { width: 960, height: 900 }
  const page = await open(await writeTimelinePage('source', STEP_LOG), { viewport })
  const lines = page.locator('.source-line:visible')
  expect(await lines.count()).toBe(7)

  // In a narrow window, only the running line stays, above the explanation.
  await rowsOf(page).filter({ hasText: 'becomes Leader' }).click()
  await expect
    .poll(() => lines.allTextContents())
    .toEqual(['11await h.checkSingleLeader()'])
  const { y = 0, height = 0 } = (await page.locator('.telling').boundingBox()) ?? {}
  expect(y + height).toBeLessThanOrEqual(viewport.height)

  for (const key of ['o', 'ArrowDown', 'Enter']) await page.keyboard.press(key)
  await expect.poll(() => textOf(selectedRow(page))).toContain("command = '<b>'")
  expect(await lines.count()).toBe(7)
  // The line has kept the focus, and leads on to the loop's next round.
  await page.keyboard.press('Enter')
  await expect.poll(() => textOf(selectedRow(page))).toContain("command = 'c'")
  await lines.filter({ hasText: 'checkSingleLeader' }).click()
  await expect.poll(() => textOf(selectedRow(page))).toContain('✓ await h.checkSingle')
  expect(await seriousAccessibilityProblems(page)).toEqual([])
})
