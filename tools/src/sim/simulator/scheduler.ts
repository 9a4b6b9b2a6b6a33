import { realClock, type VirtualClock } from './clock.ts'

/**
 * Advances virtual time one event at a time. Between events, async code runs until it
 * blocks on a future event, which makes it as deterministic as synchronous code.
 */
export class Scheduler {
  private readonly clock: VirtualClock
  private readonly nextTurn: () => Promise<void>
  /** Async code may be runnable, and must run before time advances. */
  private mustSettle = false
  private sleeperCount = 0
  /**
   * The reject functions of `waitFor` calls. They drive time when nothing is sleeping.
   */
  private readonly waiters = new Set<(error: unknown) => void>()
  private isDriving = false
  private hasEnded = false
  private isFrozen = false

  /** `nextTurn` must resolve only after the microtask queue has drained. */
  constructor(clock: VirtualClock, nextTurn: () => Promise<void> = nextMacrotask) {
    this.clock = clock
    this.nextTurn = nextTurn
  }

  /** Call this after an event that async code may be waiting for. */
  settleSoon(): void {
    this.mustSettle = true
  }

  /** Advances time by `ms`. */
  async sleep(ms: number): Promise<void> {
    await this.passTo(this.clock.now() + ms)
  }

  /** Advances to an absolute time, which avoids accumulating rounding errors. */
  async passTo(end: number): Promise<void> {
    this.sleeperCount += 1
    try {
      do {
        if (this.mustSettle) await this.settle()
      } while (this.runTo(end))
      if (!this.isFrozen) this.clock.advanceTo(end)
    } finally {
      this.sleeperCount -= 1
      this.drive()
    }
  }

  /** Runs the next event that is due by `end`; returns false if there is none. */
  async step(end: number): Promise<boolean> {
    if (this.mustSettle) await this.settle()
    return !this.isFrozen && this.clock.step(end)
  }

  /** Advances time until the promise settles, unless a `sleep` is already doing so. */
  waitFor<T>(promise: Promise<T>): Promise<T> {
    // The async code has started, and may have more to do at this instant.
    this.settleSoon()
    return new Promise((resolve, reject) => {
      this.waiters.add(reject)
      this.drive()
      promise.then(resolve, reject).finally(() => this.waiters.delete(reject))
    })
  }

  /** Ends the run. Async code that is still waiting never resumes. */
  end(): void {
    this.waiters.clear()
    this.hasEnded = true
  }

  /** Stops time. */
  freeze(): void {
    this.isFrozen = true
  }

  /**
   * Runs events up to `end`. Returns true if it stopped early to let promises settle.
   */
  private runTo(end: number): boolean {
    while (!this.isFrozen && this.clock.step(end)) {
      if (this.mustSettle) return true
    }
    return false
  }

  /** Waits until all async code is blocked on a future event. */
  private async settle(): Promise<void> {
    this.mustSettle = false
    await this.nextTurn()
  }

  private drive(): void {
    if (this.isDriving || this.hasEnded || this.waiters.size === 0) return
    this.isDriving = true
    this.driveLoop().catch((error) => {
      for (const reject of this.waiters) reject(error)
    })
  }

  private async driveLoop(): Promise<void> {
    try {
      // Give priority to code that is about to call `sleep`.
      await this.nextTurn()
      while (!this.hasEnded && this.waiters.size > 0 && this.sleeperCount === 0) {
        if (this.mustSettle) await this.settle()
        else if (!this.runTo(Number.POSITIVE_INFINITY)) return
      }
    } finally {
      this.isDriving = false
    }
  }
}

function nextMacrotask(): Promise<void> {
  return new Promise((resolve) => realClock.setTimeout(() => resolve(), 0))
}
