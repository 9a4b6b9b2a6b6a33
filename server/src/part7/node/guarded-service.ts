/**
 * The service of a real server, which an operator or an embedding program can damage in
 * ways that Raft doesn't see. It acknowledges no write that it knows to be unsafe.
 */
import type { Report } from '../../../../part7/src/messages.ts'
import {
  type Answer,
  KeyValueService,
  type KeyValueServiceOptions,
} from '../../../../part7/src/service.ts'
import type { Request } from '../../../../part7/src/sessions.ts'
import type { LostLogs } from './lost-logs.ts'

export interface GuardedServiceOptions extends KeyValueServiceOptions {
  readonly timeoutMs: number
  readonly lostLogs: LostLogs
  /** Why this server's result of a request would be wrong, or null. */
  readonly whyNoResult?: ((request: Request) => string | null) | undefined
}

/** A write that has committed, but is on too few disks. */
interface HeldResponse {
  readonly index: number
  readonly response: Answer
  readonly sendResponse: (response: Answer) => void
  readonly timer: unknown
}

export class GuardedService extends KeyValueService {
  private readonly options: GuardedServiceOptions
  private readonly held = new Set<HeldResponse>()

  constructor(options: GuardedServiceOptions) {
    super(options)
    this.options = options
  }

  override request(
    request: Request,
    sendResponse: (response: Answer) => void,
  ): () => void {
    const { clock, consensus, lostLogs, whyNoResult } = this.options
    const { isLeader } = consensus().report()
    const reason =
      isLeader && (lostLogs.whyNoWrites(clock.now()) ?? whyNoResult?.(request))
    if (reason) {
      sendResponse({ outcome: 'not done', reason, leaderId: null })
      return () => {}
    }
    return super.request(request, (response) => {
      if (response.outcome !== 'done') return sendResponse(response)
      // Either problem can come to light while the entry is in flight.
      const reason = whyNoResult?.(request)
      const index = consensus().report().commitIndex
      if (reason) sendResponse({ outcome: 'unknown', reason })
      else if (lostLogs.isDurable(index)) sendResponse(response)
      else this.hold(index, response, sendResponse)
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
      this.release(each, each.response)
    }
  }

  private hold(
    index: number,
    response: Answer,
    sendResponse: HeldResponse['sendResponse'],
  ): void {
    const { clock, timeoutMs } = this.options
    const timer = clock.setTimeout(() => this.giveUp(held), timeoutMs)
    const held: HeldResponse = { index, response, sendResponse, timer }
    this.held.add(held)
  }

  private giveUp(held: HeldResponse): void {
    const reason = this.options.lostLogs.describe() ?? 'it reached too few disks in time'
    this.release(held, { outcome: 'unknown', reason })
  }

  private release(held: HeldResponse, response: Answer): void {
    this.options.clock.clearTimeout(held.timer)
    this.held.delete(held)
    held.sendResponse(response)
  }
}
