/**
 * A client that uses the simulated network and records its operations in the history.
 */
import type {
  ClientEnvironment,
  Random,
  RequestFields,
  ResponseFields,
} from 'tools/simulator'
import {
  type Asked as AskedOfServer,
  type CallOptions,
  type ClientOptions,
  type Consistency,
  KeyValueClient,
  NotDone,
  type ReadOptions,
  type Reply,
  type SendOptions,
  type Transport,
  UnknownOutcome,
} from '../../src/client.ts'
import type { Condition, Operation } from '../../src/kv.ts'
import type { Answer } from '../../src/service.ts'
import type { Result } from '../../src/sessions.ts'
import type { KeyValueRequest } from '../lab.ts'
import { toRequestFields, toResponseFields } from './recorder.ts'

/** A request with no response for this long is considered lost. */
export const REQUEST_TIMEOUT_MS = 1_000
/** How long the explorer's clients keep retrying an operation. */
const CLIENT_TIMEOUT_MS = 3_000

/** Servers are addressed by their ids. */
class SimulatedTransport implements Transport {
  hasTimeout = true
  private readonly context: ClientEnvironment
  private readonly sources = new WeakMap<Result, Source>()

  constructor(context: ClientEnvironment) {
    this.context = context
  }

  send(
    server: string,
    operation: AskedOfServer,
    { signal, consistency }: SendOptions,
  ): Promise<Reply> {
    const { clock, lifeOf } = this.context
    const id = Number(server)
    const incarnation = lifeOf(id)
    return new Promise((resolve) => {
      const end = (reply: Reply) => {
        clock.clearTimeout(timer)
        signal.removeEventListener('abort', giveUp)
        resolve(reply)
      }
      const giveUp = () => end({ outcome: 'unknown', reason: 'there was no answer' })
      const timer = this.hasTimeout ? clock.setTimeout(giveUp, REQUEST_TIMEOUT_MS) : null
      signal.addEventListener('abort', giveUp)
      const request: KeyValueRequest = { asked: operation, consistency }
      this.context.send(id, METHODS[operation.op], { ...request }, (response) => {
        const reply = toReply(response as ServerResponse)
        if (reply.outcome === 'done') {
          // We know which incarnation replied only if there was no restart meanwhile.
          const source =
            lifeOf(id) === incarnation
              ? { server: id, life: incarnation }
              : { server: id }
          this.sources.set(reply.result, source)
        }
        end(reply)
      })
    })
  }

  /** The server that returned this result. */
  sourceOf(result: Result): Source | undefined {
    return this.sources.get(result)
  }
}

interface Source {
  readonly server: number
  readonly life?: number
}

/** A server's response to a client. */
type ServerResponse = Answer | { readonly outcome: 'refused'; readonly reason: string }

/** The RPC names shown in the timeline. */
const METHODS = {
  get: 'Get',
  put: 'Put',
  append: 'Append',
  delete: 'Delete',
  list: 'List',
  register: 'Register',
  keep: 'Keep',
} as const

function toReply(response: ServerResponse): Reply {
  if (response.outcome === 'refused') {
    return { ...response, outcome: 'not done', leader: null, isFinal: true }
  }
  if (response.outcome !== 'not done') return response
  const { leaderId, ...rest } = response
  return { ...rest, leader: leaderId === null ? null : `${leaderId}` }
}

/** Records every invocation and response for the linearizability checker. */
export class RecordedClient extends KeyValueClient {
  /** Its ID on the simulated network, used to inject faults on its links. */
  readonly id: number
  /** Counts requests by outcome, including retries. A timeout counts as unknown. */
  readonly attempts = { done: 0, 'not done': 0, unknown: 0 }
  private readonly context: ClientEnvironment
  private readonly transport: SimulatedTransport

  constructor(context: ClientEnvironment, options: Partial<ClientOptions> = {}) {
    const transport = new SimulatedTransport(context)
    const baseTransport = options.transport ?? transport
    super({
      servers: context.servers.map(String),
      clock: context.clock,
      random: context.random,
      ...options,
      transport: { send: (...args) => this.countAttempt(baseTransport.send(...args)) },
    })
    this.context = context
    this.transport = transport
    this.id = context.id
  }

  /** Makes the transport wait for a response as long as the client does, like HTTP. */
  disableRequestTimeout(): void {
    this.transport.hasTimeout = false
  }

  override async execute(
    operation: Operation,
    options: ReadOptions = {},
  ): Promise<Result> {
    const { history, now } = this.context
    const staleField = options.consistency === 'stale' && { stale: true as const }
    const request = { ...toRequestFields(operation), ...staleField }
    const recordEnd = history.invoke(this.id, now(), request)
    this.trace('invoke', request)
    try {
      const result = await this.context.until(super.execute(operation, options))
      const source = staleField && this.transport.sourceOf(result)
      const response = { ...toResponseFields(result), ...staleField, ...source }
      recordEnd('ok', now(), response)
      this.trace('return', { ...request, outcome: 'done', answer: response })
      return result
    } catch (error) {
      const isNotDone = error instanceof NotDone
      recordEnd(isNotDone ? 'fail' : 'info', now(), { ...staleField })
      this.trace('return', { ...request, outcome: isNotDone ? 'not done' : 'unknown' })
      throw error
    }
  }

  override keepAlive(options: CallOptions = {}): Promise<void> {
    return this.context.until(super.keepAlive(options))
  }

  private countAttempt(reply: Promise<Reply>): Promise<Reply> {
    void reply.then(({ outcome }) => {
      this.attempts[outcome] += 1
    })
    return reply
  }

  private trace(
    event: 'invoke' | 'return',
    fields: RequestFields & {
      readonly outcome?: string
      readonly answer?: ResponseFields
    },
  ): void {
    const { f, key, outcome = '' } = fields
    const message = event === 'invoke' ? `asks: ${f} ${key}` : `${f} ${key}: ${outcome}`
    this.context.logger.info({ event, ...fields }, message)
  }
}

/** How many of these clients' requests were rejected, redirected or never answered. */
export function failedAttempts(clients: readonly RecordedClient[]): number {
  return clients.reduce(
    (sum, { attempts }) => sum + attempts['not done'] + attempts.unknown,
    0,
  )
}

/** The explorer's workload. Repeating an operation makes it more likely. */
const OPERATION_MIX = [
  'get',
  'get',
  'get',
  'put',
  'put',
  'append',
  'append',
  'delete',
] as const
/** The fraction of reads that any server may answer, not just the leader. */
const FOLLOWER_READ_CHANCE = 0.3
/** The fraction of operations sent by a new client, which starts at a random server. */
const NEW_CLIENT_CHANCE = 0.2
const MAX_SERVERS = 7

/** An operation in the explorer's workload. */
type WorkloadOperation = Operation &
  Pick<ReadOptions, 'consistency'> & { readonly startsAt?: number }

/** A random operation, sometimes conditional. Version 0 means "the last one seen". */
export function randomOperation(
  random: Random,
  key: string,
  value: string,
): WorkloadOperation {
  const op = OPERATION_MIX[Math.floor(random() * OPERATION_MIX.length)] ?? 'get'
  const condition: Condition = random() < 0.5 ? { absent: true } : { version: 0 }
  const isConditional = op !== 'get' && random() < 0.2
  return {
    op,
    key,
    ...(op !== 'get' && op !== 'delete' && { value }),
    ...(isConditional && { if: condition }),
    ...(op === 'get' && random() < FOLLOWER_READ_CHANCE && { consistency: 'follower' }),
    ...(random() < NEW_CLIENT_CHANCE && {
      startsAt: Math.floor(random() * MAX_SERVERS),
    }),
  } as WorkloadOperation
}

/** A get or list that is repeated several times, usually against one server. */
interface ReadBurst {
  readonly operation: Operation
  readonly at: number | null
  readonly consistency: Consistency
  readonly times: number
}

const CONSISTENCIES = ['linearizable', 'linearizable', 'follower', 'stale'] as const
const MAX_BURST_LENGTH = 30

/** Generates a burst of gets or lists with a random server and consistency level. */
export function randomRead(random: Random, key: string, servers: number): ReadBurst {
  const prefixes = ['', key.slice(0, 1), key]
  const prefix = prefixes[Math.floor(random() * prefixes.length)] ?? ''
  const isList = random() < 0.3
  const isAnyServer = isList && random() < 0.5
  const level = CONSISTENCIES[Math.floor(random() * CONSISTENCIES.length)]
  return {
    operation: isList ? { op: 'list', prefix } : { op: 'get', key },
    at: isAnyServer ? null : Math.floor(random() * servers),
    consistency: (!isAnyServer && level) || 'linearizable',
    times: 1 + Math.floor(random() * random() * MAX_BURST_LENGTH),
  }
}

/** A single read from a server whose ID the user typed. */
export function readAt(
  server: string,
  key: string,
  consistency: Consistency,
): ReadBurst {
  const operation = { op: 'get', key } as const
  return { operation, at: Number(server) || 0, consistency, times: 1 }
}

/** Returns a function that runs operations and tolerates "not done" and "unknown". */
export function createWorkloadClient(
  context: ClientEnvironment,
): (operation: object) => Promise<void> {
  const servers = context.servers.map(String)
  const clientStartingAt = (first: number) => {
    const options = { servers: rotated(servers, first), timeoutMs: CLIENT_TIMEOUT_MS }
    return new RecordedClient(context, options)
  }
  const regularClient = clientStartingAt(0)
  const seenVersions = new Map<string, number>()
  const execute = async ({
    consistency = 'linearizable',
    startsAt,
    ...operation
  }: WorkloadOperation) => {
    const client = startsAt === undefined ? regularClient : clientStartingAt(startsAt)
    const result = await client.execute(withSeenVersion(operation, seenVersions), {
      consistency,
    })
    if (operation.op !== 'list' && 'version' in result && result.version !== null) {
      seenVersions.set(operation.key, result.version)
    }
  }
  const read = async ({ operation, at, consistency, times }: ReadBurst) => {
    if (at === null) return execute(operation)
    // The reader starts with only this server, and learns of others by redirect.
    const [server = ''] = rotated(servers, at)
    const options = { servers: [server], timeoutMs: REQUEST_TIMEOUT_MS }
    const reader = new RecordedClient(context, options)
    for (let i = 0; i < times; i += 1) await reader.execute(operation, { consistency })
  }
  return async (workItem) => {
    try {
      if ('times' in workItem) await read(workItem as ReadBurst)
      else await execute(workItem as WorkloadOperation)
    } catch (error) {
      if (!(error instanceof NotDone || error instanceof UnknownOutcome)) throw error
    }
  }
}

function rotated<T>(items: readonly T[], first: number): readonly T[] {
  const start = first % items.length
  return [...items.slice(start), ...items.slice(0, start)]
}

function withSeenVersion(
  operation: Operation,
  seenVersions: ReadonlyMap<string, number>,
): Operation {
  if (operation.op === 'list' || !operation.if || !('version' in operation.if)) {
    return operation
  }
  const version = seenVersions.get(operation.key)
  return { ...operation, if: version === undefined ? { absent: true } : { version } }
}
