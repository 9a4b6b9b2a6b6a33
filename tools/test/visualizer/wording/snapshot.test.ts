/** Snapshots in the timeline: compacted logs and InstallSnapshot messages. */
import { expect, test } from 'vitest'
import { summarizeEvent } from '../../../src/visualizer/wording/event-summary.ts'
import { explainRow, logOf, pageOf, timelineOf } from '../logs.ts'

const start = { event: 'test-start', servers: 2 }
const entries = (first: number, last: number) =>
  Array.from({ length: last - first + 1 }, (_, i) => {
    return { index: first + i, term: 1, command: `${first + i}` }
  })
const installEvent = {
  event: 'snapshot',
  server: 1,
  term: 1,
  role: 'Follower',
  state: { firstLogIndex: 4, lastLogIndex: 3, lastLogTerm: 1 },
}

test('after installing a snapshot, a follower’s log matches the leader’s', async () => {
  const timeline = await timelineOf(
    start,
    { event: 'append', server: 0, entries: entries(1, 3) },
    // This entry was never committed.
    { event: 'append', server: 1, entries: [{ index: 1, term: 0, command: 'x' }] },
    installEvent,
    { event: 'append', server: 0, entries: entries(4, 4) },
    { event: 'append', server: 1, entries: entries(4, 4) },
  )
  const laneOf = (id: number) => timeline.laneOfServer(id)
  expect(timeline.snapshot(laneOf(1), 3).log).toBe(timeline.snapshot(laneOf(0), 3).log)
  expect(timeline.snapshot(laneOf(1), 5).log).toBe(timeline.snapshot(laneOf(0), 5).log)
})

test('an entry that appears in no log is labeled as not logged', async () => {
  const timeline = await timelineOf(start, installEvent, {
    event: 'append',
    server: 1,
    entries: entries(4, 4),
  })
  const { log } = timeline.snapshot(timeline.laneOfServer(1), 2)
  const [before, last] = timeline.logs.entries(log, 3, 4)
  expect(before).toMatchObject({ index: 3, term: 1, command: 'not logged' })
  expect(last).toMatchObject({ index: 4, command: '4' })
})

test('a snapshot event without state leaves the log unchanged', async () => {
  const { state: _, ...stateless } = installEvent
  const timeline = await timelineOf(
    start,
    { event: 'append', server: 1, entries: entries(1, 2) },
    stateless,
  )
  const lane = timeline.laneOfServer(1)
  expect(timeline.snapshot(lane, 2).log).toBe(timeline.snapshot(lane, 1).log)
})

const chunk = {
  term: 3,
  leaderId: 0,
  lastIncludedIndex: 52,
  lastIncludedTerm: 2,
  offset: 46,
  data: '{"x":"1"}',
  done: false,
}
const chunkReply = { term: 3, installed: false, received: 55 }

function summaryOf(args: object, kind: 'request' | 'reply' = 'request'): string {
  const rpc = { id: '1', method: 'InstallSnapshot', kind, from: 0, to: 1, args }
  return summarizeEvent({ event: 'receive', server: 1, time: 0, msg: '', rpc } as never)
}

test('a chunk’s summary gives its snapshot, size and offset', () => {
  const prefix = 'term 3, snapshot up to entry 52 of term 2'
  expect(summaryOf(chunk)).toBe(`${prefix}, 9 characters at offset 46`)
  expect(summaryOf({ ...chunk, done: true })).toBe(
    `${prefix}, 9 characters at offset 46, last chunk`,
  )
  expect(summaryOf({ ...chunk, data: '', done: true })).toBe(
    `${prefix}, 0 characters at offset 46, last chunk`,
  )
  expect(summaryOf({ ...chunk, data: '' })).toBe(`${prefix}, progress probe`)
  expect(summaryOf({ ...chunk, more: 1 })).toBe(
    `${prefix}, 9 characters at offset 46, more 1`,
  )
})

test('a reply’s summary gives the progress, or says the snapshot is installed', () => {
  expect(summaryOf(chunkReply, 'reply')).toBe('term 3, received 55 characters')
  expect(summaryOf({ ...chunkReply, installed: true }, 'reply')).toBe(
    'term 3, snapshot installed',
  )
})

test('an incomplete snapshot message is summarized by its field names', () => {
  expect(summaryOf({ term: 3, lastIncludedIndex: 7 })).toBe(
    'term 3, lastIncludedIndex 7',
  )
  expect(summaryOf({ ...chunk, data: 4 })).toContain('lastIncludedIndex 52')
  expect(summaryOf({ installed: 'x', received: 5 })).toBe('installed x, received 5')
})

test('a chunk’s explanation says whether the snapshot has anything new', async () => {
  const arrival = {
    event: 'receive',
    server: 1,
    term: 3,
    role: 'Follower',
    rpc: {
      id: '0-1',
      method: 'InstallSnapshot',
      kind: 'request',
      from: 0,
      to: 1,
      args: chunk,
    },
  }
  const explainAtCommit = async (commitIndex: number) => {
    const state = { commitIndex, votedFor: null }
    const boot = { event: 'start', server: 1, term: 3, role: 'Follower', state }
    const page = await pageOf(logOf(start, boot, arrival))
    return (await explainRow(page, 2)).knew
  }
  const prefix = 'The snapshot covers the log through entry 52 of term 2'
  expect(await explainAtCommit(30)).toContain(
    `${prefix}; the server’s commit index was 30.`,
  )
  expect(await explainAtCommit(52)).toContain(
    `${prefix}, which the server had already committed.`,
  )
  expect((await explainAtCommit(30))[1]).toBe('The InstallSnapshot has the same term.')
})
