/**
 * Restores a server by replaying its inputs. The input history also identifies a state,
 * since equal fields can hide different closures.
 */
import { Referee } from '../lab/rules/referee.ts'
import type { Entry, View } from '../lab/view.ts'
import { isDiskCopySafe } from './copy-safety.ts'
import { type Crash, LUCK, type Place, Timer } from './life.ts'
import type { Monitor } from './monitor.ts'
import { type Input, placeholder, Replica } from './replica.ts'
import type { Crashed, Effect, Event, ServerModel, State } from './server.ts'

interface RecordedInput extends Input {
  readonly signature: number
}

interface ReplayState extends State {
  readonly inputs: readonly RecordedInput[]
}

/** The search runs with `random()` at 0. This value must only change timer durations. */
const HIGH_RANDOM = 0.999

export class ReplayedServer implements ServerModel {
  private readonly place: Omit<Place, 'draft' | 'disk'>
  private readonly monitor: Monitor
  private readonly changeDetector = new Referee([])
  private readonly canCompareDisks: boolean
  private readonly held: State['held']

  constructor(place: Omit<Place, 'draft' | 'disk'>, monitor: Monitor) {
    this.place = { ...place, onClockRead: () => monitor.note('clock') }
    this.monitor = monitor
    this.held = place.ids.map(() => [])
    const disk = place.part.storage?.newDisk()
    this.canCompareDisks = disk !== undefined && isDiskCopySafe(disk)
  }

  start(): State {
    const replica = new Replica(this.place)
    if (replica.draft.sent.length > 0) this.monitor.note('startup')
    return this.record(replica, snapshot(replica, new Map()), [], 'start')
  }

  bring(state: State): View {
    return state.seen.now
  }

  effectOf(state: ReplayState, event: Event): Effect {
    const key = event.do === 'message' ? event.what.name : event.what
    const known = state.effects.get(key)
    if (known) return known
    const effect = this.execute(state, event, null)
    state.effects.set(key, effect)
    return effect
  }

  crashesOf(state: ReplayState, event: Event): readonly Crashed[] {
    const whole = this.effectOf(state, event)
    if (whole.crashes) return whole.crashes
    const distinct = new Map<string, Crashed>()
    const moments = event.do === 'crash' ? 1 : whole.moments
    for (let moment = 0; moment < moments; moment += 1) {
      for (const luck of LUCK.keys()) {
        const crash = { moment, luck }
        const effect = this.execute(state, event, crash)
        const key = `${effect.state.name} ${effect.sent.length} ${effect.applied.length}`
        if (!distinct.has(key)) distinct.set(key, { crash, effect })
      }
    }
    whole.crashes = [...distinct.values()]
    return whole.crashes
  }

  /** Starts a replica. The returned function repeats the step that led to a state. */
  follow(): (state: State) => void {
    const replica = new Replica(this.place)
    return (state) => {
      const last = (state as ReplayState).inputs.slice(-1)
      if (!reproduces(replica, last)) this.monitor.note('shared')
    }
  }

  private restore(inputs: readonly RecordedInput[]): Replica {
    const replica = new Replica(this.place)
    if (!reproduces(replica, inputs)) this.monitor.note('shared')
    return replica
  }

  private execute(before: ReplayState, event: Event, crash: Crash | null): Effect {
    const { id } = this.place
    const replica = this.restore(before.inputs)
    const old = before.seen.now
    const copies = new Map(
      replica.entries().map((entry, i) => [entry, old.entryAt(old.firstIndex + i)]),
    )
    const timerIndex = before.timers.indexOf(event.what as Timer)
    const output = replica.run({ event, timerIndex, crash })
    const signature = replica.signature(output)
    const inputs = [...before.inputs, { event, timerIndex, crash, signature }]
    const view = snapshot(replica, copies)

    const { hasRestarted, applied } = output
    const detector = this.changeDetector
    detector.goOnFrom(before.seen)
    if (hasRestarted) detector.restarted(id)
    for (const entry of applied) detector.applied(id, view, entry)
    const isNews =
      hasRestarted || applied.length > 0 || !detector.hasNothingNew(id, view)

    // A restarted server's only input is its disk.
    const identity =
      hasRestarted && this.canCompareDisks
        ? JSON.stringify(replica.place.disk)
        : `${before.name} ${describe({ event, timerIndex, crash })}`
    const state = this.record(replica, view, inputs, identity)
    this.checkDeterminism(inputs)
    return { ...output, state, isNews, verdicts: new Map(), crashes: null }
  }

  private checkDeterminism(inputs: readonly RecordedInput[]): void {
    if (reproduces(new Replica({ ...this.place, random: HIGH_RANDOM }), inputs)) return
    this.monitor.note(reproduces(new Replica(this.place), inputs) ? 'random' : 'shared')
  }

  private record(
    { life }: Replica,
    view: View,
    inputs: readonly RecordedInput[],
    identity: string,
  ): ReplayState {
    const { id, names } = this.place
    this.changeDetector.observe(id, view)
    const seen = this.changeDetector.lastSeen(id)
    const name = names.of(`server ${id} ${seen.before.lastApplied} ${identity}`)
    const timers = life.timers.map(
      ({ kind, name }) => new Timer(kind, placeholder, name),
    )
    return { name, seen, timers, inputs, held: this.held, effects: new Map() }
  }
}

function reproduces(replica: Replica, inputs: readonly RecordedInput[]): boolean {
  return inputs.every(
    (input) => replica.signature(replica.run(input)) === input.signature,
  )
}

function describe({ event, timerIndex, crash }: Input): string {
  const power = crash ? `${crash.moment} ${crash.luck}` : ''
  if (event.do === 'timer') return `timer ${timerIndex} ${power}`
  return `${event.do} ${event.do === 'message' ? event.what.name : event.what} ${power}`
}

/** Invariants compare entries by reference, so unchanged entries keep their `copies`. */
function snapshot(replica: Replica, copies: Map<unknown, Entry | undefined>): View {
  const entries = replica.entries().map((entry) => {
    const copy = copies.get(entry)
    return JSON.stringify(copy) === JSON.stringify(entry) ? copy : entry && { ...entry }
  })
  const { term, votedFor, role, commitIndex, lastApplied } = replica.life.view
  const { firstIndex, lastIndex } = replica.life.view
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

function entryLookup(entries: (Entry | undefined)[], first: number): View['entryAt'] {
  return (index) => entries[index - first]
}
