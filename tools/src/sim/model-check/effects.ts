/**
 * What a server does during one event: it sends messages, sets timers, applies entries
 * and writes to its disk. The model checker records these, to choose what happens next.
 *
 * Timers, messages and states each have an `internedId`, a small integer that stands for
 * their contents. The search compares these to spot a state that
 * it has already visited.
 */
import type { Rpc } from '../../base/testlog/event.ts'
import { PowerFailure } from '../simulator/machine.ts'
import type { AppliedEntry } from '../simulator/view.ts'
import type { TimerKind } from './timing.ts'

/** A timer that was set. Its incarnation tracks whether it is still pending. */
export class ModelTimer {
  readonly kind: TimerKind
  readonly callback: () => void
  readonly internedId: number

  constructor(kind: TimerKind, callback: () => void, internedId: number) {
    this.kind = kind
    this.callback = callback
    this.internedId = internedId
  }
}

/** An immutable request or reply in flight. */
export interface ModelMessage extends Omit<Rpc, 'id'> {
  /** The caller's reply callback; null if the caller has crashed since. */
  readonly onReply: ((reply: unknown) => void) | null
  /** The number of the incarnation that sent the request. */
  readonly callerIncarnation: number
  /**
   * The objects that the caller kept for the callee when it sent the request, such as a
   * batch in flight. `onReply` may ignore the reply if the caller has replaced them
   * since, so the search gives such a message another ID.
   */
  readonly peerObjects: readonly object[]
  readonly internedId: number
  /** When a caller crashes, its request is replaced by a copy. This is the one it sent. */
  readonly original?: ModelMessage
  /** In a replay, identifies the caller's reply callback. */
  readonly callbackIndex?: number
}

/** A power failure during an event. Between events, only `flushedFraction` matters. */
export interface CrashPoint {
  /** Each disk write has a boundary before it and one after it. They count from 0. */
  readonly writeBoundary: number
  /** How much of the unsynced data reaches the disk: one of `FLUSHED_FRACTIONS`. */
  readonly flushedFraction: number
}

/** If three records are unsynced, these make the disk keep zero, one, two or all. */
export const FLUSHED_FRACTIONS = [0, 0.34, 0.67, 0.999] as const

/** Collects an event's effects while it runs, and cuts the power if it's told to. */
export class EffectRecorder {
  readonly sent: ModelMessage[] = []
  readonly applied: AppliedEntry[] = []
  /** The write boundaries reached so far. The search later crashes it at each. */
  writeBoundaries = 0
  /** Identifies the event, to distinguish its effects from those of other events. */
  readonly eventKey: string
  readonly crash: CrashPoint | null

  constructor(eventKey: string, crash: CrashPoint | null) {
    this.eventKey = eventKey
    this.crash = crash
  }

  onWriteBoundary(): void {
    const shouldCrash = this.crash?.writeBoundary === this.writeBoundaries
    this.writeBoundaries += 1
    if (shouldCrash) throw new PowerFailure()
  }
}
