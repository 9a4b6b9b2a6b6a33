/**
 * A bounded model checker that runs the part's own code. It explores every interleaving
 * in a small cluster, breadth first. Any timer can fire next and any message can arrive
 * next; a message that never arrives counts as lost.
 */
import type { Part } from '../lab/part.ts'
import { RULES } from '../lab/rules/index.ts'
import { Referee } from '../lab/rules/referee.ts'
import { InvariantViolation } from '../lab/rules/rule.ts'
import type { Crash, Message, Timer } from './life.ts'
import { putBack, remember, textOf } from './memory.ts'
import type { Monitor } from './monitor.ts'
import { keyOf, Names } from './names.ts'
import { ReplayedServer } from './replay.ts'
import {
  type Effect,
  type Event,
  type History,
  jsonOf,
  SearchedServer,
  type ServerModel,
  type State,
} from './server.ts'

/** The maximum number of times that each kind of event can occur in a trace. */
export interface Bounds {
  /** A server's election timeout fires, and it starts an election. */
  readonly timeouts: number
  /** A leader sends a round of heartbeats after its initial one. */
  readonly heartbeats: number
  /** A command is submitted to a server. */
  readonly commands: number
  /** A server loses power and restarts. */
  readonly crashes: number
  /** A message is duplicated. */
  readonly doubled: number
}

/** A state of the whole cluster, linked to the steps that led to it. */
export interface Situation {
  readonly servers: readonly State[]
  readonly messages: readonly Message[]
  /** The invariants' accumulated state. */
  readonly history: History
  readonly spent: Bounds
  readonly before: Situation | null
  readonly step: Step | null
}

/** An event at one server, and its effect. */
export interface Step {
  readonly server: number
  readonly event: Event
  readonly crash: Crash | null
  readonly effect: Effect
  readonly arrivesAgain: boolean
}

export interface Found {
  readonly states: number
  /** The number of events in the longest traces explored. */
  readonly depth: number
  /** Whether the state space was exhausted. */
  readonly isAll: boolean
  /** The state that violates an invariant or satisfies the goal. */
  readonly end: Situation | null
  /** The violation in that state, if any. */
  readonly violation: Error | null
}

export interface SearchOptions {
  readonly bounds: Bounds
  /** A goal state to look for, in addition to violations. */
  readonly isGoal: ((cluster: Situation) => boolean) | null
  /** Polled periodically to decide whether to stop. */
  readonly isOver: (states: number, depth: number) => boolean
}

const NOTHING_SPENT: Bounds = {
  timeouts: 0,
  heartbeats: 0,
  commands: 0,
  crashes: 0,
  doubled: 0,
}

/** The number of states to expand between two calls to `isOver`. */
const ROUND = 256

/** `checkIsolation` covers the first states, and one per CHECK_INTERVAL after that. */
const ISOLATION_STATES = 2_000

export class Search {
  private readonly names = new Names()
  private readonly isThrifty: boolean
  private readonly servers: readonly ServerModel[]
  private readonly referee: Referee
  private readonly histories = new Map<number, History>()
  private readonly orphans = new Map<Message, Message>()
  /** The IDs of messages whose callers have since replaced their per-peer objects. */
  private readonly staleNames = new WeakMap<Message, number>()
  private readonly replayed: readonly ReplayedServer[] | undefined
  readonly start: Situation
  hasElectedLeader = false

  /**
   * @param memoize whether to cache each server's transitions and the invariant checks.
   * The result is the same, but the search is much faster.
   * @param monitor if given, states are restored by replay instead of by copying.
   */
  constructor(part: Part, size: number, isThrifty = true, monitor?: Monitor) {
    const { names } = this
    this.isThrifty = isThrifty
    const ids = Array.from({ length: size }, (_, id) => id)
    this.replayed =
      monitor && ids.map((id) => new ReplayedServer({ part, id, ids, names }, monitor))
    this.servers =
      this.replayed ??
      ids.map((id) => new SearchedServer({ part, id, ids, names }, isThrifty))
    this.referee = new Referee([...RULES, ...(part.rules ?? [])])
    this.start = {
      servers: this.servers.map((server) => server.start()),
      messages: [],
      history: this.historyNow(),
      ...{ spent: NOTHING_SPENT, before: null, step: null },
    }
  }

  /** Searches breadth first, so the trace that it finds is a shortest one. */
  run(from: Situation, { bounds, isGoal, isOver }: SearchOptions): Found {
    const seen = new Set([this.nameOf(from)])
    let level = [from]
    let depth = 0
    let expanded = 0
    const found = { isAll: false, end: null, violation: null }
    if (isGoal?.(from)) return { ...found, states: 1, depth, end: from }
    while (level.length > 0) {
      const next: Situation[] = []
      for (const situation of level) {
        expanded += 1
        const states = seen.size
        if (expanded < ISOLATION_STATES || expanded % ROUND === 0)
          this.checkIsolation(situation)
        if (expanded % ROUND === 0 && isOver(states, depth))
          return { ...found, states, depth }
        for (const step of this.stepsFrom(situation, bounds)) {
          const { after: end, violation } = this.take(situation, step)
          if (violation) return { ...found, states, depth: depth + 1, end, violation }
          const known = seen.size
          if (seen.add(this.nameOf(end)).size === known) continue
          if (isGoal?.(end)) return { ...found, states, depth: depth + 1, end }
          next.push(end)
        }
      }
      level = next
      if (next.length > 0) depth += 1
    }
    return { ...found, states: seen.size, depth, isAll: true }
  }

  /** Replays a trace with the servers interleaved, which exposes state that they share. */
  private checkIsolation(end: Situation): void {
    if (!this.replayed) return
    const followers = this.replayed.map((server) => server.follow())
    const steps: Step[] = []
    for (let at: Situation | null = end; at?.step; at = at.before) steps.unshift(at.step)
    for (const { server, effect } of steps) followers[server]?.(effect.state)
  }

  /** Lists all enabled transitions. */
  stepsFrom(situation: Situation, bounds: Bounds): Step[] {
    const { servers, messages, spent } = situation
    const steps: Step[] = []
    // An event loop turn takes no time, so other servers wait until it ends.
    const busy = servers.findIndex(({ timers }) => timers.some(isTurn))
    const add = (server: number, event: Event) => {
      if (busy !== -1 && busy !== server) return
      const state = servers[server] as State
      const host = this.servers[server] as ServerModel
      const effect = host.effectOf(state, event)
      const step = { server, event, crash: null, effect, arrivesAgain: false }
      // Only a leader accepts commands.
      const isIdle = effect.state.name === state.name && effect.sent.length === 0
      if (event.do === 'submit' && isIdle) return
      if (event.do !== 'crash') steps.push(step)
      if (event.do === 'message' && spent.doubled < bounds.doubled) {
        steps.push({ ...step, arrivesAgain: true })
      }
      if (spent.crashes >= bounds.crashes) return
      for (const { crash, effect } of host.crashesOf(state, event)) {
        steps.push({ server, event, crash, effect, arrivesAgain: false })
      }
    }
    const names = messages.map((message) => this.nameOfMessage(message, servers))
    for (const [i, message] of messages.entries()) {
      const isTwin = names.indexOf(names[i] as number) < i
      if (!isTwin) add(message.to, { do: 'message', what: message })
    }
    for (const [id, { timers }] of servers.entries()) {
      // Zero-delay timers fire in the order they were set.
      const turn = timers.find(isTurn)
      for (const timer of timers) {
        if (timer.kind === 'election' && spent.timeouts >= bounds.timeouts) continue
        if (timer.kind === 'heartbeat' && spent.heartbeats >= bounds.heartbeats) continue
        if (timer.kind !== 'turn' || timer === turn)
          add(id, { do: 'timer', what: timer })
      }
      if (spent.commands < bounds.commands) {
        add(id, { do: 'submit', what: COMMANDS[spent.commands] ?? `${spent.commands}` })
      }
      if (spent.crashes < bounds.crashes) add(id, { do: 'crash', what: null })
    }
    return steps
  }

  take(
    before: Situation,
    step: Step,
  ): { readonly after: Situation; readonly violation: Error | null } {
    const { server: id, effect } = step
    const { state, error, isNews } = effect
    const verdict =
      error || !isNews ? before.history : this.verdictOn(before, id, effect)
    const isBroken = verdict instanceof InvariantViolation
    const servers = before.servers.slice()
    servers[id] = state
    const after = {
      servers,
      messages: this.messagesAfter(before.messages, step),
      history: isBroken ? before.history : verdict,
      spent: spentAfter(before.spent, step),
      before,
      step,
    }
    if (error) return { after, violation: asError(error) }
    return { after, violation: isBroken ? verdict : null }
  }

  private messagesAfter(before: readonly Message[], step: Step): Message[] {
    const { server, event, effect, arrivesAgain } = step
    const arrived = arrivesAgain ? -1 : before.indexOf(event.what as Message)
    const messages: Message[] = []
    for (let i = 0; i < before.length; i += 1) {
      const message = before[i] as Message
      const left = effect.hasRestarted ? this.orphan(message, server) : message
      if (left && i !== arrived) messages.push(left)
    }
    for (const message of effect.sent) messages.push(message)
    return messages
  }

  /** Returns the invariants' state after an event, or the violation that it caused. */
  private verdictOn(before: Situation, id: number, effect: Effect) {
    if (!this.isThrifty) return this.askRules(before, id, effect)
    // The result depends only on the servers' states and the invariants' own state.
    const names = before.servers.map(({ name }) => name)
    names.push(before.history.name)
    const key = keyOf(names)
    const known = effect.verdicts.get(key)
    if (known) return known
    const verdict = this.askRules(before, id, effect)
    effect.verdicts.set(key, verdict)
    return verdict
  }

  private askRules(before: Situation, id: number, effect: Effect) {
    try {
      this.tellRules(before, id, effect)
      return this.historyNow()
    } catch (violation) {
      if (violation instanceof InvariantViolation) return violation
      throw violation
    }
  }

  /** @throws InvariantViolation */
  private tellRules(before: Situation, id: number, effect: Effect): void {
    const { referee } = this
    putBack(before.history.memory)
    for (const [other, state] of before.servers.entries()) {
      referee.goOnFrom(state.seen)
      if (other !== id) this.servers[other]?.bring(state)
    }
    const view = (this.servers[id] as ServerModel).bring(effect.state)
    if (effect.hasRestarted) referee.restarted(id)
    for (const entry of effect.applied) referee.applied(id, view, entry)
    referee.observe(id, view)
    if (view.role === 'Leader') this.hasElectedLeader = true
  }

  private historyNow(): History {
    const memory = remember({ ...this.referee.memories }, () => false)
    const name = this.names.of(textOf(memory, jsonOf))
    const known = this.histories.get(name) ?? { name, memory }
    this.histories.set(name, known)
    return known
  }

  /** A crashed server's requests can still arrive, but it no longer awaits replies. */
  private orphan(message: Message, crashed: number): Message | null {
    const { kind, from, to } = message
    if (kind === 'reply') return to === crashed ? null : message
    if (from !== crashed) return message
    const known = this.orphans.get(message)
    if (known) return known
    const text = `${from}>${to} ${message.method} ${JSON.stringify(message.args)}`
    const name = this.names.of(text)
    const before = message.before ?? message
    const orphan = { ...message, onReply: null, before, held: [], name }
    this.orphans.set(message, orphan)
    return orphan
  }

  /** Returns a key for the state. States with equal keys have the same future. */
  nameOf({ servers, messages, history, spent }: Situation): string {
    const { timeouts, heartbeats, commands, crashes, doubled } = spent
    const names = [history.name, timeouts, heartbeats, commands, crashes, doubled]
    for (const { name } of servers) names.push(name)
    // Messages are unordered, so sort their IDs. Insertion sort is fastest for so few.
    const first = names.length
    for (const message of messages) {
      const name = this.nameOfMessage(message, servers)
      let at = names.length
      for (; at > first && (names[at - 1] as number) > name; at -= 1) {
        names[at] = names[at - 1] as number
      }
      names[at] = name
    }
    return keyOf(names)
  }

  /** A message's ID changes once its caller has dropped the objects that it captured. */
  private nameOfMessage(message: Message, servers: readonly State[]): number {
    const { held, kind, from, to, name } = message
    const now = kind === 'request' ? servers[from]?.held[to] : servers[to]?.held[from]
    if (held.length === now?.length && held.every((one, i) => one === now[i]))
      return name
    const known = this.staleNames.get(message)
    if (known !== undefined) return known
    const stale = this.names.of(`stale ${name} ${held.map(jsonOf)}`)
    this.staleNames.set(message, stale)
    return stale
  }
}

function isTurn({ kind }: Timer): boolean {
  return kind === 'turn'
}

const COMMANDS = ['a', 'b', 'c', 'd', 'e', 'f']

function spentAfter(spent: Bounds, { event, crash, arrivesAgain }: Step): Bounds {
  if (event.do === 'message' && !crash && !arrivesAgain) return spent
  const kind = event.do === 'timer' ? event.what.kind : event.do
  return sumOf(spent, {
    timeouts: kind === 'election' ? 1 : 0,
    heartbeats: kind === 'heartbeat' ? 1 : 0,
    commands: kind === 'submit' ? 1 : 0,
    crashes: crash ? 1 : 0,
    doubled: arrivesAgain ? 1 : 0,
  })
}

export function sumOf(a: Bounds, b: Bounds): Bounds {
  return {
    timeouts: a.timeouts + b.timeouts,
    heartbeats: a.heartbeats + b.heartbeats,
    commands: a.commands + b.commands,
    crashes: a.crashes + b.crashes,
    doubled: a.doubled + b.doubled,
  }
}

function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown))
}
