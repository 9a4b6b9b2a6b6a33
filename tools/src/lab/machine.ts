import type { Clock } from './clock.ts'

/** Thrown from inside a server's code to cut its machine's power at that exact point. */
export class PowerFailure extends Error {}

interface MachineTimer {
  callback: (() => void) | null
  worldTimer: unknown
}

/**
 * The machine that one incarnation of a server runs on. All of the server's events go
 * through `run`, so the machine can defer them (a pause) or discard them (a crash).
 */
export class Machine {
  crashed = false
  private paused = false
  private held: (() => void)[] = []
  /** When the current work finishes, in global time. */
  private freeAt = 0
  private clockRate = 1
  /** When the clock rate last changed, in global and in local time. */
  private rateSince = { world: 0, own: 0 }

  private readonly worldClock: Clock
  private readonly afterEvent: () => void
  private readonly onPowerFailure: () => void

  constructor(options: {
    readonly clock: Clock
    /** Called after every event on the machine. */
    readonly afterEvent: () => void
    readonly onPowerFailure: () => void
  }) {
    this.worldClock = options.clock
    this.afterEvent = options.afterEvent
    this.onPowerFailure = options.onPowerFailure
  }

  /** The server's local clock. Its timers don't fire while the machine is paused. */
  readonly clock: Clock = {
    now: () => {
      const { world, own } = this.rateSince
      return own + (this.worldClock.now() - world) * this.clockRate
    },
    setTimeout: (callback, ms) => {
      // A timer that comes due during a pause can still be cleared.
      const timer: MachineTimer = { callback, worldTimer: null }
      const fire = () => this.run(() => timer.callback?.())
      timer.worldTimer = this.worldClock.setTimeout(fire, ms / this.clockRate)
      return timer
    },
    clearTimeout: (timer) => {
      if (!timer) return
      const { worldTimer } = timer as MachineTimer
      ;(timer as MachineTimer).callback = null
      this.worldClock.clearTimeout(worldTimer)
    },
  }

  /** Runs an event now, or defers it if the machine is paused or busy. */
  run(event: () => void): void {
    if (this.isReady && this.held.length === 0) this.handle(event)
    else if (!this.crashed) this.held.push(event)
  }

  private handle(event: () => void): void {
    try {
      event()
    } catch (error) {
      if (!(error instanceof PowerFailure)) throw error
      this.onPowerFailure()
      return
    }
    this.afterEvent()
    // An event's messages are sent before the next event starts.
    if (this.isBusy) this.whenFree(() => this.handleHeld())
  }

  /** Sets the local clock's speed: at 2, it runs twice as fast as global time. */
  setClockRate(rate: number): void {
    this.rateSince = { world: this.worldClock.now(), own: this.clock.now() }
    this.clockRate = rate
  }

  /** Keeps the machine busy for `ms`, deferring new events. Call it during an event. */
  work(ms: number): void {
    if (ms === 0) return
    const startsAt = Math.max(this.freeAt, this.worldClock.now())
    // Round to microseconds, as the virtual clock does.
    this.freeAt = Math.ceil((startsAt + ms) * 1000) / 1000
  }

  /** Calls `action` when the current work finishes, unless the machine crashes first. */
  afterWork(act: () => void): void {
    if (this.isBusy) this.whenFree(act)
    else act()
  }

  private whenFree(act: () => void): void {
    const ms = this.freeAt - this.worldClock.now()
    this.worldClock.setTimeout(() => {
      if (!this.crashed) act()
    }, ms)
  }

  get isBusy(): boolean {
    return this.worldClock.now() < this.freeAt
  }

  private get isReady(): boolean {
    return !this.paused && !this.crashed && !this.isBusy
  }

  get isUp(): boolean {
    return !this.crashed && !this.paused
  }

  get isPaused(): boolean {
    return !this.crashed && this.paused
  }

  pause(): void {
    this.paused = true
  }

  /** Resumes, and runs the timers and messages deferred during the pause, in order. */
  resume(): void {
    this.paused = false
    this.handleHeld()
  }

  private handleHeld(): void {
    while (this.isReady) {
      const event = this.held.shift()
      if (!event) return
      this.handle(event)
    }
  }
}
