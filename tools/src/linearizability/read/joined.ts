/**
 * Recognizes files that were joined, as with `cat client-*.ndjson`. Their order across
 * clients means nothing, but it looks just like a true order with skewed clocks.
 */
import type { RawEvent } from './source.ts'

interface PlacedEvent {
  readonly event: RawEvent
  readonly time: number
  /** Orders the events of one instant: even for invocations, odd for completions. */
  readonly turn: number
}

/**
 * Merges the blocks that share no process by time, keeping the order within each.
 *
 * @returns null unless a block has a time that is before one in an earlier block.
 */
export function mergeBlocksByTime(events: readonly RawEvent[]): RawEvent[] | null {
  const blocks = splitIntoBlocks(events)
  if (blocks.length < 2 || !overlapInTime(blocks)) return null
  const placed: PlacedEvent[] = []
  for (const block of blocks) {
    const start = block.map(timeOf).find(Number.isFinite)
    let time = start ?? placed.at(-1)?.time ?? -Number.MAX_VALUE
    let turn = 0
    for (const event of block) {
      const loggedTime = timeOf(event)
      if (loggedTime > time) [time, turn] = [loggedTime, 0]
      // Equal times don't show that one operation ended before another began.
      if ((event.fields.type === 'invoke') !== (turn % 2 === 0)) turn += 1
      placed.push({ event, time, turn })
    }
  }
  placed.sort((a, b) => a.time - b.time || a.turn - b.turn)
  return placed.map(({ event }) => event)
}

/** Cuts wherever no process has events on both sides. */
function splitIntoBlocks(events: readonly RawEvent[]): RawEvent[][] {
  const lastIndexes = new Map<string, number>()
  for (const [index, { fields }] of events.entries())
    lastIndexes.set(`${fields.process}`, index)
  const blocks: RawEvent[][] = []
  let start = 0
  let end = 0
  for (const [index, { fields }] of events.entries()) {
    end = Math.max(end, lastIndexes.get(`${fields.process}`) ?? index)
    if (index < end) continue
    blocks.push(events.slice(start, index + 1))
    start = index + 1
  }
  return blocks
}

function overlapInTime(blocks: readonly (readonly RawEvent[])[]): boolean {
  let latest = -Infinity
  for (const block of blocks) {
    const latestBefore = latest
    for (const event of block) {
      const time = timeOf(event)
      if (time < latestBefore) return true
      if (time > latest) latest = time
    }
  }
  return false
}

/** NaN if it has none. A string holds a date, or a number that is too large for JSON. */
function timeOf({ fields: { time } }: RawEvent): number {
  if (typeof time === 'number') return time
  if (typeof time !== 'string') return Number.NaN
  return /^\d{4}-\d\d-\d\d/.test(time) ? Date.parse(time) : Number(time || Number.NaN)
}
