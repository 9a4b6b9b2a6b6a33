import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Outcome } from '../../base/testlog/event.ts'
import type {
  ClientHistory,
  RequestFields,
  ResponseFields,
} from '../../sim/simulator/history.ts'
import type { Random } from '../../sim/simulator/random.ts'
import type { Cluster } from './cluster.ts'
import { findServer } from './find-server.js'
import { locateBug } from './learner-code.js'
import { RECORDER_FILE, type ServerProgram } from './program.ts'

/** The fields of a part's operation type that we use here. */
export interface KvOperation {
  readonly op: string
  readonly key: string
  readonly value?: string
  readonly if?: object
}

export interface SendOptions {
  readonly consistency?: string | undefined
  /** The position of the server to try first, instead of the leader. */
  readonly startsAt?: number | undefined
}

/** What the client knows once an operation has finished. */
export interface OperationReport {
  readonly outcome: Outcome
  readonly ms: number
  /** The part's own result type. Null unless the outcome is done. */
  readonly result: { readonly kind: string; readonly version?: number | null } | null
  /** Why the outcome is not done or unknown. */
  readonly reason: string | null
}

interface Client {
  execute(
    operation: KvOperation,
    options: object,
  ): Promise<NonNullable<OperationReport['result']>>
}

interface Transport {
  send(server: string, request: { session?: number[] }, options: object): unknown
  close(): Promise<void>
}

/** The exports we need from a part's modules. */
interface ClientModule {
  readonly KeyValueClient: new (options: object) => Client
  readonly NotDone: new () => Error
  readonly UnknownOutcome: new () => Error
}
interface TransportModule {
  readonly HttpTransport: new () => Transport
  readonly realClock: object
}
interface RecorderModule {
  readonly toRequestFields: (operation: KvOperation) => RequestFields
  readonly toResponseFields: (result: object, request: RequestFields) => ResponseFields
}
interface SimulatorModule {
  readonly part: {
    /** Present if the part supports membership changes. */
    readonly members?: object
    readonly clients: {
      readonly draw: (
        random: Random,
        key: string,
        value: string,
      ) => KvOperation & SendOptions
    }
  }
}

/** A part's own client code, so that we send requests exactly as it does. */
export interface PartClients {
  readonly client: ClientModule
  readonly transport: TransportModule
  readonly recorder: RecorderModule
  /** Generates a random operation for the workload. */
  readonly randomOperation: SimulatorModule['part']['clients']['draw']
  /** Whether the part supports membership changes and leadership transfer. */
  readonly hasMembers: boolean
}

export async function loadClients({ folder }: ServerProgram): Promise<PartClients> {
  const importFile = (file: string, from = folder) =>
    import(pathToFileURL(join(from, file)).href)
  const client = (await importFile('src/client.ts')) as ClientModule
  const { sources } = findServer(folder)
  const transport = (await importFile('http/transport.ts', sources)) as TransportModule
  const recorder = (await importFile(RECORDER_FILE)) as RecorderModule
  const { part } = (await importFile('test/lab.ts')) as SimulatorModule
  const hasMembers = part.members !== undefined
  return { client, transport, recorder, randomOperation: part.clients.draw, hasMembers }
}

export interface RecordedClientOptions {
  readonly cluster: Cluster
  readonly clients: PartClients
  /** Servers and clients share one ID space. */
  readonly id: number
  readonly history: ClientHistory
  /** The timeout per operation. */
  readonly timeoutMs: number
  readonly random: Random
  readonly onComplete?: (report: OperationReport) => void
}

/** An HTTP client that records its operations in the history and the test log. */
export class RecordedClient {
  readonly id: number
  /** The IDs that its writes carry into the servers' logs. */
  readonly sessions = new Set<unknown>()
  private readonly options: RecordedClientOptions
  private readonly transport: Transport
  /** By the servers' addresses, since all those that a client knows may leave. */
  private readonly defaultClients = new Map<string, Client>()

  constructor(options: RecordedClientOptions) {
    this.id = options.id
    this.options = options
    this.transport = new options.clients.transport.HttpTransport()
    const send = this.transport.send.bind(this.transport)
    this.transport.send = (server, request, sendOptions) => {
      if (request.session) this.sessions.add(request.session[0])
      return send(server, request, sendOptions)
    }
  }

  async execute(
    operation: KvOperation,
    sendOptions: SendOptions = {},
  ): Promise<OperationReport> {
    const { id, clients, history, cluster, onComplete } = this.options
    const { consistency, startsAt } = sendOptions
    const servers = `${cluster.addresses}`
    const usual = this.defaultClients.get(servers) ?? this.clientStartingAt(0)
    this.defaultClients.set(servers, usual)
    const client = startsAt === undefined ? usual : this.clientStartingAt(startsAt)
    const request = clients.recorder.toRequestFields(operation)
    cluster.log({
      event: 'invoke',
      client: id,
      msg: `invokes ${describeOperation(request)}`,
      ...request,
    })
    const startedAt = performance.now()
    const recordOutcome = history.invoke(id, startedAt, request)
    const report = await this.attempt(client, operation, { consistency })
    const { outcome, result } = report
    const response = result ? clients.recorder.toResponseFields(result, request) : {}
    recordOutcome(HISTORY_TYPES[outcome], performance.now(), response)
    const msg = `${describeOperation(request)}: ${outcome}`
    const returnFields = { ...request, outcome, answer: response }
    cluster.log({ event: 'return', client: id, msg, ...returnFields })
    onComplete?.(report)
    return report
  }

  close(): Promise<void> {
    return this.transport.close()
  }

  private async attempt(
    client: Client,
    operation: KvOperation,
    options: object,
  ): Promise<OperationReport> {
    const startedAt = performance.now()
    const elapsedMs = () => performance.now() - startedAt
    try {
      const result = await client.execute(operation, options)
      return { outcome: 'done', ms: elapsedMs(), result, reason: null }
    } catch (error) {
      const { clients, cluster } = this.options
      const { NotDone, UnknownOutcome } = clients.client
      const isNotDone = error instanceof NotDone
      if (!isNotDone && !(error instanceof UnknownOutcome)) {
        const bug = locateBug(error, cluster.part)
        if (!bug) throw error
        cluster.reportBug(null, bug)
      }
      const outcome = isNotDone ? 'not done' : 'unknown'
      return { outcome, ms: elapsedMs(), result: null, reason: (error as Error).message }
    }
  }

  private clientStartingAt(server: number): Client {
    const { cluster, clients, timeoutMs, random } = this.options
    const { addresses } = cluster
    const firstIndex = server % addresses.length
    return new clients.client.KeyValueClient({
      servers: [...addresses.slice(firstIndex), ...addresses.slice(0, firstIndex)],
      transport: this.transport,
      clock: clients.transport.realClock,
      random,
      timeoutMs,
    })
  }
}

const HISTORY_TYPES = { done: 'ok', 'not done': 'fail', unknown: 'info' } as const

function describeOperation({ f, key }: RequestFields): string {
  return `${f} ${key}`
}
