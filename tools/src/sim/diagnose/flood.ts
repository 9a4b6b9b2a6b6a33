/**
 * An infinite loop that logs would write a million lines before it is stopped. So lines
 * past the first few hundred of one instant are held back until the code yields.
 */
import type { DestinationStream } from 'pino'

export const MAX_LINES_PER_INSTANT = 500

/** Buffers, because the heap's growth counts against the loop. */
let buffered: { readonly to: DestinationStream; readonly line: Buffer }[] = []
let linesThisInstant = 0

export function withFloodBuffer(
  destination: DestinationStream,
  clock: { now(): number } = { now: () => 0 },
): DestinationStream {
  let instant: number | null = null
  return {
    write(line) {
      if (clock.now() !== instant) flush()
      instant = clock.now()
      linesThisInstant += 1
      if (linesThisInstant <= MAX_LINES_PER_INSTANT) destination.write(line)
      else if (buffered.push({ to: destination, line: Buffer.from(line) }) === 1)
        queueMicrotask(flush)
    },
  }
}

function flush(): void {
  for (const { to, line } of buffered) to.write(line.toString())
  discardFlood()
}

export function discardFlood(): void {
  buffered = []
  linesThisInstant = 0
}
