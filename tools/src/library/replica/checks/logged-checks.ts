/** Looks ahead in a server's log, so that a replay needs to hash its state only once. */
import type { ConsensusModule } from '../../../../../part7/src/raft.ts'
import { toEntry } from '../../../../../part7/src/sessions.ts'
import { checkEntryIn, type HashReport, isCommand } from '../machine-store.ts'

export interface LoggedCheck {
  readonly index: number
  /** A report counts even before it commits, since it's about an entry that has. */
  readonly reports: (HashReport & { readonly loggedAt: number })[]
}

export class LoggedChecks {
  private readonly raft: Pick<ConsensusModule, 'log' | 'base'>
  private cached: { readonly end: unknown; readonly check: LoggedCheck } | undefined

  constructor(raft: Pick<ConsensusModule, 'log' | 'base'>) {
    this.raft = raft
  }

  /** The last check that has a hash. Its index is 0 if there is none. */
  get last(): LoggedCheck {
    const end = this.raft.log.at(-1)
    if (!this.cached || this.cached.end !== end)
      this.cached = { end, check: this.find() }
    return this.cached.check
  }

  /** 0 if the log has no command. */
  get lastCommandIndex(): number {
    const { log, base } = this.raft
    const i = log.findLastIndex(({ command }) => command && isCommand(toEntry(command)))
    return i === -1 ? 0 : base.index + 1 + i
  }

  private find(): LoggedCheck {
    const { log, base } = this.raft
    let last: LoggedCheck = { index: 0, reports: [] }
    for (
      let at = base.index + log.length;
      at > Math.max(base.index, last.index);
      at -= 1
    ) {
      const report = checkEntryIn(log[at - base.index - 1]?.command ?? null)?.report
      if (!report || report.check < last.index) continue
      if (report.check > last.index) last = { index: report.check, reports: [] }
      // A report may have been sent twice.
      if (!last.reports.some(({ server }) => server === report.server))
        last.reports.push({ ...report, loggedAt: at })
    }
    return last
  }
}
