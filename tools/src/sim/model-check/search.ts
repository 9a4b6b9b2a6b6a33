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
import type { CrashPoint, ModelMessage, ModelTimer } from './effects.ts'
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
  /** Called before each state is expanded, to decide whether to stop. */
  readonly isOver: (states: number, depth: number) => boolean
}

const ZERO_BOUNDS: Bounds = {
  timeouts: 0,
  heartbeats: 0,
  commands: 0,
  crashes: 0,
  doubled: 0,
}

/** `checkIsolation` covers the first states, and one per CHECK_INTERVAL after that. */
const CHECK_INTERVAL = 256
const ISOLATION_STATES = 2_000

export class ModelChecker {
  private readonly interner = new Interner()
  private readonly memoize: boolean
  private readonly servers: readonly ServerModel[]
  private readonly checker: InvariantChecker
  private readonly invariantStates = new Map<number, InvariantState>()
  private readonly orphans = new Map<ModelMessage, ModelMessage>()
  /** The IDs of messages whose callers have since replaced their per-peer objects. */
  private readonly staleIds = new WeakMap<ModelMessage, number>()
  private readonly replayedServers: readonly ReplayedServer[] | undefined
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
    const { interner } = this
    this.memoize = memoize
    const ids = Array.from({ length: size }, (_, id) => id)
    this.replayedServers =
      monitor &&
      ids.map((id) => new ReplayedServer({ part, id, ids, interner }, monitor))
    this.servers =
      this.replayedServers ??
      ids.map((id) => new CopiedServer({ part, id, ids, interner }, memoize))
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
    const seen = new Set([this.keyOf(from)])
    let frontier = [from]
    let depth = 0
    let expandedCount = 0
    const defaults = { isAll: false, end: null, violation: null }
    if (isGoal?.(from)) return { ...defaults, states: 1, depth, end: from }
    while (frontier.length > 0) {
      const nextFrontier: ClusterState[] = []
      for (const cluster of frontier) {
        expandedCount += 1
        const states = seen.size
        if (expandedCount < ISOLATION_STATES || expandedCount % CHECK_INTERVAL === 0)
          this.checkIsolation(cluster)
        if (isOver(states, depth)) return { ...defaults, states, depth }
        for (const step of this.stepsFrom(cluster, bounds)) {
          const { after: end, violation } = this.take(cluster, step)
          if (violation) return { ...defaults, states, depth: depth + 1, end, violation }
          const sizeBefore = seen.size
          if (seen.add(this.keyOf(end)).size === sizeBefore) continue
          if (isGoal?.(end)) return { ...defaults, states, depth: depth + 1, end }
          nextFrontier.push(end)
        }
      }
      frontier = nextFrontier
      if (nextFrontier.length > 0) depth += 1
    }
    return { ...defaults, states: seen.size, depth, isAll: true }
  }

  /** Replays a trace with the servers interleaved, which exposes state that they share. */
  private checkIsolation(end: ClusterState): void {
    if (!this.replayedServers) return
    const replayers = this.replayedServers.map((server) => server.follow())
    const steps: Transition[] = []
    for (let cursor: ClusterState | null = end; cursor?.step; cursor = cursor.before)
      steps.unshift(cursor.step)
    for (const { server, effect } of steps) replayers[server]?.(effect.state)
  }

  /** Lists all enabled transitions. */
  stepsFrom(cluster: ClusterState, bounds: Bounds): Transition[] {
    const { servers, messages, spent } = cluster
    const steps: Transition[] = []
    // An event loop turn takes no time, so other servers wait until it ends.
    const busyId = servers.findIndex(({ timers }) => timers.some(isZeroDelay))
    const addSteps = (server: number, event: ModelEvent) => {
      if (busyId !== -1 && busyId !== server) return
      const state = servers[server] as ServerState
      const model = this.servers[server] as ServerModel
      const effect = model.effectOf(state, event)
      const step = { server, event, crash: null, effect, arrivesAgain: false }
      // Only a leader accepts commands.
      const isNoOp =
        effect.state.internedId === state.internedId && effect.sent.length === 0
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
    const messageIds = messages.map((message) => this.messageId(message, servers))
    for (const [i, message] of messages.entries()) {
      const isDuplicate = messageIds.indexOf(messageIds[i] as number) < i
      if (!isDuplicate) addSteps(message.to, { do: 'message', what: message })
    }
    for (const [id, { timers }] of servers.entries()) {
      // Zero-delay timers fire in the order they were set.
      const firstZeroDelay = timers.find(isZeroDelay)
      for (const timer of timers) {
        if (timer.kind === 'election' && spent.timeouts >= bounds.timeouts) continue
        if (timer.kind === 'heartbeat' && spent.heartbeats >= bounds.heartbeats) continue
        if (timer.kind !== 'turn' || timer === firstZeroDelay)
          addSteps(id, { do: 'timer', what: timer })
      }
      if (spent.commands < bounds.commands) {
        addSteps(id, {
          do: 'submit',
          what: COMMANDS[spent.commands] ?? `${spent.commands}`,
        })
      }
      if (spent.crashes < bounds.crashes) addSteps(id, { do: 'crash', what: null })
    }
    return steps
  }

  take(
    before: ClusterState,
    step: Transition,
  ): { readonly after: ClusterState; readonly violation: Error | null } {
    const { server: id, effect } = step
    const { state, error, hasChanges } = effect
    const verdict =
      error || !hasChanges
        ? before.history
        : this.checkInvariantsCached(before, id, effect)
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
    const deliveredIndex = arrivesAgain ? -1 : before.indexOf(event.what as ModelMessage)
    const messages: ModelMessage[] = []
    for (let i = 0; i < before.length; i += 1) {
      const message = before[i] as ModelMessage
      const survivor = effect.hasRestarted
        ? this.messageAfterCrash(message, server)
        : message
      if (survivor && i !== deliveredIndex) messages.push(survivor)
    }
    for (const message of effect.sent) messages.push(message)
    return messages
  }

  /** Returns the invariants' state after an event, or the violation that it caused. */
  private checkInvariantsCached(before: ClusterState, id: number, effect: EventEffect) {
    if (!this.memoize) return this.checkInvariants(before, id, effect)
    // The result depends only on the servers' states and the invariants' own state.
    const ids = before.servers.map(({ internedId }) => internedId)
    ids.push(before.history.internedId)
    const key = stateKey(ids)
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
    for (const [otherId, state] of before.servers.entries()) {
      checker.goOnFrom(state.seen)
      if (otherId !== id) this.servers[otherId]?.viewOf(state)
    }
    const view = (this.servers[id] as ServerModel).viewOf(effect.state)
    if (effect.hasRestarted) checker.restarted(id)
    for (const entry of effect.applied) checker.applied(id, view, entry)
    checker.observe(id, view)
    if (view.role === 'Leader') this.hasElectedLeader = true
  }

  private checkpointInvariants(): InvariantState {
    const memory = checkpoint({ ...this.checker.memories }, () => false)
    const stateId = this.interner.of(serializeCheckpoint(memory, cachedJson))
    const interned = this.invariantStates.get(stateId) ?? { internedId: stateId, memory }
    this.invariantStates.set(stateId, interned)
    return interned
  }

  /** A crashed server's requests can still arrive, but it no longer awaits replies. */
  private messageAfterCrash(
    message: ModelMessage,
    crashedId: number,
  ): ModelMessage | null {
    const { kind, from, to } = message
    if (kind === 'reply') return to === crashedId ? null : message
    if (from !== crashedId) return message
    const cached = this.orphans.get(message)
    if (cached) return cached
    const text = `${from}>${to} ${message.method} ${JSON.stringify(message.args)}`
    const id = this.interner.of(text)
    const original = message.original ?? message
    const orphan = {
      ...message,
      onReply: null,
      original,
      peerObjects: [],
      internedId: id,
    }
    this.orphans.set(message, orphan)
    return orphan
  }

  /** Returns a key for the state. States with equal keys have the same future. */
  keyOf({ servers, messages, history, spent }: ClusterState): string {
    const { timeouts, heartbeats, commands, crashes, doubled } = spent
    const ids = [history.internedId, timeouts, heartbeats, commands, crashes, doubled]
    for (const { internedId } of servers) ids.push(internedId)
    // Messages are unordered, so sort their IDs. Insertion sort is fastest for so few.
    const firstSlot = ids.length
    for (const message of messages) {
      const id = this.messageId(message, servers)
      let slot = ids.length
      for (; slot > firstSlot && (ids[slot - 1] as number) > id; slot -= 1) {
        ids[slot] = ids[slot - 1] as number
      }
      ids[slot] = id
    }
    return stateKey(ids)
  }

  /** A message's ID changes once its caller has dropped the objects that it captured. */
  private messageId(message: ModelMessage, servers: readonly ServerState[]): number {
    const { peerObjects, kind, from, to, internedId } = message
    const currentObjects =
      kind === 'request'
        ? servers[from]?.peerObjects[to]
        : servers[to]?.peerObjects[from]
    if (
      peerObjects.length === currentObjects?.length &&
      peerObjects.every((object, i) => object === currentObjects[i])
    )
      return internedId
    const cached = this.staleIds.get(message)
    if (cached !== undefined) return cached
    const staleId = this.interner.of(
      `stale ${internedId} ${peerObjects.map(cachedJson)}`,
    )
    this.staleIds.set(message, staleId)
    return staleId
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
