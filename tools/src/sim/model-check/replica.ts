/** A fresh server and disk that only run forward, driven by recorded inputs. */
import { PowerFailure } from '../simulator/machine.ts'
import { deepCopy } from '../simulator/network.ts'
import type { AppliedEntry, Entry } from '../simulator/view.ts'
import { type CrashPoint, EffectRecorder, type ModelMessage } from './effects.ts'
import { Incarnation, type ServerContext } from './incarnation.ts'
import { applyEvent, type ModelEvent } from './server-model.ts'

export interface ReplicaInput {
  readonly event: ModelEvent
  /** For a timer event, the timer's position among the running timers. */
  readonly timerIndex: number
  readonly crash: CrashPoint | null
}

export interface ReplicaOutput {
  readonly sent: readonly ModelMessage[]
  readonly applied: readonly AppliedEntry[]
  readonly writeBoundaries: number
  readonly hasRestarted: boolean
  readonly error: unknown
}

export class Replica {
  readonly context: ServerContext
  incarnation: Incarnation
  recorder = new EffectRecorder('', null)
  /** The reply callbacks of this incarnation, in the order of their requests. */
  private callbacks: ModelMessage['onReply'][] = []

  constructor(context: Omit<ServerContext, 'currentRecorder' | 'disk'>) {
    const disk = context.part.storage?.newDisk() ?? null
    this.context = { ...context, disk, currentRecorder: () => this.recorder }
    this.incarnation = new Incarnation(this.context, 0)
    this.incarnation.server.start()
  }

  run(input: ReplicaInput): ReplicaOutput {
    const oldIncarnation = this.incarnation
    this.recorder = new EffectRecorder(
      '',
      input.event.do === 'crash' ? null : input.crash,
    )
    let error: unknown = null
    try {
      this.deliver(input)
    } catch (thrown) {
      error = thrown ?? 'nothing'
    }
    const { applied, writeBoundaries } = this.recorder
    const sent = this.recorder.sent.map((message) => this.detachCallback(message))
    return {
      sent,
      applied,
      writeBoundaries,
      error,
      hasRestarted: this.incarnation !== oldIncarnation,
    }
  }

  entries(): (Entry | undefined)[] {
    const { view } = this.incarnation
    const length = view.lastIndex - view.firstIndex + 1
    return Array.from({ length }, (_, i) => view.entryAt(view.firstIndex + i))
  }

  /** Identifies everything observable about the latest step. */
  signature({ sent, applied, writeBoundaries, error }: ReplicaOutput): number {
    const { term, votedFor, role, commitIndex, lastApplied } = this.incarnation.view
    const state = [term, votedFor, role, commitIndex, lastApplied, this.entries()]
    const ids = [...sent, ...this.incarnation.timers].map(({ internedId }) => internedId)
    return this.context.interner.of(
      JSON.stringify([state, ids, applied, writeBoundaries, !error]),
    )
  }

  private deliver(input: ReplicaInput): void {
    try {
      applyEvent(this.incarnation, this.bindEvent(input), this.context)
    } catch (thrown) {
      if (!(thrown instanceof PowerFailure)) throw thrown
      this.context.disk?.crash(() => input.crash?.flushedFraction ?? 0)
      this.callbacks = []
      this.incarnation = new Incarnation(this.context, this.incarnation.number + 1)
      this.incarnation.server.start()
    }
  }

  /** Binds a recorded event to this replica's own timers and callbacks. */
  private bindEvent({ event, timerIndex }: ReplicaInput): ModelEvent {
    if (event.do === 'timer') {
      return { do: 'timer', what: this.incarnation.timers[timerIndex] ?? event.what }
    }
    if (event.do !== 'message') return event
    const { kind, callbackIndex = -1 } = event.what
    const onReply = kind === 'reply' ? this.callbacks[callbackIndex] : event.what.onReply
    // The receiver owns its copy and may modify it.
    const args = deepCopy(event.what.args)
    return { do: 'message', what: { ...event.what, args, onReply: onReply ?? null } }
  }

  /** Replaces a request's callback with an index that is valid in every replay. */
  private detachCallback(message: ModelMessage): ModelMessage {
    if (message.kind === 'reply') return message
    const isAwaited = message.callerIncarnation === this.incarnation.number
    const callbackIndex = isAwaited ? this.callbacks.push(message.onReply) - 1 : -1
    const messageId = this.context.interner.of(
      `request ${message.internedId} ${callbackIndex}`,
    )
    const onReply = isAwaited ? placeholder : null
    return { ...message, internedId: messageId, callbackIndex, onReply, peerObjects: [] }
  }
}

/** Stands in for a recorded callback, so that its replica can be garbage collected. */
export function placeholder(): void {}
