/** Keeps a frozen server from blocking a client. */
import type { Clock } from '../messages.ts'

/** How long a server may stay silent before the client also tries another one. */
const HEDGE_AFTER_MS = 1_000
/** How long it may stay silent before the client sends it the same request again. */
const RESEND_AFTER_MS = 3_000

/** Sends one attempt to a server, and resolves with its reply. */
type Send<Reply> = (
  server: string,
  options: { readonly signal: AbortSignal; readonly onProgress: () => void },
) => Promise<Reply>

/** Stands in for the reply of a server that hasn't responded yet. */
interface Silence {
  readonly outcome: 'unknown'
  readonly reason: string
  readonly isFinal?: never
}

/**
 * Sends the attempts of one operation. A frozen server looks just like a slow one, so we
 * neither wait for a silent server nor give up on it. Its request stays open while we
 * try other servers, and the first result wins. This is called hedging.
 */
export class Hedger<Reply extends { readonly outcome: string }> {
  private readonly sendTo: Send<Reply>
  private readonly clock: Clock
  private readonly deadline: AbortSignal
  private readonly isIdempotent: boolean
  private readonly controller = new AbortController()
  private readonly cancel = () => this.controller.abort()
  /** The unanswered requests, and when each was sent or last made progress. */
  private readonly open = new Set<{ server: string; activeAt: number }>()
  /** The replies that `next` has yet to return. */
  private readonly arrived: { server: string; reply: Promise<Reply> }[] = []
  /** Set while `next` is waiting. */
  private wake: (() => void) | null = null
  private timer: unknown = null

  /** @param isIdempotent if false, `next` waits for each reply until the deadline. */
  constructor(
    sendTo: Send<Reply>,
    clock: Clock,
    deadline: AbortSignal,
    isIdempotent: boolean,
  ) {
    this.sendTo = sendTo
    this.clock = clock
    this.deadline = deadline
    this.isIdempotent = isIdempotent
    deadline.addEventListener('abort', this.cancel)
  }

  /** Fires at the deadline, or when a late result makes further attempts pointless. */
  get signal(): AbortSignal {
    return this.controller.signal
  }

  /**
   * Tries a server and returns the next reply, which may be a late one from another
   * server. Silence counts as "unknown".
   */
  async next(server: string): Promise<{ server: string; reply: Reply | Silence }> {
    if (this.arrived.length === 0 && this.isDue(server)) await this.send(server)
    this.wake = null
    this.clock.clearTimeout(this.timer)
    const first = this.arrived.shift()
    if (first) return { server: first.server, reply: await first.reply }
    const reason = `${server} did not respond in time`
    return { server, reply: { outcome: 'unknown', reason } }
  }

  /** Cancels the requests that are still open. */
  close(): void {
    this.deadline.removeEventListener('abort', this.cancel)
    this.clock.clearTimeout(this.timer)
    if (this.open.size > 0) this.cancel()
  }

  /** A request may be lost, but copies burden a slow server, so they get ever rarer. */
  private isDue(server: string): boolean {
    const open = [...this.open].filter((request) => request.server === server)
    const latest = this.clock.now() - RESEND_AFTER_MS * open.length
    return open.every(({ activeAt }) => activeAt <= latest)
  }

  /** Resolves when any reply arrives, or when all the open requests are silent. */
  private send(server: string): Promise<void> {
    const { clock, signal } = this
    const request = { server, activeAt: 0 }
    const onProgress = () => {
      if (!this.isIdempotent || !this.open.has(request)) return
      request.activeAt = clock.now()
      clock.clearTimeout(this.timer)
      this.timer = clock.setTimeout(() => this.wake?.(), HEDGE_AFTER_MS)
    }
    const reply = this.sendTo(server, { signal, onProgress })
    const onSettled = (isDone: boolean) => {
      this.open.delete(request)
      this.arrived[isDone ? 'unshift' : 'push']({ server, reply })
      if (this.wake) this.wake()
      // The caller is backing off, so interrupt it.
      else if (isDone) this.cancel()
    }
    reply.then(
      ({ outcome }) => onSettled(outcome === 'done'),
      () => onSettled(false),
    )
    this.open.add(request)
    onProgress()
    return new Promise((resolve) => {
      this.wake = resolve
    })
  }
}
