// @module-tag slow

import { describe, expect, test } from 'vitest'
import { escapeControlChars } from '../../../src/base/events/text.ts'
import { slugify } from '../../../src/base/pages/file-names.ts'
import { deposedAt } from '../../../src/visualizer/facts/deposed.ts'
import { UNRECOGNIZED } from '../../../src/visualizer/format/page-format.ts'
import { fieldQuery } from '../../../src/visualizer/model/field-search.ts'
import { PackedStrings } from '../../../src/visualizer/model/string-table.ts'
import type { Timeline } from '../../../src/visualizer/model/timeline.ts'
import { rowText } from '../../../src/visualizer/narrative/labels.ts'
import {
  anchorForRow,
  findNearestRow,
} from '../../../src/visualizer/page/event-anchor.ts'
import { TimeScale } from '../../../src/visualizer/page/overview/timescale.ts'
import { messageArrows } from '../../../src/visualizer/page/table/arrows.ts'
import {
  applyFilters,
  defaultFilters,
  type Filters,
  NO_FILTERS,
} from '../../../src/visualizer/page/view/filter.ts'
import { RowLayout } from '../../../src/visualizer/page/view/layout.ts'
import { readHash, writeHash } from '../../../src/visualizer/page/view/url-hash.ts'
import { eventfulPage } from '../eventful-page.ts'
import { type DecodedPage, everyRow, logOf, pageOf, timelineOf } from '../logs.ts'
import { eventfulLog, realLog } from '../real-logs.ts'

const start = { event: 'test-start', servers: 3 }
const ROW_HEIGHT = 26

function message(event: string, fields: object, server: number, kind = 'request') {
  const rpc = { method: 'AppendEntries', from: 0, to: 1, args: {}, kind, ...fields }
  return { event, server, rpc, msg: event }
}

describe('messages', () => {
  test('are linked to their arrivals when reordered, duplicated or lost', async () => {
    const timeline = await timelineOf(
      start,
      message('send', { id: 'a' }, 0),
      message('send', { id: 'b' }, 0),
      message('receive', { id: 'b' }, 1),
      message('receive', { id: 'a' }, 1),
      message('receive', { id: 'a' }, 1),
      message('send', { id: 'c' }, 0),
      { ...message('drop', { id: 'c' }, 0), reason: 'no link' },
      message('send', { id: 'd' }, 0),
    )
    const arrows = messageArrows(timeline, everyRow(timeline))
    expect(arrows.map((a) => `${a.fromRow}>${a.toRow} ${a.end}`)).toEqual([
      '1>4 arrives',
      '2>3 arrives',
      '1>5 arrives',
      '6>7 lost',
      '8>8 unknown',
    ])
  })

  test('a duplicated request gets two separate reply arrows', async () => {
    const reply = (event: string, server: number) =>
      message(event, { id: 'a', from: 1, to: 0 }, server, 'reply')
    const timeline = await timelineOf(
      start,
      message('send', { id: 'a' }, 0),
      message('receive', { id: 'a' }, 1),
      reply('send', 1),
      message('receive', { id: 'a' }, 1),
      reply('send', 1),
      reply('receive', 0),
      reply('receive', 0),
    )
    const replies = messageArrows(timeline, everyRow(timeline)).filter((a) => a.isReply)
    expect(replies.map((a) => `${a.fromRow}>${a.toRow}`)).toEqual(['3>6', '5>7'])
  })

  test('an arrival logged before its send is still linked to it', async () => {
    const timeline = await timelineOf(
      start,
      message('receive', { id: 'a' }, 1),
      message('send', { id: 'a' }, 0),
    )
    expect([timeline.otherEnd[1], timeline.otherEnd[2]]).toEqual([2, 1])
  })

  test('an RPC ID reused after a restart counts as a new RPC', async () => {
    const timeline = await timelineOf(
      start,
      message('send', { id: '0-1' }, 0),
      message('send', { id: '0-1' }, 0),
      message('receive', { id: '0-1' }, 1),
    )
    expect(timeline.otherEnd[1]).toBe(-1)
    expect(timeline.otherEnd[3]).toBe(2)
  })
})

describe('a deposed leader', () => {
  const role = (server: number, role: string, term: number) => ({
    event: 'role',
    server,
    role,
    term,
  })
  const deposedPattern = (timeline: Timeline, lane: number) =>
    everyRow(timeline)
      .map((row) => (deposedAt(timeline, lane, row) ? 1 : 0))
      .join('')

  test('is marked from the election in a higher term until it steps down', async () => {
    const timeline = await timelineOf(
      start,
      role(0, 'Leader', 1),
      role(1, 'Candidate', 2),
      role(1, 'Leader', 2),
      role(2, 'Follower', 2),
      role(0, 'Follower', 2),
      role(0, 'Leader', 3),
    )
    expect(deposedPattern(timeline, 1)).toBe('0001100')
    expect(deposedPattern(timeline, 2)).toBe('0000001')
    expect(deposedAt(timeline, 1, 4)).toMatchObject({ by: 2, term: 2, fromRow: 3 })
  })

  test('is marked immediately if a higher term already had a leader', async () => {
    const timeline = await timelineOf(
      start,
      role(0, 'Leader', 5),
      role(1, 'Leader', 4),
      role(1, 'Follower', 5),
    )
    expect(deposedPattern(timeline, 1)).toBe('0000')
    expect(deposedPattern(timeline, 2)).toBe('0010')
  })

  test('is not marked after it crashes', async () => {
    const crash = { event: 'fault', fault: { kind: 'crash', peer: 0 } }
    const timeline = await timelineOf(
      start,
      role(0, 'Leader', 1),
      crash,
      role(1, 'Leader', 2),
    )
    expect(deposedPattern(timeline, 1)).toBe('0000')
  })
})

describe('state', () => {
  const entry = (index: number, term: number) => ({ index, term, command: `c${index}` })
  const append = (server: number, ...entries: object[]) => ({
    event: 'append',
    server,
    entries,
  })

  test('the log at each row reflects the appends and truncations so far', async () => {
    const timeline = await timelineOf(
      start,
      append(0, entry(1, 1), entry(2, 1), entry(3, 1)),
      { event: 'truncate', server: 0, index: 2 },
      append(0, entry(2, 2)),
      append(1, entry(1, 1), entry(2, 2)),
    )
    const terms = (row: number, lane = 1) =>
      timeline.logs
        .entries(timeline.logs.headAt(lane, row), 1, 9)
        .map(({ term }) => term)
    expect([0, 1, 2, 3].map((row) => terms(row))).toEqual([[], [1, 1, 1], [1], [1, 2]])
    // By Log Matching, the same last entry implies the same log.
    expect(timeline.logs.headAt(2, 4)).toBe(timeline.logs.headAt(1, 4))
  })

  test('a crash clears volatile state, and a restart restores the log', async () => {
    const timeline = await timelineOf(
      start,
      {
        ...append(0, entry(1, 1)),
        role: 'Leader',
        term: 1,
        state: { commitIndex: 1 },
      },
      { event: 'fault', fault: { kind: 'crash', peer: 0 } },
      { event: 'fault', fault: { kind: 'restart', peer: 0 } },
      append(0, entry(1, 1)),
    )
    expect(timeline.snapshot(1, 2)).toEqual({ role: 4, term: 1, state: {}, log: 0 })
    expect(timeline.logs.entry(timeline.snapshot(1, 4).log).index).toBe(1)
    expect(timeline.faultsAt(1, 2)).toMatchObject([
      { kind: 'crash', fromRow: 2, toRow: 3 },
    ])
  })

  test('a server that restarts in the same state gets its role and log back', async () => {
    const state = { lastLogIndex: 1, lastLogTerm: 1 }
    const timeline = await timelineOf(
      start,
      { ...append(0, entry(1, 1)), role: 'Follower', term: 1, state },
      { event: 'fault', fault: { kind: 'crash', peer: 0 } },
      { event: 'fault', fault: { kind: 'restart', peer: 0 } },
      { event: 'timer', server: 0, role: 'Follower', term: 1, state },
    )
    expect(timeline.changes[1]).toEqual([1, 2, 4])
    expect(timeline.logs.headAt(1, 4)).toBe(timeline.logs.headAt(1, 1))
  })

  test('each link stays slow until its own fault is cleared', async () => {
    const fault = (fault: object) => ({ event: 'fault', fault })
    const timeline = await timelineOf(
      start,
      append(0, entry(1, 1)),
      fault({ kind: 'slow-link', from: 0, to: 1, bytesPerSecond: 1000 }),
      fault({ kind: 'slow-link', from: 0, to: 2, bytesPerSecond: 1000 }),
      fault({ kind: 'slow-disk', peer: 0, syncMs: 20 }),
      fault({ kind: 'fast-link', from: 0, to: 1 }),
      fault({ kind: 'slow-machine', peer: 0, entriesPerSecond: 1000 }),
      fault({ kind: 'fast-disk', peer: 0 }),
      fault({ kind: 'fast-machine', peer: 0 }),
    )
    const spans = timeline.header.faults.map(({ label, fromRow, toRow }) => {
      return `${label}, ${fromRow} to ${toRow}`
    })
    expect(spans).toEqual([
      'slow link to 1, 2 to 5',
      'slow link to 2, 3 to 9',
      'slow disk, 4 to 7',
      'slow machine, 6 to 8',
    ])
  })

  test('logs and states agree at every row of a real run', async () => {
    const { timeline } = await eventfulPage()
    let compared = 0
    for (let row = 0; row < timeline.rows; row += 1) {
      for (const lane of timeline.header.lanes.keys()) {
        const { state, log } = timeline.snapshot(lane, row)
        const isCommit =
          timeline.lane[row] === lane && timeline.eventName(row) === 'commit'
        if (!isCommit || state.lastLogIndex === undefined) continue
        expect(timeline.logs.entry(log).index).toBe(state.lastLogIndex)
        compared += 1
      }
    }
    expect(compared).toBeGreaterThan(5)
    expect(timeline.marks.leader.length).toBeGreaterThan(2)
    const kinds = new Set(timeline.header.faults.map(({ kind }) => kind))
    expect([...kinds].sort()).toEqual([
      'crash',
      'cut',
      'disconnect',
      'partition',
      'pause',
    ])
    expect(timeline.header.faults.every(({ toRow }) => toRow < timeline.rows)).toBe(true)
  })
})

describe('filters', () => {
  const filterRows = (timeline: Timeline, filters: Partial<Filters>) =>
    applyFilters(timeline, { ...NO_FILTERS, ...filters })

  /** The rows that the search box finds, by text or by field. */
  async function search(
    { timeline, raw }: DecodedPage,
    text: string,
  ): Promise<number[]> {
    const query = fieldQuery(text)
    const fields = query === null ? null : await raw.find(query)
    return [...applyFilters(timeline, { ...NO_FILTERS, text }, fields).found]
  }

  test.each([
    ['is marked', eventfulPage],
    ['is not marked', () => pageOf(eventfulLog().replaceAll(',"teardown":true', ''))],
  ])('a teardown that %s is hidden by default, but a crash is not', async (_, load) => {
    const { timeline } = await load()
    const stopsShown = (filters: Partial<Filters>) =>
      filterRows(timeline, filters).rows.filter(
        (row) => timeline.message.at(row) === 'becomes Dead',
      ).length
    expect([stopsShown(defaultFilters(timeline)), stopsShown({})]).toEqual([1, 6])
  })

  test('hidden events are counted by reason, and the counts add up', async () => {
    const { timeline } = await eventfulPage()
    const filtered = filterRows(timeline, {
      text: 'set',
      onlyFound: true,
      hideHeartbeats: true,
      hideTeardown: true,
      servers: [2],
      methods: ['RequestVote'],
      events: ['persist'],
    })
    const hidden = Object.values(filtered.hidden)
    expect(hidden.filter((count) => count === 0)).toEqual([filtered.hidden.losses])
    const sum = hidden.reduce((total, count) => total + count, filtered.rows.length)
    expect(sum).toBe(timeline.rows)
    expect(filtered.rows.length).toBeGreaterThan(0)
  })

  test('heartbeats are hidden by default when they dominate the run', async () => {
    const idle = await pageOf(
      realLog({ test: 'idle' }, (simulation) => simulation.advance(3000)),
    )
    expect(defaultFilters(idle.timeline).hideHeartbeats).toBe(true)
    const busy = await pageOf(
      realLog({ test: 'short' }, (simulation) => simulation.advance(200)),
    )
    expect(defaultFilters(busy.timeline).hideHeartbeats).toBe(false)
  })

  test('a heartbeat is routine unless it is rejected or changes something', async () => {
    const reply = (success: boolean) => ({ from: 1, to: 0, args: { success } })
    const heartbeat = { args: { entries: [], leaderCommit: 1 } }
    const on = (server: number, event: string) => ({ server, event, msg: event })
    const isShown = async (success: boolean, handled: object[], after: object[]) => {
      const timeline = await timelineOf(
        start,
        message('send', { id: '1', ...heartbeat }, 0),
        message('receive', { id: '1', ...heartbeat }, 1),
        ...handled,
        message('send', { id: '1', ...reply(success) }, 1, 'reply'),
        message('receive', { id: '1', ...reply(success) }, 0, 'reply'),
        ...after,
      )
      return filterRows(timeline, { hideHeartbeats: true }).rows.includes(2)
    }
    expect(await isShown(true, [], [])).toBe(false)
    expect(await isShown(false, [], [])).toBe(true)
    expect(await isShown(true, [on(1, 'console')], [on(1, 'apply')])).toBe(false)
    expect(await isShown(true, [on(1, 'console'), on(1, 'commit')], [])).toBe(true)
    expect(await isShown(true, [on(1, 'truncate')], [])).toBe(true)
    expect(await isShown(true, [], [on(0, 'progress')])).toBe(true)
    expect(await isShown(true, [], [on(0, 'submit'), on(0, 'append')])).toBe(false)
    expect(await isShown(true, [], [{ ...on(0, 'commit'), time: 50 }])).toBe(false)
  })

  test('search matches text case-insensitively, or a field of the raw line', async () => {
    const { timeline, raw } = await pageOf(
      logOf(
        start,
        { event: 'note', msg: 'Ünder the İce', server: 0 },
        message('send', { id: 'a', args: { leaderCommit: 42 } }, 0),
        { event: 'note', msg: 'leaderCommit', server: 0 },
      ),
    )
    expect([...filterRows(timeline, { text: 'the ice' }).found]).toEqual([])
    expect([...filterRows(timeline, { text: 'THE' }).found]).toEqual([1])
    expect([...filterRows(timeline, { text: 'THE' }).rows]).toEqual([0, 1, 2, 3])
    expect([...filterRows(timeline, { text: 'THE', onlyFound: true }).rows]).toEqual([1])
    const query = fieldQuery('leaderCommit:42') ?? ''
    const found = await raw.find(query)
    expect([...applyFilters(timeline, NO_FILTERS, found).found]).toEqual([2])
    const hidden = applyFilters(timeline, { ...NO_FILTERS, servers: [0] }, found)
    expect([[...hidden.found], hidden.foundHidden]).toEqual([[], 1])
    // The terminal prints fields in this form.
    expect(fieldQuery('leaderCommit=42')).toBe(query)
    expect(fieldQuery('becomes Leader')).toBeNull()
  })

  test.each([
    ['leaderCommit:1', [1]],
    ['leadercommit: 1', [1]],
    ['leaderCommit=10', [2]],
    ['leaderCommit:', [1, 2]],
    ['commit:1', []],
    ['offset:1', [2]],
    ['offset:-1', [1]],
    ['offset:-1.50', [3]],
    ['args.term:2', [1]],
    ['rpc.args.term: 3', [2]],
    ['term:2', [1, 2]],
    ['matchIndex.1:4', [3]],
    ['matchIndex.2:4', []],
    ['members:1', []],
    ['members:12', [3]],
    ['members:[0,12]', [3]],
    ['state.members:12', [3]],
    ['votedFor:null', [3]],
    ['key:k1', [4, 6]],
    ['key:"k1"', [4]],
    ['key:k1 é', [6]],
    ['value:7', [4]],
    ['op:put', [6]],
    ['round=1', [4]],
    ['round:1', [4]],
    ['key:(', []],
  ])('the field search %s matches whole values', async (text, rows) => {
    const note = { event: 'note', server: 0 }
    const state = { matchIndex: { 1: 4, 2: 41 }, members: [0, 12], votedFor: null }
    const page = await pageOf(
      logOf(
        start,
        message('send', { id: 'a', args: { leaderCommit: 1, offset: -1, term: 2 } }, 0),
        {
          ...message(
            'send',
            { id: 'b', args: { leaderCommit: 10, offset: 1, term: 3 } },
            0,
          ),
          term: 2,
        },
        { ...note, offset: -1.5, state },
        { ...note, msg: 'round=1', key: 'k1', value: '7' },
        { ...note, msg: 'round=12, lastRound=1', key: 'k10', value: '7 8' },
        { ...note, key: 'k1 é', command: JSON.stringify({ op: 'put' }) },
      ),
    )
    expect(await search(page, text)).toEqual(rows)
  })

  test('a search or a link brings back any row that is hidden by default', async () => {
    const timeline = await timelineOf(
      start,
      message('send', { id: '1', args: { entries: [] } }, 0),
      message('receive', { id: '1', args: { entries: [] } }, 1),
      { event: UNRECOGNIZED, server: 0, msg: 'mumbles' },
      { event: 'note', server: 0, msg: 'stops', teardown: true },
    )
    const defaults = { ...defaultFilters(timeline), hideHeartbeats: true }
    const rowsWith = (filters: Partial<Filters>, chosen: number[] = []) => [
      ...applyFilters(timeline, { ...defaults, ...filters }, null, chosen).rows,
    ]
    expect(rowsWith({})).toEqual([0])
    expect(rowsWith({ text: 'heartbeat' })).toEqual([0, 1, 2])
    expect(rowsWith({ text: 'mumbles' })).toEqual([0, 3])
    expect(rowsWith({ text: 'stops' })).toEqual([0, 4])
    expect(rowsWith({}, [2])).toEqual([0, 1, 2])
    expect(rowsWith({}, [3, 4])).toEqual([0, 3, 4])
    expect(rowsWith({ text: 'stops', servers: [0] }, [3])).toEqual([0])
  })

  test.each([
    ['server 1', [2, 3]],
    ['ver 1 wai', [2]],
    ['S0 waits', [1]],
    ['Server 0 sulks', []],
    ['Server 1 gossip sulks', [3]],
    ['Client 100 asks', [4]],
    ['asks: get', [4]],
    ['waits:', []],
    ['applies: skipped', [5]],
    ['L7', [2, 3]],
    ['1,234.6', [2]],
    ['1234', [1, 2]],
    ['123', []],
    ['1234.560', [2]],
    ['1234.56', [2]],
    ['1234.000', [1]],
    ['1234.600', []],
  ])('search finds "%s" as the rows show it', async (text, rows) => {
    const leader = { server: 1, role: 'Leader', term: 7 }
    const page = await pageOf(
      logOf(
        { ...start, time: 0 },
        { time: 1234, event: 'note', msg: 'waits', server: 0 },
        { time: 1234.56, event: 'note', msg: 'waits', ...leader },
        { time: 1235, event: 'gossip', msg: 'sulks', ...leader },
        { time: 1235, event: 'note', msg: 'asks: get x', client: 100 },
        {
          time: 1235,
          event: 'apply',
          msg: 'applies',
          server: 0,
          index: 2,
          skippedRetryOf: 1,
        },
      ),
    )
    expect(await search(page, text)).toEqual(rows)
  })

  test.each([
    ['ünï', [1, 1, 0, 0]],
    ['ÜNÏ', [1, 1, 0, 0]],
    ['ключ', [0, 0, 1, 0]],
    ['VIỆT', [0, 0, 0, 1]],
    // This letter is longer in lowercase, which must not shift what follows it.
    ['İ ün', [1, 0, 0, 0]],
    ['ì', [0, 0, 0, 0]],
  ])('the search for %s ignores case beyond ASCII', (text, found) => {
    const strings = ['İ Ünï', 'ünï', '→ КЛЮЧ', 'Việt'].map((each) => Buffer.from(each))
    const lengths = strings.map(({ length }) => length)
    expect([...new PackedStrings(Buffer.concat(strings), lengths).find(text)]).toEqual(
      found,
    )
  })

  test('a match cannot span two strings', () => {
    const texts = new PackedStrings(new TextEncoder().encode('abcabcxab'), [3, 3, 3])
    expect([...texts.find('ab')]).toEqual([1, 1, 1])
    expect([...texts.find('cab')]).toEqual([0, 0, 0])
    expect([...texts.find('xab')]).toEqual([0, 0, 1])
  })
})

describe('an event anchor', () => {
  const role = (server: number, time: number, name: string) => {
    return { event: 'role', server, time, role: name, msg: `becomes ${name}` }
  }
  const send = (server: number, time: number, id: string) => {
    return { ...message('send', { id, from: server }, server), time }
  }

  test('matches in another run by server, kind and role, then by time', async () => {
    const before = await timelineOf(
      start,
      role(0, 5, 'Candidate'),
      role(0, 50, 'Leader'),
      send(0, 60, 'a'),
    )
    const after = await timelineOf(
      start,
      role(0, 10, 'Leader'),
      role(0, 20, 'Follower'),
      role(0, 30, 'Leader'),
      role(1, 50, 'Leader'),
      role(0, 51, 'Dead'),
    )
    const nearestRow = (row: number) => findNearestRow(after, anchorForRow(before, row))
    expect(nearestRow(2)).toBe(3)
    // No exact match: fall back to another role change, then to any event on the server.
    expect(nearestRow(1)).toBe(1)
    expect(nearestRow(3)).toBe(5)
    expect(findNearestRow(before, anchorForRow(after, 4))).toBe(0)
  })

  test('resolves to the same row in the same run, even among simultaneous events', async () => {
    const timeline = await timelineOf(
      start,
      send(0, 1, 'a'),
      send(0, 1, 'b'),
      send(0, 1, 'c'),
      send(0, 2, 'd'),
    )
    for (const row of everyRow(timeline)) {
      expect(findNearestRow(timeline, anchorForRow(timeline, row))).toBe(row)
    }
  })
})

describe('layout', () => {
  const rows = Int32Array.of(0, 1, 2, 3)
  const times = Float64Array.of(0, 1, 301, 302)

  test('idle time becomes a break, or is drawn to scale', () => {
    const even = new RowLayout(rows, times, 'even', ROW_HEIGHT)
    expect([0, 1, 2, 3].map((i) => even.breakBefore(i))).toEqual([0, 0, 300, 0])
    const scaled = new RowLayout(rows, times, 'time', ROW_HEIGHT)
    expect(scaled.breakBefore(2)).toBe(0)
    const longGapHeight = scaled.top(2) - scaled.top(1)
    const shortGapLayout = new RowLayout(
      rows,
      Float64Array.of(0, 1, 101, 102),
      'time',
      ROW_HEIGHT,
    )
    expect(longGapHeight).toBeCloseTo(
      3 * (shortGapLayout.top(2) - shortGapLayout.top(1)),
    )
    expect(longGapHeight).toBeGreaterThan(20 * ROW_HEIGHT)
  })

  test('every row is found at its own y coordinate', () => {
    const layout = new RowLayout(rows, times, 'even', ROW_HEIGHT)
    for (const position of rows.keys()) {
      expect(layout.positionAt(layout.top(position))).toBe(position)
    }
    expect(layout.positionOf(2)).toBe(2)
  })

  test('ten million rows scroll to the end within the browser’s height limit', () => {
    const many = new Int32Array(10_000_000).map((_, row) => row)
    const layout = new RowLayout(many, new Float64Array(many.length), 'even', ROW_HEIGHT)
    const viewport = 800
    const end = layout.fromScroll(layout.scrollHeight - viewport, viewport)
    expect(layout.scrollHeight).toBeLessThan(17_000_000)
    expect(end + viewport).toBeCloseTo(layout.height)
    expect(layout.toScroll(end, viewport)).toBeCloseTo(layout.scrollHeight - viewport)
  })

  test('the overview axis compresses idle time and is invertible', () => {
    const scale = new TimeScale(Float64Array.of(0, 10, 5000, 5010), true)
    expect(scale.breaks).toMatchObject([{ ms: 4990 }])
    expect(scale.place(10)).toBeGreaterThan(0.25)
    for (const time of [0, 5, 10, 5000, 5010]) {
      expect(scale.time(scale.place(time))).toBeCloseTo(time)
    }
    expect(new TimeScale(Float64Array.of(0, 10, 5000), false).breaks).toEqual([])
  })
})

describe('client events', () => {
  const invocation = {
    event: 'invoke',
    f: 'put',
    key: 'x',
    value: '1',
    msg: 'asks: put x',
  }
  const returnEvent = { event: 'return', f: 'put', key: 'x', msg: 'put x: done' }

  test('go in a separate lane for each client', async () => {
    const invocations = [101, 100].map((client) => ({ ...invocation, client }))
    const timeline = await timelineOf(start, ...invocations)
    const lanes = [...timeline.lane].slice(1).map((lane) => timeline.header.lanes[lane])
    expect(lanes).toEqual([
      { kind: 'client', id: 101, label: '101' },
      { kind: 'client', id: 100, label: '100' },
    ])
    expect(timeline.laneOfNode(100)).toBeLessThan(timeline.laneOfNode(101))
    expect(rowText(timeline, 1)).toEqual(['put x', '"1"', 'asks: put x'])
  })

  test('all share one lane beyond five clients, and keep their IDs', async () => {
    const invocations = Array.from({ length: 6 }, (_, i) => ({
      ...invocation,
      client: 100 + i,
    }))
    const timeline = await timelineOf(start, ...invocations)
    const lanes = timeline.header.lanes.filter(({ kind }) => kind === 'client')
    expect(lanes.map(({ id }) => id)).toEqual([-1])
    expect([1, 6].map((row) => timeline.clientAt(row))).toEqual([100, 105])
    expect(timeline.laneOfNode(100)).toBe(timeline.lane[6])
    expect(timeline.operationsAt(timeline.laneOfNode(105), 6)).toHaveLength(6)
  })

  test('form an operation from invocation to return', async () => {
    const done = { ...returnEvent, outcome: 'done', answer: { version: 3 } }
    const timeline = await timelineOf(
      start,
      { ...invocation, client: 100 },
      { ...invocation, client: 101 },
      note('meanwhile'),
      { ...done, client: 100 },
      note('then'),
    )
    const [first, second] = [timeline.laneOfNode(100), timeline.laneOfNode(101)]
    const outcomes = (lane: number) =>
      [1, 2, 3, 4, 5].map((row) => timeline.operationsAt(lane, row)[0]?.outcome ?? null)
    expect(outcomes(first)).toEqual(['done', 'done', 'done', 'done', null])
    // An operation that never returns has an unknown outcome.
    expect(outcomes(second)).toEqual([null, ...Array(4).fill('unknown')])
    expect(rowText(timeline, 4)[1]).toBe('at version 3')
  })

  function note(msg: string) {
    return { event: 'note', msg }
  }
})

test('the URL hash round-trips the whole view, and invalid values are ignored', () => {
  const view = {
    selected: 4,
    top: 2,
    pinned: [1, 7],
    spacing: 'time' as const,
    look: 'lanes' as const,
    filters: {
      text: 'a&b=ü #1',
      onlyFound: true,
      hideHeartbeats: true,
      hideTeardown: false,
      foldLosses: false,
      servers: [0, 2],
      methods: ['RequestVote'],
      events: ['note'],
    },
  }
  expect(readHash(writeHash(view), 10, NO_FILTERS)).toEqual(view)
  expect(readHash('#e=99&top=x&look=x&pin=0,,a&hs=q&hb=', 10, NO_FILTERS)).toMatchObject(
    {
      selected: null,
      top: null,
      look: null,
      pinned: [],
      filters: { servers: [] },
    },
  )
})

test('control characters are replaced by visible symbols', () => {
  expect(escapeControlChars('a\0b\u2028c\td\u001b[1m')).toBe('a␀b␤c\td␛[1m')
})

test('file names are short, ASCII and never empty', () => {
  expect(slugify('../../tmp/x')).toBe('tmp-x')
  expect(slugify('Élection: « même »')).toBe('election-meme')
  expect(slugify('..')).toBe('test')
  expect(slugify('x'.repeat(300)).length).toBeLessThan(120)
})
