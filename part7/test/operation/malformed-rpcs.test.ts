// @module-tag real-time
/** Fuzzes a server with Raft messages that no correct peer would send. */
import { fileURLToPath } from 'node:url'
import { crc32 } from 'node:zlib'
import * as grpc from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import fc from 'fast-check'
import { seeded } from 'tools/harness'
import { realClock, silentLogger } from 'tools/simulator'
import { expect, onTestFinished, test } from 'vitest'
import type { Configuration, Member } from '../../src/messages.ts'
import type { LogEntry } from '../../src/raft.ts'
import { validateRpcRequest } from '../../src/rpc/refusals.ts'
import { MessageStream } from '../../src/rpc/stream.ts'
import { Server } from '../../src/server.ts'
import { KeyValueService } from '../../src/service.ts'
import { toCommand } from '../../src/sessions.ts'
import { MemoryStorage } from '../../src/storage.ts'
import { createMembers } from '../support/single-server.ts'

const PROTO_FILE = fileURLToPath(new URL('../../raft.proto', import.meta.url))
const { Raft, Transport } = grpc.loadPackageDefinition(loadSync(PROTO_FILE))
  .raft as grpc.GrpcObject
const { service: methods } = Raft as grpc.ServiceClientConstructor
const TransportClient = Transport as grpc.ServiceClientConstructor

/** Generous enough for a busy machine. */
const TIMEOUT_MS = 120_000
const MESSAGES_PER_RUN = 40
/** Keys that are committed before the fuzzing starts. */
const COMMITTED_KEYS = ['one', 'two', 'three']

/** A server that never starts an election, and a connection that poses as server 1. */
class FuzzTarget {
  readonly service = new KeyValueService({
    clock: realClock,
    consensus: () => this.server.consensus,
  })
  readonly server = new Server({
    id: 0,
    members: createMembers(3),
    raftAddressOf: (member) => member.address,
    clock: realClock,
    random: () => 0,
    logger: silentLogger,
    storage: new MemoryStorage(),
    apply: (entry) => this.service.apply(entry),
    stateMachine: this.service,
    timing: { electionTimeout: [2 * TIMEOUT_MS, 2 * TIMEOUT_MS] },
  })
  private readonly pending = new Map<string, (refusal?: string) => void>()
  private stream: MessageStream | null = null
  private client: grpc.Client | null = null
  private sentCount = 0

  async open(): Promise<void> {
    const address = await this.server.listen()
    this.server.start()
    const client = new TransportClient(address, grpc.credentials.createInsecure())
    const metadata = new grpc.Metadata()
    metadata.set('rpc-from', '1')
    metadata.set('rpc-to', '0')
    const duplex = client.Open?.(metadata)
    duplex.on('error', () => {})
    this.client = client
    this.stream = new MessageStream(duplex, realClock, ({ id, refusal }) =>
      this.pending.get(id)?.(refusal),
    )
    await this.request('AppendEntries', {
      ...HEARTBEAT,
      entries: COMMITTED_ENTRIES,
      leaderCommit: 3,
    })
  }

  send(method: string, args: object): string {
    this.sentCount += 1
    const id = `1-${this.sentCount}`
    const bytes = methods[method]?.requestSerialize({ header: {}, ...args }) as Buffer
    this.stream?.send({ id, method, bytes })
    return id
  }

  /** Sends a message and waits for any reply. @returns why it was rejected. */
  request(method: string, args: object): Promise<string | undefined> {
    const id = this.send(method, args)
    return new Promise((resolve) => this.pending.set(id, resolve))
  }

  async close(): Promise<void> {
    this.client?.close()
    await this.server.stop()
  }
}

const HEARTBEAT = {
  term: 1,
  leaderId: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  entries: [],
  leaderCommit: 0,
}

const COMMITTED_ENTRIES = COMMITTED_KEYS.map((key) => ({
  term: 1,
  command: toCommand({ op: 'put', key, value: key, elapsed: 0 }),
}))

const smallNumber = { arbitrary: fc.nat(5), weight: 30 }
const extremeNumber = fc.constantFrom(-1, 2 ** 31, 2 ** 32, 2 ** 52, 2 ** 53, 2 ** 63)
const anyNumber = fc.oneof(smallNumber, { arbitrary: extremeNumber, weight: 3 })
/** Usually plausible: after a stale or huge term, messages are simply rejected. */
const term = fc.oneof({ arbitrary: fc.constant(2), weight: 60 }, anyNumber)
const senderId = fc.constantFrom(1, 1, 1, 1, 2, 7)
const address = fc.oneof(fc.constant('127.0.0.1:1/2'), fc.string(), fc.constant('::/'))
const configuration = fc.record({
  members: fc.array(fc.record({ id: anyNumber, address }), { maxLength: 3 }),
  removed: fc.array(anyNumber, { maxLength: 3 }),
})
const placedConfig = fc.record({ index: anyNumber, configuration }, { requiredKeys: [] })
const text = fc.oneof(fc.string(), fc.constantFrom('', '{"pair":{}}\n', '{'))
/** Always well-formed. Applying an unparsable command is fatal by design. */
const command = fc
  .string()
  .map((value) => toCommand({ op: 'put', key: 'x', value, elapsed: 0 }))
const entry = fc.record(
  { term: anyNumber, command, configuration },
  { requiredKeys: ['term'] },
)
const entries = fc.array(entry, { maxLength: 4 })

const position = { term, lastLogIndex: anyNumber, lastLogTerm: anyNumber }
const voteArgs = fc.record({
  ...position,
  candidateId: senderId,
  isHandover: fc.boolean(),
})
const appendArgs = fc.record({
  term,
  leaderId: senderId,
  prevLogIndex: anyNumber,
  prevLogTerm: anyNumber,
  entries,
  leaderCommit: anyNumber,
})
const snapshotArgs = fc
  .record(
    {
      term,
      leaderId: senderId,
      lastIncludedIndex: anyNumber,
      lastIncludedTerm: anyNumber,
      placed: placedConfig,
      offset: anyNumber,
      data: text,
      done: fc.boolean(),
    },
    { requiredKeys: ['data'] },
  )
  .map((args) => ({ ...args, checksum: crc32(args.data) }))
const termOnlyArgs = fc.record({ term })

const message = fc.oneof(
  fc.tuple(fc.constantFrom('PreVote', 'RequestVote'), voteArgs),
  fc.tuple(fc.constant('AppendEntries'), appendArgs),
  fc.tuple(fc.constant('InstallSnapshot'), snapshotArgs),
  fc.tuple(fc.constantFrom('ReadIndex', 'TimeoutNow'), termOnlyArgs),
)

test('a few hundred arbitrary messages do a server no harm', () => fuzzServer(8))

test(
  'arbitrary messages never crash a server or undo a committed entry',
  { tags: 'slow' },
  () => fuzzServer(100),
)

async function fuzzServer(runs: number): Promise<void> {
  let termsAdopted = 0
  let logsCompared = 0
  await fc.assert(
    fc.asyncProperty(
      fc.array(message, { minLength: MESSAGES_PER_RUN, maxLength: MESSAGES_PER_RUN }),
      async (messages) => {
        const target = new FuzzTarget()
        try {
          await target.open()
          for (const [method, args] of messages) target.send(method, args)
          await target.request('AppendEntries', HEARTBEAT)
          const { consensus } = target.server
          expect(consensus.role).not.toBe('Dead')
          expect(consensus.currentTerm).toBeLessThan(2 ** 53)
          if (consensus.currentTerm > HEARTBEAT.term) termsAdopted += 1
          // A valid snapshot has replaced the entries.
          if (consensus.base.index > 0) return
          logsCompared += 1
          expect(consensus.log.slice(0, COMMITTED_KEYS.length)).toEqual(
            COMMITTED_ENTRIES,
          )
        } finally {
          await target.close()
        }
      },
    ),
    { ...seeded(runs), timeout: TIMEOUT_MS / 2 },
  )
  // A server that rejected every message would satisfy the property, too.
  expect(termsAdopted).toBeGreaterThan(runs / 2)
  expect(logsCompared).toBeGreaterThan(runs / 2)
}

test('a request without a header is rejected, and changes nothing', async () => {
  const target = new FuzzTarget()
  onTestFinished(() => target.close())
  await target.open()
  const args = { ...HEARTBEAT, term: 5, header: undefined }
  expect(await target.request('AppendEntries', args)).toContain('it has no header')
  expect(target.server.consensus.currentTerm).toBe(HEARTBEAT.term)
})

test('requests that no correct leader could send are rejected with a reason', () => {
  const entry = { term: 1, command: 'x' }
  const conflicting = { ...entry, term: 2 }
  const base = { index: 1, term: 1 }
  const localState = { currentTerm: 3, commitIndex: 2, base, log: [entry] }
  const [first, second] = createMembers(2) as [Member, Member]
  const configurationWith = (...members: Member[]) => ({ members, removed: [] })
  const appendWith = (...entries: LogEntry[]) => ({ ...HEARTBEAT, term: 3, entries })
  const appendConfiguration = (configuration: Configuration) =>
    appendWith({ ...entry, configuration })
  const snapshotWith = (configuration: Configuration) => ({
    lastIncludedIndex: 1,
    placed: { index: 1, configuration },
  })
  const problems = [
    { ...appendWith(), leaderId: 2 },
    appendWith(entry, entry, conflicting),
    appendWith(entry, conflicting),
    appendWith(conflicting),
    // A deposed leader needs a reply, so that it learns the new term.
    { ...appendWith(entry, conflicting), term: 2 },
    appendConfiguration(configurationWith(first, second)),
    appendConfiguration(configurationWith()),
    appendConfiguration(configurationWith(first, first)),
    appendConfiguration(configurationWith({ ...first, address: '' })),
    appendConfiguration(configurationWith({ ...first, address: '/8000' })),
    appendConfiguration(configurationWith(first, { ...second, address: 'server\n1' })),
    { lastIncludedIndex: 1 },
    snapshotWith(configurationWith()),
    snapshotWith(configurationWith(first)),
  ].map((args) => validateRpcRequest(args, 1, localState))
  expect(problems).toEqual([
    'it claims to come from server 2',
    null,
    'its entry 2 has term 2, but the committed one has 1',
    'its entry 1 has term 2, but the committed one has 1',
    null,
    null,
    'its configuration has no members',
    'its configuration lists a server twice',
    'server 0 in its configuration has no valid address',
    'server 0 in its configuration has no valid address',
    'server 1 in its configuration has no valid address',
    'it does not include the cluster configuration',
    'its configuration has no members',
    null,
  ])
})
