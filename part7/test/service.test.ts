/** Which response each client gets, and when. One service runs in virtual time. */
import { referenceOnly, wording } from 'tools/harness'
import { VirtualClock } from 'tools/simulator'
import { expect, test } from 'vitest'
import type { Read } from '../src/kv.ts'
import type { LogEntry, Report } from '../src/raft.ts'
import {
  type Answer,
  type Consistency,
  KeyValueService,
  type Limits,
} from '../src/service.ts'
import { type Request, toCommand } from '../src/sessions.ts'
import {
  awaitBatch,
  BATCH_MS,
  GIVE_UP_MS,
  MAX_BATCH_MS,
} from './support/read-batching.ts'
import { SingleServer } from './support/single-server.ts'

const PUT: Request = { op: 'put', key: 'x', value: '1' }
const GET: Read = { op: 'get', key: 'x' }

/**
 * A fake ConsensusModule that starts as the leader. The test decides what happens to each
 * entry, but only through steps that a real server can take.
 */
class ScriptedLeader {
  readonly clock = new VirtualClock()
  readonly submitted: string[] = []
  readonly service: KeyValueService
  readonly responses: Answer[] = []
  /** Pending ReadIndex callbacks, which the test answers on the leader's behalf. */
  readonly readCallbacks: ((index: number) => void)[] = []
  private readonly log: LogEntry[] = []
  private role: Report['role'] = 'Follower'
  private term = 0
  private leaderId: number | null = null
  private lastApplied = 0
  private snapshotIndex = 0

  constructor(limits?: Partial<Limits>, timeoutMs?: number) {
    this.service = new KeyValueService({
      clock: this.clock,
      consensus: () => this,
      ...(limits && { limits: { entries: 100, length: 1_000, reads: 100, ...limits } }),
      ...(timeoutMs && { timeoutMs }),
    })
    this.elect()
    this.commit()
  }

  submit(command: string): number | null {
    if (this.role !== 'Leader') return null
    this.submitted.push(command)
    return this.log.push({ term: this.term, command })
  }

  readIndex(onIndex: (index: number) => void): void {
    this.readCallbacks.push(onIndex)
  }

  report(): Report {
    const { role, term, leaderId, lastApplied } = this
    const indexes = {
      commitIndex: lastApplied,
      lastApplied,
      lastLogIndex: this.log.length,
      firstLogIndex: this.snapshotIndex + 1,
      snapshotIndex: this.snapshotIndex,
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

  /** Waits until the service asks for a read index. @returns a function that answers. */
  takeReadRequests(): (index: number) => void {
    awaitBatch(this.clock, () => this.readCallbacks.length > 0)
    const callbacks = this.readCallbacks.splice(0)
    return (index) => {
      for (const onIndex of callbacks) onIndex(index)
    }
  }

  /** Gives this index to all the waiting reads, however they are batched. */
  confirmReads(index: number): void {
    for (let round = 0; round < 3; round += 1) {
      this.clock.advance(MAX_BATCH_MS)
      for (const onIndex of this.readCallbacks.splice(0)) onIndex(index)
    }
  }

  campaign(): void {
    if (this.role === 'Leader') this.stepDown()
    this.term += 1
    this.become('Candidate', null)
  }

  elect(): void {
    this.campaign()
    this.become('Leader', 0)
    this.log.push({ term: this.term, command: null })
  }

  /** Follows in the next term. @param meanwhile runs before the service is told. */
  stepDown(leaderId: 1 | 2 | null = null, meanwhile?: () => void): void {
    this.term += 1
    this.become('Follower', leaderId, meanwhile)
  }

  stop(): void {
    this.become('Dead', null)
  }

  /** Commits and applies the next entry in the log. */
  commit(): void {
    const entry = this.log[this.lastApplied]
    if (!entry || this.leaderId === null) throw new Error('nothing can commit')
    this.lastApplied += 1
    this.service.apply({ ...entry, index: this.lastApplied })
  }

  /** Applies an entry from another leader, in place of the uncommitted ones. */
  accept(request: Request): void {
    if (this.role !== 'Follower') throw new Error('only a follower accepts entries')
    this.log.length = this.lastApplied
    this.log.push({ term: this.term, command: toCommand(request) })
    this.commit()
  }

  /** Receives all of another server's snapshot. @returns a function that installs it. */
  receiveSnapshot(source: ScriptedLeader): () => void {
    const restorer = this.service.restore()
    for (const chunk of snapshotChunks(source)) restorer.add(chunk)
    return () => {
      this.log.splice(0, this.log.length, ...source.log)
      this.lastApplied = source.lastApplied
      this.snapshotIndex = source.lastApplied
      restorer.end(source.lastApplied)
    }
  }

  private become(
    role: Report['role'],
    leaderId: number | null,
    meanwhile?: () => void,
  ): void {
    this.role = role
    this.leaderId = leaderId
    meanwhile?.()
    this.service.onChange(this.report())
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
  leader.commit()
  expect(leader.clock.step(Number.POSITIVE_INFINITY)).toBe(false)
})

test('a read bypasses the log and sees all earlier writes', () => {
  const { service, consensus, clock, storage } = new SingleServer().elect()
  service.request(PUT, () => {})
  clock.advance(10)
  const { syncs } = storage
  const responses: Answer[] = []
  service.read(GET, 'linearizable', (response) => responses.push(response))
  awaitBatch(clock, () => responses.length > 0)
  const result = { kind: 'found', value: '1', version: 2 }
  expect(responses).toEqual([{ outcome: 'done', result }])
  expect(consensus.report().lastLogIndex).toBe(2)
  expect(storage.syncs).toBe(syncs)
})

test('a read waits for its read index, and for that index to be applied', () => {
  const follower = new ScriptedLeader()
  follower.stepDown(1)
  follower.read('follower')
  const reply = follower.takeReadRequests()
  follower.accept(PUT)
  expect(follower.responses).toEqual([])
  reply(3)
  expect(follower.responses).toEqual([])
  follower.accept({ op: 'put', key: 'x', value: '2' })
  const result = { kind: 'found', value: '2', version: 3 }
  expect(follower.responses).toEqual([{ outcome: 'done', result }])
  // The ReadIndex reply may be duplicated.
  reply(3)
  reply(4)
  follower.accept(PUT)
  expect(follower.responses).toHaveLength(1)
  expect(follower.service.gauge()).toMatchObject({ clients: 0, reads: 0 })
  referenceOnly(() => expect(follower.clock.step(Number.POSITIVE_INFINITY)).toBe(false))
})

test('reads that share a read index are answered together, despite later replies', () => {
  const follower = new ScriptedLeader()
  follower.stepDown(1)
  follower.read('follower')
  follower.read('follower')
  follower.clock.advance(MAX_BATCH_MS)
  const [firstCallback] = follower.readCallbacks
  follower.confirmReads(2)
  // A duplicated request gets a second reply, which may have a later index.
  firstCallback?.(3)
  follower.accept(PUT)
  expect(follower.responses).toMatchObject([{ outcome: 'done' }, { outcome: 'done' }])
})

test.each([
  ['is in flight', 0],
  ['seems lost', GIVE_UP_MS],
])('a read gets its own read index if an earlier request %s', (_, waitMs) => {
  const follower = new ScriptedLeader()
  follower.stepDown(1)
  follower.read('follower')
  const replyToEarlier = follower.takeReadRequests()
  follower.clock.advance(waitMs)
  // The leader has answered with index 1, and has committed entry 2 since.
  const responses: Answer[] = []
  const read = () => follower.service.read(GET, 'follower', (a) => responses.push(a))
  const retries = follower.readCallbacks.splice(0)
  read()
  read()
  follower.clock.advance(BATCH_MS)
  for (let round = 0; round < 3; round += 1) {
    // Replies can be duplicated.
    for (const reply of [replyToEarlier, ...retries]) reply(1)
    follower.clock.advance(MAX_BATCH_MS)
  }
  read()
  follower.confirmReads(2)
  expect(responses, 'the later reads, before entry 2 is applied').toEqual([])
  follower.accept(PUT)
  expect(responses).toMatchObject(Array(3).fill({ result: { value: '1' } }))
})

test('a lost request for a read index does not block later reads', () => {
  const follower = new ScriptedLeader()
  follower.stepDown(1)
  follower.read('follower')
  follower.clock.advance(GIVE_UP_MS)
  follower.readCallbacks.length = 0
  follower.read('follower')
  while (follower.responses.length < 2 && follower.clock.now() < 2 * GIVE_UP_MS)
    follower.confirmReads(1)
  expect(follower.responses.map(({ outcome }) => outcome)).toEqual(['not done', 'done'])
})

test('a read index that arrives after its read has ended leaks nothing', () => {
  const follower = new ScriptedLeader()
  follower.stepDown(1)
  const disconnect = follower.read('follower')
  const reply = follower.takeReadRequests()
  disconnect()
  reply(2)
  expect(Reflect.get(follower.service, 'readsAt')?.get(2)?.size ?? 0).toBe(0)
})

test('a confirmed read is not done if the server stops', () => {
  const follower = new ScriptedLeader()
  follower.stepDown(1)
  follower.read('follower')
  follower.confirmReads(2)
  follower.stop()
  expect(follower.responses).toMatchObject([{ outcome: 'not done' }])
})

test('a follower serves a read once the leader has sent the read index', () => {
  const follower = new ScriptedLeader()
  follower.stepDown(1)
  follower.accept(PUT)
  follower.read()
  follower.read('follower')
  follower.confirmReads(2)
  expect(follower.responses).toEqual([
    {
      outcome: 'not done',
      reason: expect.stringMatching(wording('this server is not the leader')),
      leaderId: 1,
    },
    { outcome: 'done', result: { kind: 'found', value: '1', version: 2 } },
  ])
  follower.stepDown()
  follower.read('follower')
  expect(follower.responses[2]).toMatchObject({ outcome: 'not done', leaderId: null })
})

test('an unconfirmed read is not done when leadership changes', () => {
  const leader = new ScriptedLeader()
  // Reads wait for the new term's no-op entry.
  leader.elect()
  leader.read()
  leader.confirmReads(2)
  leader.read()
  const lateReply = leader.takeReadRequests()
  leader.stepDown(1)
  const notDone = {
    outcome: 'not done',
    reason: expect.stringMatching(wording('leadership has changed')),
    leaderId: null,
  }
  expect(leader.responses).toEqual([notDone])
  // A late confirmation is ignored, but one that arrived in time still counts.
  lateReply(2)
  leader.commit()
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
  leader.confirmReads(1)
  expect(leader.responses).toHaveLength(1)
})

test('session time adds up each leader’s time since its election', () => {
  const leader = new ScriptedLeader()
  leader.clock.advance(100)
  leader.elect()
  leader.clock.advance(2_500)
  leader.send(PUT)
  expect(JSON.parse(leader.submitted[0] as string)).toEqual({ ...PUT, elapsed: 2_500 })
})

test('a leader timestamps its first entry, and then one every 100 ms', () => {
  const leader = new ScriptedLeader()
  for (let i = 0; i < 2; i += 1) {
    leader.elect()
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
  leader.stepDown(2)
  leader.send(PUT)
  const reason = expect.stringMatching(wording('this server is not the leader'))
  expect(leader.responses).toEqual([{ outcome: 'not done', reason, leaderId: 2 }])
  leader.campaign()
  leader.send(PUT)
  expect(leader.responses[1]).toEqual({ outcome: 'not done', reason, leaderId: null })
  expect(leader.submitted).toEqual([])
})

// Not as in part4: reads are handled separately.
test('a deposed leader reports its pending writes as unknown', () => {
  const leader = new ScriptedLeader()
  leader.send(PUT)
  leader.send(PUT)
  leader.stepDown(1)
  const reason = expect.stringMatching(wording('this server is no longer the leader'))
  expect(leader.responses).toEqual([
    { outcome: 'unknown', reason },
    { outcome: 'unknown', reason },
  ])
  // The entry commits anyway (Figure 8), and no client gets a second response.
  leader.commit()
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
  // One AppendEntries deposes it and replaces the entry. Either callback may come first.
  leader.stepDown(1, () => leader.accept({ op: 'put', key: 'x', value: 'of another' }))
  const reason = expect.stringMatching(wording('another entry was applied at its index'))
  // "Not done" is certain here, but "unknown" is never wrong.
  const outcome = expect.stringMatching(/^(not done|unknown)$/)
  expect(leader.responses).toMatchObject([{ outcome, reason }])
  expect(leader.service.readStale(GET).result).toMatchObject({ value: 'of another' })
})

// Not as in part4: the new term's no-op entry commits first.
test('an entry that takes the index after the leader is deposed answers no client', () => {
  const leader = new ScriptedLeader()
  leader.send(PUT)
  leader.stepDown(1)
  leader.accept(PUT)
  leader.elect()
  leader.commit()
  leader.send({ op: 'put', key: 'x', value: '2' })
  leader.commit()
  expect(leader.responses.map(({ outcome }) => outcome)).toEqual(['unknown', 'done'])
})

test('an entry from an earlier term does not answer a later request', () => {
  const leader = new ScriptedLeader()
  leader.send(PUT)
  leader.elect()
  leader.send(PUT)
  leader.commit()
  expect(leader.responses).toMatchObject([{ outcome: 'unknown' }])
  while (leader.report().lastApplied < leader.report().lastLogIndex) leader.commit()
  expect(leader.responses[1]).toMatchObject({ outcome: 'done' })
})

test('the outcome is unknown at the deadline, and a late commit sends no second response', () => {
  const leader = new ScriptedLeader()
  leader.send(PUT)
  leader.clock.advance(4_999)
  expect(leader.responses).toEqual([])
  leader.clock.advance(1)
  const reason = expect.stringMatching(wording('it was not committed within 5000 ms'))
  expect(leader.responses).toEqual([{ outcome: 'unknown', reason }])
  leader.commit()
  expect(leader.responses).toHaveLength(1)
  expect(leader.service.gauge()).toMatchObject({ clients: 0, entries: 0, keys: 1 })
})

test('a request times out after the configured time', () => {
  const leader = new ScriptedLeader(undefined, 100)
  leader.send(PUT)
  leader.clock.advance(100)
  expect(leader.responses).toMatchObject([{ outcome: 'unknown' }])
})

// Not as in part4: there is more state that could leak.
test('a client that disconnects leaks nothing', () => {
  const leader = new ScriptedLeader()
  const disconnect = leader.send(PUT)
  expect(leader.service.gauge()).toMatchObject({ clients: 1, entries: 1 })
  disconnect()
  expect(leader.service.gauge().clients).toBe(0)
  // Its command stays in the log, because a proposal cannot be withdrawn.
  leader.commit()
  leader.clock.advance(10_000)
  expect(leader.responses).toEqual([])
  expect(leader.service.gauge()).toMatchObject({ clients: 0, entries: 0, keys: 1 })
  // Later clients are unaffected.
  disconnect()
  leader.send(PUT)
  expect(leader.service.gauge().clients).toBe(1)
  leader.commit()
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
  leader.commit()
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
  leader.commit()
  leader.send(PUT)
  expect(leader.submitted).toHaveLength(3)
  // The count resets in a new term.
  leader.elect()
  leader.send(PUT)
  leader.send(PUT)
  expect(leader.submitted).toHaveLength(5)
})

test('a command that would exceed the length limit is rejected', () => {
  const leader = new ScriptedLeader({ entries: 100, length: 100 })
  leader.send(PUT)
  leader.send({ op: 'put', key: 'x', value: 'x'.repeat(60) })
  expect(leader.responses).toMatchObject([{ outcome: 'not done' }])
})

test('a full server that is not the leader still redirects', () => {
  const leader = new ScriptedLeader({ entries: 0, length: 0 })
  leader.stepDown(1)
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
  follower.stepDown()
  expect(follower.service.readStale(GET)).toEqual({
    result: { kind: 'absent' },
    lastApplied: 1,
  })
  follower.stepDown(1)
  follower.accept(PUT)
  expect(follower.service.readStale(GET)).toMatchObject({
    result: { value: '1' },
    lastApplied: 2,
  })
  expect(follower.service.readStale({ op: 'list', prefix: '' }).result).toEqual({
    kind: 'listed',
    pairs: [{ key: 'x', value: '1', version: 2 }],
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
  const source = new ScriptedLeader()
  source.stepDown(1)
  source.accept(PUT)
  source.accept({ op: 'put', key: 'x', value: '2' })
  const follower = new ScriptedLeader()
  follower.stepDown(1)
  for (const index of [2, 3, 4]) {
    follower.read('follower')
    follower.confirmReads(index)
  }
  const install = follower.receiveSnapshot(source)
  expect(follower.responses).toEqual([])
  install()
  const found = { outcome: 'done', result: { kind: 'found', value: '2', version: 3 } }
  expect(follower.responses).toEqual([found, found])
  expect(follower.service.readStale(GET).lastApplied).toBe(3)
  follower.accept({ op: 'register' })
  expect(follower.responses).toEqual([found, found, found])
  expect(follower.service.gauge()).toMatchObject({ clients: 0, reads: 0 })
})

test('a partially restored snapshot is not visible', () => {
  const source = new ScriptedLeader()
  source.stepDown(1)
  source.accept(PUT)
  source.accept({ op: 'put', key: 'x', value: '2' })
  const follower = new ScriptedLeader()
  follower.stepDown(1)
  follower.accept(PUT)
  const install = follower.receiveSnapshot(source)
  const before = { result: { value: '1', version: 2 }, lastApplied: 2 }
  expect(follower.service.readStale(GET)).toMatchObject(before)
  install()
  const after = { result: { value: '2', version: 3 }, lastApplied: 3 }
  expect(follower.service.readStale(GET)).toMatchObject(after)
  expect(follower.service.digest()).toBe(source.service.digest())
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

test('a leader that is transferring leadership redirects nobody to itself', () => {
  const leader = new ScriptedLeader()
  leader.submit = () => null
  leader.send(PUT)
  expect(leader.responses).toMatchObject([{ outcome: 'not done' }])
  expect(leader.responses[0]).not.toMatchObject({ leaderId: 0 })
})
