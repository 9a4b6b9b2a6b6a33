import TinyQueue from 'tinyqueue'

/** A server's source of time and timers, in ms. */
export interface Clock {
  now(): number
  setTimeout(callback: () => void, ms: number): unknown
  clearTimeout(timer: unknown): void
}

interface Timer {
  readonly time: number
  /** Breaks ties: timers due at the same instant fire in the order they were set. */
  readonly order: number
  callback: (() => void) | null
}

/**
 * A discrete-event clock that starts at 0. It jumps straight to the next timer, so a
 * simulated hour costs only the work of its events.
 */
export class VirtualClock implements Clock {
  private time = 0
  private timerCount = 0
  private readonly timers = new TinyQueue<Timer>(
    [],
    (a, b) => a.time - b.time || a.order - b.order,
  )

  now(): number {
    return this.time
  }

  setTimeout(callback: () => void, ms: number): Timer {
    this.timerCount += 1
    // Round to microseconds, which is precise enough and keeps logs readable.
    const time = Math.round((this.time + ms) * 1000) / 1000
    const timer = { time, order: this.timerCount, callback }
    this.timers.push(timer)
    return timer
  }

  clearTimeout(timer: unknown): void {
    if (timer) (timer as Timer).callback = null
  }

  /** Advances by `ms`, firing every timer that comes due. */
  advance(ms: number): void {
    this.advanceTo(this.time + ms)
  }

  /** Advances to an absolute time, which avoids accumulating rounding errors. */
  advanceTo(end: number): void {
    while (this.step(end));
    this.time = end
  }

  /** Runs the next event if it is due by `end`; returns false if there is none. */
  step(end: number): boolean {
    let timer = this.timers.peek()
    while (timer && timer.callback === null) {
      this.timers.pop()
      timer = this.timers.peek()
    }
    if (!timer?.callback || timer.time > end) return false
    this.timers.pop()
    this.time = timer.time
    timer.callback()
    return true
  }
}

interface RealTimer {
  cancel(): void
}

/** Wall-clock time, in fractional ms since the epoch. */
export const realClock: Clock = {
  now: () => performance.timeOrigin + performance.now(),
  setTimeout(callback, ms): RealTimer {
    if (ms === 0) {
      // Node rounds a 0 ms timeout up to 1 ms, but we want the end of this event loop
      // turn.
      const immediate = setImmediate(callback)
      return { cancel: () => clearImmediate(immediate) }
    }
    const timer = setTimeout(callback, ms)
    return { cancel: () => clearTimeout(timer) }
  },
  clearTimeout(timer) {
    if (timer) (timer as RealTimer).cancel()
  },
}
