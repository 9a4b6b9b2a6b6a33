/**
 * The service of a real server, which an operator or an embedding program can damage in
 * ways that Raft doesn't see. It acknowledges no write that it knows to be unsafe.
 */
import type { Report } from '../../messages.ts'
import {
  type Answer,
  KeyValueService,
  type KeyValueServiceOptions,
} from '../../service.ts'
import type { Request } from '../../sessions.ts'
import type { LostLogs } from './lost-logs.ts'

export interface GuardedServiceOptions extends KeyValueServiceOptions {
  readonly timeoutMs: number
  readonly lostLogs: LostLogs
  /** Why this server's result of a request would be wrong, or null. */
  readonly whyNoResult?: ((request: Request) => string | null) | undefined
}

/** A write that has committed, but is on too few disks. */
interface HeldAnswer {
  readonly index: number
  readonly answer: Answer
  readonly onAnswer: (answer: Answer) => void
  readonly timer: unknown
}

export class GuardedService extends KeyValueService {
  private readonly options: GuardedServiceOptions
  private readonly held = new Set<HeldAnswer>()

  constructor(options: GuardedServiceOptions) {
    super(options)
    this.options = options
  }

  override request(request: Request, onAnswer: (answer: Answer) => void): () => void {
    const { clock, consensus, lostLogs, whyNoResult } = this.options
    const { isLeader } = consensus().report()
    const reason =
      isLeader && (lostLogs.whyNoWrites(clock.now()) ?? whyNoResult?.(request))
    if (reason) {
      onAnswer({ outcome: 'not done', reason, leaderId: null })
      return () => {}
    }
    return super.request(request, (answer) => {
      if (answer.outcome !== 'done') return onAnswer(answer)
      // Either problem can come to light while the entry is in flight.
      const reason = whyNoResult?.(request)
      const index = consensus().report().commitIndex
      if (reason) onAnswer({ outcome: 'unknown', reason })
      else if (lostLogs.isDurable(index)) onAnswer(answer)
      else this.hold(index, answer, onAnswer)
    })
  }

  override onChange(report: Report): void {
    super.onChange(report)
    for (const each of this.held) this.giveUp(each)
  }

  /** Call this when more may be on disk. It waits for Raft to update `matchIndex`. */
  releaseSoon(): void {
    if (this.held.size > 0) this.options.clock.setTimeout(() => this.releaseDurable(), 0)
  }

  private releaseDurable(): void {
    for (const each of this.held) {
      if (!this.options.lostLogs.isDurable(each.index)) return
      this.release(each, each.answer)
    }
  }

  private hold(index: number, answer: Answer, onAnswer: HeldAnswer['onAnswer']): void {
    const { clock, timeoutMs } = this.options
    const timer = clock.setTimeout(() => this.giveUp(held), timeoutMs)
    const held: HeldAnswer = { index, answer, onAnswer, timer }
    this.held.add(held)
  }

  private giveUp(held: HeldAnswer): void {
    const reason = this.options.lostLogs.describe() ?? 'it reached too few disks in time'
    this.release(held, { outcome: 'unknown', reason })
  }

  private release(held: HeldAnswer, answer: Answer): void {
    this.options.clock.clearTimeout(held.timer)
    this.held.delete(held)
    held.onAnswer(answer)
  }
}
