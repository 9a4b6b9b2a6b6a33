import { PowerFailure } from './machine.ts'
import { mark } from './reached.ts'
import type { Entry, View } from './view.ts'

/**
 * When an armed crash fires: immediately, after the server's next vote or log change, as
 * soon as its next snapshot is durable, or around its `count`th storage write from now.
 */
export type CrashMoment =
  | { readonly on: 'time' | 'vote' | 'append' | 'snapshot' }
  | { readonly on: 'write'; readonly count: number }

/** A crash that is waiting for its trigger. */
interface ArmedCrash {
  readonly moment: CrashMoment
  /** Called after the crash. */
  readonly onStrike: () => void
  /** The server's state when the crash was armed. */
  readonly term: number
  readonly vote: number | null
  readonly lastEntry: Entry | undefined
  writesLeft: number
}

const betweenWrites = mark('power is lost between two writes', (part) => !!part.storage)
const afterSnapshot = mark(
  'power is lost when a snapshot is durable, before the log that follows on it',
  (part) => 'InstallSnapshot' in part.rpcs,
)

/** Tracks the armed crashes in a simulation. */
export class CrashMoments {
  private readonly armed = new Map<number, ArmedCrash>()
  private readonly crash: (id: number) => void

  constructor(crash: (id: number) => void) {
    this.crash = crash
  }

  /** Arms a crash, replacing any that is already armed for this server. */
  arm(id: number, view: View, moment: CrashMoment, onStrike: () => void): void {
    const { term, votedFor: vote } = view
    const lastEntry = view.entryAt(view.lastIndex)
    const writesLeft = moment.on === 'write' ? moment.count : 0
    this.armed.set(id, { moment, onStrike, term, vote, lastEntry, writesLeft })
    if (moment.on === 'time') this.crash(id)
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
  atWrite(id: number, done: string | null): void {
    const armed = this.armed.get(id)
    if (!armed || !strikesAt(armed, done)) return
    betweenWrites()
    if (done === 'end') afterSnapshot()
    throw new PowerFailure()
  }

  afterEvent(id: number, view: View): void {
    if (this.armed.size === 0) return
    const armed = this.armed.get(id)
    if (armed && hasCome(armed, view)) this.crash(id)
  }

  /** Records that the machine lost power, whatever the cause. */
  struck(id: number): void {
    const armed = this.armed.get(id)
    this.armed.delete(id)
    armed?.onStrike()
  }
}

function strikesAt(armed: ArmedCrash, done: string | null): boolean {
  if (armed.moment.on === 'snapshot') return done === 'end'
  if (armed.moment.on !== 'write') return false
  armed.writesLeft -= 1
  return armed.writesLeft < 0
}

function hasCome({ moment, term, vote, lastEntry }: ArmedCrash, view: View): boolean {
  if (moment.on === 'append') return view.entryAt(view.lastIndex) !== lastEntry
  if (moment.on !== 'vote' || view.votedFor === null) return false
  return view.votedFor !== vote || view.term !== term
}
