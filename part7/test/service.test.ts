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
  readonly responses: Answer[] = []
  /** Pending ReadIndex callbacks, which the test answers on the leader's behalf. */
  readonly readCallbacks: ((index: number) => void)[] = []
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
    this.readCallbacks.push(onIndex)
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

  send(request: Request): () => void {
    return this.service.request(request, (response) => this.responses.push(response))
  }

  read(consistency: Consistency = 'linearizable', operation = GET): () => void {
    return this.service.read(operation, consistency, (response) => {
      this.responses.push(response)
    })
  }

  changeRole(role: Report['role'], term: number, leaderId: number | null = null): void {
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
  const responses: Answer[] = []
  service.request(PUT, (response) => responses.push(response))
  expect(consensus.report()).toMatchObject({ lastLogIndex: 2, lastApplied: 1 })
  expect(responses).toEqual([])
  clock.advance(10)
  const result = { kind: 'changed', version: 2, previous: null }
  expect(responses).toEqual([{ outcome: 'done', result }])
})

test('an answered request leaves no timer behind', () => {
  const leader = new ScriptedLeader()
  leader.send(PUT)
  leader.apply(1, 3, PUT)
  expect(leader.clock.step(Number.POSITIVE_INFINITY)).toBe(false)
})

test('a read bypasses the log and sees all earlier writes', () => {
  const { service, consensus, clock, storage } = new SingleServer().elect()
  service.request(PUT, () => {})
  clock.advance(10)
  const { syncs } = storage
  const responses: Answer[] = []
  service.read(GET, 'linearizable', (response) => responses.push(response))
  clock.advance(10)
  const result = { kind: 'found', value: '1', version: 2 }
  expect(responses).toEqual([{ outcome: 'done', result }])
  expect(consensus.report().lastLogIndex).toBe(2)
  expect(storage.syncs).toBe(syncs)
})

test('a read waits for its read index, and for that index to be applied', () => {
  const leader = new ScriptedLeader()
  leader.read()
  leader.apply(1, 3, PUT)
  expect(leader.responses).toEqual([])
  leader.readCallbacks[0]?.(2)
  expect(leader.responses).toEqual([])
  leader.apply(2, 3, { op: 'put', key: 'x', value: '2' })
  const result = { kind: 'found', value: '2', version: 2 }
  expect(leader.responses).toEqual([{ outcome: 'done', result }])
  // The ReadIndex reply may be duplicated.
  leader.readCallbacks[0]?.(2)
  leader.readCallbacks[0]?.(3)
  leader.apply(3, 3, null)
  expect(leader.responses).toHaveLength(1)
  expect(leader.clock.step(Number.POSITIVE_INFINITY)).toBe(false)
})

test('a follower serves a read once the leader has sent the read index', () => {
  const follower = new ScriptedLeader()
  follower.changeRole('Follower', 3, 1)
  follower.apply(1, 3, PUT)
  follower.read()
  follower.read('follower')
  follower.readCallbacks[0]?.(1)
  expect(follower.responses).toEqual([
    {
      outcome: 'not done',
      reason: expect.stringMatching(wording('this server is not the leader')),
      leaderId: 1,
    },
    { outcome: 'done', result: { kind: 'found', value: '1', version: 1 } },
  ])
  follower.changeRole('Follower', 4, null)
  follower.read('follower')
  expect(follower.responses[2]).toMatchObject({ outcome: 'not done', leaderId: null })
})

test('an unconfirmed read is not done when leadership changes', () => {
  const leader = new ScriptedLeader()
  leader.read()
  leader.read()
  leader.readCallbacks[1]?.(1)
  leader.changeRole('Follower', 4, 1)
  const notDone = {
    outcome: 'not done',
    reason: expect.stringMatching(wording('leadership has changed')),
    leaderId: null,
  }
  expect(leader.responses).toEqual([notDone])
  // A late confirmation is ignored, but one that arrived in time still counts.
  leader.readCallbacks[0]?.(1)
  leader.apply(1, 4, PUT)
  expect(leader.responses.slice(1)).toMatchObject([{ outcome: 'done' }])
})

test('an unconfirmed read is not done at the deadline', () => {
  const leader = new ScriptedLeader()
  leader.read()
  leader.clock.advance(5_000)
  const reason = expect.stringMatching(wording('no leader confirmed it within 5000 ms'))
  expect(leader.responses).toEqual([{ outcome: 'not done', reason, leaderId: null }])
  expect(leader.service.gauge()).toMatchObject({ clients: 0, reads: 0 })
})

test('pending reads are limited, and a client that disconnects frees its slot', () => {
  const leader = new ScriptedLeader({ reads: 1 })
  const disconnect = leader.read()
  leader.read()
  const reason = expect.stringMatching(wording('too many reads are waiting'))
  expect(leader.responses).toEqual([{ outcome: 'not done', reason, leaderId: null }])
  disconnect()
  expect(leader.service.gauge()).toMatchObject({ clients: 0, reads: 0 })
  leader.readCallbacks[0]?.(0)
  expect(leader.responses).toHaveLength(1)
})

test('session time adds up each leader’s time since its election', () => {
  const leader = new ScriptedLeader()
  leader.clock.advance(100)
  leader.changeRole('Leader', 4)
  leader.clock.advance(2_500)
  leader.send(PUT)
  expect(JSON.parse(leader.submitted[0] as string)).toEqual({ ...PUT, elapsed: 2_500 })
})

test('a leader timestamps its first entry, and then one every 100 ms', () => {
  const leader = new ScriptedLeader()
  for (const term of [4, 5]) {
    leader.changeRole('Leader', term)
    for (const ms of [99, 1, 250]) {
      leader.send(PUT)
      leader.clock.advance(ms)
    }
    leader.send(PUT)
  }
  const times = leader.submitted.map((command) => JSON.parse(command as string).elapsed)
  expect(times).toEqual([0, undefined, 100, 350, 0, undefined, 100, 350])
})

test('a follower rejects a request and names the leader', () => {
  const leader = new ScriptedLeader()
  leader.changeRole('Follower', 4, 2)
  leader.send(PUT)
  const reason = expect.stringMatching(wording('this server is not the leader'))
  expect(leader.responses).toEqual([{ outcome: 'not done', reason, leaderId: 2 }])
  leader.changeRole('Candidate', 5)
  leader.send(PUT)
  expect(leader.responses[1]).toEqual({ outcome: 'not done', reason, leaderId: null })
  expect(leader.submitted).toEqual([])
})

// Not as in part4: reads are handled separately.
test('a deposed leader reports its pending writes as unknown', () => {
  const leader = new ScriptedLeader()
  leader.send(PUT)
  leader.send(PUT)
  leader.changeRole('Follower', 4)
  const reason = expect.stringMatching(wording('this server is no longer the leader'))
  expect(leader.responses).toEqual([
    { outcome: 'unknown', reason },
    { outcome: 'unknown', reason },
  ])
  // The entry commits anyway (Figure 8), and no client gets a second response.
  leader.apply(1, 3, PUT)
  expect(leader.responses).toHaveLength(2)
  expect(leader.service.readStale(GET).result).toMatchObject({ value: '1' })
})

test('a server that stops answers all waiting clients', () => {
  const { service, consensus } = new SingleServer().elect()
  const responses: Answer[] = []
  for (let i = 0; i < 100; i += 1) service.request(PUT, (a) => responses.push(a))
  consensus.stop()
  expect(responses).toHaveLength(100)
  const unknown = {
    outcome: 'unknown',
    reason: expect.stringMatching(wording('this server is shutting down')),
  }
  for (const response of responses) expect(response).toEqual(unknown)
  expect(service.gauge()).toMatchObject({ clients: 0, entries: 0 })
  // It also rejects new requests.
  service.request(PUT, (a) => responses.push(a))
  expect(responses[100]).toMatchObject({ outcome: 'not done', leaderId: null })
})

// Not as in part4: a stale read also returns lastApplied.
test('a write is not reported done when another term’s entry takes its index', () => {
  const leader = new ScriptedLeader()
  leader.send(PUT)
  leader.apply(1, 4, { op: 'put', key: 'x', value: 'of another' })
  const reason = expect.stringMatching(wording('another entry was applied at its index'))
  // "Not done" is certain here, but "unknown" is never wrong.
  const outcome = expect.stringMatching(/^(not done|unknown)$/)
  expect(leader.responses).toMatchObject([{ outcome, reason }])
  expect(leader.service.readStale(GET).result).toMatchObject({ value: 'of another' })
})

test('an entry that takes the index after the leader is deposed answers no client', () => {
  const leader = new ScriptedLeader()
  leader.send(PUT)
  leader.changeRole('Follower', 4)
  leader.changeRole('Leader', 5)
  leader.submitted.length = 0
  leader.send({ op: 'put', key: 'x', value: '2' })
  leader.apply(1, 5, { op: 'put', key: 'x', value: '2' })
  expect(leader.responses.map(({ outcome }) => outcome)).toEqual(['unknown', 'done'])
})

test('the outcome is unknown at the deadline, and a late commit sends no second response', () => {
  const leader = new ScriptedLeader()
  leader.send(PUT)
  leader.clock.advance(4_999)
  expect(leader.responses).toEqual([])
  leader.clock.advance(1)
  const reason = expect.stringMatching(wording('it was not committed within 5000 ms'))
  expect(leader.responses).toEqual([{ outcome: 'unknown', reason }])
  leader.apply(1, 3, PUT)
  expect(leader.responses).toHaveLength(1)
  expect(leader.service.gauge()).toMatchObject({ clients: 0, entries: 0, keys: 1 })
})

// Not as in part4: there is more state that could leak.
test('a client that disconnects leaks nothing', () => {
  const leader = new ScriptedLeader()
  const disconnect = leader.send(PUT)
  expect(leader.service.gauge()).toMatchObject({ clients: 1, entries: 1 })
  disconnect()
  expect(leader.service.gauge().clients).toBe(0)
  // Its command stays in the log, because a proposal cannot be withdrawn.
  leader.apply(1, 3, PUT)
  leader.clock.advance(10_000)
  expect(leader.responses).toEqual([])
  expect(leader.service.gauge()).toMatchObject({ clients: 0, entries: 0, keys: 1 })
  // Later clients are unaffected.
  disconnect()
  leader.send(PUT)
  expect(leader.service.gauge().clients).toBe(1)
  leader.apply(2, 3, PUT)
  expect(leader.responses).toMatchObject([{ outcome: 'done' }])
})

test('the number of unapplied entries is limited, even if their clients have left', () => {
  const leader = new ScriptedLeader({ entries: 3, length: 1_000 })
  const disconnects = [leader.send(PUT), leader.send(PUT), leader.send(PUT)]
  for (const disconnect of disconnects) disconnect()
  leader.send(PUT)
  const reason = expect.stringMatching(wording('too many operations are waiting'))
  expect(leader.responses).toEqual([{ outcome: 'not done', reason, leaderId: null }])
  expect(leader.submitted).toHaveLength(3)
  leader.apply(1, 3, PUT)
  leader.send(PUT)
  expect(leader.submitted).toHaveLength(4)
})

// Not as in part4: entries carry timestamps.
test('the total length of unapplied entries is limited', () => {
  const { length } = toCommand({ ...PUT, elapsed: 0 })
  const leader = new ScriptedLeader({ entries: 100, length: 2 * length })
  leader.send(PUT)
  leader.send(PUT)
  leader.send(PUT)
  expect(leader.responses).toMatchObject([{ outcome: 'not done' }])
  leader.apply(1, 3, PUT)
  leader.send(PUT)
  expect(leader.submitted).toHaveLength(3)
  // The count resets in a new term.
  leader.changeRole('Follower', 4)
  leader.changeRole('Leader', 5)
  leader.submitted.length = 0
  leader.send(PUT)
  leader.send(PUT)
  expect(leader.submitted).toHaveLength(2)
})

test('a full server that is not the leader still redirects', () => {
  const leader = new ScriptedLeader({ entries: 0, length: 0 })
  leader.changeRole('Follower', 4, 1)
  leader.send(PUT)
  expect(leader.responses).toMatchObject([{ outcome: 'not done', leaderId: 1 }])
})

// Not as in part4: reads have their own method.
test('an invalid operation is rejected before it reaches the log', () => {
  const leader = new ScriptedLeader()
  const put: Request = { op: 'put', key: '', value: '' }
  expect(() => leader.send(put)).toThrow(wording('a key must not be empty'))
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
  follower.changeRole('Follower', 4)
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
  const responses: Answer[] = []
  for (let i = 0; i < 50; i += 1) service.request(PUT, (a) => responses.push(a))
  clock.advance(1)
  expect(responses).toHaveLength(50)
  expect(storage.syncs - before).toBe(1)
})

test('a pending read is served when a snapshot covers its read index', () => {
  const leader = new ScriptedLeader()
  leader.apply(1, 3, PUT)
  leader.apply(2, 3, { op: 'put', key: 'x', value: '2' })
  const follower = new ScriptedLeader()
  follower.changeRole('Follower', 3, 1)
  for (const index of [1, 2, 3]) {
    follower.read('follower')
    follower.readCallbacks[index - 1]?.(index)
  }
  const restorer = follower.service.restore()
  for (const chunk of snapshotChunks(leader)) restorer.add(chunk)
  expect(follower.responses).toEqual([])
  restorer.end(2)
  const found = { outcome: 'done', result: { kind: 'found', value: '2', version: 2 } }
  expect(follower.responses).toEqual([found, found])
  expect(follower.service.readStale(GET).lastApplied).toBe(2)
  follower.apply(3, 3, null)
  expect(follower.responses).toEqual([found, found, found])
  expect(follower.service.gauge()).toMatchObject({ clients: 0, reads: 0 })
})

test('a partially restored snapshot is not visible', () => {
  const leader = new ScriptedLeader()
  leader.apply(1, 3, PUT)
  leader.apply(2, 3, { op: 'put', key: 'x', value: '2' })
  const follower = new ScriptedLeader()
  follower.apply(1, 3, PUT)
  const restorer = follower.service.restore()
  for (const chunk of snapshotChunks(leader)) restorer.add(chunk)
  const before = { result: { value: '1', version: 1 }, lastApplied: 1 }
  expect(follower.service.readStale(GET)).toMatchObject(before)
  restorer.end(2)
  const after = { result: { value: '2', version: 2 }, lastApplied: 2 }
  expect(follower.service.readStale(GET)).toMatchObject(after)
  expect(follower.service.digest()).toBe(leader.service.digest())
})

test('a server that restarts from a snapshot recovers its state', async () => {
  const server = new SingleServer().elect()
  server.service.request(PUT, () => {})
  server.clock.advance(10)
  const pendingSnapshot = server.takeSnapshot()
  server.clock.advance(10)
  expect(await pendingSnapshot).toBe(2)
  const { storage } = server
  const restarted = new SingleServer({}, storage)
  // This is before it hears from any other server.
  const found = { result: { value: '1' }, lastApplied: 2 }
  expect(restarted.service.readStale(GET)).toMatchObject(found)
  expect(restarted.consensus.report()).toMatchObject({ commitIndex: 2, lastApplied: 2 })
})

function snapshotChunks({ service }: ScriptedLeader): string[] {
  const chunks: string[] = []
  const snapshot = service.snapshot()
  for (let next = snapshot.next(); !next.done; next = snapshot.next()) {
    chunks.push(next.value)
  }
  return chunks
}
