import { expect, test } from 'vitest'
import { explainEvent, parseEventFields } from '../../src/viz/page/explanation.ts'
import { durationText } from '../../src/viz/page/format-numbers.ts'
import { RowLayout } from '../../src/viz/page/layout.ts'
import { MemberIds } from '../../src/viz/page/member-ids.ts'
import { MemberHashes } from '../../src/viz/write/member-hashes.ts'
import { logOf, pageOf } from './logs.ts'

const HOUR = 3_600_000

test('gaps of hours and weeks are stored exactly, in both directions', async () => {
  const times = [0, 6 * HOUR, 24 * HOUR, 1000 * HOUR + 0.125, HOUR]
  const log = logOf(...times.map((time) => ({ event: 'note', msg: 'tick', time })))
  expect([...(await pageOf(log)).timeline.times]).toEqual(times)
})

test('long gaps are drawn in proportion, at a height that a canvas can span', () => {
  const times = Float64Array.of(0, 6 * HOUR, 24 * HOUR)
  const layout = new RowLayout(Int32Array.of(0, 1, 2), times, 'time', 26)
  expect(layout.top(2) / layout.top(1)).toBeCloseTo(4)
  expect(layout.height).toBeLessThan(16_000)
})

test.each([
  [1500, '1.5 s'],
  [150_000, '2 min 30 s'],
  [6 * HOUR - 1, '6 h'],
  [505 * HOUR, '21 days 1 h'],
])('%d ms reads as %s', (ms, text) => {
  expect(durationText(ms)).toBe(text)
})

test('a hash is replaced by a member name only if it identifies that member', () => {
  const [a, b, shared] = ['a1', 'b2', 'c3'].map((digits) => digits.repeat(8))
  const hashes = new MemberHashes()
  for (const [id, hash] of [a, b, shared, shared].entries())
    hashes.addRoleChange(id, `${hash} became follower`)
  const ids = new MemberIds(
    ['east', 'west', 'north', 'south'].map((label, id) => {
      const hash = hashes.hashOf(id)
      return { kind: 'server', id, label, ...(hash && { hash }) }
    }),
  )
  expect(ids.toNames(`${b} voted for ${a}`, 'west')).toBe('voted for east')
  expect(ids.toNames(`${shared} stopped`, 'north')).toBe(`${shared} stopped`)
  expect(ids.toIds('voted for east')).toBe(`voted for ${a}`)
})

test('Figure 3 explains a violated invariant, but not a Go assertion', async () => {
  const sourceOfRule = async (log: string) => {
    const { timeline, raw } = await pageOf(log)
    const row = timeline.openingRow
    expect(timeline.eventName(row)).toBe('check')
    return explainEvent(timeline, row, parseEventFields(await raw.line(row)), null).rule
      ?.paper
  }
  const go = '=== RUN   TestA\n    a_test.go:9: got 1, want 2\n--- FAIL: TestA (0.01s)\n'
  expect(await sourceOfRule(go)).toBeUndefined()
  const violation = { event: 'check', invariant: 'Election Safety', msg: 'two leaders' }
  expect(await sourceOfRule(logOf(violation))).toBe('Figure 3')
})
