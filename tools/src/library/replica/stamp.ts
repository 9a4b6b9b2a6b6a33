/**
 * A command's entry carries a time and a seed, which stand in for the clock and for
 * `Math.random` while `apply` runs. Temporal does the same for its workflows. What a stamp
 * yields is part of the stored format, since a replay must get the same values.
 */
import { createHash, randomInt } from 'node:crypto'
import { xoroshiro128plusFromState } from 'pure-rand/generator/xoroshiro128plus'

/** A loop that waits for the clock would otherwise hang every server, at every restart. */
const CLOCK_READS_PER_MS = 10_000

/** `TIME.NONCE` in base 36, because every byte of an entry costs throughput. */
export function createStamp(): string {
  return `${Math.floor(Date.now()).toString(36)}.${randomInt(2 ** 48 - 1).toString(36)}`
}

let running: {
  readonly stamp: string
  clockReads: number
  generator: { next(): number } | null
} | null = null

// A module that `apply` loads may keep the stand-ins, and call them at any time.
const { now: realNow } = Date
const { random: realRandom } = Math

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

function toWords(stamp: string): number[] {
  const bytes = createHash('sha256').update(stamp).digest()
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
  const original = Date
  const { now: oldNow, prototype } = original
  const [oldConstructor, oldRandom] = [prototype.constructor, Math.random]
  running = { stamp: key, clockReads: 0, generator: null }
  globalThis.Date = new Proxy(original, DATE_HANDLER)
  // Libraries recognize a Date by `value.constructor === Date`.
  prototype.constructor = Date
  original.now = now
  Math.random = random
  try {
    return work()
  } finally {
    running = null
    globalThis.Date = original
    prototype.constructor = oldConstructor
    original.now = oldNow
    Math.random = oldRandom
  }
}
