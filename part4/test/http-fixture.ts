/** Shared setup for the http-*.test.ts files, which call the app without a socket. */
import { EventEmitter } from 'node:events'
import { Readable } from 'node:stream'
import { setImmediate as turn } from 'node:timers/promises'
import { createApp, type Node } from '../src/operation/http.ts'
import { createMetrics } from '../src/operation/metrics.ts'
import type { App, Reply } from '../src/operation/reply.ts'
import type { Limits } from '../src/service.ts'
import { Single } from './single.ts'

interface Setup {
  /** Makes the server a follower that believes this server is the leader. */
  readonly leaderId?: number | null
  readonly limits?: Limits
}

/** The HTTP app of one server out of three. It is the leader by default. */
export class Site {
  readonly single: Single
  readonly app: App
  readonly lines = new Set<(line: string) => void>()
  isBlocked = false
  private readonly lastAtFirst: number

  constructor({ leaderId, limits }: Setup = {}) {
    this.single = new Single({
      ...(limits && { limits }),
      ...(leaderId !== undefined && {
        consensus: () => ({
          submit: () => null,
          report: () => ({ ...this.single.consensus.report(), leaderId }),
        }),
      }),
    })
    const { service, consensus, clock } = this.single
    if (leaderId === undefined) this.single.elect()
    this.lastAtFirst = consensus.report().lastLogIndex
    const node: Node = {
      addresses: new Map([0, 1, 2].map((id) => [id, `127.0.0.1:800${id}`])),
      status: () => ({ id: 0 }),
      applied: () => [{ index: 1 }, { index: 2 }],
      follow: (onLine) => {
        this.lines.add(onLine)
        return () => this.lines.delete(onLine)
      },
      setBlocked: (isBlocked) => {
        this.isBlocked = isBlocked
      },
    }
    this.app = createApp({
      service,
      node,
      metrics: createMetrics({
        service,
        report: () => consensus.report(),
        now: () => clock.now(),
      }),
      allowed: { hosts: ['10.0.0.1', 'Node-0'], origins: ['http://page.example:1'] },
    })
  }

  /** How many log entries the test's requests have added. */
  get taken(): number {
    return this.single.consensus.report().lastLogIndex - this.lastAtFirst
  }

  /** Sends a request, and advances the clock until the response arrives. */
  async ask(method: string, path: string, init: RequestInit = {}): Promise<Response> {
    let answer: Response | null = null
    const asked = this.send(method, path, init).then((response) => {
      answer = response
    })
    for (let turns = 0; answer === null && turns < 2_000; turns += 1) {
      await turn()
      this.single.clock.advance(5)
    }
    await asked
    return answer as unknown as Response
  }

  /** Sends a request without advancing the clock. `outgoing` signals a disconnect. */
  async send(
    method: string,
    path: string,
    { body, ...init }: RequestInit = {},
    outgoing = new EventEmitter(),
  ): Promise<Response> {
    const bytes = Buffer.from((body ?? '') as string)
    const head = requestOf(method, path, init.headers)
    const incoming = Object.assign(Readable.from(piecesOf(bytes)), head)
    return responseOf(await this.app(incoming, outgoing))
  }
}

export function requestOf(
  method: string,
  url: string,
  headers: RequestInit['headers'] = [],
) {
  const all = new Headers(headers)
  if (!all.has('host')) all.set('host', 'localhost:8000')
  return { method, url, headers: Object.fromEntries(all) }
}

function responseOf({ body, ...head }: Reply): Response {
  const stream = body instanceof Readable && (Readable.toWeb(body) as ReadableStream)
  return new Response(stream || (body as string | null), head)
}

/** Splits a body into chunks, as a socket would. */
function* piecesOf(bytes: Buffer): Iterable<Buffer> {
  for (let at = 0; at < bytes.length; at += PIECE) yield bytes.subarray(at, at + PIECE)
}

const PIECE = 65_536

export const headers = (...pairs: [string, string][]) => ({ headers: pairs })

export async function errorOf(response: Response): Promise<string> {
  return ((await response.json()) as { error: string }).error
}
