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
  type ClientOptions,
  KeyValueClient,
  NotDone,
  type ReadOptions,
  type Reply,
  type SendOptions,
  type Transport,
  UnknownOutcome,
} from '../../src/client.ts'
import type { Condition, Operation, Result } from '../../src/kv.ts'
import type { Answer } from '../../src/service.ts'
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
    operation: Operation,
    { signal, stale }: SendOptions,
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
      const request: KeyValueRequest = { operation, stale }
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
      transport: { send: (...args) => this.count(baseTransport.send(...args)) },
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
    const stale = options.stale && { stale: true as const }
    const request = { ...toRequestFields(operation), ...stale }
    const end = history.invoke(this.id, now(), request)
    this.trace('invoke', request)
    try {
      const result = await this.context.until(super.execute(operation, options))
      const source = stale && this.transport.sourceOf(result)
      const response = { ...toResponseFields(result), ...stale, ...source }
      end('ok', now(), response)
      this.trace('return', { ...request, outcome: 'done', answer: response })
      return result
    } catch (error) {
      const isNotDone = error instanceof NotDone
      end(isNotDone ? 'fail' : 'info', now(), { ...stale })
      this.trace('return', { ...request, outcome: isNotDone ? 'not done' : 'unknown' })
      throw error
    }
  }

  private count(reply: Promise<Reply>): Promise<Reply> {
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

/** A random operation, sometimes conditional. Version 0 means "the last one seen". */
export function randomOperation(random: Random, key: string, value: string): Operation {
  const op = OPERATION_MIX[Math.floor(random() * OPERATION_MIX.length)] ?? 'get'
  const condition: Condition = random() < 0.5 ? { absent: true } : { version: 0 }
  const isConditional = op !== 'get' && random() < 0.2
  return {
    op,
    key,
    ...(op !== 'get' && op !== 'delete' && { value }),
    ...(isConditional && { if: condition }),
  } as Operation
}

/** A list, or a stale read from one server. */
interface ReadBurst {
  readonly operation: Operation
  readonly staleFrom: number | null
}

/** Generates a list, or a stale read from a random server. */
export function randomRead(random: Random, key: string, servers: number): ReadBurst {
  const prefixes = ['', key.slice(0, 1), key]
  const prefix = prefixes[Math.floor(random() * prefixes.length)] ?? ''
  const isList = random() < 0.5
  const isStale = !isList || random() < 0.5
  return {
    operation: isList ? { op: 'list', prefix } : { op: 'get', key },
    staleFrom: isStale ? Math.floor(random() * servers) : null,
  }
}

/** Returns a function that runs operations and tolerates "not done" and "unknown". */
export function createWorkloadClient(
  context: ClientEnvironment,
): (operation: object) => Promise<void> {
  const client = new RecordedClient(context, { timeoutMs: CLIENT_TIMEOUT_MS })
  const seenVersions = new Map<string, number>()
  const execute = async (operation: Operation) => {
    const result = await client.execute(withSeenVersion(operation, seenVersions))
    if (operation.op !== 'list' && 'version' in result && result.version !== null) {
      seenVersions.set(operation.key, result.version)
    }
  }
  const read = async ({ operation, staleFrom }: ReadBurst) => {
    if (staleFrom === null) return execute(operation)
    // Query only this server.
    const server = context.servers[staleFrom % context.servers.length] ?? 0
    const reader = new RecordedClient(context, {
      servers: [`${server}`],
      timeoutMs: REQUEST_TIMEOUT_MS,
    })
    await reader.execute(operation, { stale: true })
  }
  return async (generated) => {
    try {
      if ('staleFrom' in generated) await read(generated as ReadBurst)
      else await execute(generated as Operation)
    } catch (error) {
      if (!(error instanceof NotDone || error instanceof UnknownOutcome)) throw error
    }
  }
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
