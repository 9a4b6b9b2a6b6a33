/**
 * A model checker trace as plain, timestamped data that can be saved and played back.
 */

import { LUCK, type Message } from './life.ts'
import type { Situation, Step } from './search.ts'
import type { State } from './server.ts'
import type { TimerKind } from './timing.ts'

export interface Story {
  readonly servers: number
  readonly scenes: readonly Scene[]
}

/** One event at a server. Nothing happens that isn't in the trace. */
export type Scene = {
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
const TRAVEL_MS = 20
const APART_MS = 5
/** An event loop turn takes just enough time to keep events in order. */
const TURN_MS = 0.1
/** How long after a server's last event each kind of timer fires. */
const WAIT_MS: Readonly<Record<TimerKind, number>> = {
  election: 150,
  heartbeat: 50,
  turn: 0,
}

/** Builds the trace that leads to a state. */
export function storyOf(end: Situation): Story {
  const steps: Step[] = []
  const situations: Situation[] = []
  for (let at: Situation | null = end; at?.step; at = at.before) {
    steps.unshift(at.step)
    if (at.before) situations.unshift(at.before)
  }
  const post = new Post()
  const lastAt = end.servers.map(() => 0)
  let now = 0
  const scenes = steps.map((step, i): Scene => {
    const { server, event, crash, effect } = step
    const state = situations[i]?.servers[server] as State
    const last = lastAt[server] ?? 0
    let atMs = now + APART_MS
    let what: SceneWithoutTime = { do: 'crash' }
    if (event.do === 'submit') what = { do: 'submit', command: event.what }
    if (event.do === 'timer') {
      const { kind } = event.what
      const alike = state.timers.filter((timer) => timer.kind === kind)
      what = { do: 'timer', timer: kind, nth: alike.indexOf(event.what) }
      if (kind === 'turn') atMs = now + TURN_MS
      else atMs = Math.max(atMs, last + WAIT_MS[kind])
    }
    if (event.do === 'message') {
      const { method, kind, from } = event.what
      const { nth, sentAt } = post.take(event.what, step.arrivesAgain)
      what = { do: 'receive', method, kind, from, nth }
      atMs = Math.max(atMs, sentAt + TRAVEL_MS)
    }
    now = Math.round(atMs * 10) / 10
    lastAt[server] = now
    post.send(effect.sent, now)
    const written = LUCK[crash?.luck ?? 0] ?? 0
    const power = crash && { crash: { moment: crash.moment, written } }
    return { atMs: now, server, ...what, ...power }
  })
  return { servers: end.servers.length, scenes }
}

type DistributiveOmit<T, K extends PropertyKey> = T extends unknown ? Omit<T, K> : never
type SceneWithoutTime = DistributiveOmit<Scene, 'atMs' | 'server' | 'crash'>

interface Sent {
  readonly message: Message
  readonly nth: number
  readonly sentAt: number
}

/** Numbers messages in the order they are sent. */
class Post {
  private readonly counts = new Map<string, number>()
  private readonly underWay: Sent[] = []

  send(messages: readonly Message[], sentAt: number): void {
    for (const message of messages) {
      const key = linkOf(message)
      const nth = (this.counts.get(key) ?? 0) + 1
      this.counts.set(key, nth)
      this.underWay.push({ message, nth, sentAt })
    }
  }

  take(message: Message, arrivesAgain: boolean): Sent {
    const wanted = message.before ?? message
    const at = this.underWay.findIndex((sent) => sent.message === wanted)
    const sent = this.underWay[at] as Sent
    if (!arrivesAgain) this.underWay.splice(at, 1)
    return sent
  }
}

/** The key under which messages are numbered. */
export function linkOf(rpc: Pick<Message, 'from' | 'to' | 'method' | 'kind'>): string {
  return `${rpc.from}>${rpc.to} ${rpc.method} ${rpc.kind}`
}
