/**
 * Unknown event kinds, RPC methods and faults are still drawn, using their names and
 * fields.
 */
import { describe, expect, test } from 'vitest'
import { rpcColorIndex, rpcFamily } from '../../../src/base/testlog/rpc.ts'
import {
  eventIcon,
  rowText,
  unknownKind,
} from '../../../src/visualizer/narrative/labels.ts'
import { messageArrows } from '../../../src/visualizer/page/table/arrows.ts'
import { applyFilters, NO_FILTERS } from '../../../src/visualizer/page/view/filter.ts'
import { logOf, pageOf, timelineOf } from '../logs.ts'

const start = { event: 'test-start', servers: 3 }

describe('an unknown event kind', () => {
  const lease = {
    event: 'lease',
    server: 1,
    term: 3,
    role: 'Leader',
    msg: 'takes one',
    lastIncludedIndex: 40,
    members: [0, 1],
    state: { votedFor: 1 },
  }

  test('is shown with its name, message and custom fields', async () => {
    const timeline = await timelineOf(start, lease)
    expect(timeline.eventName(1)).toBe('lease')
    expect(unknownKind(timeline, 1)).toBe('lease')
    expect(eventIcon(timeline, 1)).toBe('·')
    expect(rowText(timeline, 1)).toEqual([
      'takes one',
      'lastIncludedIndex 40, members [0,1]',
      'takes one',
    ])
    expect(timeline.snapshot(2, 1)).toMatchObject({ role: 3, term: 3 })
  })

  test('can be hidden like any other', async () => {
    const timeline = await timelineOf(start, lease, { server: 0, event: 'vote' })
    const { rows, hidden } = applyFilters(timeline, {
      ...NO_FILTERS,
      events: ['lease'],
    })
    expect([[...rows], hidden.events]).toEqual([[0, 2], 1])
  })

  test('may be a JavaScript property name, but its format and count are limited', async () => {
    const names = ['constructor', '__proto__', 'a b', '', 'x'.repeat(41), 7]
    const timeline = await timelineOf(...names.map((event) => ({ event })))
    const shown = names.map((_, row) => unknownKind(timeline, row))
    expect(shown).toEqual(['constructor', '__proto__', null, null, null, null])
    const kinds = Array.from({ length: 1000 }, (_, n) => ({ event: `kind-${n}` }))
    const manyKinds = await timelineOf(...kinds)
    expect(manyKinds.header.events.length).toBeLessThan(256)
    expect([manyKinds.eventName(0), manyKinds.eventName(999)]).toEqual([
      'kind-0',
      'other',
    ])
  })

  test('does not count as delivering an RPC that it mentions', async () => {
    const rpc = { id: 'a', method: 'Ping', kind: 'request', from: 0, to: 1, args: {} }
    const rpcEvent = (event: string, server: number) => ({ event, server, rpc })
    const log = logOf(
      start,
      rpcEvent('send', 0),
      rpcEvent('held', 0),
      rpcEvent('receive', 1),
    )
    const { timeline } = await pageOf(log)
    const arrows = messageArrows(timeline, [0, 1, 2, 3])
    expect(arrows.map((a) => `${a.fromRow}>${a.toRow} ${a.end}`)).toEqual([
      '1>3 arrives',
    ])
  })
})

describe('an unknown RPC method', () => {
  const sendEvent = (method: string, args: object, kind = 'request') => {
    const rpc = { id: `${method} ${kind}`, method, kind, from: 0, to: 1, args }
    return { event: 'send', server: 0, rpc, msg: `sends ${method}` }
  }

  test('is summarized by its fields, with those from Figure 2 in words', async () => {
    const log = logOf(
      start,
      sendEvent('PreVote', { term: 4, candidateId: 0, lastLogIndex: 9, lastLogTerm: 3 }),
      sendEvent('PreVote', { term: 4, voteGranted: false }, 'reply'),
      sendEvent('InstallSnapshot', { term: 4, leaderId: 0, lastIncludedIndex: 7 }),
      sendEvent('InstallSnapshot', { term: 4 }, 'reply'),
      sendEvent('AppendConfig', { term: 4, leaderId: 0, entries: [] }),
      sendEvent('TimeoutNow', { term: 4, leaderId: 0 }),
      sendEvent('Gossip', {}),
    )
    const { timeline } = await pageOf(log)
    expect([1, 2, 3, 4, 5, 6, 7].map((row) => rowText(timeline, row)[1])).toEqual([
      'term 4, last entry 9 of term 3',
      'term 4, pre-vote denied',
      'term 4, lastIncludedIndex 7',
      'term 4',
      'term 4, heartbeat',
      'term 4',
      '',
    ])
    const { hidden } = applyFilters(timeline, { ...NO_FILTERS, hideHeartbeats: true })
    expect(hidden.heartbeats).toBe(1)
  })

  test('gets its family’s color, or one derived from its name', () => {
    const methods = ['RequestVote', 'PreVote', 'AppendEntries', 'InstallSnapshot']
    expect(methods.map(rpcFamily)).toEqual(['vote', 'vote', 'append', 'other'])
    expect(rpcColorIndex('InstallSnapshot')).not.toBe(rpcColorIndex('TimeoutNow'))
  })
})

describe('an unknown fault', () => {
  async function faultSpans(...faults: object[]) {
    const lines = faults.map((fault) => ({
      event: 'fault',
      fault,
      msg: 'an unknown fault',
    }))
    const timeline = await timelineOf(start, ...lines)
    return timeline.header.faults.map(({ lane, label, endLabel, fromRow, toRow }) => {
      return `${lane}: ${label} ${fromRow}-${toRow} ${endLabel}`
    })
  }

  test('lasts on its target until an event ends it', async () => {
    const spans = await faultSpans(
      { kind: 'smoke', peer: 1 },
      { kind: 'smoke', peer: 2, label: 'thick smoke' },
      { kind: 'smoke', peer: 1, over: true },
      { kind: 'fog', from: 0, to: 1 },
      { kind: 'fog', from: 0, to: 2 },
      { kind: 'fog', from: 0, to: 1, over: true, label: 'clear again' },
      { kind: 'storm' },
    )
    expect(spans).toEqual([
      '2: smoke 1-3 smoke ends',
      '3: thick smoke 2-8 smoke ends',
      '1: fog to 1 4-6 clear again',
      '1: fog to 2 5-8 fog to 2 ends',
      '0: storm 7-8 storm ends',
    ])
  })

  test('is ignored if malformed', async () => {
    const spans = await faultSpans(
      { kind: 'constructor', peer: 1 },
      { kind: 'two words', peer: 1 },
      { kind: 'odd', peer: 'x' },
      { kind: 'odd', label: 7 },
      { kind: 'partition' },
    )
    expect(spans).toEqual(['2: constructor 1-6 constructor ends'])
  })
})
