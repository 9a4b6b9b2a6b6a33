/** The state of the sessions, and its snapshot encoding: one JSON value per line. */
import type { Pair, Result as StoreResult } from './kv.ts'

/** The time budget for building one snapshot chunk, excluding garbage collection. */
const CHUNK_BUDGET_MS = 5

/** Immutable, so that a snapshot in progress can keep using the old version. */
export interface Session {
  readonly client: number
  /** In ms of log time, which comes from the entries' timestamps. */
  readonly usedAt: number
  readonly acknowledged: number
  /** Cached responses after `acknowledged`, in order. Undefined if not executed yet. */
  readonly responseCache: readonly (CachedResponse | undefined)[]
}

/** A cached response and its operation's fingerprint, which older snapshots lack. */
interface CachedResponse {
  readonly result: StoreResult
  readonly opFingerprint: number | undefined
}

/** Log time: ms since the first election, according to the leaders' timestamps. */
export interface Time {
  readonly now: number
  readonly term: number
  /** When that term began. */
  readonly termBeganAt: number
}

/** One line of a snapshot. */
export type Line =
  | { readonly time: Time }
  | { readonly session: Omit<Session, 'responseCache'> }
  | {
      readonly answer: readonly [
        client: number,
        serial: number,
        result: StoreResult,
        opFingerprint?: number | undefined,
      ]
    }
  | { readonly pair: EncodedPair }

/**
 * The key and value are joined as `key=value`, because V8 interns short strings such as
 * keys. With a million of them, resizing its string table stalls the process for 0.1 s.
 */
type EncodedPair = readonly [version: number, keyLength: number, text: string]

export function* snapshotLines(
  time: Time,
  sessions: readonly Session[],
  pairs: Iterable<Pair>,
): Iterable<Line> {
  yield { time }
  for (const { responseCache, ...session } of sessions) {
    yield { session }
    const { client, acknowledged } = session
    for (const [position, cached] of responseCache.entries()) {
      if (!cached) continue
      const { result, opFingerprint } = cached
      yield { answer: [client, acknowledged + 1 + position, result, opFingerprint] }
    }
  }
  for (const pair of pairs) yield { pair: encodePair(pair) }
}

function encodePair({ key, value, version }: Pair): EncodedPair {
  return [version, key.length, `${key}=${value}`]
}

export function decodePair([version, keyLength, text]: EncodedPair): Pair {
  return { version, key: text.slice(0, keyLength), value: text.slice(keyLength + 1) }
}

export function* joinIntoChunks(
  lines: Iterable<Line>,
  chunkLength: number,
  now: () => number,
): Iterable<string> {
  let chunk = ''
  let endsAt = now() + CHUNK_BUDGET_MS
  for (const line of lines) {
    chunk += `${JSON.stringify(line)}\n`
    if (chunk.length < chunkLength && now() < endsAt) continue
    yield chunk
    chunk = ''
    endsAt = now() + CHUNK_BUDGET_MS
  }
  if (chunk !== '') yield chunk
}
