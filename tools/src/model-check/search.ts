/**
 * A bounded model checker that runs the part's own code. It explores every interleaving
 * in a small cluster, breadth first. Any timer can fire next and any message can arrive
 * next; a message that never arrives counts as lost.
 */

import { InvariantChecker } from '../simulator/invariants/checker.ts'
import { INVARIANTS } from '../simulator/invariants/index.ts'
import { InvariantViolation } from '../simulator/invariants/invariant.ts'
import type { Part } from '../simulator/part.ts'
import { checkpoint, restoreCheckpoint, serializeCheckpoint } from './checkpoint.ts'
import type { CrashPoint, ModelMessage, ModelTimer } from './incarnation.ts'
import { Interner, stateKey } from './interner.ts'
import type { NondeterminismMonitor } from './monitor.ts'
import { ReplayedServer } from './replayed-server.ts'
import {
  CopiedServer,
  cachedJson,
  type EventEffect,
  type InvariantState,
  type ModelEvent,
  type ServerModel,
  type ServerState,
} from './server-model.ts'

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
export interface ClusterState {
  readonly servers: readonly ServerState[]
  readonly messages: readonly ModelMessage[]
  /** The invariants' accumulated state. */
  readonly history: InvariantState
  readonly spent: Bounds
  readonly before: ClusterState | null
  readonly step: Transition | null
}

/** An event at one server, and its effect. */
export interface Transition {
  readonly server: number
  readonly event: ModelEvent
  readonly crash: CrashPoint | null
  readonly effect: EventEffect
  readonly arrivesAgain: boolean
}

export interface SearchResult {
  readonly states: number
  /** The number of events in the longest traces explored. */
  readonly depth: number
  /** Whether the state space was exhausted. */
  readonly isAll: boolean
  /** The state that violates an invariant or satisfies the goal. */
  readonly end: ClusterState | null
  /** The violation in that state, if any. */
  readonly violation: Error | null
}

export interface SearchOptions {
  readonly bounds: Bounds
  /** A goal state to look for, in addition to violations. */
  readonly isGoal: ((cluster: ClusterState) => boolean) | null
  /** Polled periodically to decide whether to stop. */
  readonly isOver: (states: number, depth: number) => boolean
}

const ZERO_BOUNDS: Bounds = {
  timeouts: 0,
  heartbeats: 0,
  commands: 0,
  crashes: 0,
  doubled: 0,
}

/** The number of states to expand between two calls to `isOver`. */
const CHECK_INTERVAL = 256

/** `checkIsolation` covers the first states, and one per CHECK_INTERVAL after that. */
const ISOLATION_STATES = 2_000

export class ModelChecker {
  private readonly names = new Interner()
  private readonly memoize: boolean
  private readonly servers: readonly ServerModel[]
  private readonly checker: InvariantChecker
  private readonly histories = new Map<number, InvariantState>()
  private readonly orphans = new Map<ModelMessage, ModelMessage>()
  /** The IDs of messages whose callers have since replaced their per-peer objects. */
  private readonly staleIds = new WeakMap<ModelMessage, number>()
  private readonly replayed: readonly ReplayedServer[] | undefined
  readonly start: ClusterState
  hasElectedLeader = false

  /**
   * @param memoize whether to cache each server's transitions and the invariant checks.
   * The result is the same, but the search is much faster.
   * @param monitor if given, states are restored by replay instead of by copying.
   */
  constructor(
    part: Part,
    size: number,
    memoize = true,
    monitor?: NondeterminismMonitor,
  ) {
    const { names } = this
    this.memoize = memoize
    const ids = Array.from({ length: size }, (_, id) => id)
    this.replayed =
      monitor && ids.map((id) => new ReplayedServer({ part, id, ids, names }, monitor))
    this.servers =
      this.replayed ??
      ids.map((id) => new CopiedServer({ part, id, ids, names }, memoize))
    this.checker = new InvariantChecker([...INVARIANTS, ...(part.rules ?? [])])
    this.start = {
      servers: this.servers.map((server) => server.start()),
      messages: [],
      history: this.checkpointInvariants(),
      spent: ZERO_BOUNDS,
      before: null,
      step: null,
    }
  }

  /** Searches breadth first, so the trace that it finds is a shortest one. */
  run(from: ClusterState, { bounds, isGoal, isOver }: SearchOptions): SearchResult {
    const seen = new Set([this.nameOf(from)])
    let frontier = [from]
    let depth = 0
    let expanded = 0
    const defaults = { isAll: false, end: null, violation: null }
    if (isGoal?.(from)) return { ...defaults, states: 1, depth, end: from }
    while (frontier.length > 0) {
      const next: ClusterState[] = []
      for (const cluster of frontier) {
        expanded += 1
        const states = seen.size
        if (expanded < ISOLATION_STATES || expanded % CHECK_INTERVAL === 0)
          this.checkIsolation(cluster)
        if (expanded % CHECK_INTERVAL === 0 && isOver(states, depth))
          return { ...defaults, states, depth }
        for (const step of this.stepsFrom(cluster, bounds)) {
          const { after: end, violation } = this.take(cluster, step)
          if (violation) return { ...defaults, states, depth: depth + 1, end, violation }
          const sizeBefore = seen.size
          if (seen.add(this.nameOf(end)).size === sizeBefore) continue
          if (isGoal?.(end)) return { ...defaults, states, depth: depth + 1, end }
          next.push(end)
        }
      }
      frontier = next
      if (next.length > 0) depth += 1
    }
    return { ...defaults, states: seen.size, depth, isAll: true }
  }

  /** Replays a trace with the servers interleaved, which exposes state that they share. */
  private checkIsolation(end: ClusterState): void {
    if (!this.replayed) return
    const replayers = this.replayed.map((server) => server.follow())
    const steps: Transition[] = []
    for (let at: ClusterState | null = end; at?.step; at = at.before)
      steps.unshift(at.step)
    for (const { server, effect } of steps) replayers[server]?.(effect.state)
  }

  /** Lists all enabled transitions. */
  stepsFrom(cluster: ClusterState, bounds: Bounds): Transition[] {
    const { servers, messages, spent } = cluster
    const steps: Transition[] = []
    // An event loop turn takes no time, so other servers wait until it ends.
    const busyId = servers.findIndex(({ timers }) => timers.some(isZeroDelay))
    const add = (server: number, event: ModelEvent) => {
      if (busyId !== -1 && busyId !== server) return
      const state = servers[server] as ServerState
      const model = this.servers[server] as ServerModel
      const effect = model.effectOf(state, event)
      const step = { server, event, crash: null, effect, arrivesAgain: false }
      // Only a leader accepts commands.
      const isNoOp = effect.state.name === state.name && effect.sent.length === 0
      if (event.do === 'submit' && isNoOp) return
      if (event.do !== 'crash') steps.push(step)
      if (event.do === 'message' && spent.doubled < bounds.doubled) {
        steps.push({ ...step, arrivesAgain: true })
      }
      if (spent.crashes >= bounds.crashes) return
      for (const { crash, effect } of model.crashesOf(state, event)) {
        steps.push({ server, event, crash, effect, arrivesAgain: false })
      }
    }
    const names = messages.map((message) => this.messageId(message, servers))
    for (const [i, message] of messages.entries()) {
      const isDuplicate = names.indexOf(names[i] as number) < i
      if (!isDuplicate) add(message.to, { do: 'message', what: message })
    }
    for (const [id, { timers }] of servers.entries()) {
      // Zero-delay timers fire in the order they were set.
      const turn = timers.find(isZeroDelay)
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
    before: ClusterState,
    step: Transition,
  ): { readonly after: ClusterState; readonly violation: Error | null } {
    const { server: id, effect } = step
    const { state, error, isNews } = effect
    const verdict =
      error || !isNews ? before.history : this.checkInvariantsCached(before, id, effect)
    const isViolation = verdict instanceof InvariantViolation
    const servers = before.servers.slice()
    servers[id] = state
    const after = {
      servers,
      messages: this.messagesAfter(before.messages, step),
      history: isViolation ? before.history : verdict,
      spent: spentAfter(before.spent, step),
      before,
      step,
    }
    if (error) return { after, violation: asError(error) }
    return { after, violation: isViolation ? verdict : null }
  }

  private messagesAfter(
    before: readonly ModelMessage[],
    step: Transition,
  ): ModelMessage[] {
    const { server, event, effect, arrivesAgain } = step
    const arrived = arrivesAgain ? -1 : before.indexOf(event.what as ModelMessage)
    const messages: ModelMessage[] = []
    for (let i = 0; i < before.length; i += 1) {
      const message = before[i] as ModelMessage
      const survivor = effect.hasRestarted ? this.orphan(message, server) : message
      if (survivor && i !== arrived) messages.push(survivor)
    }
    for (const message of effect.sent) messages.push(message)
    return messages
  }

  /** Returns the invariants' state after an event, or the violation that it caused. */
  private checkInvariantsCached(before: ClusterState, id: number, effect: EventEffect) {
    if (!this.memoize) return this.checkInvariants(before, id, effect)
    // The result depends only on the servers' states and the invariants' own state.
    const names = before.servers.map(({ name }) => name)
    names.push(before.history.name)
    const key = stateKey(names)
    const cached = effect.verdicts.get(key)
    if (cached) return cached
    const verdict = this.checkInvariants(before, id, effect)
    effect.verdicts.set(key, verdict)
    return verdict
  }

  private checkInvariants(before: ClusterState, id: number, effect: EventEffect) {
    try {
      this.notifyChecker(before, id, effect)
      return this.checkpointInvariants()
    } catch (violation) {
      if (violation instanceof InvariantViolation) return violation
      throw violation
    }
  }

  /** @throws InvariantViolation */
  private notifyChecker(before: ClusterState, id: number, effect: EventEffect): void {
    const { checker } = this
    restoreCheckpoint(before.history.memory)
    for (const [other, state] of before.servers.entries()) {
      checker.goOnFrom(state.seen)
      if (other !== id) this.servers[other]?.bring(state)
    }
    const view = (this.servers[id] as ServerModel).bring(effect.state)
    if (effect.hasRestarted) checker.restarted(id)
    for (const entry of effect.applied) checker.applied(id, view, entry)
    checker.observe(id, view)
    if (view.role === 'Leader') this.hasElectedLeader = true
  }

  private checkpointInvariants(): InvariantState {
    const memory = checkpoint({ ...this.checker.memories }, () => false)
    const name = this.names.of(serializeCheckpoint(memory, cachedJson))
    const interned = this.histories.get(name) ?? { name, memory }
    this.histories.set(name, interned)
    return interned
  }

  /** A crashed server's requests can still arrive, but it no longer awaits replies. */
  private orphan(message: ModelMessage, crashed: number): ModelMessage | null {
    const { kind, from, to } = message
    if (kind === 'reply') return to === crashed ? null : message
    if (from !== crashed) return message
    const cached = this.orphans.get(message)
    if (cached) return cached
    const text = `${from}>${to} ${message.method} ${JSON.stringify(message.args)}`
    const name = this.names.of(text)
    const original = message.before ?? message
    const orphan = { ...message, onReply: null, before: original, held: [], name }
    this.orphans.set(message, orphan)
    return orphan
  }

  /** Returns a key for the state. States with equal keys have the same future. */
  nameOf({ servers, messages, history, spent }: ClusterState): string {
    const { timeouts, heartbeats, commands, crashes, doubled } = spent
    const names = [history.name, timeouts, heartbeats, commands, crashes, doubled]
    for (const { name } of servers) names.push(name)
    // Messages are unordered, so sort their IDs. Insertion sort is fastest for so few.
    const first = names.length
    for (const message of messages) {
      const name = this.messageId(message, servers)
      let at = names.length
      for (; at > first && (names[at - 1] as number) > name; at -= 1) {
        names[at] = names[at - 1] as number
      }
      names[at] = name
    }
    return stateKey(names)
  }

  /** A message's ID changes once its caller has dropped the objects that it captured. */
  private messageId(message: ModelMessage, servers: readonly ServerState[]): number {
    const { held, kind, from, to, name } = message
    const current =
      kind === 'request' ? servers[from]?.held[to] : servers[to]?.held[from]
    if (
      held.length === current?.length &&
      held.every((object, i) => object === current[i])
    )
      return name
    const cached = this.staleIds.get(message)
    if (cached !== undefined) return cached
    const stale = this.names.of(`stale ${name} ${held.map(cachedJson)}`)
    this.staleIds.set(message, stale)
    return stale
  }
}

function isZeroDelay({ kind }: ModelTimer): boolean {
  return kind === 'turn'
}

const COMMANDS = ['a', 'b', 'c', 'd', 'e', 'f']

function spentAfter(spent: Bounds, { event, crash, arrivesAgain }: Transition): Bounds {
  if (event.do === 'message' && !crash && !arrivesAgain) return spent
  const kind = event.do === 'timer' ? event.what.kind : event.do
  return addBounds(spent, {
    timeouts: kind === 'election' ? 1 : 0,
    heartbeats: kind === 'heartbeat' ? 1 : 0,
    commands: kind === 'submit' ? 1 : 0,
    crashes: crash ? 1 : 0,
    doubled: arrivesAgain ? 1 : 0,
  })
}

export function addBounds(a: Bounds, b: Bounds): Bounds {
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
