/**
 * Checks stale reads. Each must return a state that existed before the read returned,
 * and reads from one server incarnation must be monotonic: a read that starts after
 * another has returned cannot see an older state.
 *
 * A key's version is the log index of its last write. Versions therefore order all
 * writes, and each valid state corresponds to a prefix of that order.
 */
import { type Fault, momentsOf } from './fault.ts'
import type { History, Operation, Pair, StaleRead } from './history.ts'
import { isSame } from './values.ts'

/**
 * @param deadline on the performance.now() clock, in ms.
 * @returns the violation by the earliest read to return, if any.
 */
export function staleFault(
  history: History,
  deadline: number,
): Fault<StaleRead> | 'too late' | null {
  const { staleReads } = history
  if (staleReads.length === 0) return null
  const past = new Past(history)
  const shown = new Map<string, Place>()
  const floors = new Map<StaleRead, Place>()
  for (const { operation: read, isReturn } of momentsOf(staleReads)) {
    const { life } = read
    const newest = (life !== null && shown.get(life)) || START
    if (!isReturn) {
      floors.set(read, newest)
      continue
    }
    if (performance.now() > deadline) return 'too late'
    const floor = floors.get(read) ?? START
    const index = past.indexOf(read, floor.index)
    if (index === null) {
      const isOlder = past.indexOf(read, 0) !== null
      const before = isOlder ? floor.read : null
      return {
        rule: 'Stale Reads',
        reason: before ? GOES_BACK : NEVER,
        operation: read,
        before,
      }
    }
    if (life !== null && index > newest.index) shown.set(life, { index, read })
  }
  return null
}

/** The log index that a read proves its server had reached. */
interface Place {
  readonly index: number
  readonly read: StaleRead | null
}

const GOES_BACK =
  'A stale read returned an older state than an earlier read from the same server.'
const NEVER = 'A stale read returned a state that never existed.'

const START: Place = { index: 0, read: null }

/** A write, as known from its response or from a read that observed it. */
interface Change {
  readonly version: number
  /** Null if it removed the key; undefined if the value is unknown. */
  readonly value: unknown
  readonly invokedAt: number
}

/** The past values of each key, by version. */
class Past {
  /** Each key's writes, sorted by version. */
  private readonly changes = new Map<string, Change[]>()
  private readonly versions = new Set<number>()
  /** Each key's writes of unknown version. Pending ones may never have taken effect. */
  private readonly guesses = new Map<string, Operation[]>()
  private readonly initial: unknown

  constructor({ operations, staleReads, initial }: History) {
    this.initial = initial
    for (const operation of operations) this.note(operation)
    for (const read of [...operations, ...staleReads]) this.noteFound(read)
    for (const ofKey of this.changes.values())
      ofKey.sort((a, b) => a.version - b.version)
  }

  /** The first index at or after `floor` that is consistent with the read, or null. */
  indexOf(read: StaleRead, floor: number): number | null {
    const shown = this.shownBy(read)
    const later = [...shown.keys()].flatMap((key) =>
      this.changesAfter(key, floor).filter(
        ({ invokedAt }) => invokedAt < read.returnedAt,
      ),
    )
    const indexes = later.map(({ version }) => version).sort((a, b) => a - b)
    const isRight = (index: number) =>
      [...shown].every(([key, value]) => this.showed(read, key, value, index))
    return [floor, ...indexes].find(isRight) ?? null
  }

  private note(operation: Operation): void {
    const { f, key, invokedAt, answer } = operation
    if (f === 'get' || f === 'list' || answer?.held === false) return
    const version = answer?.version
    if (typeof version === 'number') {
      this.add(key, { version, value: valueAfter(operation), invokedAt })
    } else if (f !== 'delete' || answer?.previous !== null) {
      const ofKey = this.guesses.get(key)
      if (ofKey) ofKey.push(operation)
      else this.guesses.set(key, [operation])
    }
  }

  /** A read can reveal the version of a write whose response was lost. */
  private noteFound({ f, key, answer }: Operation): void {
    const { value, version } = answer ?? {}
    if (f !== 'get' || answer?.held === false || typeof version !== 'number') return
    if (this.versions.has(version)) return
    const makers = this.guesses.get(key)?.filter((guess) => leavesBehind(guess, value))
    if (!makers || makers.length === 0) return
    const invokedAt = Math.min(...makers.map((maker) => maker.invokedAt))
    this.add(key, { version, value, invokedAt })
  }

  private add(key: string, change: Change): void {
    this.versions.add(change.version)
    const ofKey = this.changes.get(key)
    if (ofKey) ofKey.push(change)
    else this.changes.set(key, [change])
  }

  private changesAfter(key: string, index: number): readonly Change[] {
    const changes = this.changes.get(key) ?? []
    return changes.slice(countUpTo(changes, index))
  }

  /** The values that a read observed. A list also shows which keys are absent. */
  private shownBy({ f, key, value: limit, answer }: StaleRead): Map<string, unknown> {
    if (f !== 'list') return new Map([[key, answer?.value]])
    const pairs = (answer?.value ?? []) as readonly Pair[]
    const last = pairs.length === limit ? pairs.at(-1)?.[0] : undefined
    const all = [...this.changes.keys(), ...this.guesses.keys()]
    const absent = all.filter(
      (name) => name.startsWith(key) && (last === undefined || name <= last),
    )
    const found = pairs.map(([name, value]) => [name, value] as const)
    return new Map([...absent.map((name) => [name, null] as const), ...found])
  }

  /** Whether the key could have had this value after all writes up to `index`. */
  private showed(read: StaleRead, key: string, value: unknown, index: number): boolean {
    const changes = this.changes.get(key) ?? []
    const last = changes[countUpTo(changes, index) - 1]
    const isOpen = last !== undefined && last.value === undefined
    const isRight = isOpen || isSame(last ? last.value : this.initial, value)
    const version = read.answer?.version
    if (version !== undefined) return isRight && last?.version === version
    if (isRight) return true
    const guesses = this.guesses.get(key) ?? []
    return guesses.some(
      (guess) => guess.invokedAt < read.returnedAt && leavesBehind(guess, value),
    )
  }
}

/** Counts the writes whose version is at most `index`, by binary search. */
function countUpTo(changes: readonly Change[], index: number): number {
  let [low, high] = [0, changes.length]
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if ((changes[middle] as Change).version <= index) low = middle + 1
    else high = middle
  }
  return low
}

function valueAfter({ f, value, answer }: Operation): unknown {
  if (f === 'delete') return null
  if (f === 'cas') return (value as unknown[])[1]
  if (f !== 'append') return value
  return answer?.previous === undefined ? undefined : `${answer.previous ?? ''}${value}`
}

/** Whether a write could have produced the observed value. */
function leavesBehind({ f, value }: Operation, found: unknown): boolean {
  if (f === 'delete') return found === null
  if (f === 'append') return typeof found === 'string' && found.endsWith(`${value}`)
  return isSame(found, f === 'cas' ? (value as unknown[])[1] : value)
}
