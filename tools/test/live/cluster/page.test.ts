// @module-tag slow
// @module-tag real-time
/** The cluster page in a browser, backed by real processes. */
import type { Page } from 'playwright-core'
import { expect, vi } from 'vitest'
import { seriousAccessibilityProblems } from '../../support/accessibility.ts'
import { pageTest } from '../../support/page-test.ts'
import { browser, usePageFixture } from '../../visualizer/page/page-fixture.ts'
import { isProcessRunning, startClusterCommand } from './command.ts'

/** Long enough for elections on a busy machine. */
const LONG_WAIT = { timeout: 60_000 }
vi.setConfig({ testTimeout: 240_000 })
usePageFixture()

async function openCluster(...args: readonly string[]) {
  const started = await startClusterCommand(...args)
  const viewport = { width: 1280, height: 720 }
  // Without a GPU, the pulsing lamp makes the browser draw every frame in software.
  const page = await browser.newPage({ viewport, reducedMotion: 'reduce' })
  const errors: string[] = []
  page.on('pageerror', (error) => errors.push(error.message))
  page.on('console', (line) => {
    if (line.type() === 'error') errors.push(line.text())
  })
  await page.goto(started.ready.page)
  await page.waitForSelector('.row', LONG_WAIT)
  return { ...started, page, errors }
}

const card = (page: Page, id: number) => page.locator(`[data-server="${id}"]`)

/** Clicks a card's button, which may be in its menu. */
async function press(page: Page, id: number, name: string, timeout?: number) {
  const button = card(page, id).getByRole('button', { name, exact: true })
  const options = timeout ? { timeout } : {}
  if (!(await button.isVisible())) await card(page, id).locator('summary').click(options)
  await button.click(options)
}

const cut = (page: Page, from: number, to: number) =>
  press(page, from, `cut the link from ${from} to ${to}`)

/** The part of a server's status that describes its peers. */
interface PeerStatus {
  readonly peers: readonly { readonly id: number; readonly heardMsAgo: number | null }[]
}

interface RetryOptions {
  readonly id: number
  readonly name: string
  readonly until: RegExp
}

/** Retries the click, since a busy machine may briefly have no leader. */
async function clickUntil(page: Page, { id, name, until }: RetryOptions): Promise<void> {
  const serverCard = card(page, id)
  const isDone = async () => {
    if (until.test((await serverCard.textContent()) ?? '')) return true
    await press(page, id, name, 1_000).catch(() => {})
    return false
  }
  await expect.poll(isDone, { ...LONG_WAIT, interval: 1_000 }).toBe(true)
}

const membershipLabel = (page: Page, id: number) =>
  card(page, id).locator('.standing').textContent()

/** The leader according to the page, ignoring server `other`. */
async function waitForLeader(
  page: Page,
  excluded: number | null = null,
): Promise<number> {
  const leaderIds = () =>
    page
      .locator('.card.role-leader')
      .evaluateAll((cards) =>
        cards.map((element) =>
          Number((element as unknown as { dataset: { server: string } }).dataset.server),
        ),
      )
  await expect
    .poll(
      async () => (await leaderIds()).filter((id) => id !== excluded).length,
      LONG_WAIT,
    )
    .toBe(1)
  return (await leaderIds()).find((id) => id !== excluded) as number
}

interface ConsoleRequest {
  readonly op: 'get' | 'put'
  readonly key: string
  readonly value?: string
  /** The server to try first. */
  readonly serverId: number
}

/**
 * Retries until the outcome is done. On a busy machine, the leader can be deposed
 * mid-request and the response lost.
 *
 * @returns the result as the page shows it.
 */
async function sendUntilDone(page: Page, request: ConsoleRequest): Promise<string> {
  let response = ''
  const attempt = async () => {
    response = await sendOnce(page, request)
    return response
  }
  await expect.poll(attempt, LONG_WAIT).toMatch(/^done/)
  return response
}

async function sendOnce(
  page: Page,
  { op, key, value, serverId }: ConsoleRequest,
): Promise<string> {
  const form = page.locator('.console')
  await form.getByLabel('Operation').selectOption(op)
  await form.getByLabel('Key').fill(key)
  if (value) await form.getByLabel('Value').fill(value)
  await form.getByLabel('Server to try first').selectOption(String(serverId))
  await form.getByRole('button', { name: 'Send' }).click()
  const first = page.locator('.responses li').first()
  await expect.poll(() => first.textContent(), LONG_WAIT).not.toContain('pending')
  return (await first.textContent()) ?? ''
}

pageTest(
  'the service stays available as leaders are isolated, killed and restarted',
  async () => {
    const { page, errors, ready, command } = await openCluster()
    const first = await waitForLeader(page)
    expect(
      await sendUntilDone(page, {
        op: 'put',
        key: 'color',
        value: 'blue',
        serverId: first,
      }),
    ).toMatch(/^doneput color blueversion \d+/)

    await press(page, first, 'Disconnect')
    const secondLeader = await waitForLeader(page, first)
    await expect
      .poll(() => card(page, first).textContent(), LONG_WAIT)
      .toContain('disconnected')
    expect(
      await sendUntilDone(page, { op: 'get', key: 'color', serverId: secondLeader }),
    ).toMatch(/^doneget color"blue"/)

    await press(page, first, 'Reconnect')
    await press(page, secondLeader, 'Kill −9')
    await expect
      .poll(() => card(page, secondLeader).textContent(), LONG_WAIT)
      .toContain('is down')
    const offered = card(page, secondLeader).locator('.do > button:enabled')
    expect(await offered.allTextContents()).toEqual(['Restart', 'Remove'])
    const thirdLeader = await waitForLeader(page, secondLeader)
    expect(
      await sendUntilDone(page, { op: 'get', key: 'color', serverId: thirdLeader }),
    ).toContain('"blue"')
    await sendUntilDone(page, {
      op: 'put',
      key: 'color',
      value: 'red',
      serverId: thirdLeader,
    })

    await press(page, secondLeader, 'Restart')
    // The restarted server catches up.
    const distinctLastIndexes = async () => {
      const cards = [0, 1, 2].map((id) => card(page, id).locator('dd').first())
      return new Set(await Promise.all(cards.map((element) => element.textContent())))
        .size
    }
    await expect.poll(distinctLastIndexes, LONG_WAIT).toBe(1)

    // The timeline lags behind the cards, so wait until it is past the restart.
    await sendUntilDone(page, {
      op: 'put',
      key: 'later',
      value: '1',
      serverId: thirdLeader,
    })
    await expect
      .poll(() => page.locator('.table').textContent(), LONG_WAIT)
      .toContain('put later')

    // The faults appear in the timeline, which stays live until one is selected.
    const faults = page.locator('.jump', { hasText: 'fault' })
    const faultCount = async () =>
      Number(/\d+/.exec((await faults.textContent()) ?? '')?.[0])
    await expect.poll(faultCount, LONG_WAIT).toBe(2)
    await expect
      .poll(() => page.locator('.states .role-dead').count(), LONG_WAIT)
      .toBe(0)
    await page.locator('.toolbar').getByText('More', { exact: true }).click()
    await faults.getByRole('button', { name: 'Previous fault' }).click()
    await expect.poll(() => page.locator('.livebar').textContent()).toContain('Paused')
    expect(await page.locator('.telling h2').textContent()).toContain(
      `restart server ${secondLeader}`,
    )
    // The button keeps the focus while more events arrive.
    await page.getByRole('button', { name: 'Resume live view' }).focus()
    const pausedText = await page.locator('.livebar').textContent()
    await expect
      .poll(() => page.locator('.livebar').textContent(), LONG_WAIT)
      .not.toBe(pausedText)
    await page.keyboard.press('Enter')
    await expect.poll(() => page.locator('.livebar').textContent()).toContain('Live')

    expect(await seriousAccessibilityProblems(page)).toEqual([])
    expect(errors).toEqual([])
    command.kill('SIGINT')
    expect((await command).exitCode).toBe(0)
    await page.getByText('Lost the connection').waitFor(LONG_WAIT)
    expect(await page.locator('#desk').innerText()).not.toMatch(/leader|available|Live/i)
    await page.close()
    expect(ready.servers).toHaveLength(3)
  },
)

pageTest(
  'the service stays available through a join, a transfer and a removal',
  async () => {
    const { page, errors, events, ready } = await openCluster()
    const first = await waitForLeader(page)
    const put = (value: string, serverId: number) =>
      sendUntilDone(page, { op: 'put', key: 'color', value, serverId })
    const get = (serverId: number) =>
      sendUntilDone(page, { op: 'get', key: 'color', serverId })
    await put('blue', first)

    await page.getByRole('button', { name: 'Add a server' }).dblclick()
    await expect.poll(() => membershipLabel(page, 3), LONG_WAIT).toBe('member')
    expect(events.filter(({ event }) => event === 'added')).toHaveLength(1)
    // The new server gets a column partway through the timeline.
    const column = page.getByRole('columnheader', { name: 'Server 3' })
    await expect.poll(() => column.count(), LONG_WAIT).toBeGreaterThan(0)
    expect(events).toContainEqual(
      expect.objectContaining({ event: 'members', members: [0, 1, 2, 3] }),
    )

    // Eight rows of 31 px, and the table's head.
    const table = await page.locator('.table').boundingBox()
    expect(table?.height).toBeGreaterThanOrEqual(9 * 31)
    expect((table?.y ?? 0) + (table?.height ?? 0)).toBeLessThanOrEqual(720)

    await clickUntil(page, { id: 3, name: 'Make leader', until: /Leader/ })
    expect(await get(3)).toContain('"blue"')
    await put('red', 3)

    // Link cuts also apply to a server that learned its peers' addresses by joining.
    for (const id of [0, 1, 2]) await cut(page, 3, id)
    await card(page, 3).getByText('cut to 0, 1, 2').waitFor()
    const minSilenceMs = async () => {
      const silences = ready.servers.map(async ({ address }) => {
        const response = await fetch(`http://${address}/status`)
        const { peers } = (await response.json()) as PeerStatus
        return peers.find(({ id }) => id === 3)?.heardMsAgo ?? 0
      })
      return Math.min(...(await Promise.all(silences)))
    }
    await expect.poll(minSilenceMs, LONG_WAIT).toBeGreaterThan(1_000)
    await page.getByRole('button', { name: 'Heal all' }).click()

    const exitPattern = /exited \(exit code 0\)/
    await clickUntil(page, { id: first, name: 'Remove', until: exitPattern })
    expect(await membershipLabel(page, first)).toBe('removed')
    const exitMessage = `server ${first} was removed and has exited (exit code 0)`
    expect(events).toContainEqual(expect.objectContaining({ text: exitMessage }))
    expect(events.filter(({ event }) => event === 'death')).toEqual([])
    expect(isProcessRunning(ready.servers[first]?.pid as number)).toBe(false)
    expect(await page.locator('.desk .state').textContent()).toContain(
      '3 of 3 available',
    )
    expect(await get(await waitForLeader(page))).toContain('"red"')
    await page.locator('.states').getByText('Removed').waitFor(LONG_WAIT)
    expect(await page.locator('.logs').innerText()).toContain(`S${first} removed`)
    expect(await page.locator('.table').innerText()).toContain('c100')

    for (const [width, height] of [
      [960, 800],
      [380, 740],
    ] as const) {
      await page.setViewportSize({ width, height })
      const [rows, logs, details] = await Promise.all(
        ['.table', '.logs', 'aside'].map(async (selector) => {
          const box = await page.locator(selector).boundingBox()
          const { x = 0, y = 0, width = 0, height = 0 } = box ?? {}
          return { top: y, bottom: y + height, left: x, right: x + width }
        }),
      )
      if (!rows || !logs || !details) throw new Error('a panel is missing')
      expect(rows.bottom - rows.top).toBeLessThan(height)
      expect(rows.bottom).toBeLessThanOrEqual(Math.min(logs.top, details.top) + 1)
      expect(logs.bottom <= details.top || details.right <= logs.left + 1).toBe(true)
    }

    expect(await seriousAccessibilityProblems(page)).toEqual([])
    // Actions that are rejected or unconfirmed aren't page errors.
    expect(errors.filter((text) => !/409|504/.test(text))).toEqual([])
    await page.close()
  },
)

pageTest('a removal without a quorum is pending until it commits', async () => {
  // For this long, the leader still counts on a paused follower, and accepts the change.
  const { page, ready } = await openCluster('--election-timeout', '1000-2000')
  const leader = await waitForLeader(page)
  const [paused, leaving] = [(leader + 1) % 3, (leader + 2) % 3]
  await sendUntilDone(page, { op: 'put', key: 'a', value: '1', serverId: leader })
  await expect
    .poll(async () => {
      const response = await fetch(`http://${ready.servers[leader]?.address}/status`)
      const status = Object(await response.json())
      return status.unstarted.length === 0 && status.commitIndex === status.log.last
    }, LONG_WAIT)
    .toBe(true)
  await press(page, paused, 'Pause')
  await press(page, leaving, 'Remove')
  const response = await sendOnce(page, { op: 'get', key: 'a', serverId: leaving })
  expect(response).toContain('no leader has a quorum')
  await page.getByText('The action may still take effect').waitFor(LONG_WAIT)
  expect(await membershipLabel(page, leaving)).toBe('removal pending')
  await press(page, paused, 'Resume')
  await expect.poll(() => membershipLabel(page, leaving), LONG_WAIT).toBe('removed')
  await page.close()
})

pageTest('a part with fixed membership has no membership controls', async () => {
  const { page, ready } = await openCluster('--part', 'part6', '--servers', '1')
  expect(await waitForLeader(page)).toBe(0)
  await card(page, 0).locator('summary').click()
  for (const name of ['Add a server', 'Make leader', 'Remove']) {
    expect(await page.getByRole('button', { name }).count()).toBe(0)
  }
  expect(await card(page, 0).locator('.standing').isVisible()).toBe(false)
  const body = JSON.stringify({ act: 'add' })
  const response = await fetch(`${ready.page}act`, { method: 'POST', body })
  expect(await response.json()).toEqual({
    error: 'part6 does not support membership changes',
  })
  await page.close()
})

pageTest('cuts a link one way, then saves the run and opens it', async () => {
  const { page, errors, events } = await openCluster()
  const id = await waitForLeader(page)
  const other = (id + 1) % 3
  await cut(page, id, other)
  await expect
    .poll(
      () => events.some(({ text }) => text === `cut the link ${id} → ${other}`),
      LONG_WAIT,
    )
    .toBe(true)
  await page.getByRole('button', { name: 'Heal all' }).click()
  await expect
    .poll(
      () => events.some(({ text }) => text === `restore the link ${id} → ${other}`),
      LONG_WAIT,
    )
    .toBe(true)
  await sendUntilDone(page, { op: 'put', key: 'a', value: '1', serverId: id })
  await page.getByRole('button', { name: 'Save' }).click()
  await page.getByRole('link', { name: 'history' }).waitFor(LONG_WAIT)
  // The links outlast the next action.
  await page.getByRole('button', { name: 'Heal all' }).click()
  const [timeline, history] = await Promise.all(
    ['timeline', 'history'].map((name) =>
      page.locator('.said').getByRole('link', { name }).getAttribute('href', LONG_WAIT),
    ),
  )
  for (const [href, selector] of [
    [timeline, 'body[data-ready]'],
    [history, '#history svg, #history table, #history > *'],
  ]) {
    const saved = await browser.newPage()
    await saved.goto(new URL(href ?? '', page.url()).href)
    await saved.waitForSelector(selector ?? '', LONG_WAIT)
    expect(await saved.locator('body').innerText()).not.toMatch(/unfinished/i)
    await saved.close()
  }
  expect(errors).toEqual([])
  await page.close()
})
