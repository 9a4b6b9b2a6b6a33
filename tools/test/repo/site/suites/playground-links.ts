/** Browser tests for the playground's URLs, which record and restore a run. */

import { expect } from 'vitest'
import { pageTest } from '../../../support/page-test.ts'
import { clockTime, openPlayground } from '../pages.ts'

pageTest('user actions are recorded in the URL', async () => {
  const { page, errors, press } = await openPlayground('part=3&servers=5&seed=1')
  await press('Time out now')
  for (let i = 0; i < 12; i += 1) await press('Step')
  await page.locator('.node.role-leader').waitFor()
  await page.getByLabel('Command').fill('colour=blue; all')
  await press('Submit to server 0')
  await press('Cut the link to server 3')
  await page.locator('.node').nth(4).click()
  await press('Crash')
  for (let i = 0; i < 6; i += 1) await press('Step')
  const visibleText = () => page.locator('.stage, .logs').allTextContents()
  const before = await visibleText()
  expect(before.join()).toContain('colour=blue; all')
  expect(before.join()).toContain('crashed')
  const hash = page.url().split('#')[1] ?? ''
  expect(hash).toMatch(/do=0,timeout,0;.*submit,0,colour%3Dblue%3B%20all;.*crash,4$/)
  const shared = await openPlayground(hash)
  await press('Back')
  expect(await shared.page.locator('.logs').textContent()).toContain('colour=blue; all')
  expect(await shared.page.locator('.stage').textContent()).toContain('crashed')
  // The browser's Back returns to a run that another replaced, at the time it had reached.
  const leftAt = await clockTime(page)
  await page.getByLabel('Time', { exact: true }).press('Space')
  await expect.poll(() => clockTime(page)).toBeGreaterThan(leftAt + 20)
  await press('New seed')
  await page.locator('.crashed').waitFor({ state: 'detached' })
  await page.goBack()
  await page.locator('.crashed').waitFor()
  expect(await clockTime(page)).toBeGreaterThan(leftAt + 20)
  expect(errors).toEqual([])
})

pageTest(
  'the page says when leases are on, and when it can hold nothing back',
  async () => {
    const { page } = await openPlayground('part=5&servers=3&seed=1&lease=yes&t=0')
    const note = page.getByText('Lease reads are on')
    const hold = page.getByRole('button', { name: /^Hold back/ })
    await note.waitFor()
    expect(await hold.isDisabled()).toBe(true)
    await page.evaluate('location.hash = "part=5&servers=3&seed=1&t=1500"')
    await note.waitFor({ state: 'hidden' })
    await expect.poll(() => hold.isEnabled()).toBe(true)
  },
)

pageTest('an invalid link shows the reason', async () => {
  const { page } = await openPlayground('part=9')
  await page.locator('.problem').waitFor()
  expect(await page.locator('.problem').textContent()).toContain('got "9"')
})

pageTest('a run survives anchors and invalid links', async () => {
  const { page, press } = await openPlayground('part=3&servers=3&seed=1')
  await press('Time out now')
  await press('Step')
  const time = await clockTime(page)
  expect(time).toBeGreaterThan(0)
  for (const hash of [
    'VPContent',
    'reading-the-display',
    'part=9',
    'scene=no',
    'part=1&do=%',
    'part=1&mistake=no-such',
    'part=3&mistake=half-is-enough',
  ]) {
    await page.evaluate(`location.hash = ${JSON.stringify(hash)}`)
    await page.waitForTimeout(50)
    expect(await clockTime(page), hash).toBe(time)
    const isLink = hash.includes('=')
    expect(await page.locator('.problem').isVisible(), hash).toBe(isLink)
  }
})
