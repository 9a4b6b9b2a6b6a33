/** Plays a trace in the regular simulator, independently of the model checker. */
import type { Logger } from 'pino'
import type { Clock } from '../lab/clock.ts'
import { PowerFailure } from '../lab/machine.ts'
import type { Disk, Part, Surroundings } from '../lab/part.ts'
import { asViolation } from '../lab/rules/rule.ts'
import { World, type WorldOptions } from '../lab/world.ts'
import type { Rpc } from '../testlog/event.ts'
import { linkOf, type Scene, type Story } from './story.ts'
import { kindOfTimer, TIMING, type TimerKind } from './timing.ts'

export interface Ending {
  /** The invariant violation, or null if there was none. */
  readonly violation: {
    readonly invariant: string
    readonly message: string
    readonly atMs: number
  } | null
  readonly atMs: number
}

export function play(
  part: Part,
  story: Story,
  logger: (clock: Clock) => Logger,
): Ending {
  const director = new Director(part, story)
  const world = new World({ ...director.options, logger, seed: 1 })
  try {
    world.startAll()
    director.direct(world)
    world.advance(director.endsAt)
    world.audit()
    return { violation: null, atMs: world.clock.now() }
  } catch (error) {
    const { invariant, message } = asViolation(error)
    if (!world.violation) world.note('check', message, { invariant })
    const atMs = world.clock.now()
    return { violation: { invariant, message, atMs }, atMs }
  }
}

/** A server's timer during playback. */
interface Waiting {
  readonly kind: TimerKind
  readonly callback: () => void
  readonly ms: number
  /** The underlying timer. Null until the trace ends and the timer starts running. */
  running: unknown
}

/**
 * Drives a simulation through the events of a trace, and allows no others until it ends.
 */
export class Director {
  readonly endsAt: number
  readonly options: Required<
    Pick<
      WorldOptions<ReturnType<Part['build']>>,
      'part' | 'size' | 'timing' | 'build' | 'luck' | 'delaysOf' | 'onWrite'
    >
  >
  private readonly scenes: readonly Scene[]
  private world: World | null = null
  private isOver = false
  /** Keyed by server ID. */
  private readonly clocks = new Map<number, StoryClock>()
  /** The number of messages sent so far, keyed by `channelKey`. */
  private readonly sent = new Map<string, number>()
  /** The server that will lose power at a write, and how many writes it has left. */
  private power: { readonly server: number; writesLeft: number } | null = null
  /** The fraction of unsynced data that reaches the disk when power is lost. */
  private written = 0

  constructor(part: Part, { servers, scenes }: Story) {
    this.scenes = scenes
    this.endsAt = (scenes.at(-1)?.atMs ?? 0) + 1
    this.options = {
      part: this.withLuck(part),
      size: servers,
      timing: TIMING,
      luck: (random) => () => (this.isOver ? random() : 0),
      build: (given) => {
        const clock = new StoryClock(given.clock, () => this.isOver)
        this.clocks.set(given.id, clock)
        return part.build({ ...given, clock })
      },
      delaysOf: (rpc) => this.delaysOf(rpc),
      onWrite: (id) => this.atWrite(id),
    }
  }

  /** Schedules the trace's events. Call it once all servers have started. */
  direct(world: World): void {
    this.world = world
    const at = (ms: number, act: () => void) => {
      world.clock.setTimeout(() => {
        if (!this.isOver) act()
      }, ms - world.clock.now())
    }
    for (const scene of this.scenes) {
      const { atMs, crash } = scene
      if (crash) at(atMs - MOMENT_MS, () => this.prepareCrash(scene))
      at(atMs, () => this.perform(scene, world))
    }
    at(this.endsAt, () => this.end())
  }

  /** Skips the remaining events, and returns to normal timers and randomness. */
  end(): void {
    this.isOver = true
    for (const clock of this.clocks.values()) clock.goOn()
  }

  private perform(scene: Scene, world: World): void {
    const { server, crash } = scene
    if (crash) world.clock.setTimeout(() => this.restart(server, world), MOMENT_MS)
    if (scene.do === 'submit') world.submit(server, scene.command)
    if (scene.do === 'crash') world.crash(server)
    // Messages need no action here, because their delay was set when they were sent.
    if (scene.do !== 'timer') return
    const callback = this.clocks.get(server)?.take(scene.timer, scene.nth)
    if (callback) world.machine(server).run(callback)
  }

  private restart(server: number, world: World): void {
    // If the code has changed since the search, it may write less and miss its crash.
    if (!world.machine(server).crashed) world.crash(server)
    this.power = null
    world.reboot(server)
    world.run(server)
  }

  private prepareCrash({ server, crash, do: what }: Scene): void {
    this.written = crash?.written ?? 0
    if (what !== 'crash') this.power = { server, writesLeft: crash?.moment ?? 0 }
  }

  private atWrite(id: number): void {
    if (this.power?.server !== id) return
    this.power.writesLeft -= 1
    if (this.power.writesLeft >= 0) return
    this.power = null
    throw new PowerFailure()
  }

  private delaysOf(rpc: Rpc): number[] | null {
    if (this.isOver) return null
    const link = linkOf(rpc)
    const nth = (this.sent.get(link) ?? 0) + 1
    this.sent.set(link, nth)
    const arrivals = this.scenes.filter((scene) => {
      if (scene.do !== 'receive' || scene.nth !== nth) return false
      return linkOf({ ...scene, to: scene.server }) === link
    })
    const delays = arrivals.map(({ atMs }) => atMs - (this.world?.clock.now() ?? 0))
    // Changed code may send a message after its scheduled arrival. If so, drop it.
    return delays.filter((ms) => ms > 0)
  }

  /** Makes each crash lose exactly the data that it lost in the trace. */
  private withLuck(part: Part): Part {
    const { storage } = part
    if (!storage) return part
    const newDisk = () => {
      const disk: Disk = storage.newDisk()
      const crash = disk.crash.bind(disk)
      // Non-enumerable, so that the disk's visible fields don't change.
      Object.defineProperty(disk, 'crash', { value: () => crash(() => this.written) })
      return disk
    }
    return { ...part, storage: { ...storage, newDisk } }
  }
}

/** How long before an event its crash is armed, and how long after it the restart is. */
const MOMENT_MS = 0.04

/** A clock whose timers fire only when the trace says so. */
class StoryClock {
  private readonly clock: Surroundings['clock']
  private readonly isOver: () => boolean
  private readonly waiting = new Set<Waiting>()

  constructor(clock: Surroundings['clock'], isOver: () => boolean) {
    this.clock = clock
    this.isOver = isOver
  }

  now(): number {
    return this.clock.now()
  }

  setTimeout(callback: () => void, ms: number): Waiting {
    const kind = kindOfTimer(ms, TIMING.heartbeatInterval)
    const timer: Waiting = { kind, callback, ms, running: null }
    if (this.isOver()) timer.running = this.clock.setTimeout(callback, ms)
    else this.waiting.add(timer)
    return timer
  }

  clearTimeout(timer: unknown): void {
    if (!timer) return
    this.waiting.delete(timer as Waiting)
    this.clock.clearTimeout((timer as Waiting).running)
  }

  /** Removes the nth pending timer of this kind (from 0) and returns its callback. */
  take(kind: TimerKind, nth: number): (() => void) | undefined {
    const timer = [...this.waiting].filter((one) => one.kind === kind)[nth]
    if (timer) this.waiting.delete(timer)
    return timer?.callback
  }

  /** Starts all suspended timers once the trace has ended. */
  goOn(): void {
    for (const timer of this.waiting) {
      timer.running = this.clock.setTimeout(timer.callback, timer.ms)
    }
    this.waiting.clear()
  }
}
