// @module-tag slow
// @module-tag real-time
import { expect } from 'vitest'
import { pageTest as test } from '../../../support/page-test.ts'
import { logOf } from '../../logs.ts'
import {
  open,
  selectedRow,
  textOf,
  usePageFixture,
  writeTimelinePage,
} from '../page-fixture.ts'

usePageFixture()

const START = { event: 'test-start', servers: 2, seed: 1, replay: './again', msg: '' }
const LEADER = { event: 'role', role: 'Leader', server: 0, term: 1, msg: 'leads' }
const APPLY = { event: 'apply', server: 0, index: 1, command: 'x', msg: 'applies' }
const PASS = { event: 'test-end', status: 'pass', msg: 'passes' }
const INVARIANT = 'State Machine Safety'
const CHECK = {
  event: 'check',
  invariant: INVARIANT,
  msg: `${INVARIANT}: entry 1 is gone`,
}
const fail = (message: string) => ({
  event: 'test-end',
  status: 'fail',
  error: { message },
  msg: `fails: ${message}`,
})

const BOTH_INVARIANTS = `Election Safety, ${INVARIANT}`

test.each<[string, object[], string[]]>([
  ['a pass', [PASS], [`clean No violation found: ${BOTH_INVARIANTS}`]],
  [
    'a violation',
    [CHECK, fail(CHECK.msg)],
    [
      `violated Violated: ${INVARIANT}`,
      'muted Checked until the test failed: Election Safety',
    ],
  ],
  [
    'an ignored violation',
    [CHECK, PASS],
    [`violated Violated: ${INVARIANT}`, 'muted No violation found: Election Safety'],
  ],
  [
    'an infinite loop',
    [{ ...fail('a loop'), error: { message: 'a loop', invariant: 'Termination' } }],
    [`muted Checked until the test failed: ${BOTH_INVARIANTS}`],
  ],
  [
    'another failure',
    [fail('a loop')],
    [`muted Checked until the test failed: ${BOTH_INVARIANTS}`],
  ],
  ['no result', [], [`muted Checked until the log ended: ${BOTH_INVARIANTS}`]],
])('the summary of %s', async (name, end, expected) => {
  const page = await open(
    await writeTimelinePage(name, logOf(START, LEADER, APPLY, ...end)),
  )
  const groups = await page
    .locator('.coverage dt')
    .evaluateAll((titles) =>
      titles.map(
        (dt) => `${dt.className} ${dt.textContent}: ${dt.nextSibling?.textContent}`,
      ),
    )
  expect(groups.filter((group) => !group.includes('Not checked'))).toEqual(expected)
})

test('a simulated run lists only what the test itself left unchecked', async () => {
  const start = { ...START, part: 'part5', network: 'simulated' }
  const log = logOf(start, LEADER, { ...PASS, unchecked: ['Stale Reads'] })
  const page = await open(await writeTimelinePage('undecided', log))
  expect(await page.locator('.coverage').innerText()).toMatch(
    /Not checked[^\n]*\s+Stale Reads\s*$/,
  )
})

test('a long list of invariants that held is folded', async () => {
  const checked = ['My First', 'My Second', 'My Third']
  const log = logOf({ ...START, checked }, LEADER, PASS)
  const page = await open(await writeTimelinePage('folded', log))
  const coverage = page.locator('.coverage')
  expect(await coverage.innerText()).not.toContain('My Third')
  await coverage.getByText('4 invariants').click()
  expect(await coverage.innerText()).toContain('My Third')
})

test.each([1400, 390])(
  'a violation is named once per place, at %i px',
  async (width) => {
    const url = await writeTimelinePage(
      'once',
      logOf(START, APPLY, CHECK, fail(CHECK.msg)),
    )
    const page = await open(url, { viewport: { width, height: 900 } })
    for (const selector of ['.banner', '.row[data-event=check]']) {
      expect((await textOf(page.locator(selector))).split(INVARIANT)).toHaveLength(2)
    }
    expect(await textOf(page.locator('.banner'))).toContain('This invariant requires')
    await page.locator('.fields dt').first().waitFor({ state: 'attached' })
    // The message is in the banner and in its row.
    expect((await textOf(page.locator('body'))).split('entry 1 is gone')).toHaveLength(3)
  },
)

test('the banner says what differs, as text, and lists other failures', async () => {
  const error = { message: 'expected { …(5) } to match', diff: 'got role: <b>Leader' }
  const step = { event: 'test-step', step: { line: 7, status: 'fail' } }
  const others = [{ message: 'softly', line: 7 }]
  const log = logOf(START, step, LEADER, {
    ...fail(error.message),
    error: { ...error, others },
  })
  const page = await open(await writeTimelinePage('diff', log))
  expect(await textOf(page.locator('.banner .failure'))).toContain(error.diff)
  expect(await textOf(page.locator('.banner .also'))).toBe(
    'Also failed on line 7: softly',
  )
  await page.keyboard.press('X')
  expect(await selectedRow(page).getAttribute('data-event')).toBe('test-step')
})

test('an older log gets one banner, and no guess at the events', async () => {
  const second = { ...LEADER, server: 1 }
  const check = {
    ...CHECK,
    invariant: 'Election Safety',
    msg: 'Election Safety: servers 0 and 1 lead term 1',
  }
  const page = await open(
    await writeTimelinePage('old', logOf(START, LEADER, second, check, fail(check.msg))),
  )
  expect(await page.locator('.banner :is(.failure, .findings)').count()).toBe(1)
  expect(await textOf(page.locator('.banner'))).toContain('This invariant requires')
  expect(await page.locator('.conflict').count()).toBe(0)
})

test.each([
  ['by one server alone', [1, 1, 1, 0, 1], [3]],
  ['first, by a minority', [0, 0, 1, 1, 1], [0, 1]],
])('the logs mark an entry that was committed %s', async (name, terms, red) => {
  const appends = terms.map((term, server) => ({
    event: 'append',
    server,
    entries: [{ index: 1, term, command: 'x' }],
  }))
  const commits = [0, 3].map((server) => ({
    event: 'commit',
    server,
    state: { commitIndex: 1 },
  }))
  const page = await open(
    await writeTimelinePage(name, logOf(START, ...appends, ...commits, fail('no'))),
  )
  const rows = await page.locator('.logs tr:has(.differs) th').allTextContents()
  expect(rows.map((text) => text.trim())).toEqual(red.map((id) => `S${id}`))
})

test.each([
  ['simulated', /^Replay: \.\/again/],
  ['grpc', /^Run again \(.*will differ\): \.\/again/],
])('only a simulated run promises a replay: %s', async (network, expected) => {
  const page = await open(
    await writeTimelinePage(network, logOf({ ...START, network }, PASS)),
  )
  expect(await textOf(page.locator('.replay'))).toMatch(expected)
})
