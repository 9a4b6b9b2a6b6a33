/** Tells the program of serious conditions, whether or not it passed a `log`. */
import type { Logger } from 'pino'
import type { ProblemKind } from '../../../../server/src/part7/embedding.ts'
import { escapeControls } from '../../../../server/src/print.ts'

export type WarningKind = ProblemKind | 'states differ' | 'query wrote' | 'wrong state'

/** A server without a leader notices the other cluster again every few seconds. */
const OTHER_CLUSTER_TTL_MS = 10_000

export class Warnings {
  private readonly id: number
  private readonly logger: Pick<Logger, 'warn'>
  private readonly latest = new Map<WarningKind, { text: string; at: number }>()

  constructor(id: number, logger: Pick<Logger, 'warn'>) {
    this.id = id
    this.logger = logger
  }

  /** For a condition that is already in the log. Each kind is emitted once. */
  emit(kind: WarningKind, text: string): void {
    // The text can come from another server.
    const message = escapeControls(`server ${this.id}: ${text}`)
    if (!this.latest.has(kind)) process.emitWarning(message, 'RaftWarning')
    this.latest.set(kind, { text, at: performance.now() })
  }

  /** Like `emit`, and also logs it once. */
  warn(kind: WarningKind, text: string): void {
    if (!this.latest.has(kind)) this.logger.warn(text)
    this.emit(kind, text)
  }

  /** The condition is over, so its return is worth a new warning. */
  clear(kind: WarningKind): void {
    this.latest.delete(kind)
  }

  /** Why this server may hear from no leader, although a majority is running. */
  whyIsolated(): string | undefined {
    const other = this.latest.get('two clusters')
    const isRecent = other && performance.now() < other.at + OTHER_CLUSTER_TTL_MS
    return isRecent ? other.text : this.latest.get('wrong address')?.text
  }
}
