/** The user's client: it sends requests, and tracks and checks their outcomes. */
import { assertLinearizable } from 'tools/simulator/linearizable'
import type { ClientEnvironment } from 'tools/simulator/part'
import type { Simulation } from 'tools/simulator/simulation'
import type { Outcome } from 'tools/testlog/event'
import type { Action } from '../action.ts'
import type { PlayEvent } from './event-recorder.ts'

/** A client's request, and its outcome. */
export interface ClientRequest {
  readonly f: string
  readonly key: string
  readonly value?: unknown
  /** A read served from one server's applied state. */
  readonly stale?: true
  readonly at: number
  /** Null while the client waits. */
  outcome: Outcome | null
  /** Includes the value that was read or replaced. */
  response: Readonly<Record<string, unknown>>
}

/** Slow enough that nothing gets through during a run. */
const STALLED_BYTES_PER_S = 1e-6

interface Connection {
  readonly id: number
  readonly execute: (operation: object) => Promise<void>
}

export class Client {
  /** Oldest first. */
  readonly requests: ClientRequest[] = []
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
    return this.connection?.id ?? null
  }

  get heldResponses(): number | null {
    if (!this.stalledLink) return null
    const { server, client } = this.stalledLink
    return this.simulation.network.slowLink(server, client)?.messagesWaiting ?? 0
  }

  /** Sends a request through the part's own client, which finds the leader itself. */
  send({ what, key, value }: Action & { do: 'ask' }): void {
    const operation = this.simulation.part.clients?.asks?.[what]?.(key, value)
    if (!operation) return
    // The client reports the outcome in the test log.
    void this.connect()?.execute(operation).catch(this.onError)
  }

  /** Delays the leader's responses by throttling its link to the client. */
  holdResponses(): void {
    const { simulation } = this
    const client = this.connect()?.id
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
    if (event.event === 'invoke') {
      const { time: at } = event
      const clientRequest = { f, key, value, ...(stale && { stale }) }
      this.requests.push({ ...clientRequest, at, outcome: null, response: {} })
    }
    if (event.event !== 'return') return
    const clientRequest = this.requests.find((request) => {
      const matches = request.f === f && request.key === key && request.value === value
      return matches && request.stale === stale && request.outcome === null
    })
    if (clientRequest) Object.assign(clientRequest, { outcome, response: answer ?? {} })
    try {
      assertLinearizable(this.simulation.history.clients.rows)
    } catch (error) {
      this.onError(error)
    }
  }

  /** Joins the network on first use. Null if the part has no clients. */
  private connect(): Connection | null {
    const { clients } = this.simulation.part
    if (this.connection || !clients) return this.connection
    const environment = this.simulation.join()
    // The user controls time, so the client must not advance it.
    const until: ClientEnvironment['until'] = (promise) => {
      this.simulation.settleSoon()
      return promise
    }
    const execute = clients.join({ ...environment, until })
    this.connection = { id: environment.id, execute }
    return this.connection
  }
}
