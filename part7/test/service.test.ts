/** Which response each client gets, and when. One service runs in virtual time. */
import { wording } from 'tools/harness'
import { VirtualClock } from 'tools/simulator'
import { expect, test } from 'vitest'
import type { Read } from '../src/kv.ts'
import type { Report } from '../src/raft.ts'
import {
  type Answer,
  type Consistency,
  KeyValueService,
  type Limits,
} from '../src/service.ts'
import { type Request, toCommand } from '../src/sessions.ts'
import { SingleServer } from './support/single-server.ts'

const PUT: Request = { op: 'put', key: 'x', value: '1' }
const GET: Read = { op: 'get', key: 'x' }

/** A fake leader. The test decides what happens to each entry in its log. */
class ScriptedLeader {
  readonly clock = new VirtualClock()
  readonly submitted: string[] = []
  readonly service: KeyValueService
  readonly answers: Answer[] = []
  /** Pending ReadIndex callbacks, which the test answers on the leader's behalf. */
  readonly confirm: ((index: number) => void)[] = []
  role: Report['role'] = 'Leader'
  term = 3
  leaderId: number | null = 0

  constructor(limits?: Partial<Limits>) {
    this.service = new KeyValueService({
      clock: this.clock,
      consensus: () => this,
      ...(limits && { limits: { entries: 100, length: 1_000, reads: 100, ...limits } }),
    })
  }

  submit(command: string): number | null {
    return this.role === 'Leader' ? this.submitted.push(command) : null
  }

  readIndex(onIndex: (index: number) => void): void {
    this.confirm.push(onIndex)
  }

  report(): Report {
    const { role, term, leaderId } = this
    const indexes = {
      commitIndex: 0,
      lastApplied: 0,
      firstLogIndex: 1,
      lastLogIndex: 0,
      snapshotIndex: 0,
    }
    return { id: 0, term, role, isLeader: role === 'Leader', leaderId, ...indexes }
  }

  ask(request: Request): () => void {
    return this.service.request(request, (answer) => this.answers.push(answer))
  }

  read(consistency: Consistency = 'linearizable', operation = GET): () => void {
    return this.service.read(operation, consistency, (answer) => {
      this.answers.push(answer)
    })
  }

  becomes(role: Report['role'], term: number, leaderId: number | null = null): void {
    Object.assign(this, { role, term, leaderId })
    this.service.onChange(this.report())
  }

  apply(index: number, term: number, request: Request | null): void {
    const command = request && toCommand({ ...request, elapsed: 0 })
    this.service.apply({ index, term, command })
  }
}

// Not as in part4: the leader's no-op entry comes first.
test('a client is answered when its command is applied, and not before', () => {
  const { service, consensus, clock } = new SingleServer().elect()
  const answers: Answer[] = []
  service.request(PUT, (answer) => answers.push(answer))
  expect(consensus.report()).toMatchObject({ lastLogIndex: 2, lastApplied: 1 })
  expect(answers).toEqual([])
  clock.advance(10)
  const result = { kind: 'changed', version: 2, previous: null }
  expect(answers).toEqual([{ outcome: 'done', result }])
})

test('an answered request leaves no timer behind', () => {
  const leader = new ScriptedLeader()
  leader.ask(PUT)
  leader.apply(1, 3, PUT)
  expect(leader.clock.step(Number.POSITIVE_INFINITY)).toBe(false)
})

test('a read bypasses the log and sees all earlier writes', () => {
  const { service, consensus, clock, storage } = new SingleServer().elect()
  service.request(PUT, () => {})
  clock.advance(10)
  const { syncs } = storage
  const answers: Answer[] = []
  service.read(GET, 'linearizable', (answer) => answers.push(answer))
  clock.advance(10)
  const result = { kind: 'found', value: '1', version: 2 }
  expect(answers).toEqual([{ outcome: 'done', result }])
  expect(consensus.report().lastLogIndex).toBe(2)
  expect(storage.syncs).toBe(syncs)
})

test('a read waits for its read index, and for that index to be applied', () => {
  const leader = new ScriptedLeader()
  leader.read()
  leader.apply(1, 3, PUT)
  expect(leader.answers).toEqual([])
  leader.confirm[0]?.(2)
  expect(leader.answers).toEqual([])
  leader.apply(2, 3, { op: 'put', key: 'x', value: '2' })
  const result = { kind: 'found', value: '2', version: 2 }
  expect(leader.answers).toEqual([{ outcome: 'done', result }])
  // The ReadIndex reply may be duplicated.
  leader.confirm[0]?.(2)
  leader.confirm[0]?.(3)
  leader.apply(3, 3, null)
  expect(leader.answers).toHaveLength(1)
  expect(leader.clock.step(Number.POSITIVE_INFINITY)).toBe(false)
})

test('a follower serves a read once the leader has sent the read index', () => {
  const follower = new ScriptedLeader()
  follower.becomes('Follower', 3, 1)
  follower.apply(1, 3, PUT)
  follower.read()
  follower.read('follower')
  follower.confirm[0]?.(1)
  expect(follower.answers).toEqual([
    {
      outcome: 'not done',
      reason: expect.stringMatching(wording('this server is not the leader')),
      leaderId: 1,
    },
    { outcome: 'done', result: { kind: 'found', value: '1', version: 1 } },
  ])
  follower.becomes('Follower', 4, null)
  follower.read('follower')
  expect(follower.answers[2]).toMatchObject({ outcome: 'not done', leaderId: null })
})

test('an unconfirmed read is not done when leadership changes', () => {
  const leader = new ScriptedLeader()
  leader.read()
  leader.read()
  leader.confirm[1]?.(1)
  leader.becomes('Follower', 4, 1)
  const notDone = {
    outcome: 'not done',
    reason: expect.stringMatching(wording('leadership has changed')),
    leaderId: null,
  }
  expect(leader.answers).toEqual([notDone])
  // A late confirmation is ignored, but one that arrived in time still counts.
  leader.confirm[0]?.(1)
  leader.apply(1, 4, PUT)
  expect(leader.answers.slice(1)).toMatchObject([{ outcome: 'done' }])
})

test('an unconfirmed read is not done at the deadline', () => {
  const leader = new ScriptedLeader()
  leader.read()
  leader.clock.advance(5_000)
  const reason = expect.stringMatching(wording('no leader confirmed it within 5000 ms'))
  expect(leader.answers).toEqual([{ outcome: 'not done', reason, leaderId: null }])
  expect(leader.service.gauge()).toMatchObject({ clients: 0, reads: 0 })
})

test('pending reads are limited, and a client that disconnects frees its slot', () => {
  const leader = new ScriptedLeader({ reads: 1 })
  const hangUp = leader.read()
  leader.read()
  const reason = expect.stringMatching(wording('too many reads are waiting'))
  expect(leader.answers).toEqual([{ outcome: 'not done', reason, leaderId: null }])
  hangUp()
  expect(leader.service.gauge()).toMatchObject({ clients: 0, reads: 0 })
  leader.confirm[0]?.(0)
  expect(leader.answers).toHaveLength(1)
})

test('session time adds up each leader’s time since its election', () => {
  const leader = new ScriptedLeader()
  leader.clock.advance(100)
  leader.becomes('Leader', 4)
  leader.clock.advance(2_500)
  leader.ask(PUT)
  expect(JSON.parse(leader.submitted[0] as string)).toEqual({ ...PUT, elapsed: 2_500 })
})

test('a leader timestamps its first entry, and then one every 100 ms', () => {
  const leader = new ScriptedLeader()
  for (const term of [4, 5]) {
    leader.becomes('Leader', term)
    for (const ms of [99, 1, 250]) {
      leader.ask(PUT)
      leader.clock.advance(ms)
    }
    leader.ask(PUT)
  }
  const times = leader.submitted.map((command) => JSON.parse(command as string).elapsed)
  expect(times).toEqual([0, undefined, 100, 350, 0, undefined, 100, 350])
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

// Not as in part4: reads are handled separately.
test('a deposed leader reports its pending writes as unknown', () => {
  const leader = new ScriptedLeader()
  leader.ask(PUT)
  leader.ask(PUT)
  leader.becomes('Follower', 4)
  const reason = expect.stringMatching(wording('this server is no longer the leader'))
  expect(leader.answers).toEqual([
    { outcome: 'unknown', reason },
    { outcome: 'unknown', reason },
  ])
  // The entry commits anyway (Figure 8), and no client gets a second response.
  leader.apply(1, 3, PUT)
  expect(leader.answers).toHaveLength(2)
  expect(leader.service.readStale(GET).result).toMatchObject({ value: '1' })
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

// Not as in part4: a stale read also returns lastApplied.
test('a write is not reported done when another term’s entry takes its index', () => {
  const leader = new ScriptedLeader()
  leader.ask(PUT)
  leader.apply(1, 4, { op: 'put', key: 'x', value: 'of another' })
  const reason = expect.stringMatching(wording('another entry was applied at its index'))
  // "Not done" is certain here, but "unknown" is never wrong.
  const outcome = expect.stringMatching(/^(not done|unknown)$/)
  expect(leader.answers).toMatchObject([{ outcome, reason }])
  expect(leader.service.readStale(GET).result).toMatchObject({ value: 'of another' })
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

// Not as in part4: there is more state that could leak.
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
  expect(leader.service.gauge()).toMatchObject({ clients: 0, entries: 0, keys: 1 })
  // Later clients are unaffected.
  hangUp()
  leader.ask(PUT)
  expect(leader.service.gauge().clients).toBe(1)
  leader.apply(2, 3, PUT)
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

// Not as in part4: entries carry timestamps.
test('the total length of unapplied entries is limited', () => {
  const { length } = toCommand({ ...PUT, elapsed: 0 })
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

// Not as in part4: reads have their own method.
test('an invalid operation is rejected before it reaches the log', () => {
  const leader = new ScriptedLeader()
  const put: Request = { op: 'put', key: '', value: '' }
  expect(() => leader.ask(put)).toThrow(wording('a key must not be empty'))
  const get: Read = { op: 'get', key: '' }
  expect(() => leader.read('linearizable', get)).toThrow(
    wording('a key must not be empty'),
  )
  expect(() => leader.service.readStale({ op: 'get', key: '' })).toThrow(
    wording('empty'),
  )
  expect(leader.submitted).toEqual([])
})

// Not as in part4: the result includes lastApplied.
test('a stale read needs no leader and returns this server’s applied state', () => {
  const follower = new ScriptedLeader()
  follower.becomes('Follower', 4)
  expect(follower.service.readStale(GET)).toEqual({
    result: { kind: 'absent' },
    lastApplied: 0,
  })
  follower.apply(1, 3, PUT)
  expect(follower.service.readStale(GET)).toMatchObject({
    result: { value: '1' },
    lastApplied: 1,
  })
  expect(follower.service.readStale({ op: 'list', prefix: '' }).result).toEqual({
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

test('a pending read is served when a snapshot covers its read index', () => {
  const leader = new ScriptedLeader()
  leader.apply(1, 3, PUT)
  leader.apply(2, 3, { op: 'put', key: 'x', value: '2' })
  const follower = new ScriptedLeader()
  follower.becomes('Follower', 3, 1)
  for (const index of [1, 2, 3]) {
    follower.read('follower')
    follower.confirm[index - 1]?.(index)
  }
  const state = follower.service.restore()
  for (const piece of snapshotChunks(leader)) state.add(piece)
  expect(follower.answers).toEqual([])
  state.end(2)
  const found = { outcome: 'done', result: { kind: 'found', value: '2', version: 2 } }
  expect(follower.answers).toEqual([found, found])
  expect(follower.service.readStale(GET).lastApplied).toBe(2)
  follower.apply(3, 3, null)
  expect(follower.answers).toEqual([found, found, found])
  expect(follower.service.gauge()).toMatchObject({ clients: 0, reads: 0 })
})

test('a partially restored snapshot is not visible', () => {
  const leader = new ScriptedLeader()
  leader.apply(1, 3, PUT)
  leader.apply(2, 3, { op: 'put', key: 'x', value: '2' })
  const follower = new ScriptedLeader()
  follower.apply(1, 3, PUT)
  const state = follower.service.restore()
  for (const piece of snapshotChunks(leader)) state.add(piece)
  const before = { result: { value: '1', version: 1 }, lastApplied: 1 }
  expect(follower.service.readStale(GET)).toMatchObject(before)
  state.end(2)
  const after = { result: { value: '2', version: 2 }, lastApplied: 2 }
  expect(follower.service.readStale(GET)).toMatchObject(after)
  expect(follower.service.digest()).toBe(leader.service.digest())
})

test('a server that restarts from a snapshot recovers its state', async () => {
  const single = new SingleServer().elect()
  single.service.request(PUT, () => {})
  single.clock.advance(10)
  const taken = single.takeSnapshot()
  single.clock.advance(10)
  expect(await taken).toBe(2)
  const { storage } = single
  const restarted = new SingleServer({}, storage)
  // This is before it hears from any other server.
  const found = { result: { value: '1' }, lastApplied: 2 }
  expect(restarted.service.readStale(GET)).toMatchObject(found)
  expect(restarted.consensus.report()).toMatchObject({ commitIndex: 2, lastApplied: 2 })
})

function snapshotChunks({ service }: ScriptedLeader): string[] {
  const pieces: string[] = []
  const snapshot = service.snapshot()
  for (let next = snapshot.next(); !next.done; next = snapshot.next()) {
    pieces.push(next.value)
  }
  return pieces
}
