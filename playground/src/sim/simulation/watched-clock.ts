import type { Clock } from 'tools/simulator/clock'

/** A running election timer. Times are in simulated ms. */
export interface ElectionTimer {
  readonly startedAt: number
  readonly dueAt: number
}

interface ActiveTimer extends ElectionTimer {
  readonly timer: unknown
  readonly callback: () => void
}

/**
 * Wraps a server's clock to track its election timer, which it recognizes by duration.
 * This lets the UI draw the timer and reschedule it.
 */
export class WatchedClock implements Clock {
  private readonly clock: Clock
  private readonly minMs: number
  private readonly maxMs: number
  /** Keyed by the handle given to the server, oldest first. */
  private readonly activeTimers = new Map<unknown, ActiveTimer>()

  constructor(clock: Clock, [minMs, maxMs]: readonly [number, number]) {
    this.clock = clock
    this.minMs = minMs
    this.maxMs = maxMs
  }

  get electionTimer(): ElectionTimer | null {
    const [, activeTimer] = this.latestTimer ?? []
    return activeTimer
      ? { startedAt: activeTimer.startedAt, dueAt: activeTimer.dueAt }
      : null
  }

  now(): number {
    return this.clock.now()
  }

  setTimeout(callback: () => void, ms: number): unknown {
    // The service layer sets its own timers, which are longer.
    if (ms < this.minMs || ms > this.maxMs) return this.clock.setTimeout(callback, ms)
    const handle = {}
    this.startTimer(handle, callback, ms)
    return handle
  }

  clearTimeout(handle: unknown): void {
    const activeTimer = this.activeTimers.get(handle)
    this.activeTimers.delete(handle)
    this.clock.clearTimeout(activeTimer ? activeTimer.timer : handle)
  }

  /** Fires the election timer at once. False when none is running. */
  fireElectionTimer(): boolean {
    const [handle, activeTimer] = this.latestTimer ?? []
    if (!activeTimer) return false
    this.clearTimeout(handle)
    activeTimer.callback()
    return true
  }

  /** Makes the election timer, if one is running, fire after `ms`. */
  setElectionTimer(ms: number): void {
    const [handle, activeTimer] = this.latestTimer ?? []
    if (!activeTimer) return
    this.clearTimeout(handle)
    this.startTimer(handle, activeTimer.callback, ms)
  }

  private get latestTimer(): readonly [unknown, ActiveTimer] | undefined {
    return [...this.activeTimers].at(-1)
  }

  private startTimer(handle: unknown, callback: () => void, ms: number): void {
    const timer = this.clock.setTimeout(() => {
      this.activeTimers.delete(handle)
      callback()
    }, ms)
    const startedAt = this.clock.now()
    this.activeTimers.set(handle, { startedAt, dueAt: startedAt + ms, timer, callback })
  }
}
