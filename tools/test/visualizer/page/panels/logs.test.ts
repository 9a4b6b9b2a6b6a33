// @module-tag slow
/** What the Logs panel shows in cases that correct servers never or rarely produce. */
import { expect, test } from 'vitest'
import { randomStreams } from '../../../../src/sim/simulator/random.ts'
import { leader, timelineOf } from '../../logs.ts'
import { readPanel } from './logs-panel.ts'

const START = { event: 'test-start', servers: 3 }
const fault = (kind: string, fields: object) => ({
  event: 'fault',
  fault: { kind, ...fields },
})

/** A server appends entries of term 2. @param changes other fields, by index. */
function append(server: number, from: number, to: number, changes: object = {}) {
  const entries = Array.from({ length: to - from + 1 }, (_, i) => from + i).map(
    (index) => ({ index, term: 2, command: `c${index}`, ...Object(changes)[index] }),
  )
  return { event: 'append', server, entries }
}

const endsAt = (server: number, lastLogIndex: number, lastLogTerm = 2) => ({
  event: 'vote',
  server,
  state: { lastLogIndex, lastLogTerm },
})

async function panelOf(...lines: object[]) {
  return readPanel(await timelineOf(START, ...lines))
}

async function marksOf(...lines: object[]): Promise<number[][]> {
  return (await panelOf(...lines)).map(({ boxes }) =>
    boxes.filter(({ isMarked }) => isMarked).map(({ index }) => index),
  )
}

test.each([
  ['command', { command: 'other' }],
  ['term', { term: 1 }],
  ['configuration', { command: null, configuration: { members: [{ id: 0 }] } }],
])('an entry with another %s is marked, as are those after it', async (_, change) => {
  for (const [leaderFrom, from] of [
    [1, 1],
    [1, 3],
    [3, 1],
    [2, 3],
  ] as const) {
    const logs = [append(0, leaderFrom, 5), append(1, from, 5, { 3: change })]
    for (const lines of [logs, logs.toReversed()]) {
      const marks = await marksOf(leader(0, 2), ...lines, append(2, 2, 5))
      expect(marks, `from ${leaderFrom} and ${from}`).toEqual([[], [3, 4, 5], []])
    }
  }
})

test('an entry is unknown until any server logs it', async () => {
  const commandsOf = async (...lines: object[]) =>
    (await panelOf(...lines))[0]?.boxes.map(({ command }) => command)
  const lines = [leader(0, 2), endsAt(0, 3), append(1, 1, 1)]
  expect(await commandsOf(...lines)).toEqual(['not logged'])
  expect(await marksOf(...lines)).toEqual([[], [], []])
  expect(await commandsOf(...lines, append(1, 2, 3))).toEqual(['c1', 'c2', 'c3'])
})

test('a membership change is the same entry without the members before it', async () => {
  const members = (...ids: number[]) => ({
    command: null,
    configuration: { members: ids.map((id) => ({ id })) },
  })
  const changes = { 1: members(0, 1), 2: members(0, 1, 2) }
  const logs = [append(0, 2, 3, changes), append(1, 1, 3, changes)]
  for (const lines of [logs, logs.toReversed()])
    expect(await marksOf(leader(0, 2), ...lines)).toEqual([[], [], []])
})

test('a commit from before the log began outranks a stale leader', async () => {
  const committed = (server: number) => ({
    ...append(server, 1, 2),
    event: 'note',
    state: { commitIndex: 2 },
  })
  const stale = append(0, 1, 1, { 1: { term: 1 } })
  expect(await marksOf(leader(0, 1), stale, committed(1), committed(2))).toEqual([
    [1],
    [],
    [],
  ])
})

test.each([
  ['nothing', [], []],
  ['where its log ends', [endsAt(1, 2)], [2, 2]],
  ['a new role', [{ ...endsAt(1, 2), event: 'role', role: 'Candidate' }], [2, 2]],
  ['its state, and was killed', [endsAt(1, 2), fault('crash', { peer: 1 })], [2, 2]],
])(
  'a restarted server that has logged %s has no old entries',
  async (_, lines, terms) => {
    const [, row] = await panelOf(
      leader(0, 2),
      append(0, 1, 2),
      append(1, 1, 1, { 1: { term: 1 } }),
      fault('crash', { peer: 1 }),
      // The kill is logged before it takes effect.
      endsAt(1, 1, 1),
      fault('restart', { peer: 1 }),
      { event: 'timer', server: 1, role: 'Follower' },
      ...lines,
    )
    expect(row?.boxes.map(({ term }) => term)).toEqual(terms)
    expect(row?.missing).toEqual([])
  },
)

test('entries that are out of order cannot make a log circular', async () => {
  const entries = [5, 3, 5].map((index) => ({ index, term: 1, command: '' }))
  const [row] = await panelOf({ event: 'append', server: 0, entries })
  expect(row?.boxes.map(({ index }) => index)).toEqual([3, 5])
})

test('the servers of a scripted test learn no entries from each other', async () => {
  const second = { ...append(0, 1, 2), testInstance: 2 }
  const timeline = await timelineOf({ ...START, scripted: true }, endsAt(0, 2), second)
  expect(readPanel(timeline, 1)[0]?.boxes).toMatchObject([{ command: 'not logged' }])
})

test('a server’s label names all its cut links, whatever their order', async () => {
  const ids = [0, 1, 2, 3, 10]
  const random = randomStreams(1)()
  const pick = () => ids[Math.floor(random() * ids.length)]
  const cuts = new Set<string>()
  const lines: object[] = ids.map((server) => ({ server, role: 'Follower' }))
  const expected = new Map<number, string[]>()
  while (lines.length < 200) {
    const [from, to] = [pick(), pick()]
    if (from === to) continue
    const wasCut = cuts.delete(`${from} ${to}`)
    if (!wasCut) cuts.add(`${from} ${to}`)
    const peers = ids.map((id) => ids.filter((peer) => cuts.has(`${id} ${peer}`)))
    const notes = peers.map((list) =>
      list.length ? `no link to ${list.join(', ')}` : '',
    )
    expected.set(lines.length, notes)
    lines.push(fault(wasCut ? 'mend' : 'cut', { from, to }))
  }
  const timeline = await timelineOf(...lines)
  for (const [row, notes] of expected)
    expect(readPanel(timeline, row).map(({ note }) => note)).toEqual(notes)
  expect([...expected.values()].flat()).toContainEqual(
    expect.stringMatching(/to \d, \d, [23], 10/),
  )
})

test('a server’s label names its other faults too', async () => {
  const [row] = await panelOf(
    leader(0, 1),
    fault('cut', { from: 0, to: 2 }),
    fault('slow-link', { from: 0, to: 1 }),
    fault('disconnect', { peer: 0 }),
    fault('cut', { from: 0, to: 1 }),
  )
  expect(row?.note).toBe('isolated, no link to 1, 2, slow link to 1')
})

test('a server that has left has no nextIndex, whatever the leader last logged', async () => {
  const membersAt = (server: number, ...members: number[]) => ({
    event: 'commit',
    server,
    state: { members, lastLogIndex: 1, lastLogTerm: 2 },
  })
  const progress = { nextIndex: { 1: 2, 2: 2 }, matchIndex: { 1: 1, 2: 1 } }
  const lines = [
    ...[0, 1, 2].flatMap((id) => [append(id, 1, 1), membersAt(id, 0, 1, 2)]),
    { ...leader(0, 2), state: { lastLogIndex: 1, lastLogTerm: 2, ...progress } },
  ]
  const pointers = async (...more: object[]) =>
    (await panelOf(...lines, ...more)).map(({ hasNextIndex }) => hasNextIndex)
  expect(await pointers()).toEqual([false, true, true])
  expect(await pointers(membersAt(2, 0, 1))).toEqual([false, true, false])
})
