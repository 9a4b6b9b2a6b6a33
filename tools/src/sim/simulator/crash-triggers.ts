import { coverageGoal } from './coverage.ts'
import { PowerFailure } from './machine.ts'
import type { Entry, ServerView } from './view.ts'

/**
 * When an armed crash fires: immediately, after the server's next vote or log change, as
 * soon as its next snapshot is durable, or around its `count`th storage write from now.
 */
export type CrashTrigger =
  | { readonly on: 'time' | 'vote' | 'append' | 'snapshot' }
  | { readonly on: 'write'; readonly count: number }

/** A crash that is waiting for its trigger. */
interface ArmedCrash {
  readonly trigger: CrashTrigger
  /** Called after the crash. */
  readonly onCrash: () => void
  /** The server's state when the crash was armed. */
  readonly term: number
  readonly vote: number | null
  readonly lastEntry: Entry | undefined
  writesLeft: number
}

const coverCrashBetweenWrites = coverageGoal(
  'power is lost between two writes',
  (part) => !!part.storage,
)
const coverCrashAfterSnapshot = coverageGoal(
  'power is lost when a snapshot is durable, before the log that follows on it',
  (part) => 'InstallSnapshot' in part.rpcs,
)

/** Tracks the armed crashes in a simulation. */
export class CrashTriggers {
  private readonly armed = new Map<number, ArmedCrash>()
  private readonly crash: (id: number) => void

  constructor(crash: (id: number) => void) {
    this.crash = crash
  }

  /** Arms a crash, replacing any that is already armed for this server. */
  arm(id: number, view: ServerView, trigger: CrashTrigger, onCrash: () => void): void {
    const { term, votedFor: vote } = view
    const lastEntry = view.entryAt(view.lastIndex)
    const writesLeft = trigger.on === 'write' ? trigger.count : 0
    this.armed.set(id, { trigger, onCrash, term, vote, lastEntry, writesLeft })
    if (trigger.on === 'time') this.crash(id)
  }

  /** Cancels all armed crashes. */
  disarm(): void {
    this.armed.clear()
  }

  /**
   * Called before and after each write.
   *
   * @param completedWrite the storage method that just returned; null before a write.
   * @throws PowerFailure if this write triggers a crash.
   */
  atWrite(id: number, completedWrite: string | null): void {
    const armed = this.armed.get(id)
    if (!armed || !firesAtWrite(armed, completedWrite)) return
    coverCrashBetweenWrites()
    if (completedWrite === 'end') coverCrashAfterSnapshot()
    throw new PowerFailure()
  }

  afterEvent(id: number, view: ServerView): void {
    if (this.armed.size === 0) return
    const armed = this.armed.get(id)
    if (armed && firesAfterEvent(armed, view)) this.crash(id)
  }

  /** Records that the machine lost power, whatever the cause. */
  struck(id: number): void {
    const armed = this.armed.get(id)
    this.armed.delete(id)
    armed?.onCrash()
  }
}

function firesAtWrite(armed: ArmedCrash, completedWrite: string | null): boolean {
  if (armed.trigger.on === 'snapshot') return completedWrite === 'end'
  if (armed.trigger.on !== 'write') return false
  armed.writesLeft -= 1
  return armed.writesLeft < 0
}

function firesAfterEvent(
  { trigger, term, vote, lastEntry }: ArmedCrash,
  view: ServerView,
): boolean {
  if (trigger.on === 'append') return view.entryAt(view.lastIndex) !== lastEntry
  if (trigger.on !== 'vote' || view.votedFor === null) return false
  return view.votedFor !== vote || view.term !== term
}
