import type { Rpc } from './event.ts'

/** The broad purpose of an RPC, which determines its color and shape in the viewers. */
export type RpcFamily = 'vote' | 'append' | 'other'

/** Classifies by substring, so that new methods such as PreVote need no list entry. */
export function rpcFamily(method: string): RpcFamily {
  if (method.includes('Vote')) return 'vote'
  return method.includes('Append') ? 'append' : 'other'
}

/** The number of colors available for methods in the `other` family. */
export const RPC_COLOR_COUNT = 4
const HASH_FACTOR = 33
/** A prime, so that every character of a name counts. */
const HASH_MODULUS = 65_521

/** Picks a method's color by hash, so that it is the same in every run and page. */
export function rpcColorIndex(method: string): number {
  let hash = 0
  for (const character of method) {
    hash = (hash * HASH_FACTOR + (character.codePointAt(0) ?? 0)) % HASH_MODULUS
  }
  return hash % RPC_COLOR_COUNT
}

/** An AppendEntries request without entries. */
export function isHeartbeat({ method, kind, args }: Omit<Rpc, 'id'>): boolean {
  if (kind !== 'request' || rpcFamily(method) !== 'append') return false
  // A client's key/value append is in that family too.
  return !isClientRequest(args) && entryCount(args) === 0
}

export function entryCount({ entries }: Rpc['args']): number {
  return Array.isArray(entries) ? entries.length : 0
}

/** A request has `operation` in part 4, where reads use the log, and `asked` after that. */
export function isClientRequest(args: Rpc['args']): boolean {
  return 'operation' in args || 'asked' in args
}

export function allowsStaleRead({ stale, consistency }: Rpc['args']): boolean {
  return stale === true || consistency === 'stale'
}

/** A server's refusal of entries or of a vote. */
export function isRejection({ kind, args }: Omit<Rpc, 'id'>): boolean {
  return kind === 'reply' && (args.success === false || args.voteGranted === false)
}

/** The arguments, without the conflict hint that gRPC adds to a success. */
export function informativeArgs({ args }: Omit<Rpc, 'id'>): Rpc['args'] {
  if (args.success !== true) return args
  const { conflictTerm: _term, conflictIndex: _index, ...rest } = args
  return rest
}

/** Nothing in the log ends a reply's turn. In virtual time, it takes no time at all. */
export const MAX_TURN_MS = 2

/** Clients and servers share one ID space. This is above any realistic server ID. */
export const FIRST_CLIENT_ID = 100
