/** Matches each reply to its request, since a reply's own fields don't say. */

import { operationIn, operationName } from './command.ts'
import { formatPosition } from './entry.ts'
import type { Rpc, TestLogLine } from './event.ts'
import { entryCount, rpcFamily } from './rpc.ts'
import { clip } from './text.ts'

/** Bounds the memory for a long log. A reply to a much older request gets no text. */
const MAX_REQUESTS = 10_000
const MAX_NAME_LENGTH = 40

export interface MatchedRequest {
  /** Such as "entries 4–5", "heartbeat" or "put x". */
  readonly name: string
  /** For a vote request, or a heartbeat that names no entry: its term. */
  readonly term?: number
  /** For AppendEntries: the entry that the consistency check looked for. */
  readonly prevLogIndex?: number | undefined
  readonly prevLogTerm?: number | undefined
  /** How long before the reply it was sent, if its contents may not identify it. */
  readonly ageMs?: number
}

interface SeenRequest {
  readonly link: string
  readonly contents: MatchedRequest | null
  /** Undefined if the log has only its arrival. */
  readonly sentAt: number | undefined
}

export class RequestIndex {
  /** By link and RPC ID, in two generations. */
  private recent = new Map<string, SeenRequest>()
  private older = new Map<string, SeenRequest>()
  private readonly latestByLink = new Map<string, SeenRequest>()

  /** Pass every line, in order. @returns the request, if the line has a reply to one. */
  add({ event, rpc, time }: TestLogLine): MatchedRequest | undefined {
    if (!rpc || (event !== 'send' && event !== 'receive')) return undefined
    const { id, kind, method, from, to } = rpc
    const link = kind === 'reply' ? `${to} ${from} ${method}` : `${from} ${to} ${method}`
    const key = `${link} ${id}`
    const request = this.recent.get(key) ?? this.older.get(key)
    if (kind === 'reply') return request && this.identify(request, time)
    if (event === 'send' || request?.sentAt === undefined) {
      const sentAt = event === 'send' ? time : undefined
      this.remember(key, { link, contents: contentsOf(rpc), sentAt })
    }
    return undefined
  }

  private remember(key: string, request: SeenRequest): void {
    if (this.recent.size >= MAX_REQUESTS) {
      this.older = this.recent
      this.recent = new Map()
    }
    if (this.latestByLink.size >= MAX_REQUESTS) this.latestByLink.clear()
    this.recent.set(key, request)
    this.latestByLink.set(request.link, request)
  }

  /** A later request on the same link may look the same, as heartbeats and retries do. */
  private identify(request: SeenRequest, time: number): MatchedRequest | undefined {
    const { link, contents, sentAt } = request
    const isLatest = this.latestByLink.get(link) === request
    if (sentAt === undefined || (contents && isLatest)) return contents ?? undefined
    return { name: 'request', ...contents, ageMs: Math.round(time - sentAt) }
  }
}

/**
 * Such as "for entries 4–5 after 3@t1, sent 80 ms ago". Empty for the latest request, if
 * that holds nothing but the term or the method that the reply shows.
 */
export function describeMatchedRequest(
  { rpc }: TestLogLine,
  request?: MatchedRequest,
): string {
  if (!request) return ''
  const { name, prevLogIndex, prevLogTerm, ageMs } = request
  const isSameTerm = request.term !== undefined && request.term === rpc?.args.term
  if (!ageMs && (isSameTerm || name === rpc?.method.toLowerCase())) return ''
  const after = prevLogIndex ? ` after ${formatPosition(prevLogIndex, prevLogTerm)}` : ''
  return `for ${name}${after}${ageMs === undefined ? '' : `, sent ${ageMs} ms ago`}`
}

/** Null if nothing in the request sets it apart. */
function contentsOf({ method, args }: Rpc): MatchedRequest | null {
  const operation = operationIn(args)
  if (operation) return { name: clip(operationName(operation), MAX_NAME_LENGTH) }
  const { term, offset, path } = args
  if (typeof path === 'string' && typeof args.method === 'string')
    return { name: clip(`${args.method} ${path}`, MAX_NAME_LENGTH) }
  if (typeof offset === 'number') return { name: `offset ${offset}` }
  const family = rpcFamily(method)
  if (family === 'append') return appendContents(args)
  return family === 'vote' && typeof term === 'number'
    ? { name: `term ${term}`, term }
    : null
}

function appendContents(args: Rpc['args']): MatchedRequest | null {
  const count = entryCount(args)
  const { prevLogIndex } = args
  if (typeof prevLogIndex !== 'number') {
    const { term } = args
    return count === 0
      ? { name: 'heartbeat', ...(typeof term === 'number' && { term }) }
      : null
  }
  const prevLogTerm = typeof args.prevLogTerm === 'number' ? args.prevLogTerm : undefined
  const [first, last] = [prevLogIndex + 1, prevLogIndex + count]
  const range = count > 1 ? `entries ${first}–${last}` : `entry ${first}`
  return { name: count === 0 ? 'heartbeat' : range, prevLogIndex, prevLogTerm }
}
