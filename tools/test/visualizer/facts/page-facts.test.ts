import fc from 'fast-check'
import { expect, test } from 'vitest'
import { durationText } from '../../../src/base/web/format-numbers.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { MemberIds } from '../../../src/visualizer/model/member-ids.ts'
import { abbreviate } from '../../../src/visualizer/narrative/labels.ts'
import { MemberHashes } from '../../../src/visualizer/pack/member-hashes.ts'
import { RowLayout } from '../../../src/visualizer/page/view/layout.ts'
import { explainRow, logOf, pageOf } from '../logs.ts'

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

test('Figure 3 explains its own invariants, but not ours or a Go assertion', async () => {
  const sourceOfRule = async (log: string) => {
    const page = await pageOf(log)
    const row = page.timeline.openingRow
    expect(page.timeline.eventName(row)).toBe('check')
    return (await explainRow(page, row)).rule?.paper
  }
  const go = '=== RUN   TestA\n    a_test.go:9: got 1, want 2\n--- FAIL: TestA (0.01s)\n'
  expect(await sourceOfRule(go)).toBeUndefined()
  const violation = { event: 'check', invariant: 'Election Safety', msg: 'two leaders' }
  expect(await sourceOfRule(logOf(violation))).toBe('Figure 3')
  const ours = { ...violation, invariant: 'Availability' }
  expect(await sourceOfRule(logOf(ours))).toBeUndefined()
})

test.each([
  ['AppendEntries', { prevLogIndex: 0, prevLogTerm: 0 }, 'any log passes'],
  ['AppendEntries', { prevLogIndex: 0, prevLogTerm: 1 }, 'which no log has'],
  ['AppendEntries', { prevLogIndex: -1, prevLogTerm: 0 }, 'which no log has'],
  ['RequestVote', { lastLogIndex: 0, lastLogTerm: 0 }, 'is empty, so it is as up'],
  ['RequestVote', { lastLogIndex: 0, lastLogTerm: 1 }, 'so it is more up to date'],
])('%s with %o is explained by “%s”', async (method, args, phrase) => {
  const rpc = { id: '1', method, kind: 'request', from: 1, to: 0, args }
  const log = logOf({ event: 'receive', server: 0, rpc })
  const { knew } = await explainRow(await pageOf(log), 0)
  expect(knew.join(' ')).toContain(phrase)
})

test('shortened names keep the part that differs', () => {
  const shorten = (...labels: string[]) => {
    const lanes = labels.map((label, id) => ({ kind: 'server' as const, id, label }))
    return labels.map((label) => abbreviate(label, lanes))
  }
  expect(shorten('a-long-name-1', 'a-long-name-2')).toEqual([
    'a-lo…name-1',
    'a-lo…name-2',
  ])
  expect(shorten('vm-10-0-11.example.test', 'vm-10-0-117.example.test')).toEqual([
    '…-0-11.exa…',
    '…-0-117.ex…',
  ])
  const middles = fc.uniqueArray(fc.stringMatching(/^[ab1.]{0,30}$/), { maxLength: 7 })
  const areDistinct = (all: string[]) =>
    new Set(shorten(...all.map((each) => `host${each}.example`))).size === all.length
  fc.assert(fc.property(middles, areDistinct), seeded(200))
})
