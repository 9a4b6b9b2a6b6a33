/** A part's real servers, put into a problem's state and run one at a time. */
import * as part1 from '../../../../../part1/src/raft.ts'
import * as part2 from '../../../../../part2/src/raft.ts'
import * as part3 from '../../../../../part3/src/raft.ts'
import { MemoryStorage as Storage3 } from '../../../../../part3/src/storage.ts'
import * as part6 from '../../../../../part6/src/raft.ts'
import { MemoryStorage as Storage6 } from '../../../../../part6/src/storage.ts'
import * as part7 from '../../../../../part7/src/raft.ts'
import { MemoryStorage as Storage7 } from '../../../../../part7/src/storage.ts'
import { noOpStateMachine } from '../../../../../part7/test/support/single-server.ts'
import type {
  AppendEntries,
  Terms,
} from '../../../../../scripts/figures/problems/data.ts'
import { silentLogger, VirtualClock } from '../../../../src/sim/simulator/index.ts'

const RPCS = ['preVote', 'requestVote', 'appendEntries', 'installSnapshot'] as const

/** A little over the election timeout, which is 150 ms when `random` returns 0. */
export const TIMEOUT_MS = 151

export interface Call {
  readonly to: number
  readonly rpc: (typeof RPCS)[number]
  readonly args: { term: number; prevLogIndex?: number; entries?: readonly unknown[] }
  readonly onReply: (reply: object) => void
  reply?: { success?: boolean; voteGranted?: boolean } | null
}

export type Dependencies = ReturnType<typeof dependenciesOf>

function dependenciesOf(id: number, size: number, outbox: Call[]) {
  const peerOf = (to: number) => {
    const methods = RPCS.map((rpc) => [
      rpc,
      (args: Call['args'], onReply: Call['onReply']) =>
        outbox.push({ to, rpc, args, onReply }),
    ])
    // It stands in for the Peer of every part.
    return { id: to, ...Object.fromEntries(methods) } as never
  }
  const members = Array.from({ length: size }, (_, id) => ({ id, address: `${id}` }))
  return {
    id,
    members,
    peers: members.filter((other) => other.id !== id).map((other) => peerOf(other.id)),
    connect: (others: readonly { id: number }[]) =>
      others.map((other) => peerOf(other.id)),
    clock: new VirtualClock(),
    random: () => 0,
    logger: silentLogger,
    apply: () => {},
    stateMachine: noOpStateMachine,
  }
}

/** Each server has its own clock, so only the one that is told to run can time out. */
export class Cluster<Server extends { start(): void; role: string }> {
  private readonly nodes: { server: Server; clock: VirtualClock; outbox: Call[] }[]

  /** @param states the fields to overwrite in each server once it has started. */
  constructor(build: (dependencies: Dependencies) => Server, states: readonly object[]) {
    this.nodes = states.map((state, id) => {
      const outbox: Call[] = []
      const dependencies = dependenciesOf(id, states.length, outbox)
      const server = build(dependencies)
      server.start()
      return { server: Object.assign(server, state), clock: dependencies.clock, outbox }
    })
  }

  get ids(): number[] {
    return [...this.nodes.keys()]
  }

  server(id: number): Server {
    return this.node(id).server
  }

  /** Runs a server for `ms`. Only `reachable` get its requests. @returns all of them. */
  run(id: number, ms: number, reachable: readonly number[] = []): Call[] {
    const { clock, outbox } = this.node(id)
    const calls: Call[] = []
    for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 1) {
      clock.advance(1)
      for (let call = outbox.shift(); call; call = outbox.shift()) {
        calls.push(call)
        if (!reachable.includes(call.to)) continue
        const receiver = this.server(call.to) as unknown as Handlers
        call.reply = receiver[call.rpc](call.args)
        if (call.reply) call.onReply(call.reply)
      }
    }
    return calls
  }

  /** Makes server 0 win the next term, unnoticed. @returns its first requests as leader. */
  elect(): Call[] {
    const { clock, outbox, server } = this.node(0)
    clock.advance(TIMEOUT_MS)
    while (server.role !== 'Leader') {
      const { rpc, args, onReply } = outbox.shift() as Call
      onReply({ term: rpc === 'preVote' ? args.term - 1 : args.term, voteGranted: true })
    }
    return outbox.filter(({ rpc }) => rpc === 'appendEntries')
  }

  private node(id: number) {
    return this.nodes[id] as (typeof this.nodes)[number]
  }
}

type Handlers = Record<Call['rpc'], (args: object) => NonNullable<Call['reply']> | null>

export const PART = {
  1: (dependencies: Dependencies) => new part1.ConsensusModule(dependencies),
  2: (dependencies: Dependencies) => new part2.ConsensusModule(dependencies),
  3: (dependencies: Dependencies, storage = new Storage3()) =>
    new part3.ConsensusModule({ ...dependencies, storage }),
  6: (dependencies: Dependencies, storage = new Storage6()) =>
    new part6.ConsensusModule({ ...dependencies, storage }),
  7: (dependencies: Dependencies, storage = new Storage7()) =>
    new part7.ConsensusModule({ ...dependencies, storage }),
}

export function logOf(terms: Terms): { term: number; command: string }[] {
  return terms.map((term) => ({ term, command: `of term ${term}` }))
}

export function toArgs({ entries, ...fields }: AppendEntries) {
  return { ...fields, leaderId: 1, entries: logOf(entries) }
}

/** A disk that holds this log. */
export function diskWith<Entry, Disk extends StorageOf<Entry>>(
  disk: Disk,
  term: number,
  log: readonly Entry[],
): Disk {
  disk.saveEntries(1, log)
  disk.saveTermAndVote(term, null)
  return disk
}

interface StorageOf<Entry> {
  saveEntries(firstIndex: number, entries: readonly Entry[]): void
  saveTermAndVote(term: number, votedFor: null): void
}
