/** Which response each client gets, and when. One service runs in virtual time. */
import { wording } from 'tools/harness'
import { VirtualClock } from 'tools/simulator'
import { expect, test } from 'vitest'
import { type Operation, toCommand } from '../src/kv.ts'
import type { Report } from '../src/raft.ts'
import { type Answer, KeyValueService, type Limits } from '../src/service.ts'
import { SingleServer } from './support/single-server.ts'

const PUT: Operation = { op: 'put', key: 'x', value: '1' }
const GET: Operation = { op: 'get', key: 'x' }

/** A fake leader. The test decides what happens to each entry in its log. */
class ScriptedLeader {
  readonly clock = new VirtualClock()
  readonly submitted: string[] = []
  readonly service: KeyValueService
  readonly answers: Answer[] = []
  role: Report['role'] = 'Leader'
  term = 3
  leaderId: number | null = 0
  private lastApplied = 0

  constructor(limits?: Limits) {
    this.service = new KeyValueService({
      clock: this.clock,
      consensus: () => this,
      ...(limits && { limits }),
    })
  }

  submit(command: string): number | null {
    return this.role === 'Leader' ? this.submitted.push(command) : null
  }

  report(): Report {
    const { role, term, leaderId, lastApplied } = this
    const lastLogIndex = Math.max(this.submitted.length, lastApplied)
    const indexes = { commitIndex: lastApplied, lastApplied, lastLogIndex }
    return { id: 0, term, role, isLeader: role === 'Leader', leaderId, ...indexes }
  }

  ask(operation: Operation): () => void {
    return this.service.request(operation, (answer) => this.answers.push(answer))
  }

  becomes(role: Report['role'], term: number, leaderId: number | null = null): void {
    Object.assign(this, { role, term, leaderId })
    this.service.onChange(this.report())
  }

  apply(index: number, term: number, operation: Operation): void {
    this.service.apply({ index, term, command: toCommand(operation) })
    this.lastApplied = index
  }
}

test('a client is answered when its command is applied, and not before', () => {
  const { service, consensus, clock } = new SingleServer().elect()
  const answers: Answer[] = []
  service.request(PUT, (answer) => answers.push(answer))
  expect(consensus.report()).toMatchObject({ lastLogIndex: 1, lastApplied: 0 })
  expect(answers).toEqual([])
  clock.advance(10)
  const result = { kind: 'changed', version: 1, previous: null }
  expect(answers).toEqual([{ outcome: 'done', result }])
})

test('an answered request leaves no timer behind', () => {
  const leader = new ScriptedLeader()
  leader.ask(PUT)
  leader.apply(1, 3, PUT)
  expect(leader.clock.step(Number.POSITIVE_INFINITY)).toBe(false)
})

test('a read goes through the log and sees all earlier writes', () => {
  const { service, consensus, clock } = new SingleServer().elect()
  const answers: Answer[] = []
  service.request(PUT, () => {})
  service.request(GET, (answer) => answers.push(answer))
  clock.advance(10)
  expect(consensus.report().lastApplied).toBe(2)
  const result = { kind: 'found', value: '1', version: 1 }
  expect(answers).toEqual([{ outcome: 'done', result }])
})

test('a follower rejects a request and names the leader', () => {
  const leader = new ScriptedLeader()
  leader.becomes('Follower', 4, 2)
  leader.ask(PUT)
  const reason = expect.stringMatching(wording('this server is not the leader'))
  expect(leader.answers).toEqual([{ outcome: 'not done', reason, leaderId: 2 }])
  leader.becomes('Candidate', 5)
  leader.ask(PUT)
  expect(leader.answers[1]).toEqual({ outcome: 'not done', reason, leaderId: null })
  expect(leader.submitted).toEqual([])
})

test('a deposed leader reports its pending writes as unknown', () => {
  const leader = new ScriptedLeader()
  leader.ask(PUT)
  leader.ask(GET)
  leader.becomes('Follower', 4)
  const reason = expect.stringMatching(wording('this server is no longer the leader'))
  expect(leader.answers).toEqual([
    { outcome: 'unknown', reason },
    { outcome: 'unknown', reason },
  ])
  // The entry commits anyway (Figure 8), and no client gets a second response.
  leader.apply(1, 3, PUT)
  expect(leader.answers).toHaveLength(2)
  expect(leader.service.readStale({ op: 'get', key: 'x' })).toMatchObject({ value: '1' })
})

test('a server that stops answers all waiting clients', () => {
  const { service, consensus } = new SingleServer().elect()
  const answers: Answer[] = []
  for (let i = 0; i < 100; i += 1) service.request(PUT, (a) => answers.push(a))
  consensus.stop()
  expect(answers).toHaveLength(100)
  const unknown = {
    outcome: 'unknown',
    reason: expect.stringMatching(wording('this server is shutting down')),
  }
  for (const answer of answers) expect(answer).toEqual(unknown)
  expect(service.gauge()).toMatchObject({ clients: 0, entries: 0 })
  // It also rejects new requests.
  service.request(PUT, (a) => answers.push(a))
  expect(answers[100]).toMatchObject({ outcome: 'not done', leaderId: null })
})

test('a write is not reported done when another term’s entry takes its index', () => {
  const leader = new ScriptedLeader()
  leader.ask(PUT)
  leader.apply(1, 4, { op: 'put', key: 'x', value: 'of another' })
  const reason = expect.stringMatching(wording('another entry was applied at its index'))
  // "Not done" is certain here, but "unknown" is never wrong.
  const outcome = expect.stringMatching(/^(not done|unknown)$/)
  expect(leader.answers).toMatchObject([{ outcome, reason }])
  expect(leader.service.readStale({ op: 'get', key: 'x' })).toMatchObject({
    value: 'of another',
  })
})

test('an entry that takes the index after the leader is deposed answers no client', () => {
  const leader = new ScriptedLeader()
  leader.ask(PUT)
  leader.becomes('Follower', 4)
  leader.becomes('Leader', 5)
  leader.submitted.length = 0
  leader.ask({ op: 'put', key: 'x', value: '2' })
  leader.apply(1, 5, { op: 'put', key: 'x', value: '2' })
  expect(leader.answers.map(({ outcome }) => outcome)).toEqual(['unknown', 'done'])
})

test('the outcome is unknown at the deadline, and a late commit sends no second response', () => {
  const leader = new ScriptedLeader()
  leader.ask(PUT)
  leader.clock.advance(4_999)
  expect(leader.answers).toEqual([])
  leader.clock.advance(1)
  const reason = expect.stringMatching(wording('it was not committed within 5000 ms'))
  expect(leader.answers).toEqual([{ outcome: 'unknown', reason }])
  leader.apply(1, 3, PUT)
  expect(leader.answers).toHaveLength(1)
  expect(leader.service.gauge()).toMatchObject({ clients: 0, entries: 0, keys: 1 })
})

test('a client that disconnects leaks nothing', () => {
  const leader = new ScriptedLeader()
  const hangUp = leader.ask(PUT)
  expect(leader.service.gauge()).toMatchObject({ clients: 1, entries: 1 })
  hangUp()
  expect(leader.service.gauge().clients).toBe(0)
  // Its command stays in the log, because a proposal cannot be withdrawn.
  leader.apply(1, 3, PUT)
  leader.clock.advance(10_000)
  expect(leader.answers).toEqual([])
  expect(leader.service.gauge()).toEqual({ clients: 0, entries: 0, keys: 1 })
  // Later clients are unaffected.
  hangUp()
  leader.ask(GET)
  expect(leader.service.gauge().clients).toBe(1)
  leader.apply(2, 3, GET)
  expect(leader.answers).toMatchObject([{ outcome: 'done' }])
})

test('the number of unapplied entries is limited, even if their clients have left', () => {
  const leader = new ScriptedLeader({ entries: 3, length: 1_000 })
  const hangUps = [leader.ask(PUT), leader.ask(PUT), leader.ask(PUT)]
  for (const hangUp of hangUps) hangUp()
  leader.ask(PUT)
  const reason = expect.stringMatching(wording('too many operations are waiting'))
  expect(leader.answers).toEqual([{ outcome: 'not done', reason, leaderId: null }])
  expect(leader.submitted).toHaveLength(3)
  leader.apply(1, 3, PUT)
  leader.ask(PUT)
  expect(leader.submitted).toHaveLength(4)
})

test('the total length of unapplied entries is limited', () => {
  const { length } = toCommand(PUT)
  const leader = new ScriptedLeader({ entries: 100, length: 2 * length })
  leader.ask(PUT)
  leader.ask(PUT)
  leader.ask(PUT)
  expect(leader.answers).toMatchObject([{ outcome: 'not done' }])
  leader.apply(1, 3, PUT)
  leader.ask(PUT)
  expect(leader.submitted).toHaveLength(3)
  // The count resets in a new term.
  leader.becomes('Follower', 4)
  leader.becomes('Leader', 5)
  leader.submitted.length = 0
  leader.ask(PUT)
  leader.ask(PUT)
  expect(leader.submitted).toHaveLength(2)
})

test('a full server that is not the leader still redirects', () => {
  const leader = new ScriptedLeader({ entries: 0, length: 0 })
  leader.becomes('Follower', 4, 1)
  leader.ask(PUT)
  expect(leader.answers).toMatchObject([{ outcome: 'not done', leaderId: 1 }])
})

test('an invalid operation is rejected before it reaches the log', () => {
  const leader = new ScriptedLeader()
  expect(() => leader.ask({ op: 'get', key: '' })).toThrow(
    wording('a key must not be empty'),
  )
  expect(() => leader.service.readStale({ op: 'get', key: '' })).toThrow(
    wording('empty'),
  )
  expect(leader.submitted).toEqual([])
})

test('a stale read needs no leader and returns this server’s applied state', () => {
  const follower = new ScriptedLeader()
  follower.becomes('Follower', 4)
  expect(follower.service.readStale({ op: 'get', key: 'x' })).toEqual({ kind: 'absent' })
  follower.apply(1, 3, PUT)
  follower.apply(2, 3, GET)
  expect(follower.service.readStale({ op: 'get', key: 'x' })).toMatchObject({
    value: '1',
  })
  expect(follower.service.readStale({ op: 'list', prefix: '' })).toEqual({
    kind: 'listed',
    pairs: [{ key: 'x', value: '1', version: 1 }],
  })
})

test('commands submitted in one tick share one fsync', () => {
  const { service, storage, clock } = new SingleServer().elect()
  const before = storage.syncs
  const answers: Answer[] = []
  for (let i = 0; i < 50; i += 1) service.request(PUT, (a) => answers.push(a))
  clock.advance(1)
  expect(answers).toHaveLength(50)
  expect(storage.syncs - before).toBe(1)
})
