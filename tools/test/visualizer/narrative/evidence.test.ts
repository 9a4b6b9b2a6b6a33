// @module-tag slow
/** A failing page names the events that the failure cites, and only what they show. */
import { readFileSync } from 'node:fs'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { part as part3 } from '../../../../part3/test/lab.ts'
import { part as part7 } from '../../../../part7/test/lab.ts'
import { readEvidence } from '../../../src/base/events/evidence.ts'
import { applyBug, findGalleryBug } from '../../../src/base/parts/gallery-bugs.ts'
import { testLogger } from '../../../src/base/testlog/logger.ts'
import { seeded } from '../../../src/sim/harness/index.ts'
import { evidenceOf } from '../../../src/sim/simulator/evidence.ts'
import { beginFault, endFault } from '../../../src/sim/simulator/faults/index.ts'
import { ClientHistory } from '../../../src/sim/simulator/history.ts'
import { assertLinearizable, Simulation } from '../../../src/sim/simulator/index.ts'
import type { Part, Server } from '../../../src/sim/simulator/part.ts'
import { Timeline } from '../../../src/visualizer/model/timeline.ts'
import { findConflict } from '../../../src/visualizer/narrative/conflict.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { logBug } from '../bug-logs.ts'
import { logOf, pageOf } from '../logs.ts'
import { currentLeader, realLog } from '../real-logs.ts'

async function explain(log: string | Buffer): Promise<string[]> {
  const { notes, events } = findConflict((await pageOf(log)).timeline)
  return [...notes, ...events.map(({ text }) => text)]
}

const bugLog = async (name: string) => readFileSync(await logBug(name, tempFolder()))

const append = (server: number, term: number) => ({
  event: 'append',
  server,
  entries: [{ index: 1, term, command: `from ${term}` }],
})
const vote = (from: number, term: number) => {
  const args = { voteGranted: true }
  const rpc = { id: `${from}`, method: 'RequestVote', kind: 'reply', from, to: 1, args }
  return [
    { event: 'send', server: from, term, rpc },
    { event: 'receive', server: 1, term: 4, rpc },
  ]
}
const runWith = (holders: number[], votes: object[], evidence?: object[]) =>
  logOf(
    { event: 'test-start', servers: 3 },
    ...holders.map((server) => append(server, 3)),
    { event: 'commit', server: 0, role: 'Leader', term: 3, state: { commitIndex: 1 } },
    append(1, 2),
    ...votes,
    { event: 'role', server: 1, role: 'Leader', term: 4 },
    {
      event: 'check',
      invariant: 'Leader Completeness',
      msg: 'Leader Completeness: server 1 is leader of term 4 without entry 1',
      evidence,
    },
  )
const CITED = [
  { kind: 'commit', index: 1, term: 3 },
  { kind: 'election', server: 1, term: 4 },
]

test('a commit without a majority is blamed, and the voter after it is not', async () => {
  expect(await explain(runWith([0], vote(2, 4), CITED))).toEqual([
    'Server 0 committed entry 1 (“from 3”) of term 3 as leader of term 3, when only server 0 of 3 had it',
    'Server 1 became leader of term 4 with 2 of 3 votes, from itself (its log ended with entry 1 of term 2) and server 2 (its log was empty)',
  ])
})

test('a vote for a worse log is blamed, and the commit before it is not', async () => {
  expect(await explain(runWith([0, 2], vote(2, 4), CITED))).toEqual([
    expect.stringContaining('when servers 0 and 2 of 3 had it'),
    'Server 2 voted for 1, although its own log was more up to date',
    expect.stringContaining('with 2 of 3 votes'),
  ])
})

test('a vote from an earlier term is not counted', async () => {
  expect(await explain(runWith([0], vote(2, 3), CITED.slice(1)))).toEqual([
    'Server 1 received server 2’s vote for term 3, which doesn’t count in term 4',
    expect.stringContaining('with only 1 of 3 votes'),
  ])
})

test('a message alone names no event, nor does a citation that the log lacks', async () => {
  expect(await explain(runWith([0], []))).toEqual([])
  expect(
    await explain(runWith([0], [], [{ kind: 'commit', index: 1, term: 2 }])),
  ).toEqual([])
})

test('a stale read cites the write that finished before it, and no other', () => {
  const history = new ClientHistory()
  const put = (client: number, key: string, value: string, version: number) =>
    history.invoke(client, 0, { f: 'put', key, value })('ok', 0, { version })
  put(100, 'a key', 'old', 1)
  put(100, 'a key', 'new', 2)
  put(101, 'other', 'x', 3)
  history.invoke(101, 0, { f: 'get', key: 'a key' })('ok', 0, {
    value: 'old',
    version: 1,
  })
  let failure: unknown
  try {
    assertLinearizable(history.rows)
  } catch (error) {
    failure = error
  }
  expect(evidenceOf(failure)).toEqual([
    { kind: 'operation', client: 100, nth: 1, response: 'version 2' },
    {
      kind: 'operation',
      client: 101,
      nth: 1,
      response: '"old", version 1',
      isWrong: true,
      expected: '"new"',
    },
  ])
})

test('no evidence field, however malformed, breaks the page', async () => {
  const { data } = await pageOf(runWith([0, 2], vote(2, 4)))
  const kinds =
    'election vote change append commit apply truncate snapshot denial unanswered operation timeout stall exception file constructor'
  const value = fc.oneof(
    { arbitrary: fc.integer({ min: -1, max: 4 }), weight: 20 },
    fc.jsonValue(),
  )
  const text = fc.oneof(fc.constantFrom('message', 'toString'), fc.jsonValue())
  const citation = fc.record(
    {
      kind: fc.constantFrom(...kinds.split(' ')),
      ...{
        server: value,
        term: value,
        index: value,
        client: value,
        nth: value,
        since: value,
      },
      ...{ handling: text, missing: text, steps: text, servers: fc.array(value) },
    },
    { requiredKeys: ['kind', 'index', 'term'] },
  )
  const property = fc.property(fc.array(citation), (evidence) => {
    const cited = { row: data.header.rows - 1, citations: readEvidence(evidence) }
    const timeline = new Timeline({
      ...data,
      header: { ...data.header, evidence: cited },
    })
    for (const { row, text } of findConflict(timeline).events) {
      expect(timeline.times[row]).toBeDefined()
      expect(text).not.toMatch(/undefined|NaN/)
    }
  })
  fc.assert(property, seeded(200))
})

test('a server that traces no change is drawn like one that traces them all', async () => {
  const logsOf = async (mute: (server: object) => void) => {
    const log = realLog({ test: 'quiet' }, (simulation: Simulation) => {
      for (const id of simulation.ids) mute(simulation.server(id))
      simulation.advance(400)
      const first = currentLeader(simulation)
      simulation.submit(first, 'kept')
      simulation.advance(100)
      beginFault(simulation, { kind: 'disconnect', server: first })
      simulation.submit(first, 'lost')
      simulation.advance(600)
      simulation.submit(currentLeader(simulation), 'winner')
      endFault(simulation, { kind: 'disconnect', server: first })
      simulation.advance(300)
    })
    const { timeline } = await pageOf(log)
    // Both runs send the same messages, so compare the logs at each of those.
    const sends = [...timeline.event.keys()].filter(
      (row) => timeline.eventName(row) === 'send',
    )
    const drawn = sends.map((row) => {
      const { log: head, state } = timeline.snapshot(timeline.lane[row] ?? 0, row)
      return `${timeline.logs.entries(head, 1, 9).map(({ command }) => command)} ${state.commitIndex ?? 0}`
    })
    return { drawn, isUntraced: log.includes('"untraced"') }
  }
  const traced = await logsOf(() => {})
  const muted = await logsOf((server) => Object.assign(server, { traceState: () => {} }))
  expect(traced.drawn).toEqual(expect.arrayContaining(['kept,lost 1', 'kept,winner 2']))
  expect(muted.drawn).toEqual(traced.drawn)
  expect([traced.isUntraced, muted.isUntraced]).toEqual([false, true])
})

/** Three running servers, and the lines that they log. */
function loggedSimulation<S extends Server>(part: Part<S>) {
  const lines: string[] = []
  const simulation = new Simulation({
    part,
    size: 3,
    seed: 1,
    logger: (clock) => testLogger({ write: (line) => lines.push(line) }, 't', clock),
  })
  simulation.startAll()
  return { simulation, lines }
}

/** Restarts server 0 with this volatile state, and runs until something fails. */
async function explainRestart(part: Part, state: object, hasSnapshot: boolean) {
  const { simulation, lines } = loggedSimulation(part)
  const consensus = () => Object(simulation.server(0)).consensus ?? simulation.server(0)
  const submit = (count: number) => {
    for (let n = 0; n < count; n += 1) simulation.submit(simulation.leader() ?? -1, 'x')
    simulation.advance(100)
  }
  simulation.advance(350)
  submit(3)
  if (hasSnapshot) simulation.machine(0).run(() => consensus().takeSnapshot())
  submit(1)
  simulation.crash(0)
  simulation.reboot(0)
  Object.assign(consensus(), state)
  try {
    simulation.run(0)
    simulation.advance(400)
    submit(1)
  } catch (error) {
    simulation.noteViolation(error)
  }
  const { timeline } = await pageOf(lines.join(''))
  return findConflict(timeline).events.map(
    ({ row, text }) => `${timeline.eventName(row)}: ${text}`,
  )
}

const RESTARTED = 'start: Server 0 restarted with'
const EMPTY = 'instead of 0. Its state machine was empty'
const RESTORED = 'instead of 4. Its state machine had the entries up to 4'

test.each<[object, boolean, unknown[]]>([
  [{}, false, []],
  [{}, true, []],
  [{ lastApplied: 4 }, false, [`${RESTARTED} lastApplied 4 ${EMPTY}`]],
  [{ commitIndex: 9 }, false, [`${RESTARTED} commitIndex 9 ${EMPTY}`]],
  [
    { commitIndex: 4, lastApplied: 4 },
    false,
    [
      `${RESTARTED} commitIndex 4 and lastApplied 4 ${EMPTY}`,
      expect.stringMatching(/^apply: .* entry 5 /),
    ],
  ],
  [
    { lastApplied: -1 },
    false,
    [`${RESTARTED} lastApplied -1 ${EMPTY}`, expect.stringContaining('Server 0 threw')],
  ],
  [{ lastApplied: 5 }, true, [`${RESTARTED} lastApplied 5 ${RESTORED}`]],
  [{ commitIndex: 0 }, true, [`${RESTARTED} commitIndex 0 ${RESTORED}`]],
  [
    { commitIndex: 5, lastApplied: 5 },
    true,
    [
      `${RESTARTED} commitIndex 5 and lastApplied 5 ${RESTORED}`,
      expect.stringContaining('applied entry 6'),
    ],
  ],
])('a restart with %j is cited (snapshot: %s)', async (state, hasSnapshot, clues) => {
  const part = (hasSnapshot ? part7 : part3) as Part
  expect(await explainRestart(part, state, hasSnapshot)).toEqual(clues)
})

test('an older log cites the restart, and not an apply before the crash', async () => {
  const state = { commitIndex: 1, lastApplied: 1 }
  const log = logOf(
    { event: 'test-start', servers: 1 },
    { event: 'apply', server: 0, index: 1, state },
    { event: 'fault', fault: { kind: 'crash', peer: 0 } },
    { event: 'fault', fault: { kind: 'restart', peer: 0 } },
    { event: 'start', server: 0, state: { ...state, commitIndex: 0 } },
    {
      event: 'check',
      invariant: 'Monotonic Commit',
      evidence: [{ kind: 'apply', server: 0, index: 1 }],
    },
  )
  expect(await explain(log)).toEqual([
    'Server 0 restarted with commitIndex 0 and lastApplied 1',
  ])
})

test('a server’s first start is not called a restart', async () => {
  const log = logOf(
    { event: 'test-start', servers: 1 },
    append(0, 1),
    { event: 'start', server: 0, role: 'Follower', term: 1 },
    { event: 'apply', server: 0, index: 1, state: { lastApplied: 1 } },
    {
      event: 'check',
      invariant: 'Equal States',
      evidence: [{ kind: 'apply', index: 1 }],
    },
  )
  expect(await explain(log)).toEqual([expect.stringMatching(/as a follower in term 1$/)])
})

test('a candidate that is ignored for the sake of a leader is logged', () => {
  const { simulation, lines } = loggedSimulation(part7)
  simulation.advance(600)
  const leader = simulation.server(simulation.leader() ?? -1).consensus
  const args = {
    term: 9,
    candidateId: 7,
    lastLogIndex: 9,
    lastLogTerm: 9,
    isHandover: false,
  }
  expect([leader.preVote(args), leader.requestVote(args)]).toEqual([null, null])
  expect(lines.filter((line) => line.includes('ignores candidate 7'))).toHaveLength(2)
})

test('an exception names its server, message and source line', async () => {
  const [text = ''] = await explain(await bugLog('commit-beyond-log'))
  const pattern =
    /^Server \d threw in commitUpTo \(src\/raft.ts:(\d+)\) while handling server \d’s AppendEntries[^.]*\.?$/
  const line = Number(pattern.exec(text)?.[1])
  const source = applyBug(findGalleryBug('commit-beyond-log')).split('\n')
  expect(source[line - 1], text).toContain('= this.entryAt(')
})

test.each([
  ['reply-before-sync', 'which it had stored, but not logged as persisted, before'],
  ['log-not-restored', 'which it had logged as persisted before'],
])('the page of %s says what the crash lost', async (bug, text) => {
  expect(`${await explain(await bugLog(bug))}`).toContain(text)
})

test('a storage failure shows its steps and restarts, and no cluster', async () => {
  const { timeline } = await pageOf(await bugLog('torn-tail-left'))
  const steps = Array.from(timeline.event, (_, row) => timeline.message.at(row))
  expect(steps.slice(1, -1).join('; ')).toMatch(
    /^open .*power is lost.*; restart.*; save entry.*; restart/,
  )
  expect(timeline.header.lanes).toHaveLength(1)
})

test('a stall names what repeats', async () => {
  const texts = await explain(await bugLog('next-not-moved'))
  expect(texts).toEqual([
    expect.stringMatching(/server \d never stored leader \d’s entry/),
    expect.stringMatching(
      /sent server \d the same kind of AppendEntries \d\d+ times .* rejected, for entry \d+ after \d+@t\d/,
    ),
  ])
})
