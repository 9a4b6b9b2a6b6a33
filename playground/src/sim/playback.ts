import {
  type Action,
  type Deed,
  inTenths,
  MAX_ACTIONS,
  MAX_TIME_MS,
  type Recording,
  type Setup,
} from './action.ts'
import { begin, type PartElsewhere } from './elsewhere.ts'
import { fetchPart, type Part, partOf } from './part.ts'
import { type Run, Simulation } from './simulation.ts'

/** Simulated ms per real second, from slow motion to real time. */
const SPEEDS = [10, 20, 50, 100, 200, 500, 1000] as const
const USUAL_SPEED = SPEEDS.indexOf(100)

/** How long to wait for a violation, in simulated time. */
const LONG_MS = 30_000

/** Caps a frame's length, so that a hidden tab doesn't catch up all at once. */
const LONGEST_FRAME_MS = 100

/**
 * Time controls for a run: play, change speed, step and rewind. Rewinding replays the
 * recording from its seed, and later actions recur unless the user does something new. A
 * modified part runs side by side with the original until it violates an invariant.
 */
export class Playback {
  simulation: Run
  /** The same cluster, running the modified code. */
  twin: Run | null = null
  isPlaying = false
  /** The latest time reached so far. */
  furthest = 0
  private mistaken: Part | PartElsewhere | null = null
  /** A modified part that runs in place of the original. */
  private alone: Part | null = null
  private speedIndex = USUAL_SPEED
  private recorded: Action[]
  /** How many recorded actions have been performed. */
  private done = 0
  /** Playback pauses at these times, so that captions can be read. */
  private stops: readonly number[] = []

  /** The recording's part must already be loaded with `fetchPart`. */
  constructor(recording: Recording, mistaken: Part | PartElsewhere | null = null) {
    this.recorded = inOrder(recording.actions)
    this.mistaken = mistaken
    this.simulation = new Simulation(setupOf(recording), partOf(recording.part))
    this.twin = mistaken && begin(setupOf(recording), mistaken)
  }

  /** Runs a modified part by itself, without the original beside it. */
  async loadAlone(recording: Recording, part: Part): Promise<void> {
    this.alone = part
    await this.load(recording)
  }

  /** Switches to another recording, optionally with a modified part beside it. */
  async load(
    recording: Recording,
    stops: readonly number[] = [],
    mistaken: Part | PartElsewhere | null = null,
  ): Promise<void> {
    await fetchPart(recording.part)
    this.isPlaying = false
    this.recorded = inOrder(recording.actions)
    this.stops = stops
    this.furthest = 0
    this.mistaken = mistaken
    this.restart(recording)
    await this.goTo(0)
  }

  /** The run whose events are shown: the modified one, if any. */
  get subject(): Run {
    return this.twin ?? this.simulation
  }

  get time(): number {
    return this.simulation.now
  }

  get recording(): Recording {
    return { ...this.simulation.setup, actions: this.recorded }
  }

  get actionsAhead(): number {
    return this.recorded.length - this.done
  }

  /** Simulated ms per real second. */
  get speed(): number {
    return SPEEDS[this.speedIndex] ?? 100
  }

  slower(): void {
    this.speedIndex = Math.max(0, this.speedIndex - 1)
  }

  faster(): void {
    this.speedIndex = Math.min(SPEEDS.length - 1, this.speedIndex + 1)
  }

  play(): void {
    this.isPlaying = !this.simulation.isOver
  }

  pause(): void {
    this.isPlaying = false
  }

  /** Advances by one animation frame. */
  async tick(realMs: number): Promise<void> {
    if (!this.isPlaying) return
    // The first frame's timestamp can predate the call that requested it.
    const watchedMs = Math.min(Math.max(realMs, 0), LONGEST_FRAME_MS)
    const end = this.time + (watchedMs * this.speed) / 1000
    const stop = this.stops.find((at) => at > this.time && at <= end)
    const wasWhole = this.subject.violation === null
    await this.advanceTo(stop ?? end, true)
    const hasBroken = wasWhole && this.subject.violation !== null
    if (stop !== undefined || hasBroken || this.simulation.isOver) this.pause()
  }

  /** Runs until an invariant is violated or the time limit is reached. */
  async toBreak(): Promise<void> {
    this.pause()
    await this.advanceTo(Math.min(this.time + LONG_MS, MAX_TIME_MS), true)
  }

  /** Advances to the next event. */
  async step(): Promise<void> {
    this.pause()
    const next = this.recorded[this.done]
    const ahead = this.twin?.violation ? this.simulation : this.subject
    const happened = await ahead.step(next?.at ?? MAX_TIME_MS)
    await this.advanceTo(happened || !next ? ahead.now : next.at)
  }

  /** Rewinds to the previous event. */
  async back(): Promise<void> {
    this.pause()
    const events = [...this.simulation.events, ...(this.twin?.events ?? [])]
    const times = events.map(({ time }) => time).filter((time) => time < this.time)
    await this.goTo(times.reduce((latest, time) => Math.max(latest, time), 0))
  }

  /** Seeks to `time`, replaying from the start if it is in the past. */
  async goTo(time: number): Promise<void> {
    if (time < this.time) this.restart(this.simulation.setup)
    await this.advanceTo(time)
  }

  /** Why the run accepts no more actions, or null if it still does. */
  get whyNoMore(): string | null {
    if (this.simulation.isOver) return 'The run is over'
    if (this.done < MAX_ACTIONS) return null
    return `This run has reached the limit of ${MAX_ACTIONS} actions`
  }

  /** Performs and records an action now, discarding any recorded for later. */
  async act(deed: Deed): Promise<void> {
    if (this.whyNoMore !== null) return
    const at = inTenths(this.time)
    this.forgetFuture()
    this.recorded.push({ ...deed, at })
    this.furthest = at
    await this.advanceTo(at)
  }

  forgetFuture(): void {
    this.recorded.length = this.done
    this.stops = []
    this.furthest = this.time
  }

  private restart(recording: Setup): void {
    const setup = setupOf(recording)
    this.simulation = begin(setup, this.alone ?? partOf(setup.part))
    this.twin = this.mistaken && begin(setup, this.mistaken)
    this.done = 0
  }

  /** Runs to `time`, performing the recorded actions along the way. */
  private async advanceTo(time: number, isWatched = false): Promise<void> {
    for (;;) {
      const next = this.recorded[this.done]
      if (!next || next.at > time) break
      if (await this.runTo(next.at, isWatched)) return
      this.simulation.perform(next)
      this.twin?.perform(next)
      this.done += 1
    }
    await this.runTo(time, isWatched)
  }

  /** Runs both clusters to `time`. @returns whether a violation stopped them early. */
  private async runTo(time: number, isWatched: boolean): Promise<boolean> {
    const { simulation, twin } = this
    const wasWhole = twin?.violation === null
    await twin?.runTo(time)
    const endsSooner = isWatched && wasWhole && twin?.violation !== null
    await simulation.runTo(endsSooner ? Math.max(twin.now, simulation.now) : time)
    this.furthest = Math.max(this.furthest, this.time)
    return endsSooner
  }
}

function setupOf({ part, servers, seed, mistake, change, lease, story }: Setup): Setup {
  return {
    ...{ part, servers, seed },
    ...(mistake !== undefined && { mistake }),
    ...(change !== undefined && { change }),
    ...(lease !== undefined && { lease }),
    ...(story !== undefined && { story }),
  }
}

function inOrder(actions: readonly Action[]): Action[] {
  return [...actions].sort((a, b) => a.at - b.at)
}
