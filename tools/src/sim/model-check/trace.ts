/**
 * A model checker trace as plain, timestamped data that can be saved and played back.
 */

import type { ModelMessage } from './effects.ts'
import type { ClusterState, Transition } from './search.ts'
import type { ServerState } from './server-model.ts'
import type { TimerKind } from './timing.ts'

export interface Trace {
  readonly servers: number
  readonly scenes: readonly TraceEvent[]
}

/** One event at a server. Nothing happens that isn't in the trace. */
export type TraceEvent = {
  readonly atMs: number
  readonly server: number
  /** Set if power is lost during the event. */
  readonly crash?: {
    /** The write boundary at which power is lost, counted from 0. */
    readonly moment: number
    /** The fraction of unsynced data that reaches the disk, from 0 to 1. */
    readonly written: number
  }
} & (
  | { readonly do: 'timer'; readonly timer: TimerKind; readonly nth: number }
  | {
      readonly do: 'receive'
      readonly method: string
      readonly kind: 'request' | 'reply'
      readonly from: number
      /** Its position among the messages of this kind on this link, in send order. */
      readonly nth: number
    }
  | { readonly do: 'submit'; readonly command: string }
  | { readonly do: 'crash' }
)

/** The minimum message latency, and the minimum gap between two events. */
const MIN_LATENCY_MS = 20
const EVENT_GAP_MS = 5
/** An event loop turn takes just enough time to keep events in order. */
const TURN_MS = 0.1
/** How long after a server's last event each kind of timer fires. */
const WAIT_MS: Readonly<Record<TimerKind, number>> = {
  election: 150,
  heartbeat: 50,
  turn: 0,
}

/** Builds the trace that leads to a state. */
export function buildTrace(end: ClusterState): Trace {
  const steps: Transition[] = []
  const states: ClusterState[] = []
  for (let cursor: ClusterState | null = end; cursor?.step; cursor = cursor.before) {
    steps.unshift(cursor.step)
    if (cursor.before) states.unshift(cursor.before)
  }
  const tracker = new MessageTracker()
  const lastEventAt = end.servers.map(() => 0)
  let now = 0
  const events = steps.map((step, i): TraceEvent => {
    const { server, event, crash, effect } = step
    const state = states[i]?.servers[server] as ServerState
    const previousMs = lastEventAt[server] ?? 0
    let atMs = now + EVENT_GAP_MS
    let action: TraceAction = { do: 'crash' }
    if (event.do === 'submit') action = { do: 'submit', command: event.what }
    if (event.do === 'timer') {
      const { kind } = event.what
      const sameKind = state.timers.filter((timer) => timer.kind === kind)
      action = { do: 'timer', timer: kind, nth: sameKind.indexOf(event.what) }
      if (kind === 'turn') atMs = now + TURN_MS
      else atMs = Math.max(atMs, previousMs + WAIT_MS[kind])
    }
    if (event.do === 'message') {
      const { method, kind, from } = event.what
      const { nth, sentAt } = tracker.take(event.what, step.arrivesAgain)
      action = { do: 'receive', method, kind, from, nth }
      atMs = Math.max(atMs, sentAt + MIN_LATENCY_MS)
    }
    now = Math.round(atMs * 10) / 10
    lastEventAt[server] = now
    tracker.send(effect.sent, now)
    const flushedFraction = crash?.flushedFraction ?? 0
    const crashField = crash && {
      crash: { moment: crash.writeBoundary, written: flushedFraction },
    }
    return { atMs: now, server, ...action, ...crashField }
  })
  return { servers: end.servers.length, scenes: events }
}

type DistributiveOmit<T, K extends PropertyKey> = T extends unknown ? Omit<T, K> : never
type TraceAction = DistributiveOmit<TraceEvent, 'atMs' | 'server' | 'crash'>

interface SentMessage {
  readonly message: ModelMessage
  readonly nth: number
  readonly sentAt: number
}

/** Numbers messages in the order they are sent. */
class MessageTracker {
  private readonly counts = new Map<string, number>()
  private readonly inFlight: SentMessage[] = []

  send(messages: readonly ModelMessage[], sentAt: number): void {
    for (const message of messages) {
      const key = channelKey(message)
      const nth = (this.counts.get(key) ?? 0) + 1
      this.counts.set(key, nth)
      this.inFlight.push({ message, nth, sentAt })
    }
  }

  take(message: ModelMessage, arrivesAgain: boolean): SentMessage {
    const original = message.original ?? message
    const index = this.inFlight.findIndex((sent) => sent.message === original)
    const sent = this.inFlight[index] as SentMessage
    if (!arrivesAgain) this.inFlight.splice(index, 1)
    return sent
  }
}

/** The key under which messages are numbered. */
export function channelKey(
  rpc: Pick<ModelMessage, 'from' | 'to' | 'method' | 'kind'>,
): string {
  return `${rpc.from}>${rpc.to} ${rpc.method} ${rpc.kind}`
}
