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
  // Small integers convert to base 36 several times faster. These have five digits.
  const half = () => crypto.randomInt(36 ** 4, 36 ** 5).toString(36)
  return () => Math.floor(Date.now()).toString(36) + dots + half() + half()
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
const WEB_CRYPTO: { randomUUID: Uuid } = Object.getPrototypeOf(crypto.webcrypto)
type Uuid = typeof crypto.randomUUID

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
function uuid(options?: crypto.RandomUUIDOptions): crypto.UUID {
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
  const isNew = key.includes('..')
  const replacesDate = !isNew || key.includes('...')
  const [oldDate, oldConstructor] = [Date, Date.prototype.constructor]
  const [oldNow, oldRandom] = [Date.now, Math.random]
  const [oldUuid, oldWebUuid] = [crypto.randomUUID, WEB_CRYPTO.randomUUID]
  setSources(now, random, isNew ? uuid : oldUuid, isNew ? uuid : oldWebUuid)
  if (replacesDate) setDate(new Proxy(Date, DATE_HANDLER))
  running = { stamp: key, clockReads: 0, generator: null }
  try {
    return work()
  } finally {
    running = null
    if (replacesDate) setDate(oldDate, oldConstructor)
    setSources(oldNow, oldRandom, oldUuid, oldWebUuid)
  }
}

function setSources(time: typeof now, draw: typeof now, id: Uuid, webId: Uuid): void {
  try {
    crypto.randomUUID = id
    WEB_CRYPTO.randomUUID = webId
    Date.now = time
    Math.random = draw
  } catch {
    // The program has frozen the built-ins. `Reflect.set` would be several times slower.
  }
}

/** The second line keeps `value.constructor === Date` true, unless that is frozen. */
function setDate(date: DateConstructor, type: unknown = date): void {
  Reflect.set(globalThis, 'Date', date)
  Reflect.set(date.prototype, 'constructor', type)
}
