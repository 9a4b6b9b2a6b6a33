/** The user's client: it sends requests, and tracks and checks their outcomes. */
import { assertLinearizable } from 'tools/simulator/linearizable'
import type { ClientEnvironment } from 'tools/simulator/part'
import type { Simulation } from 'tools/simulator/simulation'
import type { Outcome } from 'tools/testlog/event'
import type { Action } from '../action.ts'
import { discoverLeader } from './discovery.ts'
import type { PlayEvent } from './event-recorder.ts'

/** A client's request, and its outcome. */
export interface ClientRequest {
  readonly f: string
  readonly key: string
  readonly value?: unknown
  /** A read served from one server's applied state. */
  readonly stale?: true
  readonly at: number
  /** For a read at one server. */
  route?: Route
  /** Null while the client waits. */
  outcome: Outcome | null
  /** Includes the value that was read or replaced. */
  response: Readonly<Record<string, unknown>>
}

interface Route {
  /** The server that the user named. Only a link can name one that doesn't exist. */
  readonly asked: string
  readonly exists: boolean
  /** The server that sent the result, or else the one that got the request first. */
  server: number | null
}

/** Whether a request's value names a server. */
export function isAtServer(what: string): boolean {
  return what.endsWith(' at server')
}

/** Slow enough that nothing gets through during a run. */
const STALLED_BYTES_PER_S = 1e-6

type Execute = (operation: object) => Promise<void>

interface Connection {
  /** Has the servers that existed when the client joined. */
  readonly environment: ClientEnvironment
  readonly join: (changes: Partial<ClientEnvironment>) => Execute
  readonly execute: Execute
}

export class Client {
  /** Oldest first. */
  readonly requests: ClientRequest[] = []
  /** The latest request of each process in the history, which runs one at a time. */
  private readonly byProcess = new Map<unknown, ClientRequest>()
  private readonly simulation: Simulation
  private readonly onError: (error: unknown) => void
  private connection: Connection | null = null
  /** The link on which responses are being held back. */
  private stalledLink: { readonly server: number; readonly client: number } | null = null

  /** @param onError receives exceptions, and violations of linearizability. */
  constructor(simulation: Simulation, onError: (error: unknown) => void) {
    this.simulation = simulation
    this.onError = onError
  }

  get id(): number | null {
    return this.connection?.environment.id ?? null
  }

  get heldResponses(): number | null {
    if (!this.stalledLink) return null
    const { server, client } = this.stalledLink
    return this.simulation.network.slowLink(server, client)?.messagesWaiting ?? 0
  }

  /** Sends a request through the part's own client, which finds the leader itself. */
  send({ what, key, value }: Action & { do: 'ask' }): void {
    const operation = this.simulation.part.clients?.asks?.[what]?.(key, value)
    const connection = operation && this.connect()
    if (!connection) return
    if (isAtServer(what)) this.readAt(connection, value, operation)
    else void connection.execute(operation).catch(this.onError)
  }

  /** The part's client wraps an unknown number around, which stored links rely on. */
  private readAt({ environment, join }: Connection, asked: string, read: object): void {
    const exists = this.simulation.ids.includes(Number(asked))
    const route: Route = { asked, exists, server: null }
    const execute = join({
      ...(exists && { servers: [Number(asked)] }),
      send: (to, method, args, onReply) => {
        route.server ??= to
        environment.send(to, method, args, (reply) => {
          if (Object(reply).outcome === 'done' && !request?.outcome) route.server = to
          onReply(reply)
        })
      },
    })
    void execute(read).catch(this.onError)
    const request = this.requests.at(-1)
    if (request) request.route = route
  }

  /** Delays the leader's responses by throttling its link to the client. */
  holdResponses(): void {
    const { simulation } = this
    const client = this.connect()?.environment.id
    const server = simulation.leader()
    if (client === undefined || server === null || this.stalledLink) return
    simulation.note('fault', `server ${server}’s responses to the client are held back`)
    simulation.network.slow(server, client, STALLED_BYTES_PER_S)
    this.stalledLink = { server, client }
  }

  releaseResponses(): void {
    if (!this.stalledLink) return
    const { simulation } = this
    const { server, client } = this.stalledLink
    simulation.note('fault', `server ${server}’s responses to the client are released`)
    simulation.network.fast(server, client)
    this.stalledLink = null
  }

  /** Call this with every event that the client logs. */
  track(event: PlayEvent): void {
    const { f, key, value, stale, outcome, answer } = event as PlayEvent &
      Partial<ClientRequest> & { answer?: ClientRequest['response'] }
    if (f === undefined || key === undefined) return
    // The client logs each row of the history as soon as it has added it.
    const { rows } = this.simulation.history.clients
    const process = rows.at(-1)?.process
    if (event.event === 'invoke') {
      const fields = { f, key, value, ...(stale && { stale }), at: event.time }
      const request = { ...fields, outcome: null, response: {} }
      this.requests.push(request)
      this.byProcess.set(process, request)
    }
    const request = this.byProcess.get(process)
    if (event.event !== 'return' || !request) return
    Object.assign(request, { outcome, response: answer ?? {} })
    try {
      assertLinearizable(rows)
    } catch (error) {
      this.onError(error)
    }
  }

  /** Joins the network on first use. Null if the part has no clients. */
  private connect(): Connection | null {
    const { clients } = this.simulation.part
    if (this.connection || !clients) return this.connection
    // The user controls time, so the client must not advance it.
    const until: ClientEnvironment['until'] = (promise) => {
      this.simulation.settleSoon()
      return promise
    }
    const servers = [...this.simulation.ids]
    const environment = { ...this.simulation.join(), servers, until }
    const join: Connection['join'] = (changes) =>
      clients.join({ ...environment, ...changes })
    const execute = join({ send: discoverLeader(this.simulation, environment) })
    this.connection = { environment, join, execute }
    return this.connection
  }
}
