import { beforeEach, describe, expect, test } from 'vitest'
import {
  findCause,
  findEffects,
  nextInChain,
} from '../../../src/visualizer/facts/turns.ts'
import type { RawLines } from '../../../src/visualizer/model/raw-lines.ts'
import { EVENT, NONE, type Timeline } from '../../../src/visualizer/model/timeline.ts'
import {
  type EventExplanation,
  explainEvent,
  parseEventFields,
} from '../../../src/visualizer/narrative/explanation.ts'
import { rowText } from '../../../src/visualizer/narrative/labels.ts'
import { eventfulPage } from '../eventful-page.ts'
import { timelineOf } from '../logs.ts'

let timeline: Timeline
let raw: RawLines

beforeEach(async () => {
  const page = await eventfulPage()
  timeline = page.timeline
  raw = page.raw
})

/** The first row at or after `from` whose message contains this text. */
function findRow(message: string, from = 0): number {
  for (let row = from; row < timeline.rows; row += 1) {
    if (describeRow(timeline, row).includes(message)) return row
  }
  throw new Error(`no row from ${from} onward contains "${message}"`)
}

function describeRow(timeline: Timeline, row: number): string {
  return `${timeline.lane[row]}: ${rowText(timeline, row)[2]}`
}

/** The explanation that the panel shows for a row. */
async function explain(row: number): Promise<EventExplanation> {
  const cause = findCause(timeline, row)
  const request = cause === NONE ? null : parseEventFields(await raw.line(cause)).args
  return explainEvent(timeline, row, parseEventFields(await raw.line(row)), request)
}

describe('causal chains', () => {
  test('lead forward from a send to its effects', () => {
    const path = [findRow('sends RequestVote to 0')]
    for (let step = 0; step < 8; step += 1) {
      path.push(nextInChain(timeline, path.at(-1) ?? NONE))
    }
    expect(path.map((row) => describeRow(timeline, row))).toEqual([
      '2: sends RequestVote to 0',
      '1: receives RequestVote from 1',
      '1: persists term 1',
      '1: becomes Follower in term 1',
      '1: persists term 1',
      '1: votes for 1',
      '1: replies to RequestVote from 1',
      '2: receives RequestVote reply from 0',
      expect.anything(),
    ])
    expect(path.at(-1)).toBe(NONE)
  })

  test('lead back to the original cause', () => {
    const path = [findRow('becomes Leader of term 1')]
    while (path.at(-1) !== NONE) path.push(findCause(timeline, path.at(-1) ?? NONE))
    path.pop()
    expect(path.map((row) => describeRow(timeline, row))).toEqual([
      '2: becomes Leader of term 1',
      '2: receives RequestVote reply from 4',
      '5: replies to RequestVote from 1',
      '5: receives RequestVote from 1',
      '2: sends RequestVote to 4',
      '2: times out after 159 ms with no leader',
    ])
  })

  test('every effect points back to its cause, across a whole run', () => {
    let effectCount = 0
    for (let row = 0; row < timeline.rows; row += 1) {
      for (const effect of findEffects(timeline, row)) {
        expect(findCause(timeline, effect), describeRow(timeline, effect)).toBe(row)
        expect(effect).toBeGreaterThan(row)
        effectCount += 1
      }
    }
    expect(effectCount).toBeGreaterThan(timeline.rows / 2)
  })

  test('a reply is linked to its request even when other events intervene', async () => {
    const rpc = (id: string, kind: string) => ({
      rpc: { id, method: 'AppendEntries', kind, from: 0, to: 1, args: {} },
    })
    const timeline = await timelineOf(
      { event: 'test-start', servers: 2, network: 'simulated' },
      { event: 'receive', server: 1, ...rpc('a', 'request'), time: 1 },
      { event: 'append', server: 1, time: 1 },
      { event: 'receive', server: 1, ...rpc('b', 'request'), time: 2 },
      { event: 'persist', server: 1, time: 2 },
      { event: 'send', server: 1, ...rpc('a', 'reply'), time: 3 },
      { event: 'send', server: 1, ...rpc('b', 'reply'), time: 3 },
      { event: 'note', server: 1, time: 9 },
    )
    expect(findEffects(timeline, 1)).toEqual([2, 5])
    expect(findEffects(timeline, 3)).toEqual([4, 6])
    expect(findCause(timeline, 7)).toBe(NONE)
  })
})

describe('explanations', () => {
  test('give the reasons for granting a vote', async () => {
    const { rule, knew } = await explain(findRow('replies to RequestVote from 4'))
    expect(rule?.title).toBe('Reply: vote granted')
    expect(knew.slice(1)).toEqual([
      'The RequestVote has term 2, which is higher than the server’s.',
      'The candidate’s log ends with entry 1 of term 1, so it is as up to date as the voter’s.',
    ])
  })

  test('give the receiver’s prior state and the consistency check', async () => {
    const reconnected = findRow('is reconnected')
    const first = findRow('2: receives AppendEntries from 4', reconnected)
    const { knew: matching } = await explain(first)
    expect(matching[2]).toBe(
      'The request follows entry 1 of term 1, which the server has.',
    )
    const second = findRow('2: receives AppendEntries from 4', first + 1)
    const { rule, knew } = await explain(second)
    expect(rule?.paper).toContain('AppendEntries RPC, receiver')
    expect(knew).toEqual([
      'Before this, Server 1 was a follower in term 2, had not voted in that term, and its log ' +
        'ended with entry 2 of term 1.',
      'The AppendEntries has the same term.',
      'The request follows entry 2 of term 2, but the server’s entry there is from term 1.',
    ])
  })

  test('list the quorum behind an election and behind a commit', async () => {
    const elected = await explain(findRow('becomes Leader of term 2'))
    // Three votes are enough. The other replies arrive later.
    expect(elected.knew[1]).toMatch(
      /^It had votes from servers \d and \d: 3 of 5 servers, counting its own vote\.$/,
    )
    const committed = await explain(findRow('commits up to entry 2'))
    expect(committed.knew[1]).toMatch(
      /^It believed that servers \d and \d had entry 2 \(matchIndex\): 3 of 5 servers, counting itself\.$/,
    )
  })

  test('cite a rule from the paper for every server event', async () => {
    const unexplained = new Set<string>()
    for (let row = 0; row < timeline.rows; row += 1) {
      if (!timeline.isServer(timeline.lane[row] ?? 0)) continue
      if ((await explain(row)).rule === null) unexplained.add(timeline.eventName(row))
    }
    expect([...unexplained]).toEqual([])
  })

  test('tolerate malformed lines', async () => {
    const lines = [
      'no JSON',
      '[]',
      'null',
      '{"rpc":1}',
      '{"rpc":{"args":"x"},"index":"1"}',
    ]
    for (const line of lines) {
      const fields = parseEventFields(line)
      expect(fields).toEqual({ args: null, index: undefined })
      for (const event of [EVENT.send, EVENT.receive, EVENT.role, EVENT.truncate]) {
        const row = timeline.event.indexOf(event)
        expect(() => explainEvent(timeline, row, fields, null)).not.toThrow()
      }
    }
    const malformed = parseEventFields(
      '{"rpc":{"args":{"term":"x","prevLogIndex":null,"entries":4}}}',
    )
    const row = findRow('receives AppendEntries')
    expect(explainEvent(timeline, row, malformed, null).knew).toHaveLength(1)
  })
})
