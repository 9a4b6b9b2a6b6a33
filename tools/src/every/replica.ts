/** A fresh server and disk that only run forward, driven by recorded inputs. */
import { PowerFailure } from '../lab/machine.ts'
import { copyOf } from '../lab/network.ts'
import type { AppliedEntry, Entry } from '../lab/view.ts'
import { type Crash, Draft, Life, LUCK, type Message, type Place } from './life.ts'
import { act, type Event } from './server.ts'

export interface Input {
  readonly event: Event
  /** For a timer event, the timer's position among the running timers. */
  readonly timerIndex: number
  readonly crash: Crash | null
}

export interface Output {
  readonly sent: readonly Message[]
  readonly applied: readonly AppliedEntry[]
  readonly moments: number
  readonly hasRestarted: boolean
  readonly error: unknown
}

export class Replica {
  readonly place: Place
  life: Life
  draft = new Draft('', null)
  /** The reply callbacks of this incarnation, in the order of their requests. */
  private callbacks: Message['onReply'][] = []

  constructor(place: Omit<Place, 'draft' | 'disk'>) {
    const disk = place.part.storage?.newDisk() ?? null
    this.place = { ...place, disk, draft: () => this.draft }
    this.life = new Life(this.place, 0)
    this.life.server.start()
  }

  run(input: Input): Output {
    const before = this.life
    this.draft = new Draft('', input.event.do === 'crash' ? null : input.crash)
    let error: unknown = null
    try {
      this.deliver(input)
    } catch (thrown) {
      error = thrown ?? 'nothing'
    }
    const { applied, moments } = this.draft
    const sent = this.draft.sent.map((message) => this.detach(message))
    return { sent, applied, moments, error, hasRestarted: this.life !== before }
  }

  entries(): (Entry | undefined)[] {
    const { view } = this.life
    const length = view.lastIndex - view.firstIndex + 1
    return Array.from({ length }, (_, i) => view.entryAt(view.firstIndex + i))
  }

  /** Identifies everything observable about the latest step. */
  signature({ sent, applied, moments, error }: Output): number {
    const { term, votedFor, role, commitIndex, lastApplied } = this.life.view
    const state = [term, votedFor, role, commitIndex, lastApplied, this.entries()]
    const names = [...sent, ...this.life.timers].map(({ name }) => name)
    return this.place.names.of(JSON.stringify([state, names, applied, moments, !error]))
  }

  private deliver(input: Input): void {
    try {
      act(this.life, this.attach(input), this.place)
    } catch (thrown) {
      if (!(thrown instanceof PowerFailure)) throw thrown
      this.place.disk?.crash(() => LUCK[input.crash?.luck ?? 0] ?? 0)
      this.callbacks = []
      this.life = new Life(this.place, this.life.number + 1)
      this.life.server.start()
    }
  }

  /** Binds a recorded event to this replica's own timers and callbacks. */
  private attach({ event, timerIndex }: Input): Event {
    if (event.do === 'timer') {
      return { do: 'timer', what: this.life.timers[timerIndex] ?? event.what }
    }
    if (event.do !== 'message') return event
    const { kind, callbackIndex = -1 } = event.what
    const onReply = kind === 'reply' ? this.callbacks[callbackIndex] : event.what.onReply
    // The receiver owns its copy and may modify it.
    const args = copyOf(event.what.args)
    return { do: 'message', what: { ...event.what, args, onReply: onReply ?? null } }
  }

  /** Replaces a request's callback with an index that is valid in every replay. */
  private detach(message: Message): Message {
    if (message.kind === 'reply') return message
    const isAwaited = message.life === this.life.number
    const callbackIndex = isAwaited ? this.callbacks.push(message.onReply) - 1 : -1
    const name = this.place.names.of(`request ${message.name} ${callbackIndex}`)
    const onReply = isAwaited ? placeholder : null
    return { ...message, name, callbackIndex, onReply, held: [] }
  }
}

/** Stands in for a recorded callback, so that its replica can be garbage collected. */
export function placeholder(): void {}
