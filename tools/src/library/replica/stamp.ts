/**
 * A command's entry carries a time and a seed, which stand in for the clock and for
 * `Math.random` while `apply` runs. Temporal does the same for its workflows. What a stamp
 * yields is part of the stored format, since a replay must get the same values.
 *
 * A stamp is the time and a nonce in base 36, because every byte of an entry costs
 * throughput. The dots between them say what else happens during `apply`:
 *
 *     TIME.NONCE     `Date` is replaced. Only logs from release 9cd2dc63 have these.
 *     TIME..NONCE    `crypto.randomUUID` throws.
 *     TIME...NONCE   Both.
 */
import crypto from 'node:crypto'
import { xoroshiro128plusFromState } from 'pure-rand/generator/xoroshiro128plus'

/** A loop that waits for the clock would otherwise hang every server, at every restart. */
const CLOCK_READS_PER_MS = 10_000

/** `new Date()` and `Date()`, or `new Date` as a minifier writes it. */
const READS_DATE = /\bDate\s*\(\s*\)|\bnew\s+(\w+\.)?Date\s*([^\w\s(.$]|$)/m

/**
 * Only replacing `Date` can stop `new Date()` from reading the real clock. That breaks
 * `type === Date`, and libraries that look a constructor up, so it's the exception.
 *
 * @returns a function that creates a stamp for one command.
 */
export function stampsFor(apply: unknown): () => string {
  const dots = READS_DATE.test(String(apply)) ? '...' : '..'
  return () =>
    Math.floor(Date.now()).toString(36) +
    dots +
    crypto.randomInt(2 ** 48 - 1).toString(36)
}

let running: {
  readonly stamp: string
  clockReads: number
  generator: { next(): number } | null
} | null = null

// A module that `apply` loads may keep the stand-ins, and call them at any time.
const { now: realNow } = Date
const { random: realRandom } = Math
const { randomUUID: realRandomUUID } = crypto
const WEB_CRYPTO: object = Object.getPrototypeOf(crypto.webcrypto)

function now(): number {
  if (!running) return realNow()
  const elapsed = Math.floor(running.clockReads++ / CLOCK_READS_PER_MS)
  return Number.parseInt(running.stamp, 36) + elapsed
}

function random(): number {
  if (!running) return realRandom()
  running.generator ??= xoroshiro128plusFromState(toWords(running.stamp))
  const { generator } = running
  return ((generator.next() >>> 5) * 2 ** 26 + (generator.next() >>> 6)) / 2 ** 53
}

/** An ID that followed from the log's seed could be guessed. */
function randomUUID(options?: crypto.RandomUUIDOptions): string {
  if (!running) return realRandomUUID(options)
  throw new Error(
    '`apply` called crypto.randomUUID(), which would give each server another ID. Call ' +
      'it before `submit`, and put the ID in the command',
  )
}

function toWords(stamp: string): number[] {
  const bytes = crypto.createHash('sha256').update(stamp).digest()
  return [0, 4, 8, 12].map((offset) => bytes.readInt32BE(offset))
}

const DATE_HANDLER: ProxyHandler<DateConstructor> = {
  apply: (original) => new original(now()).toString(),
  construct: (original, args, newTarget) =>
    Reflect.construct(original, args.length > 0 ? args : [now()], newTarget),
}

/** @param key an entry's key. Without a stamp, as in an old entry, the real sources stay. */
export function withStamp<T>(key: string, work: () => T): T {
  if (!key.includes('.')) return work()
  const dots = key.lastIndexOf('.') - key.indexOf('.') + 1
  const undo = [swap(Date, 'now', now), swap(Math, 'random', random)]
  if (dots !== 1)
    for (const owner of [crypto, WEB_CRYPTO])
      undo.push(swap(owner, 'randomUUID', randomUUID))
  if (dots !== 2) {
    const date = new Proxy(Date, DATE_HANDLER)
    // This keeps `value.constructor === Date` true.
    undo.push(swap(Date.prototype, 'constructor', date), swap(globalThis, 'Date', date))
  }
  running = { stamp: key, clockReads: 0, generator: null }
  try {
    return work()
  } finally {
    running = null
    for (const restore of undo) restore()
  }
}

/** Does nothing if the program has frozen the owner. @returns a function that undoes it. */
function swap(owner: object, key: string, value: unknown): () => void {
  const before = Reflect.get(owner, key)
  Reflect.set(owner, key, value)
  return () => Reflect.set(owner, key, before)
}
