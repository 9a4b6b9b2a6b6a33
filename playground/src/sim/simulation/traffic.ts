/** The messages in flight: where each one is, and how to drop or delay it. */
import type { Flight } from 'tools/simulator/network'
import type { Rpc } from 'tools/testlog/event'

/**
 * Names a message in a link, as in "the second RequestVoteReply from 3 to 1". Unlike an
 * RPC's ID, this never matches an unrelated message in a cluster with modified code.
 */
export interface MessageId {
  readonly from: number
  readonly to: number
  readonly message: string
  readonly nth: number
}

/** A message that is in flight or was just lost. Times are in simulated ms. */
export interface MessageInFlight {
  readonly id: MessageId
  readonly rpc: Rpc
  /** The time and fraction of its link at which it was sent, or last delayed. */
  start: { readonly at: number; readonly fraction: number }
  arrivesAt: number
  lostAt: number | null
}

/** How long a lost message stays visible, in simulated time. */
export const LOST_MESSAGE_FADE_MS = 60

export function messageKey({ from, to, message, nth }: MessageId): string {
  return `${from},${to},${message},${nth}`
}

/** How much of its link a message has covered, from 0 to 1. */
export function fractionTraveled(message: MessageInFlight, now: number): number {
  const { start, arrivesAt, lostAt } = message
  if (arrivesAt === start.at) return start.fraction
  const elapsed = ((lostAt ?? now) - start.at) / (arrivesAt - start.at)
  return start.fraction + (1 - start.fraction) * elapsed
}

/** The message with this ID, unless it has arrived or is lost. */
export function findInFlight(
  messages: readonly MessageInFlight[],
  id: MessageId,
): MessageInFlight | undefined {
  const key = messageKey(id)
  return messages.find(({ id, lostAt }) => lostAt === null && messageKey(id) === key)
}

export class Traffic {
  messages: MessageInFlight[] = []
  private readonly flights = new WeakMap<MessageInFlight, Flight>()
  /** How many messages of each type have been sent on each link. */
  private readonly counts = new Map<string, number>()

  depart(rpc: Rpc, now: number, delayMs: number, flight: Flight): void {
    this.flights.set(this.add(rpc, now, arrivalTime(now, delayMs)), flight)
  }

  /** Called for every lost message, including one that never departed. */
  markLost(rpc: Rpc, now: number): void {
    // A duplicate has the same RPC ID, but ends its flight at another time.
    const message = this.messages.find(({ rpc: { id, kind }, arrivesAt, lostAt }) => {
      return id === rpc.id && kind === rpc.kind && (lostAt ?? arrivesAt) === now
    })
    ;(message ?? this.add(rpc, now, now)).lostAt = now
  }

  drop(message: MessageInFlight, now: number): void {
    message.lostAt = now
    this.flights.get(message)?.drop()
  }

  delay(message: MessageInFlight, now: number, ms: number): void {
    const remainingMs = message.arrivesAt - now + ms
    message.start = { at: now, fraction: fractionTraveled(message, now) }
    message.arrivesAt = arrivalTime(now, remainingMs)
    this.flights.get(message)?.arriveIn(remainingMs)
  }

  /** Forgets the messages that have arrived or faded. */
  prune(now: number): void {
    this.messages = this.messages.filter(({ arrivesAt, lostAt }) => {
      return (lostAt === null ? arrivesAt : lostAt + LOST_MESSAGE_FADE_MS) > now
    })
  }

  private add(rpc: Rpc, now: number, arrivesAt: number): MessageInFlight {
    const { from, to, method, kind } = rpc
    const name = kind === 'reply' ? `${method}Reply` : method
    const typeKey = `${from},${to},${name}`
    const nth = (this.counts.get(typeKey) ?? 0) + 1
    this.counts.set(typeKey, nth)
    const id = { from, to, message: name, nth }
    const start = { at: now, fraction: 0 }
    const message = { id, rpc, start, arrivesAt, lostAt: null }
    this.messages.push(message)
    return message
  }
}

/** Rounds as the virtual clock does, so that a delivered message is never still shown. */
function arrivalTime(now: number, delayMs: number): number {
  return Math.round((now + delayMs) * 1000) / 1000
}
