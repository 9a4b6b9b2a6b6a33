/**
 * Restores a server by replaying its inputs. The input history also identifies a state,
 * since equal fields can hide different closures.
 */
import { InvariantChecker } from '../simulator/invariants/checker.ts'
import type { Entry, ServerView } from '../simulator/view.ts'
import { isDiskCopySafe } from './copy-safety.ts'
import { type CrashPoint, FLUSHED_FRACTIONS, ModelTimer } from './effects.ts'
import type { ServerContext } from './incarnation.ts'
import type { NondeterminismMonitor } from './monitor.ts'
import { placeholder, Replica, type ReplicaInput } from './replica.ts'
import type {
  CrashOutcome,
  EventEffect,
  ModelEvent,
  ServerModel,
  ServerState,
} from './server-model.ts'

interface RecordedInput extends ReplicaInput {
  readonly signature: number
}

interface ReplayState extends ServerState {
  readonly inputs: readonly RecordedInput[]
}

/** The search runs with `random()` at 0. This value must only change timer durations. */
const HIGH_RANDOM = 0.999

export class ReplayedServer implements ServerModel {
  private readonly context: Omit<ServerContext, 'currentRecorder' | 'disk'>
  private readonly monitor: NondeterminismMonitor
  private readonly changeDetector = new InvariantChecker([])
  private readonly canCompareDisks: boolean
  private readonly peerObjects: ServerState['peerObjects']

  constructor(
    context: Omit<ServerContext, 'currentRecorder' | 'disk'>,
    monitor: NondeterminismMonitor,
  ) {
    this.context = { ...context, onClockRead: () => monitor.note('clock') }
    this.monitor = monitor
    this.peerObjects = context.ids.map(() => [])
    const disk = context.part.storage?.newDisk()
    this.canCompareDisks = disk !== undefined && isDiskCopySafe(disk)
  }

  start(): ServerState {
    const replica = new Replica(this.context)
    if (replica.recorder.sent.length > 0) this.monitor.note('startup')
    return this.recordState(replica, captureView(replica, new Map()), [], 'start')
  }

  viewOf(state: ServerState): ServerView {
    return state.seen.now
  }

  effectOf(state: ReplayState, event: ModelEvent): EventEffect {
    const key = event.do === 'message' ? event.what.internedId : event.what
    const cached = state.effects.get(key)
    if (cached) return cached
    const effect = this.execute(state, event, null)
    state.effects.set(key, effect)
    return effect
  }

  crashesOf(state: ReplayState, event: ModelEvent): readonly CrashOutcome[] {
    const uninterrupted = this.effectOf(state, event)
    if (uninterrupted.crashes) return uninterrupted.crashes
    const distinctOutcomes = new Map<string, CrashOutcome>()
    const crashPoints = event.do === 'crash' ? 1 : uninterrupted.writeBoundaries
    for (let writeBoundary = 0; writeBoundary < crashPoints; writeBoundary += 1) {
      for (const flushedFraction of FLUSHED_FRACTIONS) {
        const crash = { writeBoundary, flushedFraction }
        const effect = this.execute(state, event, crash)
        const key = `${effect.state.internedId} ${effect.sent.length} ${effect.applied.length}`
        if (!distinctOutcomes.has(key)) distinctOutcomes.set(key, { crash, effect })
      }
    }
    uninterrupted.crashes = [...distinctOutcomes.values()]
    return uninterrupted.crashes
  }

  /** Starts a replica. The returned function repeats the step that led to a state. */
  follow(): (state: ServerState) => void {
    const replica = new Replica(this.context)
    return (state) => {
      const lastInput = (state as ReplayState).inputs.slice(-1)
      if (!reproduces(replica, lastInput)) this.monitor.note('shared')
    }
  }

  private restore(inputs: readonly RecordedInput[]): Replica {
    const replica = new Replica(this.context)
    if (!reproduces(replica, inputs)) this.monitor.note('shared')
    return replica
  }

  private execute(
    before: ReplayState,
    event: ModelEvent,
    crash: CrashPoint | null,
  ): EventEffect {
    const { id } = this.context
    const replica = this.restore(before.inputs)
    const oldView = before.seen.now
    const copies = new Map(
      replica
        .entries()
        .map((entry, i) => [entry, oldView.entryAt(oldView.firstIndex + i)]),
    )
    const timerIndex = before.timers.indexOf(event.what as ModelTimer)
    const output = replica.run({ event, timerIndex, crash })
    const signature = replica.signature(output)
    const inputs = [...before.inputs, { event, timerIndex, crash, signature }]
    const view = captureView(replica, copies)

    const { hasRestarted, applied } = output
    const detector = this.changeDetector
    detector.goOnFrom(before.seen)
    if (hasRestarted) detector.restarted(id)
    for (const entry of applied) detector.applied(id, view, entry)
    const hasChanges =
      hasRestarted || applied.length > 0 || !detector.hasNothingNew(id, view)

    // A restarted server's only input is its disk.
    const identity =
      hasRestarted && this.canCompareDisks
        ? JSON.stringify(replica.context.disk)
        : `${before.internedId} ${inputKey({ event, timerIndex, crash })}`
    const state = this.recordState(replica, view, inputs, identity)
    this.checkDeterminism(inputs)
    return { ...output, state, hasChanges, verdicts: new Map(), crashes: null }
  }

  private checkDeterminism(inputs: readonly RecordedInput[]): void {
    if (reproduces(new Replica({ ...this.context, random: HIGH_RANDOM }), inputs)) return
    this.monitor.note(
      reproduces(new Replica(this.context), inputs) ? 'random' : 'shared',
    )
  }

  private recordState(
    { incarnation }: Replica,
    view: ServerView,
    inputs: readonly RecordedInput[],
    identity: string,
  ): ReplayState {
    const { id, interner } = this.context
    this.changeDetector.observe(id, view)
    const seen = this.changeDetector.lastSeen(id)
    const stateId = interner.of(`server ${id} ${seen.before.lastApplied} ${identity}`)
    const timers = incarnation.timers.map(
      ({ kind, internedId }) => new ModelTimer(kind, placeholder, internedId),
    )
    return {
      internedId: stateId,
      seen,
      timers,
      inputs,
      peerObjects: this.peerObjects,
      effects: new Map(),
    }
  }
}

function reproduces(replica: Replica, inputs: readonly RecordedInput[]): boolean {
  return inputs.every(
    (input) => replica.signature(replica.run(input)) === input.signature,
  )
}

function inputKey({ event, timerIndex, crash }: ReplicaInput): string {
  const crashKey = crash ? `${crash.writeBoundary} ${crash.flushedFraction}` : ''
  if (event.do === 'timer') return `timer ${timerIndex} ${crashKey}`
  return `${event.do} ${event.do === 'message' ? event.what.internedId : event.what} ${crashKey}`
}

/** Invariants compare entries by reference, so unchanged entries keep their `copies`. */
function captureView(
  replica: Replica,
  copies: Map<unknown, Entry | undefined>,
): ServerView {
  const entries = replica.entries().map((entry) => {
    const copy = copies.get(entry)
    return JSON.stringify(copy) === JSON.stringify(entry) ? copy : entry && { ...entry }
  })
  const { term, votedFor, role, commitIndex, lastApplied } = replica.incarnation.view
  const { firstIndex, lastIndex } = replica.incarnation.view
  const entryAt = entryLookup(entries, firstIndex)
  return {
    term,
    votedFor,
    role,
    commitIndex,
    lastApplied,
    firstIndex,
    lastIndex,
    entryAt,
  }
}

function entryLookup(
  entries: (Entry | undefined)[],
  firstIndex: number,
): ServerView['entryAt'] {
  return (index) => entries[index - firstIndex]
}
