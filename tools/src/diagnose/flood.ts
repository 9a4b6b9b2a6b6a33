/**
 * An infinite loop that logs would write a million lines before it is stopped. So lines
 * past the first few hundred of one instant are held back until the code yields.
 */
import type { DestinationStream } from 'pino'

const MAX_LINES_PER_INSTANT = 500

/** Buffers, because the heap's growth counts against the loop. */
let held: Buffer[] = []
let linesThisInstant = 0

export function holdingFloods(
  destination: DestinationStream,
  clock: { now(): number },
): DestinationStream {
  let instant: number | null = null
  const flush = () => {
    for (const line of held) destination.write(line.toString())
    discardFlood()
  }
  return {
    write(line) {
      if (clock.now() !== instant) flush()
      instant = clock.now()
      linesThisInstant += 1
      if (linesThisInstant <= MAX_LINES_PER_INSTANT) destination.write(line)
      else if (held.push(Buffer.from(line)) === 1) queueMicrotask(flush)
    },
  }
}

export function discardFlood(): void {
  held = []
  linesThisInstant = 0
}
