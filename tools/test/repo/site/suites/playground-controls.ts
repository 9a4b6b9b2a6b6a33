/** Browser tests for driving a cluster in the playground, by hand or in a scene. */

import { expect } from 'vitest'
import { seriousAccessibilityProblems } from '../../../support/accessibility.ts'
import { pageTest } from '../../../support/page-test.ts'
import { clockTime, openPlayground, PHONE, STEP_TIMEOUT_MS } from '../pages.ts'

pageTest('a first visit can crash the leader and commit a command', async () => {
  const { page, errors, press } = await openPlayground('')
  const restartKey = page.locator('.keys span', { hasText: 'restart leader' })
  await restartKey.waitFor()
  await press('Crash the leader')
  await restartKey.waitFor({ state: 'hidden' })
  for (let i = 0; i < 3; i += 1) await press('Faster')
  await page.locator('.node.role-leader').waitFor()
  await press('Restart server 0')
  await page.getByRole('button', { name: /^Submit/ }).click()
  await page.locator('.entry.committed', { hasText: 'x=1' }).nth(4).waitFor()
  await press('Why?')
  await page
    .locator('.explanation .what', { hasText: 'commits up to entry 3' })
    .waitFor()
  await page.getByRole('combobox', { name: 'Code' }).selectOption('1')
  await page.getByRole('button', { name: 'Disconnect the leader' }).waitFor()
  await press('Keys')
  expect(await page.locator('.key-help').textContent()).not.toMatch(/crash|command/)
  expect(errors).toEqual([])
})

pageTest('Figure 8 can be built by hand, by dropping messages', async () => {
  const { page, errors, press } = await openPlayground('part=3&servers=5&seed=1')
  const onServer = async (id: number, ...buttons: string[]) => {
    await page.locator('.node').nth(id).click()
    for (const name of buttons) await press(name)
  }
  const message = (name: string) => page.locator(`.stage [aria-label^="${name}"]`)
  const row = (id: number) => `.logs tbody tr:nth-child(${id + 1})`
  /** Steps until a selector matches, and drops what `from` sends to `blocked`. */
  const stepUntil = async (selector: string, from = 0, blocked: number[] = []) => {
    for (let steps = 0; steps < 100; steps += 1) {
      for (const to of blocked) {
        const doomed = message(`AppendEntries from server ${from} to server ${to}`)
        while ((await doomed.count()) > 0) {
          await doomed.first().press('Enter')
          await page.keyboard.press('Tab')
          await page.keyboard.press('Enter')
        }
      }
      if ((await page.locator(selector).count()) > 0) return
      await page.keyboard.press('ArrowRight')
    }
    throw new Error(`never reached ${selector}`)
  }
  const leads = (id: number) => `.node[aria-label^="Server ${id}, Leader"]`
  const logs = () =>
    page.locator('.logs tbody tr td:nth-child(2) .entry').allTextContents()

  // (a) Server 0 wins despite a slow vote, and its entry reaches only server 1.
  await onServer(0, 'Time out now')
  await stepUntil('.stage .vote.reply')
  await message('RequestVoteReply').click()
  expect(await page.locator('.message dl').textContent()).toBe('term1voteGrantedtrue')
  await press('Delay 100 ms')
  await stepUntil(leads(0))
  await press('Submit to server 0')
  await message('AppendEntries from server 0 to server 1, 1').press('Enter')
  expect(await page.locator('.message dl').textContent()).toContain('[x=1 t1]')
  expect(await seriousAccessibilityProblems(page, '.playground')).toEqual([])
  await stepUntil(`${row(1)} .entry`, 0, [2, 3, 4])
  await press('Crash the leader')
  // (b) Server 4 wins, and puts another entry at the same index.
  await onServer(4, 'Time out now')
  await stepUntil(leads(4))
  await press('Submit to server 4')
  await stepUntil(`${row(4)} .entry`, 4, [1, 2, 3])
  await press('Crash the leader')
  // (c) Server 0 returns, and knows that a majority has its entry, but can't commit it.
  await onServer(0, 'Restart', 'Time out now', 'Time out now')
  for (const id of [1, 2]) await stepUntil(`${row(id)} [title$="matchIndex: 1"]`, 0, [3])
  expect(await logs()).toEqual([
    ...Array(3).fill('x=1 t1, not committed'),
    'x=2 t2, not committed, not in the newest leader’s log',
  ])
  await press('Crash the leader')
  // (d) Server 4 returns, and overwrites it.
  await onServer(4, 'Restart', 'Time out now', 'Time out now')
  for (const id of [1, 2, 3]) await stepUntil(`${row(id)} .term-2`)
  const ending = await logs()
  expect(ending.slice(1)).toEqual(Array(4).fill('x=2 t2, not committed'))
  expect(await page.locator('.lamps.broken').count()).toBe(0)
  // After so many steps, the address bar lags behind, but a copied link must not.
  await page.evaluate(
    'void (navigator.clipboard.writeText = (text) => (self.copied = text))',
  )
  await press('Copy link')
  const link = await page.evaluate('copied')
  await expect.poll(() => page.url(), { timeout: STEP_TIMEOUT_MS }).toBe(link)
  expect(link).toMatch(/,delay,\d,0,RequestVoteReply,1,100;.*,drop,0,2,Append/)
  await page.reload()
  await expect.poll(logs, { timeout: STEP_TIMEOUT_MS }).toEqual(ending)
  expect(errors).toEqual([])
})

pageTest('a scene moves by caption, and can be taken over and resumed', async () => {
  const { page, errors, press } = await openPlayground('')
  await press('Start the tour')
  const atStep = (count: string) => page.locator('.count', { hasText: count }).waitFor()
  const crash = page.getByRole('button', { name: 'Disconnect the leader' })
  await atStep('1 of 5')
  expect(await crash.isVisible()).toBe(false)
  await press('Next')
  await page.locator('.words', { hasText: 'Server 1 was the first' }).waitFor()
  await page
    .locator('[aria-label="Server 1, Candidate, term 1, 1 of 5 votes, from 1"]')
    .waitFor()
  // A shortcut for free play doesn't leave the scene.
  for (const key of ['a', 'ArrowRight', 'ArrowRight', 'ArrowRight', 'ArrowLeft'])
    await page.keyboard.press(key)
  await expect.poll(() => clockTime(page)).toBe(366.5)
  await atStep('4 of 5')
  expect(page.url()).toMatch(/#scene=first-election&step=4$/)
  await page.reload()
  await atStep('4 of 5')
  await press('Take over')
  await crash.click()
  await expect.poll(() => page.url()).toMatch(/t=366.5&do=366.5,disconnect,1$/)
  await press('Back to the scene')
  await atStep('4 of 5')
  expect(await page.locator('.node.disconnected').count()).toBe(0)
  await press('Next')
  await press('Next scene')
  await expect.poll(() => page.url()).toMatch(/#scene=split-vote$/)
  // The keys work after following a link, and a failed download changes nothing.
  await page.getByRole('link', { name: 'A first election' }).click()
  await atStep('1 of 5')
  await page.keyboard.press('ArrowRight')
  await atStep('2 of 5')
  expect(errors).toEqual([])
  await page.route('**/*.js', (route) => route.abort())
  const menu = page.getByRole('combobox', { name: 'Scene' })
  await menu.selectOption('snapshot')
  await page.locator('.problem', { hasText: 'Could not load' }).waitFor()
  expect(await menu.inputValue()).toBe('first-election')
})

pageTest('a violation shows in the invariant status', async () => {
  const { page, press } = await openPlayground('scene=a-crash-forgets&step=4')
  expect(await page.locator('.lamps.broken').count()).toBe(0)
  const slider = page.getByLabel('Time', { exact: true })
  await press('Next')
  await page.locator('.alarm').waitFor()
  await press('Take over')
  await slider.waitFor()
  expect(await page.locator('.lamps li.broken').textContent()).toContain(
    'Election Safety',
  )
  expect(await page.locator('.alarm').textContent()).toContain('servers 0 and 2')
  expect(await slider.getAttribute('aria-valuetext')).toBe('599.9 ms')
})

pageTest('the keyboard shortcuts match RaftScope’s', async () => {
  const { page, errors } = await openPlayground('part=3&servers=3&seed=1')
  const press = (key: string) => page.keyboard.press(key)
  const stageText = () => page.locator('.stage').first().textContent()
  await press('t')
  for (let i = 0; i < 14; i += 1) await press('ArrowRight')
  await page.locator('.node.role-leader').waitFor()
  await press('c')
  expect(page.url()).toMatch(/spread;[\d.]+,submit,0,x%3D1$/)
  await press('r')
  await page.locator('.node.role-leader').waitFor({ state: 'detached' })
  expect(page.url()).toMatch(/crash,0;[\d.]+,restart,0$/)
  await page.locator('.node').nth(1).click()
  await page.getByRole('button', { name: 'Disconnect', exact: true }).click()
  expect(await stageText()).toContain('disconnected')
  await press('b')
  expect(await stageText()).not.toContain('disconnected')
  await press('?')
  await page.locator('.key-help[open]').waitFor()
  expect(await seriousAccessibilityProblems(page)).toEqual([])
  await press('Escape')
  await press('l')
  await page.locator('.words', { hasText: 'Server 0 will lead' }).waitFor()
  expect(errors).toEqual([])
})

pageTest('the playground fits one laptop screen or three phone screens', async () => {
  const laptop = { viewport: { width: 1280, height: 720 } }
  const { page, press } = await openPlayground('', laptop)
  for (const part of ['7', '3', '4']) {
    await page.getByRole('combobox', { name: 'Code' }).selectOption(part)
    await page.locator('.explanation .where', { hasText: `part${part}/` }).waitFor()
    await page.locator('.node.role-leader').waitFor()
    await press('Why?')
    await page.getByRole('button', { name: 'Play' }).waitFor()
    const barBox = await page.locator('.bar').boundingBox()
    for (const selector of ['.stage', '.logs', '.console', '.server', '.marked']) {
      const { y = -1, height = 0 } = (await page.locator(selector).boundingBox()) ?? {}
      expect(y, selector).toBeGreaterThan(0)
      expect(y + height, selector).toBeLessThanOrEqual(barBox?.y ?? 0)
    }
  }
  const codeOverflow = await page
    .locator('.explanation pre')
    .evaluate((code) => code.scrollWidth - code.clientWidth)
  expect(codeOverflow).toBe(0)
  await page.setViewportSize({ width: 390, height: 844 })
  const eventsBox = await page.locator('.events').boundingBox()
  expect((eventsBox?.y ?? 0) + (eventsBox?.height ?? 9999)).toBeLessThanOrEqual(3 * 844)
  // Long operation names must leave room for the input fields.
  const { page: phonePage } = await openPlayground('part=7', PHONE)
  for (const field of ['Key', 'Value']) {
    const box = await phonePage.getByLabel(field, { exact: true }).boundingBox()
    expect(box?.width, field).toBeGreaterThanOrEqual(40)
  }
})

pageTest('a read names its server, and a double click acts once', async () => {
  const actions = '100,timeout,0;400,ask,put,x,1;700,snapshot,1;800,add'
  const { page, errors, press } = await openPlayground(
    `part=7&servers=3&seed=1&t=1700&do=${actions}`,
  )
  await page.locator('.logs .entry', { hasText: 'add server 3' }).nth(3).waitFor()
  await page.getByRole('button', { name: 'Add a server' }).dblclick()
  await page.getByLabel('Operation', { exact: true }).selectOption('stale get at server')
  await page.getByLabel('At server').selectOption('server 4')
  await press('Send')
  await page.locator('.responses', { hasText: 'stale get x at server 4' }).waitFor()
  expect(await page.getByLabel('At server').locator('option').count()).toBe(5)
  expect(errors).toEqual([])
})

pageTest('a client request shows its outcome', async () => {
  const { page, errors, press } = await openPlayground('part=4&servers=3&seed=1')
  await press('Time out now')
  await page.getByLabel('Value').fill('blue; "1"')
  await press('Send')
  for (let i = 0; i < 4; i += 1) await press('Faster')
  await press('Play')
  await page.locator('.responses .outcome.done').waitFor()
  await page.getByLabel('Operation', { exact: true }).selectOption('get')
  expect(await page.getByLabel('Value').isVisible()).toBe(false)
  await press('Send')
  await page.locator('.responses', { hasText: 'found "blue; \\"1\\""' }).waitFor()
  await press('Pause')
  const answers = await page.locator('.responses').textContent()
  const shared = await openPlayground(page.url().split('#')[1] ?? '')
  await shared.page.locator('.responses li:nth-child(2)').waitFor()
  expect(await shared.page.locator('.responses').textContent()).toBe(answers)
  await shared.page.keyboard.press('c')
  await shared.page
    .locator('.responses .request-text', { hasText: 'put x "1"' })
    .waitFor()
  expect(errors).toEqual([])
})
