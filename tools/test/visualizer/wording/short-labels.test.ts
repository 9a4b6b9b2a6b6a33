/** The short labels that narrow columns show instead of an event's full message. */
import { expect, test } from 'vitest'
import { KNOWN_EVENTS } from '../../../src/base/testlog/event.ts'
import { columnText, rowText } from '../../../src/visualizer/narrative/labels.ts'
import { timelineOf } from '../logs.ts'

const FULL_MESSAGE = 'the full message, which is too long for a column'
const testStart = { event: 'test-start', servers: 3, seed: 1 }
const serverStart = { event: 'start', server: 0, term: 0, role: 'Follower' }

async function labelsFor(...events: object[]): Promise<string[]> {
  const lines = events.map((event) => ({ msg: FULL_MESSAGE, ...event }))
  const timeline = await timelineOf(...lines)
  return lines.map((_, row) => rowText(timeline, row)[0])
}

/** An event on server 0 in term 2, and its expected label. */
type Fields = { readonly event: string; readonly [field: string]: unknown }
type Case = readonly [fields: Fields, text: string]

const rpc = (kind: string, args: object) => ({
  rpc: { id: '1', method: 'AppendEntries', kind, from: 0, to: 1, args },
})
const entries = (...indexes: number[]) => ({
  entries: indexes.map((index) => ({ index, term: 1, command: `${index}` })),
})

const configuration = (...ids: number[]) => ({
  entries: [
    { index: 9, term: 1, configuration: { members: ids.map((id) => ({ id })) } },
  ],
})

const SERVER_CASES: readonly Case[] = [
  [{ event: 'start' }, 'starts as follower'],
  [{ event: 'role', role: 'Follower' }, 'follower in term 2'],
  [{ event: 'role', role: 'Candidate' }, 'becomes Candidate'],
  [{ event: 'role', role: 'Leader' }, 'becomes Leader'],
  [{ event: 'role', role: 'Dead' }, 'becomes Dead'],
  [{ event: 'timer' }, 'election timeout'],
  [{ event: 'vote', state: { votedFor: 2 } }, 'votes for 2'],
  [{ event: 'send', ...rpc('request', { entries: [] }) }, 'heartbeat to 1'],
  [{ event: 'send', ...rpc('request', entries(12)) }, 'AppendEntries to 1'],
  [{ event: 'receive', ...rpc('reply', { success: true }) }, 'reply from 0: yes'],
  [{ event: 'drop', ...rpc('reply', { voteGranted: false }) }, 'reply to 1: no'],
  [{ event: 'send', ...rpc('reply', { outcome: 'done' }) }, 'reply to 1: done'],
  [{ event: 'send', ...rpc('reply', { received: 5 }) }, 'reply to 1'],
  [{ event: 'submit', index: 12, command: 'x=1' }, 'accepts entry 12: x=1'],
  [{ event: 'append', ...entries(12) }, 'appends entry 12: 12'],
  [{ event: 'append', ...entries(12, 13, 14) }, 'appends 12–14'],
  [{ event: 'append', ...configuration(0, 1) }, 'members 0, 1'],
  [{ event: 'append', role: 'Dead', ...entries(1, 2) }, 'recovers 2 entries'],
  [{ event: 'truncate', index: 12 }, 'removes 12 and later'],
  [{ event: 'commit', state: { commitIndex: 12 } }, 'commits up to 12'],
  [{ event: 'apply', index: 12, command: 'x=1' }, 'applies entry 12: x=1'],
  [{ event: 'apply', index: 12, command: 'x='.padEnd(30, '1') }, 'applies entry 12'],
  [{ event: 'apply', index: 12, command: 'set x 1' }, 'applies 12: set x 1'],
  [{ event: 'apply', index: 12, command: null }, 'applies entry 12'],
  [{ event: 'persist' }, 'saves term and vote'],
  [{ event: 'persist', index: 12 }, 'saves log up to 12'],
  [{ event: 'progress', peer: 1, matchIndex: 0, nextIndex: 3 }, 'S1: match 0, next 3'],
  [
    { event: 'progress', peer: 1, matchIndex: 12, nextIndex: 13 },
    'S1: match 12, next 13',
  ],
  [{ event: 'snapshot' }, 'starts a snapshot'],
  [{ event: 'snapshot', snapshot: { index: 12, term: 1 } }, 'snapshot up to 12'],
  [{ event: 'snapshot', snapshot: {}, index: 9 }, 'log starts at 9'],
]

const OTHER_CASES: readonly Case[] = [
  [testStart, '3 servers'],
  [{ event: 'check', invariant: 'Election Safety' }, 'Election Safety'],
  [{ event: 'invoke', client: 100, f: 'put', key: 'x' }, 'put x'],
  [{ event: 'return', client: 100, outcome: 'not done' }, 'not done'],
  [{ event: 'fault', fault: { kind: 'crash', peer: 2 } }, 'S2 crashes'],
  [{ event: 'fault', fault: { kind: 'restart', peer: 2 } }, 'S2 restarts'],
  [{ event: 'fault', fault: { kind: 'cut', from: 0, to: 1 } }, 'no link 0 to 1'],
  [
    { event: 'fault', fault: { kind: 'drop-calls', peer: 0, after: 3 } },
    'S0 requests lost',
  ],
  [{ event: 'fault', fault: { kind: 'heal' } }, 'healed'],
  [
    { event: 'fault', fault: { kind: 'transfer', peer: 1, over: true } },
    'S1 asked to lead',
  ],
  [{ event: 'fault', fault: { kind: 'restore', over: true } }, 'new cluster'],
  [
    { event: 'fault', fault: { kind: 'clock', peer: 1, rate: 3 * 0.3 } },
    'S1 clock × 0.9',
  ],
  [{ event: 'test-end', status: 'pass' }, 'passes'],
]

test('every kind of event has a short label', async () => {
  const serverEvents = SERVER_CASES.map(([event]) => ({
    server: 0,
    term: 2,
    role: 'Follower',
    ...event,
  }))
  const events = [serverStart, ...serverEvents, ...OTHER_CASES.map(([event]) => event)]
  const [, ...texts] = await labelsFor(...events)
  expect(texts).toEqual([...SERVER_CASES, ...OTHER_CASES].map(([, text]) => text))
  // A note has only its message, and a step its source text.
  const covered = new Set(['note', 'test-step', ...events.map(({ event }) => event)])
  expect(KNOWN_EVENTS.filter((kind) => !covered.has(kind))).toEqual([])
})

const put = (value: string) => JSON.stringify({ op: 'put', key: 'x', value })
const carrying = (term: number, ...commands: (string | null)[]) =>
  rpc('request', {
    term,
    prevLogIndex: 2,
    prevLogTerm: 1,
    entries: commands.map((command) => ({ term, command })),
  })
const vote = (args: object) => ({
  rpc: { ...rpc('request', args).rpc, method: 'RequestVote' },
})

const DETAIL_CASES: readonly Case[] = [
  [{ event: 'send', ...carrying(2, '42') }, 'after 2@t1: 42'],
  [{ event: 'send', ...carrying(2, null, '42') }, 'after 2@t1: 42 (+1)'],
  [
    { event: 'send', ...carrying(2, put('a longer one')) },
    'after 2@t1: put x "a longer one"',
  ],
  [{ event: 'send', ...carrying(2, put('ab'.repeat(50))) }, 'after 2@t1: put x'],
  [{ event: 'receive', ...carrying(1, '42') }, 'term 1, after 2@t1: 42'],
  [{ event: 'send', ...carrying(2) }, 'after 2@t1'],
  [{ event: 'receive', term: 1, ...carrying(1, '42') }, 'after 2@t1: 42'],
  [{ event: 'send', ...rpc('request', { term: 2, leaderCommit: 0 }) }, ''],
  [{ event: 'send', ...rpc('request', { term: 2, leaderCommit: 4 }) }, 'commit 4'],
  [{ event: 'send', ...rpc('reply', { term: 2, success: true }) }, ''],
  [{ event: 'receive', ...rpc('reply', { term: 3, success: false }) }, 'term 3'],
  [
    { event: 'send', ...vote({ term: 2, lastLogIndex: 5, lastLogTerm: 1 }) },
    'last entry 5@t1',
  ],
  [{ event: 'send', ...rpc('reply', { outcome: 'not done', leaderId: 1 }) }, 'try 1'],
  [{ event: 'apply', index: 12, command: 'x=1' }, ''],
  [{ event: 'apply', index: 12, command: put('a value') }, 'put x "a value"'],
  [{ event: 'persist', state: { votedFor: 1 } }, ''],
]

test('a label’s detail says what the label and the badge don’t', async () => {
  const events = DETAIL_CASES.map(([event]) => ({ server: 0, term: 2, ...event }))
  const timeline = await timelineOf(serverStart, ...events)
  const details = events.map((_, i) => columnText(timeline, i + 1)[1])
  expect(details).toEqual(DETAIL_CASES.map(([, text]) => text))
})

test('falls back to the full message when a field is missing', async () => {
  const optional = new Set(['test-end', 'start', 'timer', 'snapshot'])
  const kinds = KNOWN_EVENTS.filter((kind) => !optional.has(kind))
  const texts = await labelsFor(...kinds.map((event) => ({ event, server: 0 })))
  expect(texts).toEqual(kinds.map(() => FULL_MESSAGE))
})

test('falls back for old logs, whose persist events don’t say what was saved', async () => {
  const persistEvent = { event: 'persist', server: 0, term: 1, role: 'Follower' }
  const legacyStart = { ...serverStart, event: 'role' }
  expect((await labelsFor(testStart, legacyStart, persistEvent)).at(-1)).toBe(
    FULL_MESSAGE,
  )
  const [, first, , third] = await labelsFor(
    testStart,
    persistEvent,
    { ...persistEvent, index: 1 },
    persistEvent,
  )
  expect([first, third]).toEqual([FULL_MESSAGE, 'saves term and vote'])
})

test('a reply says which request it is for, and shows its conflict hint', async () => {
  const request = (id: string, time: number, args: object) => ({
    ...{ event: 'send', server: 0, term: 2, time },
    rpc: { id, method: 'AppendEntries', kind: 'request', from: 0, to: 1, args },
  })
  const reply = (id: string, time: number, args: object) => ({
    ...{ event: 'receive', server: 0, term: 2, time },
    rpc: { id, method: 'AppendEntries', kind: 'reply', from: 1, to: 0, args },
  })
  const timeline = await timelineOf(
    request('a', 0, { prevLogIndex: 3, prevLogTerm: 2, ...entries(4, 5) }),
    reply('a', 5, { success: false, conflictIndex: 2, conflictTerm: 1 }),
    request('b', 10, { prevLogIndex: 1, prevLogTerm: 1, ...entries(2) }),
    request('c', 60, { prevLogIndex: 1, prevLogTerm: 1, ...entries(2, 3) }),
    reply('c', 65, { success: true }),
    reply('b', 90, { success: true }),
  )
  const texts = (row: number) => [
    columnText(timeline, row)[1],
    rowText(timeline, row)[1],
  ]
  expect([1, 4, 5].map(texts)).toEqual([
    [
      'after 3, conflict 2@t1',
      'rejected, conflictIndex 2, conflictTerm 1, for entries 4–5 after 3@t2',
    ],
    ['for entries 2–3', 'success, for entries 2–3 after 1@t1'],
    ['for entry 2, 80 ms ago', 'success, for entry 2 after 1@t1, sent 80 ms ago'],
  ])
})
