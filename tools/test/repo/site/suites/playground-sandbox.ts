/** Browser tests for the limits on edited code: consent, time and network access. */

import { expect, vi } from 'vitest'
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest } from '../../../support/page-test.ts'
import { quote } from '../../../support/quote.ts'
import { editCode, MAJORITY_EXPR } from '../edit-code.ts'
import { openPlayground, STEP_TIMEOUT_MS } from '../pages.ts'

pageTest('a link’s code change does not run without consent', async () => {
  const { page, press } = await openPlayground('part=1&servers=4&seed=7')
  await press('Edit …')
  await editCode(page, MAJORITY_EXPR, 'Math.ceil(servers / 2)')
  await press('Run')
  await page.locator('.alarm', { hasText: 'of term 1' }).waitFor()
  const hash = page.url().split('#')[1] ?? ''
  expect(hash).toMatch(/&change=[\w-]{50,400}$/)
  const shared = await openPlayground(hash)
  const consent = shared.page.locator('.consent[open]')
  await consent.waitFor()
  expect(await consent.locator('.added').textContent()).toContain('Math.ceil')
  expect(await seriousAccessibilityProblems(shared.page)).toEqual([])
  await shared.page.waitForTimeout(200)
  expect(shared.page.workers()).toEqual([])
  expect(await shared.page.locator('figcaption').count()).toBe(0)
  await shared.press('Cancel')
  await shared.page.locator('.caption', { hasText: 'was not applied' }).waitFor()
  expect(shared.page.workers()).toEqual([])
  expect(shared.page.url()).not.toContain('change=')
  await shared.page.evaluate(`location.hash = ${JSON.stringify(hash)}`)
  await consent.waitFor()
  await shared.press('Run')
  await shared.page.locator('.alarm', { hasText: 'of term 1' }).waitFor()
  // The model checker has its own worker until it finds a counterexample.
  await shared.page
    .getByRole('button', { name: /Play the (shortest|counter)/ })
    .waitFor()
  await expect
    .poll(() => shared.page.workers(), { timeout: STEP_TIMEOUT_MS })
    .toHaveLength(1)
  await shared.press('Exit')
  await shared.page.locator('figcaption').waitFor({ state: 'detached' })
  await vi.waitFor(() => expect(shared.page.workers()).toEqual([]))
  await shared.page.evaluate(`location.hash = ${JSON.stringify(`${hash}AAAA`)}`)
  await shared.page.locator('.problem', { hasText: 'cannot be read' }).waitFor()
  expect(shared.errors).toEqual([])
})

pageTest('an infinite loop is stopped', async () => {
  const { page, press } = await openPlayground('part=1&servers=3&seed=1')
  await press('Edit …')
  await editCode(
    page,
    quote('part1', 'private countVotes(): void {'),
    'private countVotes(): void { for (;;);',
  )
  await press('Run')
  await page.locator('.alarm', { hasText: 'still running after 5 s' }).waitFor()
  await press('Exit')
  await page.locator('figcaption').waitFor({ state: 'detached' })
})

/** Ways to reach the network. The sandbox must make each of them throw. */
const ESCAPES = [
  "fetch('/away')",
  "new XMLHttpRequest().open('GET', '/away')",
  "new WebSocket('ws://' + location.host + '/away')",
  "importScripts('data:text/javascript,')",
  'eval(\'import("/away")\')',
  '(() => {}).constructor(\'return import("/away")\')()',
  '(async () => {}).constructor(\'return import("/away")\')()',
  'setTimeout(\'import("/away")\', 0)',
  "new Worker('/away')",
  "self.constructor.prototype.fetch.call(self, '/away')",
]

pageTest('the sandbox blocks every way to the network', async () => {
  const { page, press } = await openPlayground('part=1&servers=3&seed=1')
  const requestedUrls: string[] = []
  page.context().on('request', (request) => requestedUrls.push(request.url()))
  page.on('websocket', (socket) => requestedUrls.push(socket.url()))
  await press('Edit …')
  const attempts = ESCAPES.map(
    (code) => `try { ${code}; allowed.push(${JSON.stringify(code)}) } catch {}`,
  )
  const probe = [
    // This one fails later, in a promise, so only the list of requests can tell.
    "import('/away').catch(() => {})",
    'const allowed = []',
    ...attempts,
    "throw new Error('allowed: [' + allowed + ']')",
  ]
  const methodHeader = quote('part1', 'private startElection(): void {')
  await editCode(page, methodHeader, `${methodHeader}\n${probe.join('\n')}`)
  await press('Run')
  const alarm = page.locator('.alarm', { hasText: 'allowed: ' })
  expect(await alarm.textContent()).toContain('allowed: []')
  await press('Exit')
  await page.locator('figcaption').waitFor({ state: 'detached' })
  expect(requestedUrls.filter((url) => url.includes('away'))).toEqual([])
})
