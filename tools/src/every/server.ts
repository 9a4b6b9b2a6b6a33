/** One server of a search. It can return to any earlier state, and continue there. */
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

/** A server at some time. It never changes. */
export interface State {
  readonly timers: readonly Timer[]
  /** The referee's latest view of it. */
  readonly seen: Watched
  /** From two states with the same name, a server continues in the same way. */
  readonly name: number
  /** The objects that it holds for each peer, for example entries without an answer. */
  readonly held: readonly (readonly object[])[]
  /** The effects of the events that were tried in this state, by `event.what`. */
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
  /** Whether there is anything to tell the rules. */
  readonly isNews: boolean
  readonly hasRestarted: boolean
  /** The error that the part's code threw; null if none. */
  readonly error: unknown
  readonly moments: number
  /** The verdicts of the rules, by their memory and the states of all servers. */
  readonly verdicts: Map<string, History | InvariantViolation>
  /** The same event with a loss of power; null until that is tried. */
  crashes: readonly Crashed[] | null
}

export interface Crashed {
  readonly crash: Crash
  readonly effect: Effect
}

/** The memory that the rules have of a run. */
export interface History {
  readonly name: number
  readonly memory: Memory
}

/** An event at a server. After a crash it starts again at once. */
export type Event =
  | { readonly do: 'message'; readonly what: Message }
  | { readonly do: 'timer'; readonly what: Timer }
  | { readonly do: 'submit'; readonly what: string }
  | { readonly do: 'crash'; readonly what: null }

/** Restores states by copying fields. See copy-safety.ts for when that is exact. */
export class SearchedServer implements ServerModel {
  private readonly place: Place
  /** Equal states are stored once, and no event is tried twice in the same state. */
  private readonly isThrifty: boolean
  private readonly states = new Map<string, State>()
  private readonly messages = new Map<string, Message>()
  /** Observes changes, without any rules. */
  private readonly eyes = new Referee([])
  /** The current state of all objects; null during an event. */
  private current: State | null = null
  private draft = new Draft('', null)
  private lives = 0

  constructor(place: Omit<Place, 'draft' | 'disk'>, isThrifty: boolean) {
    const disk = place.part.storage?.newDisk() ?? null
    this.place = { ...place, disk, draft: () => this.draft }
    this.isThrifty = isThrifty
  }

  /** Begins its first life. */
  start(): State {
    return this.stateOf(this.begin(), true)
  }

  /** Puts everything back into an earlier state. */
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

  /** The different ways in which a loss of power can cut an event short. */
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

  /** @returns the life that continues after the event: a new one if power was lost. */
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

  /** The current state of all objects. */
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
    // Nothing refers to a new life yet, so any other that began like it can replace it.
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

/** A number that identifies an object. */
function numberOf(object: object): number {
  const known = numbers.get(object)
  if (known !== undefined) return known
  lastNumber += 1
  numbers.set(object, lastNumber)
  return lastNumber
}

const texts = new WeakMap<object, string>()

/** The JSON of an object that never changes, like an entry of a log. */
export function jsonOf(value: object): string {
  const text = texts.get(value) ?? JSON.stringify(value)
  texts.set(value, text)
  return text
}
