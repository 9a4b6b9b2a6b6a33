// @module-tag slow
// @module-tag real-time
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Locator, Page } from 'playwright-core'
import { beforeAll, describe, expect, onTestFinished } from 'vitest'
import { writeTimelines } from '../../../src/visualizer/command/timelines.ts'
import { seriousAccessibilityProblems } from '../../support/accessibility.ts'
import { pageTest as test } from '../../support/page-test.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { logInput, logOf } from '../logs.ts'
import { eventfulLog, realLog } from '../real-logs.ts'
import { SyntheticLog } from '../synthetic-log.ts'
import {
  browser,
  open,
  pageDir,
  rowsOf,
  selectedRow,
  textOf,
  usePageFixture,
  writeTimelinePage,
} from './page-fixture.ts'

usePageFixture()

/** Pages shared by most tests, written once. */
let eventfulUrl: string
let failedUrl: string
let electionUrl: string

beforeAll(async () => {
  const error = new Error('server 2 has\n  "set x 1", not <b>"set y 2"</b>')
  const [eventfulHref, failedHref, electionHref] = await Promise.all([
    writeTimelinePage('eventful', eventfulLog()),
    writeTimelinePage('failed', eventfulLog('a run that fails', error)),
    writeTimelinePage(
      'election',
      realLog({ test: 'an election' }, (simulation) => simulation.advance(250)),
    ),
  ])
  eventfulUrl = eventfulHref
  failedUrl = failedHref
  electionUrl = electionHref
})

const shownCount = async (page: Page) =>
  Number((await textOf(page.locator('.count b'))).split(' of ')[0]?.replace(',', ''))

/** Clicks the first row that contains this text. */
async function selectRow(page: Page, text: string): Promise<void> {
  await page.locator('.row', { hasText: text }).first().click()
}

describe('the table', () => {
  test('has a column for the time, TEST and every server', async () => {
    const page = await open(electionUrl)
    const headers = await page.getByRole('columnheader').allInnerTexts()
    expect(headers.slice(0, 5)).toEqual([
      'ms',
      'TEST',
      'Server 0',
      'Server 1',
      'Server 2',
    ])
  })

  test('shows roles by color, letter and line style, and highlights a new term', async () => {
    const page = await open(`${electionUrl}#hb=1`)
    const roleStyle = (role: string) =>
      page
        .locator(`.row .cell.on.role-${role}`)
        .first()
        .evaluate((cell) => ({
          color: getComputedStyle(cell).backgroundColor,
          line: getComputedStyle(cell, '::before').borderLeft,
          letter: cell.querySelector('.chip')?.textContent?.charAt(0),
        }))
    const styles = await Promise.all(['follower', 'candidate', 'leader'].map(roleStyle))
    expect(styles.map(({ letter }) => letter)).toEqual(['F', 'C', 'L'])
    expect(new Set(styles.map(({ color }) => color)).size).toBe(3)
    expect(new Set(styles.map(({ line }) => line)).size).toBe(3)
    const lightness = styles.map(({ color }) => luminance(color))
    expect(Math.min(...differences(lightness))).toBeGreaterThan(10)
    const chips = page.locator('.row .chip.new-term')
    expect(await textOf(chips.first())).toMatch(/^C t1$/)
    const plain = page.locator('.chip:not(.new-term)').first()
    const background = (chip: typeof plain) =>
      chip.evaluate((element) => getComputedStyle(element).backgroundColor)
    expect(await background(chips.first())).not.toBe(await background(plain))
  })

  test('keeps only the visible rows of 20,000 events in the DOM', async () => {
    const href = await writeTimelinePage(
      'long',
      [...new SyntheticLog().chunks(20_000)].join(''),
    )
    const page = await open(`${href}#hb=1`)
    expect(await page.locator('*').count()).toBeLessThan(5000)
    expect(await page.getByRole('grid').getAttribute('aria-rowcount')).toBe('20001')
    await page.getByRole('grid').focus()
    await page.keyboard.press('End')
    await page.waitForSelector('.row[aria-rowindex="20001"]')
    expect(await textOf(selectedRow(page))).toContain('passes')
    expect(await page.locator('*').count()).toBeLessThan(5000)
  })
})

/** A color's perceived brightness, from 0 to 255. */
function luminance(color: string): number {
  const [r = 0, g = 0, b = 0] = (color.match(/\d+/g) ?? []).map(Number)
  return 0.299 * r + 0.587 * g + 0.114 * b
}

function differences(values: readonly number[]): number[] {
  const sorted = [...values].sort((a, b) => a - b)
  return sorted.slice(1).map((value, i) => value - (sorted[i] ?? 0))
}

describe('messages and faults', () => {
  test('messages are drawn as arrows, and lost ones get a cross and a reason', async () => {
    const page = await open(`${eventfulUrl}#hb=1`)
    await page.keyboard.press('f')
    const canvas = page.locator('.sheet canvas')
    // Arrows are drawn on the next frame.
    const arrows = async () => Number(await canvas.getAttribute('data-arrows'))
    await expect.poll(arrows).toBeGreaterThan(10)
    expect(Number(await canvas.getAttribute('data-lost'))).toBeGreaterThan(0)
    const lost = page.locator('.row', { hasText: /\d× lost: no link/ }).first()
    expect((await textOf(lost)).split('no link')).toHaveLength(2)
    // Nothing else on the canvas uses the color of lost messages.
    const lostPixels = await canvas.evaluate(countPixels, '--ink-lost')
    expect(lostPixels).toBeGreaterThan(20)
    // A link to a folded event gives it a row.
    expect(await page.locator('.row[data-event=drop]').count()).toBe(0)
    await lost.click()
    await page.getByRole('button', { name: /^(request|reply) lost/ }).click()
    expect(await selectedRow(page).getAttribute('data-event')).toBe('drop')
  })

  test('a fault is marked on the server’s column for as long as it lasts', async () => {
    const page = await open(`${eventfulUrl}#hb=1`)
    const lines = eventfulLog().split('\n')
    for (const kind of ['disconnect', 'crash', 'pause', 'partition', 'cut']) {
      const row = lines.findIndex((line) => line.includes(`"fault":{"kind":"${kind}"`))
      await page.evaluate(
        (hash) => {
          location.hash = hash
        },
        `#hb=1&e=${row + 1}`,
      )
      await page.waitForSelector(`#row-${row}[aria-selected=true]`)
      const pattern = await page.evaluate(faultPattern, [row, kind] as const)
      // The marking starts at the fault and not earlier.
      expect(pattern).toMatch(/^0+1{5,}0*$/)
      const mark = page.locator(`#row-${row} .fault-${kind} .mark.begins`)
      expect(await mark.count()).toBeGreaterThan(0)
    }
  })
})

test('a deposed leader that doesn’t know it yet is hatched and explained', async () => {
  const page = await open(`${eventfulUrl}#hb=1`)
  await page.keyboard.press('l')
  expect(await page.locator('.row .deposed').count()).toBe(0)
  await page.keyboard.press('l')
  const hatched = page.locator('.row[aria-selected=true] .lane.deposed')
  // The row is drawn on the next frame.
  await expect.poll(() => hatched.count()).toBe(1)
  const background = (element: Locator) =>
    element.evaluate((cell) => getComputedStyle(cell).backgroundImage)
  expect(await background(hatched)).toContain('repeating-linear-gradient')
  const panel = page.locator('.states')
  expect(await panel.locator('.role.deposed').count()).toBe(1)
  expect(await textOf(panel)).toMatch(/Server \d still thinks it is the leader/)
  expect(await textOf(panel)).toMatch(/won term 2/)
  await page.locator('.legend summary').click()
  expect(await textOf(page.locator('.legend'))).toContain('Hatched: deposed')
  expect(await seriousAccessibilityProblems(page)).toEqual([])
})

/** Counts the canvas pixels that have the color of a CSS custom property. */
function countPixels(canvas: Element, name: string): number {
  const probe = document.createElement('i')
  probe.style.color = `var(${name})`
  document.body.append(probe)
  const targetRgb = (getComputedStyle(probe).color.match(/\d+/g) ?? []).map(Number)
  probe.remove()
  const { width, height } = canvas as HTMLCanvasElement
  const { data } =
    (canvas as HTMLCanvasElement).getContext('2d')?.getImageData(0, 0, width, height) ??
    {}
  let count = 0
  for (let i = 0; data && i < data.length; i += 4) {
    const isMatch = targetRgb.every(
      (value, at) => Math.abs((data[i + at] ?? 0) - value) < 12,
    )
    if (isMatch && (data[i + 3] ?? 0) > 150) count += 1
  }
  return count
}

/** One digit per row: 1 if the fault's column is marked there, 0 if not. */
function faultPattern([row, kind]: readonly [number, string]): string {
  const cells = [...(document.querySelector(`#row-${row}`)?.children ?? [])]
  const column = cells.findIndex((cell) => cell.matches(`.fault-${kind}`))
  return [...document.querySelectorAll('.row')]
    .map(({ children }) => (children[column]?.matches(`.fault-${kind}`) ? 1 : 0))
    .join('')
}

describe('a selected event', () => {
  test('shows its fields and its RPC, and no state if it changed none', async () => {
    const page = await open(`${electionUrl}#hb=1`)
    await selectRow(page, 'RequestVote from 1')
    const sidePanel = page.locator('aside')
    const steps = sidePanel.locator('.rpc li')
    expect((await steps.allInnerTexts()).map((text) => text.split('\n')[0])).toEqual([
      expect.stringMatching(/^request sent, Server 1 \+0\.0 ms/),
      expect.stringMatching(/^request received, Server \d \+\d/),
      expect.stringMatching(/^reply sent, Server \d/),
      expect.stringMatching(/^reply received, Server 1/),
    ])
    expect(await textOf(steps.first())).toContain('candidateId: 1')
    expect(await sidePanel.locator('.changes').count()).toBe(0)
    expect(await textOf(sidePanel.locator('.fields'))).toContain('receives RequestVote')
    await page.keyboard.press('M')
    expect(await textOf(selectedRow(page))).toContain('RequestVote to')
  })

  test('marks what the event changed', async () => {
    const page = await open(electionUrl)
    await selectRow(page, 'becomes Leader')
    const changed = await page.locator('.changes tbody tr').allInnerTexts()
    expect(changed[0]).toMatch(/role\s+Candidate\s+Leader/)
    expect(changed.join()).not.toContain('currentTerm')
  })

  test('shows every server’s role, term, vote, commit index and log at that row', async () => {
    const page = await open(`${eventfulUrl}#q=commits+up+to+entry+2&only=1`)
    await rowsOf(page).last().click()
    const leader = page.locator('.servers tbody tr', { hasText: 'Leader' }).last()
    expect(await textOf(leader)).toMatch(/Leader\s+\d\s+\d\s+2\s+\d/)
    const boxes = page.locator('.logs .entry')
    const colors = await boxes.evaluateAll((all) =>
      all.map((box) => `${box.textContent} ${getComputedStyle(box).backgroundColor}`),
    )
    expect(new Set(colors).size).toBeGreaterThan(1)
    expect(await page.locator('.entry.committed').count()).toBeGreaterThan(4)
  })

  test('marks entries that differ from the leader’s log or are missing', async () => {
    const page = await open(`${eventfulUrl}#q=truncates`)
    await page.keyboard.press('n')
    await page.keyboard.press('k')
    const logs = page.locator('.logs')
    expect(await textOf(logs.locator('.entry.differs'))).toContain('lost command')
    const sign = (box: Element) => getComputedStyle(box, '::before').content
    expect(await logs.locator('.entry.differs').evaluate(sign)).toContain('≠')
    const leaderHead = logs.locator('tbody th', { hasText: 'leader' })
    expect(await textOf(leaderHead)).toMatch(/^S4 leader/)
    expect(await logs.locator('.pointer.next').count()).toBe(4)
    await page.keyboard.press('j')
    // After truncating, the server is missing that entry until it appends the leader's.
    expect(await logs.locator('.entry.differs').count()).toBe(0)
    const missingTitle = await logs.locator('.entry.lacks').getAttribute('title')
    expect(missingTitle).toBe('entry 2 is missing')
    const title = await logs.locator('.entry.committed').first().getAttribute('title')
    expect(title).toContain('(committed and applied)')
    expect(await textOf(logs.locator('.entry.committed b').first())).toBe('t1✓')
  })

  test('shows the 15-digit log indexes of a restored cluster', async () => {
    const index = 180_000_000_000_123
    const entries = [{ index, term: 1, command: 'x=1' }]
    const state = { commitIndex: index, firstLogIndex: index, lastLogIndex: index }
    const log = logOf(
      { event: 'test-start', servers: 1 },
      { event: 'append', server: 0, role: 'Leader', term: 1, entries, state },
    )
    const page = await open(`${await writeTimelinePage('restored', log)}#e=2`)
    expect(await page.locator('.logs thead th').allTextContents()).toContain('…0123')
    expect(await textOf(page.locator('.logs .entry.committed'))).toContain('x=1')
  })

  test('shows no logs for a part that has none', async () => {
    const log = logOf(
      { event: 'test-start', servers: 2 },
      { event: 'role', server: 0, role: 'Leader', term: 1, state: { votedFor: 0 } },
    )
    const page = await open(`${await writeTimelinePage('no log', log)}#e=2`)
    expect(await textOf(page.locator('.servers'))).toMatch(/Leader\s+1\s+0/)
    expect(await page.locator('.logs').isVisible()).toBe(false)
  })
})

describe('unknown names', () => {
  test('an unknown event kind, RPC method and fault are shown by name', async () => {
    const rpc = { id: 'a', method: 'InstallSnapshot', kind: 'request', from: 0, to: 1 }
    const log = logOf(
      { event: 'test-start', servers: 2 },
      { event: 'lease', server: 0, msg: 'takes one', lastIncludedIndex: 4 },
      { event: 'send', server: 0, rpc: { ...rpc, args: { term: 1, offset: 0 } } },
      { event: 'fault', fault: { kind: 'smoke', peer: 1 }, msg: 'there is smoke' },
    )
    const page = await open(`${await writeTimelinePage('unheard of', log)}#e=2`)
    expect(await textOf(selectedRow(page).locator('.kind'))).toBe('lease')
    expect(await textOf(selectedRow(page).locator('.field-summary'))).toBe(
      'lastIncludedIndex 4',
    )
    expect(await textOf(page.locator('.mark.begins'))).toBe('smoke')
    await page.getByText('What am I looking at?').click()
    expect(await textOf(page.locator('.legend'))).toContain('InstallSnapshot')
    await page.getByText('Events', { exact: true }).click()
    await page.getByLabel('lease', { exact: true }).uncheck()
    expect(await rowsOf(page).count()).toBe(3)
    expect(await seriousAccessibilityProblems(page)).toEqual([])
  })
})

describe('moving through time', () => {
  test('dragging the overview or pressing keys scrolls the table', async () => {
    const page = await open(`${eventfulUrl}#hb=1`)
    const overview = page.getByRole('slider')
    const { x, y, width } = (await overview.boundingBox()) ?? { x: 0, y: 0, width: 0 }
    const time = async () =>
      Number((await textOf(selectedRow(page).locator('.time'))).replace(',', ''))
    await page.mouse.move(x + 0.25 * width, y + 10)
    await page.mouse.down()
    const early = await time()
    await page.mouse.move(x + 0.75 * width, y + 10)
    const late = await time()
    await page.mouse.up()
    expect(late).toBeGreaterThan(2 * early)
    await overview.focus()
    await page.keyboard.press('Home')
    expect(await overview.getAttribute('aria-valuenow')).toBe('1')
    expect(await time()).toBe(0)
  })

  test('idle time is shown as a break, or drawn to scale', async () => {
    const page = await open(eventfulUrl)
    const breaks = page.locator('.row[data-break]')
    expect(await breaks.first().getAttribute('data-break')).toMatch(/ms idle$/)
    await page.getByText('More', { exact: true }).click()
    expect(await textOf(page.locator('.menu[open]'))).toContain(
      'idle time is compressed',
    )
    const height = () => page.locator('.space').evaluate((space) => space.clientHeight)
    const before = await height()
    await page.getByLabel('Time to scale').check()
    expect(await breaks.count()).toBe(0)
    expect(await height()).toBeGreaterThan(1.5 * before)
  })

  test('next and previous go to leader changes, faults and commits', async () => {
    const page = await open(eventfulUrl)
    await page.getByText('More', { exact: true }).click()
    await page.getByRole('button', { name: 'Next leader' }).click()
    expect(await textOf(selectedRow(page))).toContain('becomes Leader of term 1')
    await page.keyboard.press('l')
    expect(await textOf(selectedRow(page))).toContain('becomes Leader of term 2')
    await page.keyboard.press('L')
    expect(await textOf(selectedRow(page))).toContain('becomes Leader of term 1')
    await page.keyboard.press('c')
    expect(await textOf(selectedRow(page))).toContain('commits up to entry 1')
    await page.keyboard.press('f')
    expect(await textOf(selectedRow(page))).toContain('is disconnected')
    await page.keyboard.press('F')
    expect(await textOf(page.locator('.toast'))).toContain('There is no fault before')
  })
})

describe('filters', () => {
  test('always report how many events are shown and why others are hidden', async () => {
    const page = await open(eventfulUrl)
    const text = await textOf(page.locator('.count'))
    expect(text).toMatch(/^\d+ of 1,\d+ events · hidden: [\d,]+ heartbeat events/)
    await page.getByRole('button', { name: 'Show all' }).press('Enter')
    expect(await page.locator('.toolbar :focus').count()).toBe(1)
    expect(await textOf(page.locator('.count'))).toMatch(/^(1,\d+) of \1 events/)
    expect(await page.getByLabel('Hide heartbeats').isChecked()).toBe(false)
  })

  test('apply by text, server, RPC and event kind', async () => {
    const page = await open(`${eventfulUrl}#hb=1`)
    const totalCount = await shownCount(page)
    await page.getByLabel('Search the events').fill('BECOMES LEADER')
    expect(await shownCount(page)).toBe(totalCount)
    await page.getByLabel('Only these').check()
    expect(await shownCount(page)).toBeLessThan(10)
    expect(await textOf(rowsOf(page).first())).toContain('becomes Leader')
    await page.getByLabel('Search the events').fill('')
    expect(await shownCount(page)).toBe(totalCount)
    await page
      .getByText('Servers ▾')
      .or(page.locator('.menu summary').first())
      .first()
      .click()
    const server1 = page.getByRole('checkbox', { name: 'Server 1' })
    const head = page.getByRole('columnheader', { name: 'Server 1' })
    expect(await head.count()).toBe(1)
    await server1.uncheck()
    expect(await head.count()).toBe(0)
    expect(await textOf(page.locator('.count'))).toContain('on server 1')
    await server1.check()
    await page.locator('.menu summary', { hasText: 'RPCs' }).click()
    await page.getByLabel('AppendEntries').uncheck()
    expect(await shownCount(page)).toBeLessThan(totalCount / 2)
    expect(await page.locator('.row', { hasText: 'AppendEntries' }).count()).toBe(0)
    await page.locator('.menu summary', { hasText: 'Events' }).click()
    await page.getByLabel('Writes to disk').uncheck()
    expect(await page.locator('.row[data-event=persist]').count()).toBe(0)
  })

  test('can search for a field of the raw line', async () => {
    const page = await open(`${eventfulUrl}#hb=1&only=1`)
    await page.getByLabel('Search the events').fill('leaderCommit:2')
    await page.waitForFunction(
      () => !document.querySelector('.count')?.textContent?.startsWith('1,'),
    )
    expect(await shownCount(page)).toBeGreaterThan(5)
    expect(await textOf(rowsOf(page).first())).toContain('commit 2')
  })

  test.each([[[]], [['becomes']], [['term:1']]])(
    'Enter waits for a search for a field, after searching for %j',
    async (earlier) => {
      const page = await open(`${eventfulUrl}#hb=1`)
      await page.getByLabel('Search the events').evaluate(
        (input: HTMLInputElement, texts) => {
          for (const text of texts) {
            input.value = text
            input.dispatchEvent(new Event('input'))
          }
          input.dispatchEvent(new KeyboardEvent('keydown', { key: 'Enter' }))
        },
        [...earlier, 'leaderCommit:2'],
      )
      await page.locator('.hits', { hasText: /[1-9]\d* found/ }).waitFor()
      expect(await textOf(page.locator('.hits'))).toMatch(/1 of \d+ found/)
      expect(await textOf(selectedRow(page))).toContain('commit 2')
    },
  )
})

describe('a failed test', () => {
  test('opens at the failing assertion, with its message on top', async () => {
    const page = await open(failedUrl)
    expect(await textOf(page.locator('h1'))).toContain('FAIL')
    const message = await textOf(page.locator('.banner .failure'))
    expect(message).toContain('server 2 has\n  "set x 1", not <b>"set y 2"</b>')
    expect(await textOf(selectedRow(page))).toContain('fails: server 2')
    await page.keyboard.press('Home')
    await page.keyboard.press('x')
    expect(await textOf(selectedRow(page))).toContain('fails: server 2')
  })

  test('opens at the violated invariant when there is one', async () => {
    const log = logOf(
      { event: 'test-start', servers: 1 },
      { event: 'check', invariant: 'Election Safety', msg: 'two leaders of term 2' },
      { event: 'note', msg: 'and on' },
      { event: 'test-end', status: 'fail', error: { message: 'Election Safety' } },
    )
    const page = await open(await writeTimelinePage('violated', log))
    expect(await textOf(selectedRow(page))).toContain('Election Safety')
    const explanation = page.getByLabel('What happened')
    expect(await textOf(explanation)).toContain('two leaders of term 2')
  })

  test('opens at another row if openAt is set', async () => {
    const outDir = join(pageDir, 'elsewhere')
    const inputs = [logInput(eventfulLog())]
    const { pages } = await writeTimelines({ inputs, outDir, openAt: 9 })
    const page = await open(pathToFileURL(pages[0]?.file ?? '').href)
    expect(await selectedRow(page).getAttribute('data-row')).toBe('9')
  })
})

describe('accessibility and printing', () => {
  test('? lists the shortcuts, Escape closes the list, and focus is visible', async () => {
    const page = await open(eventfulUrl)
    await page.keyboard.press('?')
    const dialog = page.getByRole('dialog')
    expect(await textOf(dialog)).toContain('next leader')
    await page.keyboard.press('Escape')
    expect(await dialog.isVisible()).toBe(false)
    const outlines: string[] = []
    for (let i = 0; i < 12; i += 1) {
      await page.keyboard.press('Tab')
      const outline = await page.evaluate(() => {
        const style = getComputedStyle(document.activeElement ?? document.body)
        return `${style.outlineStyle} ${style.outlineWidth}`
      })
      outlines.push(outline)
    }
    expect(outlines.every((outline) => /^(solid|auto) [1-9]/.test(outline))).toBe(true)
  })

  test('every control can be reached by the keyboard alone', async () => {
    const page = await open(eventfulUrl)
    await page.keyboard.press('/')
    await page.keyboard.type('votes for')
    await page.keyboard.press('Enter')
    expect(await textOf(selectedRow(page))).toContain('votes for')
    await page.keyboard.press('Escape')
    expect(
      await page.getByRole('grid').evaluate((e) => e === document.activeElement),
    ).toBe(true)
    await page.keyboard.press('End')
    await page.keyboard.press('k')
    const row = await selectedRow(page).getAttribute('id')
    expect(await page.getByRole('grid').getAttribute('aria-activedescendant')).toBe(row)
    await page.keyboard.press('b')
    expect(await page.getByLabel('Hide heartbeats').isChecked()).toBe(false)
    await page.keyboard.press('t')
    expect(await page.getByLabel('Time to scale').isChecked()).toBe(true)
  })

  for (const colorScheme of ['light', 'dark'] as const)
    for (const hasFailed of [true, false]) {
      const name = `a ${hasFailed ? 'failed' : 'passing'} test in ${colorScheme} mode`
      // Other tests run axe in light mode, and on a passing test in dark mode.
      const options = exhaustiveUnless(colorScheme === 'dark' && hasFailed)
      test(`axe finds no serious problems with ${name}`, options, async () => {
        const href = hasFailed ? failedUrl : `${eventfulUrl}#e=700&hb=1`
        const page = await open(href, { colorScheme })
        await page.locator('.legend summary').click()
        expect(await seriousAccessibilityProblems(page)).toEqual([])
      })
    }

  test('dark mode is dark', async () => {
    const background = async (colorScheme: 'light' | 'dark') => {
      const page = await open(eventfulUrl, { colorScheme })
      return luminance(
        await page.evaluate(() => getComputedStyle(document.body).backgroundColor),
      )
    }
    expect(await background('light')).toBeGreaterThan(200)
    expect(await background('dark')).toBeLessThan(60)
  })

  test('nothing is animated when reduced motion is preferred', async () => {
    const page = await open(eventfulUrl, { reducedMotion: 'reduce' })
    const animatedCount = await page.evaluate(
      () =>
        [...document.querySelectorAll('*')].filter((element) => {
          const { transitionDuration, animationName } = getComputedStyle(element)
          return parseFloat(transitionDuration) > 0 || animationName !== 'none'
        }).length,
    )
    expect(animatedCount).toBe(0)
  })

  test('printing lays out all rows with their arrows, wherever the view is', async () => {
    const page = await open(`${eventfulUrl}#e=900`)
    await page.evaluate(() => window.dispatchEvent(new Event('beforeprint')))
    await page.emulateMedia({ media: 'print' })
    const rows = page.locator('.row:visible')
    expect(await rows.count()).toBe(await shownCount(page))
    const hasArrows = await page
      .locator('canvas:visible')
      .nth(2)
      .evaluate((canvas: HTMLCanvasElement) => {
        const image = canvas
          .getContext('2d')
          ?.getImageData(0, 0, canvas.width, canvas.height)
        return image?.data.some((byte) => byte > 0)
      })
    expect(hasArrows).toBe(true)
    const printed = await page.getByRole('grid').getAttribute('data-printed')
    expect(printed).toMatch(/^events 1 to 1,\d+ of 1,\d+$/)
    const tops = await rows.evaluateAll((all) =>
      all.map((row) => row.getBoundingClientRect().top),
    )
    expect(Math.min(...differences(tops))).toBeGreaterThan(15)
  })

  test('printing to PDF triggers the print layout', async () => {
    const page = await open(electionUrl, { viewport: { width: 1400, height: 500 } })
    const pdf = await page.pdf()
    expect(pdf.length).toBeGreaterThan(10_000)
    expect(await page.getByRole('grid').getAttribute('data-printed')).toMatch(
      /^events 1/,
    )
  })

  test('the page doesn’t overflow a narrow screen', async () => {
    const page = await open(eventfulUrl, { viewport: { width: 390, height: 800 } })
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
  })
})

describe('a view', () => {
  test('is saved in the URL, so a shared link shows the same thing', async () => {
    const page = await open(eventfulUrl)
    await page.getByLabel('Search the events').fill('becomes')
    await page.getByLabel('Only these').check()
    await page.getByText('More', { exact: true }).click()
    await page.getByLabel('Time to scale').check()
    await rowsOf(page).nth(4).click()
    await page.keyboard.press('p')
    await page.waitForFunction(() => location.hash.includes('pin='))
    const sharedPage = await open(page.url())
    expect(await textOf(sharedPage.locator('.count'))).toBe(
      await textOf(page.locator('.count')),
    )
    expect(await selectedRow(sharedPage).getAttribute('id')).toBe(
      await selectedRow(page).getAttribute('id'),
    )
    expect(await sharedPage.locator('.row[data-pinned]').count()).toBe(1)
    expect(await sharedPage.getByLabel('Time to scale').isChecked()).toBe(true)
  })

  test('follows a hash change that races with the page’s own hash update', async () => {
    const page = await open(`${eventfulUrl}#hb=1`)
    await page.evaluate(() => {
      const hashDelayMs = 150
      setTimeout(() => {
        location.hash = '#hb=1&e=40'
      }, hashDelayMs)
      const target = document.activeElement ?? document.body
      target.dispatchEvent(new KeyboardEvent('keydown', { key: 'j', bubbles: true }))
      // Block until both timers are due, so the page's update runs before hashchange.
      for (const end = performance.now() + 2 * hashDelayMs; performance.now() < end; );
    })
    await page.waitForSelector('#row-39[aria-selected=true]')
  })

  test('copies the raw lines of pinned events verbatim', async () => {
    const page = await open(eventfulUrl, {
      permissions: ['clipboard-read', 'clipboard-write'],
    })
    await page.evaluate(stubClipboard)
    await page.keyboard.press('l')
    await page.keyboard.press('p')
    await page.keyboard.press('l')
    await page.keyboard.press('p')
    await page.keyboard.press('y')
    await page.waitForFunction(() => 'copied' in window)
    const copied = String(await page.evaluate('window.copied'))
    const lines = copied.trimEnd().split('\n')
    const log = eventfulLog().split('\n')
    expect(lines).toHaveLength(2)
    expect(lines.every((line) => log.includes(line))).toBe(true)
    expect(await textOf(page.locator('.toast'))).toContain('2 raw lines copied')
  })

  test('shows the legend, the chapter link, the seed and the replay command', async () => {
    const page = await open(eventfulUrl)
    const header = page.locator('header')
    const text = await textOf(header)
    expect(text).toContain('seed 1')
    expect(text).toContain("./dotest.sh part3 'an eventful run' --seed 1")
    await page.locator('.legend summary').click()
    expect(await textOf(header)).toContain('Leader: won a majority of the votes')
    const href = await page.getByRole('link', { name: 'chapter' }).getAttribute('href')
    expect(href).toMatch(/docs\/part3\.md$/)
  })
})

/** A headless browser's clipboard can't be read, so record what is written to it. */
function stubClipboard(): void {
  navigator.clipboard.writeText = async (text) => {
    Object.assign(window, { copied: text })
  }
}

test('several tests get an index page with each one’s result', async () => {
  const log = [
    realLog({ test: 'good <b>' }, (simulation) => simulation.advance(300)),
    eventfulLog('bad', new Error('no <i>good</i>')),
  ].join('')
  const inputs = [logInput(log)]
  const { index } = await writeTimelines({ inputs, outDir: join(pageDir, 'several') })
  const context = await browser.newContext()
  onTestFinished(() => context.close())
  const page = await context.newPage()
  await page.goto(pathToFileURL(index ?? '').href)
  const cells = await page
    .locator('tbody tr')
    .evaluateAll((all) =>
      all.map((row) => [...row.children].map((cell) => cell.textContent ?? '')),
    )
  expect(cells[0]?.slice(0, 3)).toEqual(['good <b>', 'pass', '300 ms'])
  expect(cells[1]?.[0]).toContain('no <i>good</i>')
  expect(cells[1]?.slice(1, 2)).toEqual(['fail'])
  expect(Number(cells[1]?.[5])).toBeGreaterThan(2)
  await page.getByRole('link', { name: 'bad' }).click()
  await page.waitForSelector('body[data-ready]')
  expect(await textOf(selectedRow(page))).toContain('fails')
})

describe('log contents are displayed, never executed', () => {
  const payloads = [
    '<script>window.hacked = 1</script>',
    '</script><script>window.hacked = 1</script>',
    '<img src=x onerror="window.hacked = 1">',
    '<b>bold</b> & &amp; {{test}} {{{test}}}',
    'null \0 and \u2028 line \u2029 ends \u001f',
    '<!--',
    ']]>\u202e',
  ]

  test('in names, messages, fields, commands, errors and stacks', async () => {
    const text = payloads.join('')
    const lines = payloads.map((msg) => ({
      test: text,
      event: 'append',
      server: 0,
      msg,
      role: 'Leader',
      state: { [msg]: msg },
      entries: [{ index: 1, term: 1, command: msg }],
    }))
    const rpc = {
      id: text,
      method: text,
      kind: 'request',
      from: 0,
      to: 1,
      args: { a: text },
    }
    const log = logOf(
      { test: text, event: 'test-start', servers: 2, part: text, replay: text },
      ...lines,
      { test: text, event: 'send', server: 0, rpc, msg: text },
      {
        test: text,
        event: 'test-end',
        status: 'fail',
        error: { message: text, stack: text },
      },
    )
    const page = await open(await writeTimelinePage('evil', log))
    const shown = await textOf(page.locator('.table'))
    expect(shown).toContain('<script>window.hacked = 1</script>')
    expect(shown).toContain('null ␀ and ␤ line ␤ ends ␟')
    expect(shown).toContain('{{test}} {{{test}}}')
    for (let i = 0; i < payloads.length + 3; i += 1) await page.keyboard.press('k')
    for (let i = 0; i < payloads.length + 3; i += 1) await page.keyboard.press('j')
    await page.locator('.raw-line summary').click()
    expect(await page.evaluate('window.hacked')).toBeUndefined()
    expect(await page.locator('b:text("bold"), img, .row script').count()).toBe(0)
    expect(await page.title()).toContain('<b>bold</b>')
  })

  test('in a 10 MB message', async () => {
    const long = `<b>${'x'.repeat(10_000_000)}`
    const log = logOf({ event: 'test-start', servers: 1 }, { server: 0, msg: long })
    const page = await open(`${await writeTimelinePage('long message', log)}#e=2`)
    expect(await textOf(selectedRow(page))).toContain('<b>xxx')
    const field = page.locator('.fields dd', { hasText: '<b>' })
    await field.getByRole('button', { name: 'show all' }).click()
    const length = await field.evaluate((element) => element.textContent?.length)
    expect(length).toBe(long.length)
  })

  test('and the CSP allows only the page’s own script', async () => {
    const context = await browser.newContext()
    onTestFinished(() => context.close())
    const page = await context.newPage()
    await page.goto(eventfulUrl)
    await page.waitForSelector('body[data-ready]')
    const meta = page.locator('meta[http-equiv=Content-Security-Policy]')
    const policy = await meta.getAttribute('content')
    expect(policy).toMatch(
      /^default-src 'none'; script-src 'sha256-[^']+'; style-src 'sha256-/,
    )
    expect(policy).not.toContain('unsafe')
    const ran = await page.evaluate(() => {
      const script = document.createElement('script')
      script.textContent = 'window.hacked = 1'
      document.body.append(script)
      return 'hacked' in window
    })
    expect(ran).toBe(false)
  })
})
