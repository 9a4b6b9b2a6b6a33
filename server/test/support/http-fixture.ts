/** Shared setup for the http-*.test.ts files, which call the app without a socket. */

import { EventEmitter } from 'node:events'
import { Socket } from 'node:net'
import { Readable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { Configurations } from '../../../part7/src/configuration.ts'
import type { Member, OnOutcome } from '../../../part7/src/messages.ts'
import type { Limits } from '../../../part7/src/service.ts'
import { toCommand } from '../../../part7/src/sessions.ts'
import { SingleServer } from '../../../part7/test/support/single-server.ts'
import { createMetrics } from '../../src/http/metrics.ts'
import type { HttpApp, Reply } from '../../src/http/reply.ts'
import { Membership } from '../../src/part7/cluster/membership.ts'
import { type ClusterHttpOptions, createClusterApp } from '../../src/part7/http/app.ts'

export interface HttpFixtureOptions {
  /** Accepted bearer tokens. Omit to disable authentication. */
  readonly tokens?: readonly string[]
  /** Makes the server a follower that believes this server is the leader. */
  readonly leaderId?: number | null
  readonly limits?: Limits
  /** The server is the leader, but rejects commands during a leadership transfer. */
  readonly isHandingOver?: boolean
  /** Uses the real single-server cluster for membership changes, instead of a fake. */
  readonly isSingleServer?: boolean
  /** The server runs a program's own state machine. */
  readonly isEmbedded?: boolean
}

/** A fake cluster that lets the test decide the outcome of each membership change. */
class FakeCluster {
  /** The requested changes, each with the callback for its outcome. */
  readonly requests: { what: unknown; onOutcome: OnOutcome }[] = []
  readonly configurations = new Configurations(
    [0, 1, 2].map((id) => ({ id, address: `127.0.0.1:700${id}/800${id}` })),
  )
  learner: Member | null = null
  wasForced = false
  private readonly leaderId: number | null

  constructor(leaderId: number | null = 0) {
    this.leaderId = leaderId
  }

  get changes() {
    const recordRequest = (change: unknown, onOutcome: OnOutcome, force = false) => {
      this.requests.push({ what: change, onOutcome })
      this.wasForced = force
    }
    const { learner } = this
    return { learner, handover: null, request: recordRequest, handOver: recordRequest }
  }

  report() {
    const { leaderId } = this
    const isLeader = leaderId === 0
    const role = isLeader ? ('Leader' as const) : ('Follower' as const)
    const indexes = { firstLogIndex: 1, lastLogIndex: 1, snapshotIndex: 0 }
    const state = { id: 0, term: 1, commitIndex: 1, lastApplied: 1 }
    return { ...state, ...indexes, role, isLeader, leaderId }
  }

  /** Switches to a configuration with these members. */
  setMembers(ids: readonly number[], removed: readonly number[] = []): void {
    const members = ids.map((id) => ({ id, address: `127.0.0.1:700${id}/800${id}` }))
    const configuration = { cluster: 'one', members, removed }
    this.configurations.replaceFrom(1, [{ term: 1, command: null, configuration }])
  }
}

/** The HTTP app of one server out of three. It is the leader by default. */
export class HttpFixture {
  readonly single: SingleServer
  readonly app: HttpApp
  readonly logSubscribers = new Set<(line: string) => void>()
  readonly cluster: FakeCluster
  readonly membership: Membership
  isBlocked = false
  isStopped = false
  leaderHeardMsAgo: number | null = 1_700
  whyNotReady: string | null = null
  /** Callbacks for the ReadIndex requests that the server has sent to the leader. */
  readonly readIndexCallbacks: ((index: number) => void)[] = []
  private readonly initialLastIndex: number

  constructor({
    leaderId,
    limits,
    isHandingOver = false,
    isSingleServer = false,
    isEmbedded = false,
    tokens,
  }: HttpFixtureOptions = {}) {
    this.single = new SingleServer({
      ...(limits && { limits }),
      ...(leaderId !== undefined && {
        consensus: () => ({
          submit: () => null,
          readIndex: (onIndex) => this.readIndexCallbacks.push(onIndex),
          report: () => {
            const report = this.single.consensus.report()
            return { ...report, leaderId, isLeader: isHandingOver }
          },
        }),
      }),
    })
    const { service, consensus, clock } = this.single
    if (leaderId === undefined) this.single.elect()
    this.initialLastIndex = consensus.report().lastLogIndex
    const node: ClusterHttpOptions['node'] = {
      httpOf: (id) => ([0, 1, 2].includes(id) ? `127.0.0.1:800${id}` : undefined),
      status: () => ({ id: 0 }),
      applied: () => [{ index: 1 }, { index: 2 }],
      follow: (onLine) => {
        this.logSubscribers.add(onLine)
        return () => this.logSubscribers.delete(onLine)
      },
      leaderHeardMsAgo: () => this.leaderHeardMsAgo,
      whyNotReady: () => this.whyNotReady,
      setBlocked: (isBlocked) => {
        this.isBlocked = isBlocked
      },
      takeSnapshot: () => this.single.takeSnapshot(),
      openSnapshot: async () => {
        return this.isStopped
          ? null
          : Readable.from([Buffer.from('one\n'), Buffer.from('two\n')])
      },
    }
    this.cluster = new FakeCluster(leaderId)
    this.membership = new Membership({
      clock,
      consensus: () => (isSingleServer ? this.single.consensus : this.cluster),
      rejectionReason: ({ raft }) =>
        raft.startsWith('8.8.8.8') ? 'not on loopback' : null,
    })
    this.app = createClusterApp({
      service,
      membership: this.membership,
      node,
      metrics: createMetrics({
        service,
        report: () => consensus.report(),
        members: () => consensus.configurations.members.length,
        now: () => clock.now(),
      }),
      allowed: { hosts: ['10.0.0.1', 'Node-0'], origins: ['http://page.example:1'] },
      ...(tokens && { tokens: () => tokens }),
      ...(isEmbedded && { reservedFor: () => 'one' }),
    })
  }

  /** How many log entries the test's requests have added. */
  get entriesAdded(): number {
    return this.single.consensus.report().lastLogIndex - this.initialLastIndex
  }

  /** Applies a put of key x, as if another leader had committed it. */
  apply(index: number, value: string): void {
    const command = toCommand({ op: 'put', key: 'x', value, elapsed: 0 })
    this.single.service.apply({ index, term: 1, command })
  }

  /** Sends a request, and advances the clock until the response arrives. */
  async request(
    method: string,
    path: string,
    init: RequestInit = {},
  ): Promise<Response> {
    let result: Response | null = null
    const pending = this.send(method, path, init).then((response) => {
      result = response
    })
    for (let turns = 0; result === null && turns < 2_000; turns += 1) {
      await nextTurn()
      this.single.clock.advance(5)
    }
    await pending
    return result as unknown as Response
  }

  /** Sends a request without advancing the clock. `outgoing` signals a disconnect. */
  async send(
    method: string,
    path: string,
    { body, ...init }: RequestInit = {},
    outgoing = new EventEmitter(),
  ): Promise<Response> {
    const bytes = Buffer.from((body ?? '') as string)
    const head = createRequestHead(method, path, init.headers)
    const incoming = Object.assign(Readable.from(toChunks(bytes)), head)
    return toResponse(await this.app(incoming, outgoing))
  }
}

export function createRequestHead(
  method: string,
  url: string,
  headers: RequestInit['headers'] = [],
) {
  const allHeaders = new Headers(headers)
  if (!allHeaders.has('host')) allHeaders.set('host', 'localhost:8000')
  return { method, url, headers: Object.fromEntries(allHeaders), socket: new Socket() }
}

function toResponse({ body, ...head }: Reply): Response {
  const stream = body instanceof Readable && (Readable.toWeb(body) as ReadableStream)
  return new Response(stream || (body as string | null), head)
}

/** Splits a body into chunks, as a socket would. */
function* toChunks(bytes: Buffer): Iterable<Buffer> {
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
    yield bytes.subarray(at, at + CHUNK_BYTES)
}

const CHUNK_BYTES = 65_536

export const headers = (...pairs: [string, string][]) => ({ headers: pairs })

export async function readError(response: Response): Promise<string> {
  return ((await response.json()) as { error: string }).error
}
