/** A server under the model checker. It can return to any earlier state and continue. */

import { InvariantChecker } from '../simulator/invariants/checker.ts'
import type {
  InvariantViolation,
  ObservedServer,
} from '../simulator/invariants/invariant.ts'
import { PowerFailure } from '../simulator/machine.ts'
import type { AppliedEntry, ServerView } from '../simulator/view.ts'
import {
  type Checkpoint,
  checkpoint,
  restoreCheckpoint,
  serializeCheckpoint,
} from './checkpoint.ts'
import {
  type CrashPoint,
  EffectRecorder,
  FLUSHED_FRACTIONS,
  type ModelMessage,
  ModelTimer,
} from './effects.ts'
import { Incarnation, type ServerContext } from './incarnation.ts'

/** An immutable state of one server. */
export interface ServerState {
  readonly timers: readonly ModelTimer[]
  /** The invariant checker's latest record of the server. */
  readonly seen: ObservedServer
  /** States with the same ID have the same future. */
  readonly internedId: number
  /** The server's per-peer objects, such as a batch of entries in flight. */
  readonly peerObjects: readonly (readonly object[])[]
  /** The cached effects of the events tried in this state, keyed by `event.what`. */
  readonly effects: Map<unknown, EventEffect>
}

interface CopiedState extends ServerState {
  readonly incarnation: Incarnation
  readonly memory: Checkpoint
}

/** Computes a server's transitions. Accepts only states that it returned itself. */
export interface ServerModel {
  start(): ServerState
  viewOf(state: ServerState): ServerView
  effectOf(state: ServerState, event: ModelEvent): EventEffect
  crashesOf(state: ServerState, event: ModelEvent): readonly CrashOutcome[]
}

/** The effect of an event. */
export interface EventEffect {
  readonly state: ServerState
  readonly sent: readonly ModelMessage[]
  readonly applied: readonly AppliedEntry[]
  /** Whether anything changed that the invariants need to see. */
  readonly hasChanges: boolean
  readonly hasRestarted: boolean
  /** The error that the part's code threw; null if none. */
  readonly error: unknown
  readonly writeBoundaries: number
  /** Cached invariant checks, keyed by the invariants' state and all server states. */
  readonly verdicts: Map<string, InvariantState | InvariantViolation>
  /** The outcomes if power fails during this event; null until they are computed. */
  crashes: readonly CrashOutcome[] | null
}

export interface CrashOutcome {
  readonly crash: CrashPoint
  readonly effect: EventEffect
}

/** The state that the invariants have accumulated during a run. */
export interface InvariantState {
  readonly internedId: number
  readonly memory: Checkpoint
}

/** An event at a server. A crash is followed by an immediate restart. */
export type ModelEvent =
  | { readonly do: 'message'; readonly what: ModelMessage }
  | { readonly do: 'timer'; readonly what: ModelTimer }
  | { readonly do: 'submit'; readonly what: string }
  | { readonly do: 'crash'; readonly what: null }

/** Restores states by copying fields. See copy-safety.ts for when that is exact. */
export class CopiedServer implements ServerModel {
  private readonly context: ServerContext
  /** Whether to deduplicate states and cache the effect of each event. */
  private readonly memoize: boolean
  private readonly states = new Map<string, ServerState>()
  private readonly messages = new Map<string, ModelMessage>()
  /** A checker with no invariants, used only to detect changes. */
  private readonly changeDetector = new InvariantChecker([])
  /** The state that the live objects are in; null during an event. */
  private currentState: ServerState | null = null
  private recorder = new EffectRecorder('', null)
  private incarnationCount = 0

  constructor(
    context: Omit<ServerContext, 'currentRecorder' | 'disk'>,
    memoize: boolean,
  ) {
    const disk = context.part.storage?.newDisk() ?? null
    this.context = { ...context, disk, currentRecorder: () => this.recorder }
    this.memoize = memoize
  }

  /** Boots the first incarnation. */
  start(): ServerState {
    return this.captureState(this.boot(), true)
  }

  /** Restores an earlier state, which the view then shows. */
  viewOf(state: CopiedState): ServerView {
    if (this.currentState !== state) restoreCheckpoint(state.memory)
    this.currentState = state
    return state.incarnation.view
  }

  effectOf(state: CopiedState, event: ModelEvent): EventEffect {
    const cached = state.effects.get(event.what)
    if (cached) return cached
    const effect = this.execute(state, event, null)
    if (this.memoize) state.effects.set(event.what, effect)
    return effect
  }

  /** Lists the distinct outcomes of a power failure during an event. */
  crashesOf(state: CopiedState, event: ModelEvent): readonly CrashOutcome[] {
    const uninterrupted = this.effectOf(state, event)
    if (uninterrupted.crashes) return uninterrupted.crashes
    const crashes: CrashOutcome[] = []
    for (
      let writeBoundary = 0;
      writeBoundary < Math.max(uninterrupted.writeBoundaries, 1);
      writeBoundary += 1
    ) {
      for (const flushedFraction of FLUSHED_FRACTIONS) {
        const crash = { writeBoundary, flushedFraction }
        const effect = this.execute(state, event, crash)
        const isNew = !crashes.some((other) => isSameEffect(other.effect, effect))
        if (isNew) crashes.push({ crash, effect })
      }
    }
    uninterrupted.crashes = crashes
    return crashes
  }

  private execute(
    state: CopiedState,
    event: ModelEvent,
    crash: CrashPoint | null,
  ): EventEffect {
    const { changeDetector } = this
    const { id } = this.context
    this.viewOf(state)
    this.currentState = null
    changeDetector.goOnFrom(state.seen)
    const recorder = new EffectRecorder(eventKey(event), crash)
    this.recorder = recorder
    let incarnation = state.incarnation
    let error: unknown = null
    try {
      incarnation = this.runOrRestart(incarnation, event)
    } catch (thrown) {
      error = thrown ?? 'nothing'
    }
    const hasRestarted = incarnation !== state.incarnation
    if (hasRestarted) changeDetector.restarted(id)
    const { applied, writeBoundaries } = recorder
    for (const entry of applied) changeDetector.applied(id, incarnation.view, entry)
    const hasChanges =
      hasRestarted ||
      applied.length > 0 ||
      !changeDetector.hasNothingNew(id, incarnation.view)
    const after = this.captureState(incarnation, hasRestarted)
    const sent = this.memoize
      ? recorder.sent.map((message) => this.intern(message))
      : recorder.sent
    const verdicts = new Map()
    return {
      state: after,
      sent,
      applied,
      hasChanges,
      hasRestarted,
      error,
      writeBoundaries,
      verdicts,
      crashes: null,
    }
  }

  /** @returns the incarnation after the event, which is a new one if power was lost. */
  private runOrRestart(incarnation: Incarnation, event: ModelEvent): Incarnation {
    try {
      applyEvent(incarnation, event, this.context)
      return incarnation
    } catch (thrown) {
      if (!(thrown instanceof PowerFailure)) throw thrown
      const flushedFraction = this.recorder.crash?.flushedFraction ?? 0
      this.context.disk?.crash(() => flushedFraction)
      return this.boot()
    }
  }

  private boot(): Incarnation {
    this.incarnationCount += 1
    const incarnation = new Incarnation(this.context, this.incarnationCount)
    incarnation.server.start()
    return incarnation
  }

  /** Captures the current state of the live objects. */
  private captureState(incarnation: Incarnation, isNew: boolean): ServerState {
    const { changeDetector } = this
    const { id, ids, interner } = this.context
    changeDetector.observe(id, incarnation.view)
    const seen = changeDetector.lastSeen(id)
    const memory = checkpoint(incarnation.mutableState, (value) =>
      incarnation.isConstant(value),
    )
    // Some code compares entries and similar objects by reference.
    const referenceIds: number[] = []
    const text = serializeCheckpoint(memory, (value) => {
      if (value instanceof ModelTimer)
        return incarnation.timers.includes(value) ? `@${value.internedId}` : '-'
      if (incarnation.isConstant(value)) return ''
      referenceIds.push(objectId(value))
      return cachedJson(value)
    })
    this.currentState = null
    const stateId = interner.of(`${id} ${seen.before.lastApplied} ${text}`)
    // Nothing refers to a new incarnation yet, so an identical one can stand in for it.
    const isFresh = isNew && this.recorder.sent.length === 0
    const key = `${isFresh ? '' : incarnation.number} ${stateId} ${referenceIds}`
    const cached = this.memoize ? this.states.get(key) : undefined
    if (cached) return cached
    const peerObjects = ids.map((peer) => incarnation.peerObjects(peer))
    const timers = incarnation.timers.slice()
    const state = {
      incarnation,
      timers,
      seen,
      internedId: stateId,
      peerObjects,
      memory,
      effects: new Map(),
    }
    if (this.memoize) this.states.set(key, state)
    return state
  }

  private intern(message: ModelMessage): ModelMessage {
    const key = `${message.internedId} ${message.callerIncarnation} ${message.peerObjects.map(objectId)}`
    const interned = this.messages.get(key) ?? message
    this.messages.set(key, interned)
    return interned
  }
}

export function applyEvent(
  incarnation: Incarnation,
  event: ModelEvent,
  { part }: ServerContext,
): void {
  switch (event.do) {
    case 'message':
      incarnation.deliver(event.what)
      return
    case 'timer':
      incarnation.timers.splice(incarnation.timers.indexOf(event.what), 1)
      event.what.callback()
      return
    case 'submit':
      part.submit?.(incarnation.server, event.what)
      return
    case 'crash':
      throw new PowerFailure()
  }
}

function isSameEffect(a: EventEffect, b: EventEffect): boolean {
  const isSame = a.state === b.state && a.applied.length === b.applied.length
  return (
    isSame &&
    a.sent.length === b.sent.length &&
    a.sent.every((message, i) => message === b.sent[i])
  )
}

function eventKey({ do: kind, what }: ModelEvent): string {
  if (what === null) return kind
  return typeof what === 'string' ? what : `@${what.internedId}`
}

const objectIds = new WeakMap<object, number>()
let lastObjectId = 0

/** Returns a unique number for an object's identity. */
function objectId(object: object): number {
  const cached = objectIds.get(object)
  if (cached !== undefined) return cached
  lastObjectId += 1
  objectIds.set(object, lastObjectId)
  return lastObjectId
}

const jsonCache = new WeakMap<object, string>()

/** Returns the JSON of an immutable object, such as a log entry. */
export function cachedJson(value: object): string {
  const text = jsonCache.get(value) ?? JSON.stringify(value)
  jsonCache.set(value, text)
  return text
}
