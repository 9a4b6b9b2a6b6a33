import type { Logger } from 'pino'
import { describeCommand, isOperation } from '../../base/testlog/command.ts'
import type { State, TestLogLine } from '../../base/testlog/event.ts'
import { isSameEntry } from './invariants/invariant.ts'
import type { AppliedEntry, Entry, ServerView } from './view.ts'

type Line = Partial<TestLogLine>

/** An infinite loop can append more entries than a line should hold. */
const MAX_ENTRIES = 10_000

/**
 * Logs the changes to a server's log and commit index that the server didn't trace, as
 * when it calls `this.log.push`. Without them, the timeline would draw a different log.
 */
export class ChangeRecorder {
  private server: ServerView | null = null
  private readonly logger: Pick<Logger, 'info'>
  /** The server, as its lines so far describe it. */
  private readonly entries = new Map<number, Entry>()
  private lastIndex = 0
  private commitIndex = 0
  private state: State = {}
  /** The last entry that reached the state machine, and the retries that it skipped. */
  private lastDelivered = 0
  private readonly skipped = new Map<number, number>()
  private hasStarted = false

  constructor(logger: Pick<Logger, 'info'>) {
    this.logger = logger
  }

  /** Call this once the server's constructor has returned. */
  watch(server: ServerView): void {
    this.server = server
  }

  /** Null unless the server is running. A part with nothing to show is always Dead. */
  get view(): ServerView | null {
    return this.server?.role === 'Dead' ? null : this.server
  }

  /** Call this before the server logs a line, so that earlier changes come first. */
  beforeLine(line: Line): void {
    const { event, entries, state } = line
    const isAppend = event === 'append' && Array.isArray(entries) && entries.length > 0
    if (isAppend) this.recordLog(entries[0]?.index - 1)
    else if (event !== 'truncate' && event !== 'snapshot') this.recordLog()
    const setsCommit = event === 'commit' || event === 'snapshot' || event === 'start'
    if (!setsCommit && !isAppend && event !== 'truncate') this.recordCommit()
    this.remember(line)
    if (setsCommit) this.commitIndex = state?.commitIndex ?? this.commitIndex
  }

  noteApplied(index: number, retryOf: number | undefined): void {
    this.lastDelivered = index
    if (retryOf !== undefined) this.skipped.set(index, retryOf)
  }

  /** Whether a line announces an operation that the store has yet to see. */
  isEarlyApply(line: Line): boolean {
    const index = appliedIndex(line)
    return index > this.lastDelivered && isOperation(this.entries.get(index)?.command)
  }

  markIfSkipped(line: Line): Line {
    const skippedRetryOf = this.skipped.get(appliedIndex(line))
    return skippedRetryOf === undefined ? line : { ...line, skippedRetryOf }
  }

  /** Call this after each event. */
  catchUp(): void {
    if (!this.view) return
    if (!this.hasStarted) this.checkStart(this.view)
    this.hasStarted = true
    // An entry can be overwritten in place, which leaves the end of the log as it was.
    this.recordLog(this.view.lastIndex, this.commitIndex + 1)
    this.recordCommit()
    this.recordApplies()
  }

  recordApplies(): void {
    if (!this.view) return
    const { firstIndex, lastApplied } = this.view
    const first = Math.max(firstIndex, (this.state.lastApplied ?? 0) + 1)
    for (let index = first; index <= lastApplied; index += 1) {
      const entry = this.view.entryAt(index)
      if (!entry) return
      this.recordApply({ ...entry, index })
    }
  }

  /** A server traces an entry after applying it, which is too late for a violation. */
  recordApply({ index, command }: AppliedEntry): void {
    this.recordLog()
    this.recordCommit()
    const message = `applies entry ${index}: ${describeCommand(command)}`
    this.record({ event: 'apply', index, command }, { lastApplied: index }, message)
  }

  /**
   * Volatile state must describe the state machine that the server starts with. If not,
   * the failure can come much later, at an event that is itself correct.
   */
  private checkStart({
    commitIndex,
    lastApplied,
    snapshots,
    firstIndex,
  }: ServerView): void {
    const restored = snapshots?.lastIndex ?? firstIndex - 1
    const expected = Math.max(restored, this.lastDelivered)
    const state = { commitIndex, lastApplied }
    const wrong = Object.entries(state).filter(([, index]) => index !== expected)
    if (wrong.length === 0) return
    this.commitIndex = commitIndex
    const values = wrong.map(([name, index]) => `${name} ${index}`).join(' and ')
    const message = `starts with ${values} instead of ${expected}`
    this.record({ event: 'note', faultyStart: { values, expected } }, state, message)
  }

  /** Compares from the end backward, and also all entries from `scanFrom` on. */
  private recordLog(upTo = Number.POSITIVE_INFINITY, scanFrom = upTo): void {
    const { view } = this
    if (!view) return
    const last = Math.min(upTo, view.lastIndex)
    const logged = Math.max(this.lastIndex, view.firstIndex - 1)
    let first = Math.min(last, logged) + 1
    for (let index = first - 1; index >= view.firstIndex; index -= 1) {
      if (!isSameEntry(this.entries.get(index), view.entryAt(index))) first = index
      else if (index <= scanFrom) break
    }
    if (first <= logged) {
      const message = `truncates its log from entry ${first}`
      this.record({ event: 'truncate', index: first }, this.endingAt(first - 1), message)
    }
    if (!(first <= last) || last - first > MAX_ENTRIES) return
    const entries = Array.from({ length: last - first + 1 }, (_, i) => ({
      index: first + i,
      ...(view.entryAt(first + i) as Entry),
    }))
    const range = last > first ? `entries ${first}–${last}` : `entry ${last}`
    this.record({ event: 'append', entries }, this.endingAt(last), `appends ${range}`)
  }

  private recordCommit(): void {
    const { commitIndex = this.commitIndex } = this.view ?? {}
    if (Object.is(commitIndex, this.commitIndex)) return
    this.commitIndex = commitIndex
    const message = `commits up to entry ${commitIndex}`
    this.record({ event: 'commit' }, { commitIndex }, message)
  }

  private endingAt(lastLogIndex: number): State {
    return { lastLogIndex, lastLogTerm: this.view?.entryAt(lastLogIndex)?.term ?? 0 }
  }

  private record(fields: Line, change: State, message: string): void {
    const { term, role } = this.server as ServerView
    // A leader's tables may have changed since it last logged them.
    const { nextIndex: _next, matchIndex: _match, ...known } = this.state
    const line = { ...fields, term, role, state: { ...known, ...change } }
    this.remember(line)
    this.logger.info({ ...this.markIfSkipped(line), untraced: true }, message)
  }

  private remember({ event, entries, index, state }: Line): void {
    if (state) this.state = state
    if (event === 'truncate' && index !== undefined)
      this.lastIndex = Math.min(this.lastIndex, index - 1)
    if (event === 'snapshot')
      this.lastIndex = Math.min(this.lastIndex, state?.lastLogIndex ?? this.lastIndex)
    if (event !== 'append' || !Array.isArray(entries)) return
    for (const entry of entries) {
      this.entries.set(entry?.index, entry)
      this.lastIndex = entry?.index
    }
  }
}

/** 0 for a line of another kind. */
function appliedIndex({ event, index, state }: Line): number {
  return event === 'apply' ? (index ?? state?.lastApplied ?? 0) : 0
}
