import type { ExceptionCitation } from '../../base/testlog/evidence.ts'
import type { Clock } from './clock.ts'
import { asException } from './evidence.ts'

/** Thrown from inside a server's code to cut its machine's power at that exact point. */
export class PowerFailure extends Error {}

interface MachineTimer {
  callback: (() => void) | null
  globalTimer: unknown
}

/**
 * The machine that one incarnation of a server runs on. All of the server's events go
 * through `run`, so the machine can defer them (a pause) or discard them (a crash).
 */
export class Machine {
  /** The machine whose event is being handled right now. */
  static running: Machine | null = null
  /** The ID of the server that runs here; undefined for a client. */
  readonly server: number | undefined
  /** What the current event is, in case it throws. */
  handling: ExceptionCitation['handling']
  crashed = false
  private paused = false
  private deferred: (() => void)[] = []
  /** When the current work finishes, in global time. */
  private busyUntil = 0
  private clockRate = 1
  /** When the clock rate last changed, in global and in local time. */
  private rateChangedAt = { global: 0, local: 0 }

  private readonly globalClock: Clock
  private readonly afterEvent: () => void
  private readonly onPowerFailure: () => void
  private readonly explain: (error: unknown) => unknown

  constructor(options: {
    readonly clock: Clock
    /** Called after every event on the machine. */
    readonly afterEvent: () => void
    readonly onPowerFailure: () => void
    readonly server?: number
    /** May replace what an event threw with a more helpful error. */
    readonly explain?: (error: unknown) => unknown
  }) {
    this.server = options.server
    this.explain = options.explain ?? ((error) => error)
    this.globalClock = options.clock
    this.afterEvent = options.afterEvent
    this.onPowerFailure = options.onPowerFailure
  }

  /** The server's local clock. Its timers don't fire while the machine is paused. */
  readonly clock: Clock = {
    now: () => {
      const { global, local } = this.rateChangedAt
      return local + (this.globalClock.now() - global) * this.clockRate
    },
    setTimeout: (callback, ms) => {
      // A timer that comes due during a pause can still be cleared.
      const timer: MachineTimer = { callback, globalTimer: null }
      const fire = () =>
        this.run(() => {
          this.handling = 'timer'
          timer.callback?.()
        })
      timer.globalTimer = this.globalClock.setTimeout(fire, ms / this.clockRate)
      return timer
    },
    clearTimeout: (timer) => {
      if (!timer) return
      const { globalTimer } = timer as MachineTimer
      ;(timer as MachineTimer).callback = null
      this.globalClock.clearTimeout(globalTimer)
    },
  }

  /** Runs an event now, or defers it if the machine is paused or busy. */
  run(event: () => void): void {
    if (this.isReady && this.deferred.length === 0) this.handleEvent(event)
    else if (!this.crashed) this.deferred.push(event)
  }

  private handleEvent(event: () => void): void {
    const outerMachine = Machine.running
    Machine.running = this
    this.handling = undefined
    try {
      event()
    } catch (error) {
      if (!(error instanceof PowerFailure)) throw this.blamedFor(error)
      this.onPowerFailure()
      return
    } finally {
      Machine.running = outerMachine
    }
    this.afterEvent()
    // An event's messages are sent before the next event starts.
    if (this.isBusy) this.whenFree(() => this.runDeferred())
  }

  private blamedFor(error: unknown): unknown {
    const { server, handling } = this
    return asException(this.explain(error), {
      ...(server !== undefined && { server }),
      ...(handling && { handling }),
    })
  }

  /** Sets the local clock's speed: at 2, it runs twice as fast as global time. */
  setClockRate(rate: number): void {
    this.rateChangedAt = { global: this.globalClock.now(), local: this.clock.now() }
    this.clockRate = rate
  }

  /** Keeps the machine busy for `ms`, deferring new events. Call it during an event. */
  work(ms: number): void {
    if (ms === 0) return
    const startsAt = Math.max(this.busyUntil, this.globalClock.now())
    // Round to microseconds, as the virtual clock does.
    this.busyUntil = Math.ceil((startsAt + ms) * 1000) / 1000
  }

  /** Calls `action` when the current work finishes, unless the machine crashes first. */
  afterWork(action: () => void): void {
    if (this.isBusy) this.whenFree(action)
    else action()
  }

  private whenFree(action: () => void): void {
    const ms = this.busyUntil - this.globalClock.now()
    this.globalClock.setTimeout(() => {
      if (!this.crashed) action()
    }, ms)
  }

  get isBusy(): boolean {
    return this.globalClock.now() < this.busyUntil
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
    this.runDeferred()
  }

  private runDeferred(): void {
    while (this.isReady) {
      const event = this.deferred.shift()
      if (!event) return
      this.handleEvent(event)
    }
  }
}
