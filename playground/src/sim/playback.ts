import {
  type Action,
  type ClusterSetup,
  ceilToTenth,
  MAX_ACTIONS,
  MAX_TIME_MS,
  type Recording,
  type UntimedAction,
} from './action.ts'
import { fetchPart, loadedPart, type Part } from './part.ts'
import { type RemotePart, startRun } from './remote-part.ts'
import { PlaygroundSimulation, type Run } from './simulation/simulation.ts'

/** Simulated ms per real second, from slow motion to real time. */
const SPEEDS = [10, 20, 50, 100, 200, 500, 1000] as const
const DEFAULT_SPEED_INDEX = SPEEDS.indexOf(100)

/** How long to wait for a violation, in simulated time. */
const VIOLATION_WAIT_MS = 30_000
const LEADER_WAIT_MS = 5_000

/** Caps a frame's length, so that a hidden tab doesn't catch up all at once. */
const MAX_FRAME_MS = 100

/**
 * Time controls for a run: play, change speed, step and rewind. Rewinding replays the
 * recording from its seed, and later actions recur unless the user does something new. A
 * modified part runs side by side with the original until it violates an invariant.
 */
export class Playback {
  simulation: Run
  /** The same cluster, running the modified code. */
  modifiedRun: Run | null = null
  isPlaying = false
  /** The latest time reached so far. */
  furthestTime = 0
  private modifiedPart: Part | RemotePart | null = null
  /** A modified part that runs in place of the original. */
  private soloPart: Part | null = null
  private speedIndex = DEFAULT_SPEED_INDEX
  private recordedActions: Action[]
  /** How many recorded actions have been performed. */
  private performedCount = 0
  /** Set by `playUntil`: where playback will pause, and how fast it gets there. */
  private destination: { readonly time: number; readonly speed: number } | null = null

  /** The recording's part must already be loaded with `fetchPart`. */
  constructor(recording: Recording, modifiedPart: Part | RemotePart | null = null) {
    this.recordedActions = sortByTime(recording.actions)
    this.modifiedPart = modifiedPart
    this.simulation = new PlaygroundSimulation(
      extractSetup(recording),
      loadedPart(recording.part),
    )
    this.modifiedRun = modifiedPart && startRun(extractSetup(recording), modifiedPart)
  }

  /** Runs a modified part by itself, without the original beside it. */
  async loadAlone(recording: Recording, part: Part): Promise<void> {
    await this.load(recording, null, part)
  }

  /** Switches to another recording, optionally with a modified part beside it. */
  async load(
    recording: Recording,
    modifiedPart: Part | RemotePart | null = null,
    soloPart: Part | null = null,
  ): Promise<void> {
    await fetchPart(recording.part)
    this.pause()
    this.recordedActions = sortByTime(recording.actions)
    this.furthestTime = 0
    this.soloPart = soloPart
    this.modifiedPart = modifiedPart
    this.restart(recording)
    await this.goTo(0)
  }

  /** The run whose events are shown: the modified one, if any. */
  get subject(): Run {
    return this.modifiedRun ?? this.simulation
  }

  get time(): number {
    return this.simulation.now
  }

  get recording(): Recording {
    return { ...this.simulation.setup, actions: this.recordedActions }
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

  /** Plays up to `time`, sped up if that would take longer than `maxRealMs`. */
  playUntil(time: number, maxRealMs: number): void {
    const speed = Math.max(this.speed, (1000 * (time - this.time)) / maxRealMs)
    this.destination = { time, speed }
    this.play()
  }

  pause(): void {
    this.isPlaying = false
    this.destination = null
  }

  /** Advances by one animation frame. */
  async tick(realMs: number): Promise<void> {
    if (!this.isPlaying) return
    // The first frame's timestamp can predate the call that requested it.
    const frameMs = Math.min(Math.max(realMs, 0), MAX_FRAME_MS)
    const { time: pauseAt = Infinity, speed = this.speed } = this.destination ?? {}
    const end = Math.min(this.time + (frameMs * speed) / 1000, pauseAt)
    const wasPassing = this.subject.violation === null
    await this.advanceTo(end, true)
    const justFailed = wasPassing && this.subject.violation !== null
    if (end === pauseAt || justFailed || this.simulation.isOver) this.pause()
  }

  /** Runs to the violation or the time limit. If the violation is past, returns to it. */
  async runToViolation(): Promise<void> {
    this.pause()
    const { violation, now } = this.subject
    if (violation) await this.goTo(now)
    else await this.advanceTo(Math.min(now + VIOLATION_WAIT_MS, MAX_TIME_MS), true)
  }

  /** Runs until there is a leader, if that happens soon. */
  async runToLeader(): Promise<void> {
    const end = this.time + LEADER_WAIT_MS
    for (let time = this.time; time < end && this.simulation.leader === null; time += 50)
      await this.advanceTo(time)
  }

  /** Advances to the next event. */
  async step(): Promise<void> {
    this.pause()
    const nextAction = this.recordedActions[this.performedCount]
    const steppedRun = this.modifiedRun?.violation ? this.simulation : this.subject
    const happened = await steppedRun.step(nextAction?.at ?? MAX_TIME_MS)
    await this.advanceTo(happened || !nextAction ? steppedRun.now : nextAction.at)
  }

  /** Rewinds to the previous event. */
  async back(): Promise<void> {
    this.pause()
    const events = [...this.simulation.events, ...(this.modifiedRun?.events ?? [])]
    const times = events.map(({ time }) => time).filter((time) => time < this.time)
    await this.goTo(times.reduce((latest, time) => Math.max(latest, time), 0))
  }

  /** Seeks to `time`, replaying from the start if it is in the past. */
  async goTo(time: number): Promise<void> {
    if (time < this.time) this.restart(this.simulation.setup)
    await this.advanceTo(time)
  }

  /** Why the run accepts no more actions, or null if it still does. */
  get actionsBlockedReason(): string | null {
    if (this.simulation.isOver) return 'The run is over'
    if (this.performedCount < MAX_ACTIONS) return null
    return `This run has reached the limit of ${MAX_ACTIONS} actions`
  }

  /** Performs and records an action now, discarding any recorded for later. */
  async act(action: UntimedAction): Promise<void> {
    if (this.actionsBlockedReason !== null) return
    const at = ceilToTenth(this.time)
    this.discardFutureActions()
    this.recordedActions.push({ ...action, at })
    this.furthestTime = at
    await this.advanceTo(at)
  }

  discardFutureActions(): void {
    this.recordedActions.length = this.performedCount
    this.furthestTime = this.time
  }

  private restart(recording: ClusterSetup): void {
    const setup = extractSetup(recording)
    this.simulation = startRun(setup, this.soloPart ?? loadedPart(setup.part))
    this.modifiedRun = this.modifiedPart && startRun(setup, this.modifiedPart)
    this.performedCount = 0
  }

  /** Runs to `time`, performing the recorded actions along the way. */
  private async advanceTo(time: number, stopOnViolation = false): Promise<void> {
    const { simulation, modifiedRun } = this
    // Decided up front, because an action can cause the violation, as well as an event.
    const mayStop = stopOnViolation && modifiedRun?.violation === null
    for (;;) {
      const nextAction = this.recordedActions[this.performedCount]
      let end = Math.min(nextAction?.at ?? time, time)
      await modifiedRun?.runTo(end)
      if (mayStop && modifiedRun.violation) end = Math.max(modifiedRun.now, this.time)
      await simulation.runTo(end)
      this.furthestTime = Math.max(this.furthestTime, this.time)
      if (!nextAction || nextAction.at > end) return
      simulation.perform(nextAction)
      modifiedRun?.perform(nextAction)
      this.performedCount += 1
    }
  }
}

function extractSetup(recording: ClusterSetup): ClusterSetup {
  const { actions: _, ...setup } = recording as Recording
  return setup
}

function sortByTime(actions: readonly Action[]): Action[] {
  return [...actions].sort((a, b) => a.at - b.at)
}
