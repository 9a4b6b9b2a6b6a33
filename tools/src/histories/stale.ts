/**
 * The rule of stale reads. Each shows a state that the service was in before the read
 * returned; and a server, in one life, never shows an older one to a read that begins
 * after another has returned.
 *
 * A key's version is the log index of its last change. So the versions put all changes
 * in one order, and a state consists of the keys' values after one of them.
 */
import { type Fault, momentsOf } from './fault.ts'
import type { History, Operation, Pair, StaleRead } from './history.ts'
import { isSame } from './values.ts'

/**
 * @param deadline by performance.now(), in ms.
 * @returns the first read, by its return, that breaks the rule.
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

/** The service's progress, as far as a read shows it. */
interface Place {
  readonly index: number
  readonly read: StaleRead | null
}

const GOES_BACK = 'A stale read shows an older state than its server had shown before.'
const NEVER = 'A stale read shows a state that never existed.'

const START: Place = { index: 0, read: null }

/** A change, as far as it is known from its answer, or from a read that found it. */
interface Change {
  readonly version: number
  /** Null if it removed the key; undefined if the value is unknown. */
  readonly value: unknown
  readonly invokedAt: number
}

/** The former values of the keys, by the versions of their changes. */
class Past {
  /** By key, in the order of their versions. */
  private readonly changes = new Map<string, Change[]>()
  private readonly versions = new Set<number>()
  /** By key: changes of unknown version; those without an answer may have none. */
  private readonly guesses = new Map<string, Operation[]>()
  private readonly initial: unknown

  constructor({ operations, staleReads, initial }: History) {
    this.initial = initial
    for (const operation of operations) this.note(operation)
    for (const read of [...operations, ...staleReads]) this.noteFound(read)
    for (const ofKey of this.changes.values())
      ofKey.sort((a, b) => a.version - b.version)
  }

  /** The first index from `floor` on at which a read is right; null if there is none. */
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

  /** A read shows the version of a change whose own answer was lost. */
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

  /** The value of each key in a read: a list also shows which keys are absent. */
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

  /** Whether a key had this value after all changes up to an index. */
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

/** The number of changes with a version up to an index; they are sorted by version. */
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

/** Whether a change can have led to a value. */
function leavesBehind({ f, value }: Operation, found: unknown): boolean {
  if (f === 'delete') return found === null
  if (f === 'append') return typeof found === 'string' && found.endsWith(`${value}`)
  return isSame(found, f === 'cas' ? (value as unknown[])[1] : value)
}
