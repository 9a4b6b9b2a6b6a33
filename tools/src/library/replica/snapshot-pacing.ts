/** Keeps a restart's replay short, by asking for a snapshot after slow commands. */
import type { StoreEvents } from './machine-store.ts'

/** Commands that took this long are worth a snapshot, since a replay never yields. */
const MAX_REPLAY_MS = 500
/** About how fast a slow machine encodes a state. */
const SNAPSHOT_VALUES_PER_MS = 250

export interface PacingOptions {
  readonly events: StoreEvents
  /** How long a snapshot may block the event loop. */
  readonly budgetMs: number
  /** The number of values in the state; null until it has caught up, or in a mismatch. */
  readonly trustedSize: () => number | null
  readonly requestSnapshot: () => void
}

export function paceSnapshots(options: PacingOptions): void {
  const { events, budgetMs } = options
  let liveMs = 0
  events.on('snapshot', () => (liveMs = 0))
  events.on('command', (_, tookMs) => {
    const size = options.trustedSize()
    if (size === null) return
    liveMs += tookMs
    if (liveMs >= MAX_REPLAY_MS && size / SNAPSHOT_VALUES_PER_MS <= budgetMs)
      options.requestSnapshot()
  })
}
