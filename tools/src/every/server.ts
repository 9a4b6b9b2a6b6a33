/** A server under the model checker. It can return to any earlier state and continue. */
import { PowerFailure } from '../lab/machine.ts'
import { Referee } from '../lab/rules/referee.ts'
import type { InvariantViolation, Watched } from '../lab/rules/rule.ts'
import type { AppliedEntry, View } from '../lab/view.ts'
import {
  type Crash,
  Draft,
  Life,
  LUCK,
  type Message,
  type Place,
  Timer,
} from './life.ts'
import { type Memory, putBack, remember, textOf } from './memory.ts'

/** An immutable state of one server. */
export interface State {
  readonly timers: readonly Timer[]
  /** The invariant checker's latest record of the server. */
  readonly seen: Watched
  /** An interned ID. States with the same ID have the same future. */
  readonly name: number
  /** The server's per-peer objects, such as a batch of entries in flight. */
  readonly held: readonly (readonly object[])[]
  /** The cached effects of the events tried in this state, keyed by `event.what`. */
  readonly effects: Map<unknown, Effect>
}

interface CopiedState extends State {
  readonly life: Life
  readonly memory: Memory
}

/** Computes a server's transitions. Accepts only states that it returned itself. */
export interface ServerModel {
  start(): State
  bring(state: State): View
  effectOf(state: State, event: Event): Effect
  crashesOf(state: State, event: Event): readonly Crashed[]
}

/** The effect of an event. */
export interface Effect {
  readonly state: State
  readonly sent: readonly Message[]
  readonly applied: readonly AppliedEntry[]
  /** Whether anything changed that the invariants need to see. */
  readonly isNews: boolean
  readonly hasRestarted: boolean
  /** The error that the part's code threw; null if none. */
  readonly error: unknown
  readonly moments: number
  /** Cached invariant checks, keyed by the invariants' state and all server states. */
  readonly verdicts: Map<string, History | InvariantViolation>
  /** The outcomes if power fails during this event; null until they are computed. */
  crashes: readonly Crashed[] | null
}

export interface Crashed {
  readonly crash: Crash
  readonly effect: Effect
}

/** The state that the invariants have accumulated during a run. */
export interface History {
  readonly name: number
  readonly memory: Memory
}

/** An event at a server. A crash is followed by an immediate restart. */
export type Event =
  | { readonly do: 'message'; readonly what: Message }
  | { readonly do: 'timer'; readonly what: Timer }
  | { readonly do: 'submit'; readonly what: string }
  | { readonly do: 'crash'; readonly what: null }

/** Restores states by copying fields. See copy-safety.ts for when that is exact. */
export class SearchedServer implements ServerModel {
  private readonly place: Place
  /** Whether to deduplicate states and cache the effect of each event. */
  private readonly isThrifty: boolean
  private readonly states = new Map<string, State>()
  private readonly messages = new Map<string, Message>()
  /** A checker with no invariants, used only to detect changes. */
  private readonly eyes = new Referee([])
  /** The state that the live objects are in; null during an event. */
  private current: State | null = null
  private draft = new Draft('', null)
  private lives = 0

  constructor(place: Omit<Place, 'draft' | 'disk'>, isThrifty: boolean) {
    const disk = place.part.storage?.newDisk() ?? null
    this.place = { ...place, disk, draft: () => this.draft }
    this.isThrifty = isThrifty
  }

  /** Boots the first incarnation. */
  start(): State {
    return this.stateOf(this.begin(), true)
  }

  /** Restores an earlier state. */
  bring(state: CopiedState): View {
    if (this.current !== state) putBack(state.memory)
    this.current = state
    return state.life.view
  }

  effectOf(state: CopiedState, event: Event): Effect {
    const known = state.effects.get(event.what)
    if (known) return known
    const effect = this.tryOut(state, event, null)
    if (this.isThrifty) state.effects.set(event.what, effect)
    return effect
  }

  /** Lists the distinct outcomes of a power failure during an event. */
  crashesOf(state: CopiedState, event: Event): readonly Crashed[] {
    const whole = this.effectOf(state, event)
    if (whole.crashes) return whole.crashes
    const crashes: Crashed[] = []
    for (let moment = 0; moment < Math.max(whole.moments, 1); moment += 1) {
      for (const luck of LUCK.keys()) {
        const crash = { moment, luck }
        const effect = this.tryOut(state, event, crash)
        const isNew = !crashes.some((other) => isSameEffect(other.effect, effect))
        if (isNew) crashes.push({ crash, effect })
      }
    }
    whole.crashes = crashes
    return crashes
  }

  private tryOut(state: CopiedState, event: Event, crash: Crash | null): Effect {
    const { eyes } = this
    const { id } = this.place
    this.bring(state)
    this.current = null
    eyes.goOnFrom(state.seen)
    const draft = new Draft(causeOf(event), crash)
    this.draft = draft
    let { life } = state
    let error: unknown = null
    try {
      life = this.survive(life, event)
    } catch (thrown) {
      error = thrown ?? 'nothing'
    }
    const hasRestarted = life !== state.life
    if (hasRestarted) eyes.restarted(id)
    const { applied, moments } = draft
    for (const entry of applied) eyes.applied(id, life.view, entry)
    const isNews =
      hasRestarted || applied.length > 0 || !eyes.hasNothingNew(id, life.view)
    const after = this.stateOf(life, hasRestarted)
    const sent = this.isThrifty ? draft.sent.map((one) => this.known(one)) : draft.sent
    const verdicts = new Map()
    return {
      state: after,
      sent,
      applied,
      isNews,
      hasRestarted,
      error,
      moments,
      verdicts,
      crashes: null,
    }
  }

  /** @returns the incarnation after the event, which is a new one if power was lost. */
  private survive(life: Life, event: Event): Life {
    try {
      act(life, event, this.place)
      return life
    } catch (thrown) {
      if (!(thrown instanceof PowerFailure)) throw thrown
      const written = LUCK[this.draft.crash?.luck ?? 0] ?? 0
      this.place.disk?.crash(() => written)
      return this.begin()
    }
  }

  private begin(): Life {
    this.lives += 1
    const life = new Life(this.place, this.lives)
    life.server.start()
    return life
  }

  /** Captures the current state of the live objects. */
  private stateOf(life: Life, isNew: boolean): State {
    const { eyes } = this
    const { id, ids, names } = this.place
    eyes.observe(id, life.view)
    const seen = eyes.lastSeen(id)
    const memory = remember(life.all, (value) => life.isConstant(value))
    // Some code compares entries and similar objects by reference.
    const objects: number[] = []
    const text = textOf(memory, (value) => {
      if (value instanceof Timer)
        return life.timers.includes(value) ? `@${value.name}` : '-'
      if (life.isConstant(value)) return ''
      objects.push(numberOf(value))
      return jsonOf(value)
    })
    this.current = null
    const name = names.of(`${id} ${seen.before.lastApplied} ${text}`)
    // Nothing refers to a new incarnation yet, so an identical one can stand in for it.
    const isFresh = isNew && this.draft.sent.length === 0
    const key = `${isFresh ? '' : life.number} ${name} ${objects}`
    const known = this.isThrifty ? this.states.get(key) : undefined
    if (known) return known
    const held = ids.map((peer) => life.heldFor(peer))
    const timers = life.timers.slice()
    const state = { life, timers, seen, name, held, memory, effects: new Map() }
    if (this.isThrifty) this.states.set(key, state)
    return state
  }

  private known(message: Message): Message {
    const key = `${message.name} ${message.life} ${message.held.map(numberOf)}`
    const known = this.messages.get(key) ?? message
    this.messages.set(key, known)
    return known
  }
}

export function act(life: Life, event: Event, { part }: Place): void {
  switch (event.do) {
    case 'message':
      life.take(event.what)
      return
    case 'timer':
      life.timers.splice(life.timers.indexOf(event.what), 1)
      event.what.callback()
      return
    case 'submit':
      part.submit?.(life.server, event.what)
      return
    case 'crash':
      throw new PowerFailure()
  }
}

function isSameEffect(a: Effect, b: Effect): boolean {
  const isSame = a.state === b.state && a.applied.length === b.applied.length
  return (
    isSame &&
    a.sent.length === b.sent.length &&
    a.sent.every((one, i) => one === b.sent[i])
  )
}

function causeOf({ do: kind, what }: Event): string {
  if (what === null) return kind
  return typeof what === 'string' ? what : `@${what.name}`
}

const numbers = new WeakMap<object, number>()
let lastNumber = 0

/** Returns a unique number for an object's identity. */
function numberOf(object: object): number {
  const known = numbers.get(object)
  if (known !== undefined) return known
  lastNumber += 1
  numbers.set(object, lastNumber)
  return lastNumber
}

const texts = new WeakMap<object, string>()

/** Returns the JSON of an immutable object, such as a log entry. */
export function jsonOf(value: object): string {
  const text = texts.get(value) ?? JSON.stringify(value)
  texts.set(value, text)
  return text
}
