/**
 * Remembers which commands succeeded on this server, so that a replay can tell a command
 * that was always rejected from one that an edit to `apply` has broken.
 *
 * Each line of the file is the last index of a run of entries, and what their commands
 * did. It's written before any client gets a result, but never fsynced: a power failure
 * only leaves some entries without a record.
 */

import {
  closeSync,
  existsSync,
  ftruncateSync,
  openSync,
  readFileSync,
  writeSync,
} from 'node:fs'
import { bisect } from '../../../base/testlog/collections.ts'

/**
 * A command is `doubted` if it threw while the state was in doubt, and `unknown` if this
 * server may have applied it, but has no record to trust.
 */
export type Recorded = 'succeeded' | 'threw' | 'doubted' | 'unknown'

const FOLLOWER_DELAY_MS = 10

interface Run {
  readonly last: number
  readonly outcome: Recorded
}

export interface OutcomeRecordOptions {
  readonly file: string
  /** The log at the start: the last entry of its snapshot, and its last entry. */
  readonly snapshotIndex: number
  readonly lastLogIndex: number
  /** Only a leader's results reach a client, so a follower can write less often. */
  readonly isLeader: () => boolean
  readonly onError: (error: Error) => void
}

export class OutcomeRecord {
  private readonly options: OutcomeRecordOptions
  private fd: number | null = null
  /** Not in append mode, since Windows can't truncate such a file. */
  private end = 0
  /** From before the start. */
  private earlier: readonly Run[] = []
  /** What `apply` has done since the start, whether or not it's trusted. */
  private seen: Run[]
  private unwritten: Run[] = []
  private timer: NodeJS.Timeout | undefined

  constructor(options: OutcomeRecordOptions) {
    this.options = options
    const { file, snapshotIndex, lastLogIndex } = options
    this.seen = [{ last: snapshotIndex, outcome: 'unknown' }]
    this.orReport(() => {
      const runs = existsSync(file) ? parseRuns(readFileSync(file, 'latin1')) : []
      // A record that outlasts its log says nothing about the entries that come next.
      this.earlier = upTo(lastLogIndex, runs.length > 0 ? runs : [UNKNOWN_LOG])
      this.fd = openSync(file, 'w', 0o600)
    })
    this.rewrite(this.earlier)
  }

  /** What a command did before the start. Null if this server had never applied it. */
  before(index: number): Recorded | null {
    return outcomeAt(index, this.earlier)
  }

  /** What a command has done since the start. */
  now(index: number): Recorded | null {
    return outcomeAt(index, this.seen)
  }

  /** The first record of an entry stands, so that undoing an edit raises no alarm. */
  add(index: number, outcome: 'succeeded' | 'threw', isTrusted: boolean): void {
    extend(this.seen, { last: index, outcome })
    if (index <= (this.earlier.at(-1)?.last ?? 0)) return
    if (!this.options.isLeader())
      this.timer ??= setTimeout(this.flush, FOLLOWER_DELAY_MS)
    else if (this.unwritten.length === 0 || this.timer) queueMicrotask(this.flush)
    const inDoubt = outcome === 'threw' ? 'doubted' : 'unknown'
    extend(this.unwritten, { last: index, outcome: isTrusted ? outcome : inDoubt })
  }

  /** Makes today's outcomes the record, and drops those that a snapshot covers. */
  adopt(snapshotIndex: number): void {
    const after = (index: number, runs: readonly Run[]) =>
      runs.filter(({ last }) => last > index)
    this.seen = [
      { last: snapshotIndex, outcome: 'unknown' },
      ...after(snapshotIndex, this.seen),
    ]
    this.rewrite([...this.seen, ...after(this.lastSeen, this.earlier)])
  }

  /** For a state that turned out to be wrong. */
  forget(): void {
    this.rewrite([{ last: this.lastSeen, outcome: 'unknown' }])
  }

  close(): void {
    this.flush()
    this.orReport(() => this.fd !== null && closeSync(this.fd))
    this.fd = null
  }

  private get lastSeen(): number {
    return (this.seen.at(-1) as Run).last
  }

  private rewrite(runs: readonly Run[]): void {
    this.unwritten = [...runs]
    this.end = 0
    this.orReport(() => this.fd !== null && ftruncateSync(this.fd))
    this.flush()
  }

  private readonly flush = (): void => {
    clearTimeout(this.timer)
    this.timer = undefined
    const text = this.unwritten
      .map(({ last, outcome }) => `${last} ${outcome}\n`)
      .join('')
    this.unwritten = []
    this.orReport(() => this.fd !== null && writeSync(this.fd, text, this.end))
    this.end += text.length
  }

  private orReport(work: () => void): void {
    try {
      work()
    } catch (error) {
      const { file, onError } = this.options
      onError(new Error(`cannot use ${file}: ${(error as Error).message}`))
    }
  }
}

const UNKNOWN_LOG: Run = { last: Number.POSITIVE_INFINITY, outcome: 'unknown' }

/** After damage, as by a power failure, the rest of the log is unknown. */
function parseRuns(text: string): Run[] {
  const runs: Run[] = []
  for (const line of text.match(/[^\n]*\n|[^\n]+/g) ?? []) {
    const [, last, outcome] =
      /^(\d+) (succeeded|threw|doubted|unknown)\r?\n$/.exec(line) ?? []
    if (!(Number(last) >= (runs.at(-1)?.last ?? 0))) return [...runs, UNKNOWN_LOG]
    extend(runs, { last: Number(last), outcome: outcome as Recorded })
  }
  return runs
}

function extend(runs: Run[], run: Run): void {
  if (runs.at(-1)?.outcome === run.outcome) runs.pop()
  runs.push(run)
}

function upTo(index: number, runs: readonly Run[]): Run[] {
  const outcome = outcomeAt(index, runs)
  const whole = runs.filter(({ last }) => last < index)
  return outcome ? [...whole, { last: index, outcome }] : whole
}

/** A binary search, since a machine may reject every other command. */
function outcomeAt(index: number, runs: readonly Run[]): Recorded | null {
  const position = bisect(0, runs.length, (i) => (runs[i] as Run).last >= index)
  return runs[position]?.outcome ?? null
}
