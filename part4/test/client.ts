/**
 * A client that uses the simulated network and records its operations in the history.
 */
import type { Answered, Asked, Place, Random } from 'tools/lab'
import {
  type ClientOptions,
  KeyValueClient,
  NotDone,
  type ReadOptions,
  type Reply,
  type SendOptions,
  type Transport,
  UnknownOutcome,
} from '../src/client.ts'
import type { Condition, Operation, Result } from '../src/kv.ts'
import type { Answer } from '../src/service.ts'
import type { KeyValueRequest } from './lab.ts'
import { answeredIn, askedIn } from './recorder.ts'

/** A request with no response for this long is considered lost. */
export const SILENCE_MS = 1_000
/** How long the explorer's clients keep retrying an operation. */
const CLIENT_TIMEOUT_MS = 3_000

/** Servers are addressed by their ids. */
class SimulatedTransport implements Transport {
  private readonly place: Place
  private readonly sources = new WeakMap<Result, Source>()

  constructor(place: Place) {
    this.place = place
  }

  send(
    server: string,
    operation: Operation,
    { signal, stale }: SendOptions,
  ): Promise<Reply> {
    const { clock, lifeOf } = this.place
    const id = Number(server)
    const life = lifeOf(id)
    return new Promise((resolve) => {
      const end = (reply: Reply) => {
        clock.clearTimeout(timer)
        signal.removeEventListener('abort', giveUp)
        resolve(reply)
      }
      const giveUp = () => end({ outcome: 'unknown', reason: 'there was no answer' })
      const timer = clock.setTimeout(giveUp, SILENCE_MS)
      signal.addEventListener('abort', giveUp)
      const request: KeyValueRequest = { operation, stale }
      this.place.send(id, METHODS[operation.op], { ...request }, (answer) => {
        const reply = replyIn(answer as Told)
        if (reply.outcome === 'done') {
          // We know which incarnation replied only if there was no restart meanwhile.
          const source = lifeOf(id) === life ? { server: id, life } : { server: id }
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
type Told = Answer | { readonly outcome: 'refused'; readonly reason: string }

/** The RPC names shown in the timeline. */
const METHODS = {
  get: 'Get',
  put: 'Put',
  append: 'Append',
  delete: 'Delete',
  list: 'List',
} as const

function replyIn(answer: Told): Reply {
  if (answer.outcome === 'refused') {
    return { ...answer, outcome: 'not done', leader: null, isFinal: true }
  }
  if (answer.outcome !== 'not done') return answer
  const { leaderId, ...rest } = answer
  return { ...rest, leader: leaderId === null ? null : `${leaderId}` }
}

/** Records every invocation and response for the linearizability checker. */
export class RecordedClient extends KeyValueClient {
  /** Its ID on the simulated network, used to inject faults on its links. */
  readonly id: number
  private readonly place: Place
  private readonly transport: SimulatedTransport

  constructor(place: Place, options: Partial<ClientOptions> = {}) {
    const transport = new SimulatedTransport(place)
    super({
      servers: place.servers.map(String),
      transport,
      clock: place.clock,
      random: place.random,
      ...options,
    })
    this.place = place
    this.transport = transport
    this.id = place.id
  }

  override async execute(
    operation: Operation,
    options: ReadOptions = {},
  ): Promise<Result> {
    const { history, now } = this.place
    const stale = options.stale && { stale: true as const }
    const asked = { ...askedIn(operation), ...stale }
    const end = history.invoke(this.id, now(), asked)
    this.trace('invoke', asked)
    try {
      const result = await this.place.until(super.execute(operation, options))
      const source = stale && this.transport.sourceOf(result)
      const answered = { ...answeredIn(result), ...stale, ...source }
      end('ok', now(), answered)
      this.trace('return', { ...asked, outcome: 'done', answer: answered })
      return result
    } catch (error) {
      const isNotDone = error instanceof NotDone
      end(isNotDone ? 'fail' : 'info', now(), { ...stale })
      this.trace('return', { ...asked, outcome: isNotDone ? 'not done' : 'unknown' })
      throw error
    }
  }

  private trace(
    event: 'invoke' | 'return',
    fields: Asked & { readonly outcome?: string; readonly answer?: Answered },
  ): void {
    const { f, key, outcome = '' } = fields
    const message = event === 'invoke' ? `asks: ${f} ${key}` : `${f} ${key}: ${outcome}`
    this.place.logger.info({ event, ...fields }, message)
  }
}

/** The explorer's workload. Repeating an operation makes it more likely. */
const KINDS = ['get', 'get', 'get', 'put', 'put', 'append', 'append', 'delete'] as const

/** A random operation, sometimes conditional. Version 0 means "the last one seen". */
export function drawOperation(random: Random, key: string, value: string): Operation {
  const op = KINDS[Math.floor(random() * KINDS.length)] ?? 'get'
  const condition: Condition = random() < 0.5 ? { absent: true } : { version: 0 }
  const isOnCondition = op !== 'get' && random() < 0.2
  return {
    op,
    key,
    ...(op !== 'get' && op !== 'delete' && { value }),
    ...(isOnCondition && { if: condition }),
  } as Operation
}

/** A list, or a stale read from one server. */
interface DrawnRead {
  readonly operation: Operation
  readonly staleFrom: number | null
}

/** Generates a list, or a stale read from a random server. */
export function drawRead(random: Random, key: string, servers: number): DrawnRead {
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
export function clientAt(place: Place): (operation: object) => Promise<void> {
  const client = new RecordedClient(place, { timeoutMs: CLIENT_TIMEOUT_MS })
  const seen = new Map<string, number>()
  const ask = async (operation: Operation) => {
    const result = await client.execute(onWhatWasSeen(operation, seen))
    if (operation.op !== 'list' && 'version' in result && result.version !== null) {
      seen.set(operation.key, result.version)
    }
  }
  const read = async ({ operation, staleFrom }: DrawnRead) => {
    if (staleFrom === null) return ask(operation)
    // Query only this server.
    const server = place.servers[staleFrom % place.servers.length] ?? 0
    const reader = new RecordedClient(place, {
      servers: [`${server}`],
      timeoutMs: SILENCE_MS,
    })
    await reader.execute(operation, { stale: true })
  }
  return async (drawn) => {
    try {
      if ('staleFrom' in drawn) await read(drawn as DrawnRead)
      else await ask(drawn as Operation)
    } catch (error) {
      if (!(error instanceof NotDone || error instanceof UnknownOutcome)) throw error
    }
  }
}

function onWhatWasSeen(
  operation: Operation,
  seen: ReadonlyMap<string, number>,
): Operation {
  if (operation.op === 'list' || !operation.if || !('version' in operation.if)) {
    return operation
  }
  const version = seen.get(operation.key)
  return { ...operation, if: version === undefined ? { absent: true } : { version } }
}
