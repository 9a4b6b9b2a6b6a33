import { parseTestLogLine } from '../viz/read/ndjson.ts'
import type { RunEvent } from '../viz/shared/event.ts'

/** A test log line, parsed and raw. */
export interface Line {
  readonly event: RunEvent
  readonly bytes: Buffer
}

interface Waiting extends Line {
  readonly arrivedAt: number
}

/** How long to buffer a line in case another process has an earlier one. */
const HOLD_MS = 100

/**
 * Merges the ordered logs of several processes by timestamp. Causality wins over the
 * clocks: a message is never received before it is sent.
 */
export class Merge {
  private readonly queues = new Map<string, Waiting[]>()
  /** The number of send events still buffered for each message. */
  private readonly unsent = new Map<string, number>()
  private readonly onLine: (line: Line) => void

  constructor(onLine: (line: Line) => void) {
    this.onLine = onLine
  }

  /** Buffers a line, ignoring any that aren't test log events. @param now in ms. */
  add(source: string, bytes: Buffer, now: number): void {
    const event = parseTestLogLine(bytes)
    if (!event) return
    const queue = this.queues.get(source)
    const line = { event, bytes, arrivedAt: now }
    if (queue) queue.push(line)
    else this.queues.set(source, [line])
    if (event.event === 'send') this.count(event, 1)
  }

  /** Emits the lines that have been buffered long enough. */
  flush(now: number): void {
    const heads = new Heads(this.queues)
    for (;;) {
      const next = heads.first((line) => !this.waitsForItsSending(line))
      if (!next || next.line.arrivedAt > now - HOLD_MS) break
      heads.take(next.source)
      if (next.line.event.event === 'send') this.count(next.line.event, -1)
      this.onLine(next.line)
    }
    heads.settle()
  }

  private waitsForItsSending({ event }: Line): boolean {
    return event.event === 'receive' && (this.unsent.get(messageOf(event)) ?? 0) > 0
  }

  private count(event: RunEvent, by: number): void {
    const message = messageOf(event)
    const count = (this.unsent.get(message) ?? 0) + by
    if (count > 0) this.unsent.set(message, count)
    else this.unsent.delete(message)
  }
}

function messageOf({ rpc }: RunEvent): string {
  return `${rpc?.id} ${rpc?.kind}`
}

/** A cursor into each queue, which avoids shifting the array for every line. */
class Heads {
  private readonly queues: Map<string, Waiting[]>
  private readonly taken = new Map<string, number>()

  constructor(queues: Map<string, Waiting[]>) {
    this.queues = queues
  }

  /** The earliest line that is ready, or the earliest of all if none is. */
  first(
    mayCome: (line: Line) => boolean,
  ): { readonly source: string; readonly line: Waiting } | null {
    let found: { source: string; line: Waiting } | null = null
    let earliest: { source: string; line: Waiting } | null = null
    for (const [source, queue] of this.queues) {
      const line = queue[this.taken.get(source) ?? 0]
      if (!line) continue
      if (!earliest || line.event.time < earliest.line.event.time) {
        earliest = { source, line }
      }
      const isSooner = !found || line.event.time < found.line.event.time
      if (isSooner && mayCome(line)) found = { source, line }
    }
    return found ?? earliest
  }

  take(source: string): void {
    this.taken.set(source, (this.taken.get(source) ?? 0) + 1)
  }

  settle(): void {
    for (const [source, count] of this.taken) this.queues.get(source)?.splice(0, count)
  }
}
