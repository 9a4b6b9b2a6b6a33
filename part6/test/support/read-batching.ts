/** A server or a service may hold a read back, so that later ones share its request. */
import { referenceOnly } from 'tools/harness'
import type { VirtualClock } from 'tools/simulator'
import { expect } from 'vitest'

/** How long a batch may stay open, if nothing else is in its way. */
export const BATCH_MS = 10
/** Long enough for a batch that waits for the next heartbeat. */
export const MAX_BATCH_MS = 50 + BATCH_MS
/** Long enough to give up on a lost request, since its reads have timed out. */
export const GIVE_UP_MS = 6_000

/** Advances the clock until the waiting reads have been sent. Ours go out in this turn. */
export function awaitBatch(clock: VirtualClock, isSent: () => boolean): void {
  clock.advance(0)
  referenceOnly(() => expect(isSent(), 'whether the reads were sent at once').toBe(true))
  for (let ms = 0; ms < MAX_BATCH_MS && !isSent(); ms += 1) clock.advance(1)
}
