/** Plays a trace in the regular simulator, independently of the model checker. */
import type { Logger } from 'pino'
import type { Rpc } from '../../base/testlog/event.ts'
import type { Clock } from '../simulator/clock.ts'
import { PowerFailure } from '../simulator/machine.ts'
import type { Disk, Part, ServerDependencies } from '../simulator/part.ts'
import { Simulation, type SimulationOptions } from '../simulator/simulation.ts'
import { classifyTimer, TIMING, type TimerKind } from './timing.ts'
import { channelKey, type Trace, type TraceEvent } from './trace.ts'

export interface PlaybackResult {
  /** The invariant violation, or null if there was none. */
  readonly violation: {
    readonly invariant: string
    readonly message: string
    readonly atMs: number
  } | null
  readonly atMs: number
  /** What ended the run. */
  readonly error?: unknown
}

export function playTrace(
  part: Part,
  trace: Trace,
  logger: (clock: Clock, checked: readonly string[]) => Logger,
): PlaybackResult {
  const player = new TracePlayer(part, trace)
  const simulation = new Simulation({ ...player.options, logger, seed: 1 })
  try {
    simulation.startAll()
    player.direct(simulation)
    simulation.advance(player.endsAt)
    simulation.audit()
    return { violation: null, atMs: simulation.clock.now() }
  } catch (error) {
    const { invariant, message } = simulation.noteViolation(error)
    const atMs = simulation.clock.now()
    return { violation: { invariant, message, atMs }, atMs, error }
  }
}

/** A server's timer during playback. */
interface PlaybackTimer {
  readonly kind: TimerKind
  readonly callback: () => void
  readonly ms: number
  /** The underlying timer. Null until the trace ends and the timer starts running. */
  handle: unknown
}

/**
 * Drives a simulation through the events of a trace, and allows no others until it ends.
 */
export class TracePlayer {
  readonly endsAt: number
  readonly options: Required<
    Pick<
      SimulationOptions<ReturnType<Part['build']>>,
      'part' | 'size' | 'timing' | 'build' | 'luck' | 'delaysOf' | 'onWrite'
    >
  >
  private readonly events: readonly TraceEvent[]
  private simulation: Simulation | null = null
  private isFinished = false
  /** Keyed by server ID. */
  private readonly clocks = new Map<number, PlaybackClock>()
  /** The number of messages sent so far, keyed by `channelKey`. */
  private readonly sentCounts = new Map<string, number>()
  /** The server that will lose power at a write, and how many writes it has left. */
  private pendingCrash: { readonly server: number; writesLeft: number } | null = null
  /** The fraction of unsynced data that reaches the disk when power is lost. */
  private flushedFraction = 0

  constructor(part: Part, { servers, scenes }: Trace) {
    this.events = scenes
    this.endsAt = (scenes.at(-1)?.atMs ?? 0) + 1
    this.options = {
      part: this.withScriptedDisks(part),
      size: servers,
      timing: TIMING,
      luck: (random) => () => (this.isFinished ? random() : 0),
      build: (dependencies) => {
        const clock = new PlaybackClock(dependencies.clock, () => this.isFinished)
        this.clocks.set(dependencies.id, clock)
        return part.build({ ...dependencies, clock })
      },
      delaysOf: (rpc) => this.delaysOf(rpc),
      onWrite: (id) => this.onWrite(id),
    }
  }

  /** Schedules the trace's events. Call it once all servers have started. */
  direct(simulation: Simulation): void {
    this.simulation = simulation
    const scheduleAt = (ms: number, action: () => void) => {
      simulation.clock.setTimeout(() => {
        if (!this.isFinished) action()
      }, ms - simulation.clock.now())
    }
    for (const event of this.events) {
      const { atMs, crash } = event
      if (crash) scheduleAt(atMs - CRASH_MARGIN_MS, () => this.prepareCrash(event))
      scheduleAt(atMs, () => this.perform(event, simulation))
    }
    scheduleAt(this.endsAt, () => this.end())
  }

  /** Skips the remaining events, and returns to normal timers and randomness. */
  end(): void {
    this.isFinished = true
    for (const clock of this.clocks.values()) clock.resume()
  }

  private perform(event: TraceEvent, simulation: Simulation): void {
    const { server, crash } = event
    if (crash)
      simulation.clock.setTimeout(
        () => this.restart(server, simulation),
        CRASH_MARGIN_MS,
      )
    if (event.do === 'submit') simulation.submit(server, event.command)
    if (event.do === 'crash') simulation.crash(server)
    // Messages need no action here, because their delay was set when they were sent.
    if (event.do !== 'timer') return
    const callback = this.clocks.get(server)?.take(event.timer, event.nth)
    if (callback) simulation.machine(server).run(callback)
  }

  private restart(server: number, simulation: Simulation): void {
    // If the code has changed since the search, it may write less and miss its crash.
    if (!simulation.machine(server).crashed) simulation.crash(server)
    this.pendingCrash = null
    simulation.reboot(server)
    simulation.run(server)
  }

  private prepareCrash({ server, crash, do: action }: TraceEvent): void {
    this.flushedFraction = crash?.written ?? 0
    if (action !== 'crash')
      this.pendingCrash = { server, writesLeft: crash?.moment ?? 0 }
  }

  private onWrite(id: number): void {
    if (this.pendingCrash?.server !== id) return
    this.pendingCrash.writesLeft -= 1
    if (this.pendingCrash.writesLeft >= 0) return
    this.pendingCrash = null
    throw new PowerFailure()
  }

  private delaysOf(rpc: Rpc): number[] | null {
    if (this.isFinished) return null
    const channel = channelKey(rpc)
    const nth = (this.sentCounts.get(channel) ?? 0) + 1
    this.sentCounts.set(channel, nth)
    const arrivals = this.events.filter((event) => {
      if (event.do !== 'receive' || event.nth !== nth) return false
      return channelKey({ ...event, to: event.server }) === channel
    })
    const delays = arrivals.map(({ atMs }) => atMs - (this.simulation?.clock.now() ?? 0))
    // Changed code may send a message after its scheduled arrival. If so, drop it.
    return delays.filter((ms) => ms > 0)
  }

  /** Makes each crash lose exactly the data that it lost in the trace. */
  private withScriptedDisks(part: Part): Part {
    const { storage } = part
    if (!storage) return part
    const newDisk = () => {
      const disk: Disk = storage.newDisk()
      const originalCrash = disk.crash.bind(disk)
      // Non-enumerable, so that the disk's visible fields don't change.
      Object.defineProperty(disk, 'crash', {
        value: () => originalCrash(() => this.flushedFraction),
      })
      return disk
    }
    return { ...part, storage: { ...storage, newDisk } }
  }
}

/** How long before an event its crash is armed, and how long after it the restart is. */
const CRASH_MARGIN_MS = 0.04

/** A clock whose timers fire only when the trace says so. */
class PlaybackClock {
  private readonly clock: ServerDependencies['clock']
  private readonly isFinished: () => boolean
  private readonly suspended = new Set<PlaybackTimer>()

  constructor(clock: ServerDependencies['clock'], isFinished: () => boolean) {
    this.clock = clock
    this.isFinished = isFinished
  }

  now(): number {
    return this.clock.now()
  }

  setTimeout(callback: () => void, ms: number): PlaybackTimer {
    const kind = classifyTimer(ms, TIMING.heartbeatInterval)
    const timer: PlaybackTimer = { kind, callback, ms, handle: null }
    if (this.isFinished()) timer.handle = this.clock.setTimeout(callback, ms)
    else this.suspended.add(timer)
    return timer
  }

  clearTimeout(timer: unknown): void {
    if (!timer) return
    this.suspended.delete(timer as PlaybackTimer)
    this.clock.clearTimeout((timer as PlaybackTimer).handle)
  }

  /** Removes the nth pending timer of this kind (from 0) and returns its callback. */
  take(kind: TimerKind, nth: number): (() => void) | undefined {
    const timer = [...this.suspended].filter((candidate) => candidate.kind === kind)[nth]
    if (timer) this.suspended.delete(timer)
    return timer?.callback
  }

  /** Starts all suspended timers once the trace has ended. */
  resume(): void {
    for (const timer of this.suspended) {
      timer.handle = this.clock.setTimeout(timer.callback, timer.ms)
    }
    this.suspended.clear()
  }
}
