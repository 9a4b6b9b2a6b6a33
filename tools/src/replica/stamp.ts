/**
 * A command's entry carries a time and a seed, which stand in for the clock and for
 * `Math.random` while `apply` runs. Temporal does the same for its workflows. What a stamp
 * yields is part of the stored format, since a replay must get the same values.
 */
import { randomUUID } from 'node:crypto'
import { xoroshiro128plusFromState } from 'pure-rand/generator/xoroshiro128plus'

/** The time in ms, and a UUID. */
const STAMP = /^(-?\d+)_([\da-f-]{36})$/
/** A loop that waits for the clock would otherwise hang every server, at every restart. */
const CLOCK_READS_PER_MS = 10_000

export function createStamp(): string {
  return `${Math.floor(Date.now())}_${randomUUID()}`
}

interface Running {
  readonly time: number
  readonly seed: string
  clockReads: number
  generator?: { next(): number }
}

let running: Running | null = null
// A module that `apply` loads may keep these stand-ins, and call them at any time.
const { now: realNow } = Date
const { random: realRandom } = Math

function now(): number {
  if (!running) return realNow()
  return running.time + Math.floor(running.clockReads++ / CLOCK_READS_PER_MS)
}

function random(): number {
  if (!running) return realRandom()
  running.generator ??= xoroshiro128plusFromState(toWords(running.seed))
  const { generator } = running
  return ((generator.next() >>> 5) * 2 ** 26 + (generator.next() >>> 6)) / 2 ** 53
}

function toWords(uuid: string): number[] {
  const bytes = Buffer.from(uuid.replaceAll('-', ''), 'hex')
  return [0, 4, 8, 12].map((offset) => bytes.readInt32BE(offset))
}

const DATE_HANDLER: ProxyHandler<DateConstructor> = {
  apply: (original) => new original(now()).toString(),
  construct: (original, args, newTarget) =>
    Reflect.construct(original, args.length > 0 ? args : [now()], newTarget),
}

/** @param stamp anything else, as in an old entry, leaves the real sources in place. */
export function withStamp<T>(stamp: string, work: () => T): T {
  const [, time, seed] = STAMP.exec(stamp) ?? []
  if (seed === undefined) return work()
  const { now: oldNow, prototype } = Date
  const before: Sources = [Date, prototype.constructor, oldNow, Math.random]
  const standIn = new Proxy(Date, DATE_HANDLER)
  running = { time: Number(time), seed, clockReads: 0 }
  install([standIn, standIn, now, random])
  try {
    return work()
  } finally {
    install(before)
    running = null
  }
}

type Sources = [date: DateConstructor, ofDates: unknown, now: Source, random: Source]
type Source = () => number

function install([date, ofDates, now, random]: Sources): void {
  globalThis.Date = date
  // Libraries recognize a Date by `value.constructor === Date`.
  Date.prototype.constructor = ofDates as DateConstructor
  Date.now = now
  Math.random = random
}
