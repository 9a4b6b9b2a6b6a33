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
  // This is a client's key/value append, not AppendEntries.
  if ('operation' in args || 'asked' in args) return false
  return !Array.isArray(args.entries) || args.entries.length === 0
}

/** A server's refusal of entries or of a vote. */
export function isRejection({ kind, args }: Omit<Rpc, 'id'>): boolean {
  return kind === 'reply' && (args.success === false || args.voteGranted === false)
}

/** A copy of the arguments, without the conflict hint that gRPC adds to a success. */
export function informativeArgs({ args }: Omit<Rpc, 'id'>): Record<string, unknown> {
  const { conflictTerm: _term, conflictIndex: _index, ...rest } = args
  return args.success === true ? rest : { ...args }
}

/** Clients and servers share one ID space. This is above any realistic server ID. */
export const FIRST_CLIENT_ID = 100
