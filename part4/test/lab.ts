/**
 * The adapter between this part and the simulator, which knows nothing else about it.
 */
import type {
  AppliedEntry,
  ClientEnvironment,
  Part,
  ServerDependencies,
  ServerView,
} from 'tools/simulator'
import { faultOf, isRead, type Operation } from '../src/kv.ts'
import {
  type AppendEntriesArgs,
  ConsensusModule,
  type ConsensusModuleOptions,
  type RequestVoteArgs,
} from '../src/raft.ts'
import { type Answer, KeyValueService } from '../src/service.ts'
import { FileStorage, MemoryStorage } from '../src/storage.ts'
import {
  createWorkloadClient,
  RecordedClient,
  randomOperation,
  randomRead,
} from './support/client.ts'

/** A client request, as http.ts parses it. */
export interface KeyValueRequest {
  readonly operation: Operation
  /** Read from this server's local state, which may be out of date. */
  readonly stale: boolean
}

/** Raft and the key-value service, wired together as in a real process. */
export class KeyValueNode {
  readonly consensus: ConsensusModule
  readonly service: KeyValueService
  /** The number of pending client requests. */
  waiting = 0
  private readonly denied: ServerDependencies['denied']

  constructor(
    dependencies: ServerDependencies,
    newConsensus: (options: ConsensusModuleOptions) => ConsensusModule,
  ) {
    const { clock, apply, denied } = dependencies
    this.denied = denied
    this.service = new KeyValueService({ clock, consensus: () => this.consensus })
    this.consensus = newConsensus({
      ...dependencies,
      apply: (entry) => {
        this.apply(entry)
        apply(entry)
      },
      onChange: (report) => this.service.onChange(report),
    })
  }

  start(): void {
    this.consensus.start()
  }

  stop(): void {
    this.consensus.stop()
  }

  trace(event: string, message: string, fields?: object): void {
    this.consensus.trace(event, message, fields)
  }

  requestVote(args: RequestVoteArgs) {
    return this.consensus.requestVote(args)
  }

  appendEntries(args: AppendEntriesArgs) {
    return this.consensus.appendEntries(args)
  }

  serve(
    { operation, stale }: KeyValueRequest,
    respond: (reply: Answer | { readonly outcome: 'refused'; reason: string }) => void,
  ): void {
    const problem = faultOf(operation)
    if (problem) respond({ outcome: 'refused', reason: problem })
    else if (stale && isRead(operation)) {
      respond({ outcome: 'done', result: this.service.readStale(operation) })
    } else this.request(operation, respond)
  }

  /** Tracks the request's log entry, so the simulator can check a "not done" reply. */
  private request(operation: Operation, respond: (reply: Answer) => void): void {
    const { lastLogIndex } = this.consensus.report()
    let index = 0
    let term = 0
    let isNotDone = false
    this.waiting += 1
    this.service.request(operation, (reply) => {
      this.waiting -= 1
      isNotDone = reply.outcome === 'not done'
      if (isNotDone && index > 0) this.denied(index, term)
      respond(reply)
    })
    const after = this.consensus.report()
    if (after.lastLogIndex === lastLogIndex) return
    index = after.lastLogIndex
    term = after.term
    if (isNotDone) this.denied(index, term)
  }

  /** Returns null for the plain commands that the Raft tests submit. */
  private apply(entry: AppliedEntry): void {
    const command = entry.command as string
    if (command.startsWith('{"op":')) this.service.apply({ ...entry, command })
  }
}

/** Exposes the state from Figure 2 and the state machine to the invariant checks. */
class NodeView implements ServerView {
  readonly firstIndex = 1
  private readonly server: ConsensusModule
  private readonly service: KeyValueService
  private readonly node: KeyValueNode

  constructor(node: KeyValueNode) {
    this.server = node.consensus
    this.service = node.service
    this.node = node
  }

  get term() {
    return this.server.currentTerm
  }

  get votedFor() {
    return this.server.votedFor
  }

  get role() {
    return this.server.role
  }

  get commitIndex() {
    return this.server.commitIndex
  }

  get lastApplied() {
    return this.server.lastApplied
  }

  get lastIndex() {
    return this.server.log.length
  }

  entryAt(index: number) {
    return this.server.log[index - 1]
  }

  get state() {
    return JSON.stringify(this.service.readStale({ op: 'list', prefix: '' }))
  }

  get waiting() {
    return this.node.waiting
  }
}

function probeClient(environment: ClientEnvironment, timeoutMs: number): RecordedClient {
  const client = new RecordedClient(environment, { timeoutMs })
  client.disableRequestTimeout()
  return client
}

/** Only a read: a write that a frozen server has accepted must end as "unknown". */
async function probe(environment: ClientEnvironment, timeoutMs: number): Promise<void> {
  await Promise.allSettled([probeClient(environment, timeoutMs).get('probe')])
}

export const part: Part<KeyValueNode> = {
  rpcs: {
    RequestVote: 'requestVote',
    AppendEntries: 'appendEntries',
  },
  transport: 'stream',
  build: (dependencies) =>
    new KeyValueNode(dependencies, (options) => new ConsensusModule(options)),
  view: (server) => new NodeView(server),
  submit: (server, command) => server.consensus.submit(command),
  clients: {
    rpcs: {
      Get: 'serve',
      Put: 'serve',
      Append: 'serve',
      Delete: 'serve',
      List: 'serve',
    },
    draw: randomOperation,
    drawRead: randomRead,
    asks: {
      put: (key, value) => ({ op: 'put', key, value }),
      append: (key, value) => ({ op: 'append', key, value }),
      get: (key) => ({ op: 'get', key }),
      delete: (key) => ({ op: 'delete', key }),
      list: (prefix) => ({ op: 'list', prefix }),
      'put if absent': (key, value) => ({ op: 'put', key, value, if: { absent: true } }),
      'stale get at server': (key, server) => ({
        operation: { op: 'get', key },
        staleFrom: Number(server) || 0,
      }),
    },
    join: createWorkloadClient,
    probe,
  },
  storage: {
    newDisk: () => new MemoryStorage(),
    openFile: (path) => new FileStorage(path),
    syncs: ['saveTermAndVote', 'sync'],
  },
}
