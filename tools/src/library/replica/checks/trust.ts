/**
 * Whether a replica's state is wrong. If so, it gives no results, and writes no snapshot
 * or backup, so that the log can still rebuild the right state. It goes on voting and
 * storing entries, which the other replicas need.
 */
import { EventEmitter } from 'node:events'
import { describeSides, nameServers, type Tally } from './tally.ts'

export const GUIDE = 'See "When replicas disagree" in docs/replica.md'
export const FIX_APPLY =
  'If `apply` was edited or a query writes, undo that and restart. If `apply` calls a ' +
  'helper that has `new Date()`, write `new Date(Date.now())`. Put any other outside ' +
  'value in the command.'
const WAY_OUT = `${FIX_APPLY} If this state is right, restart once with \`acceptState: true\`. ${GUIDE}`

/** These stop all results. The first two prove the state wrong. */
const REFUSALS = ['broken', 'hash', 'writer', 'dispute'] as const
/** A suspect state only holds back what would be permanent. */
type Doubt = (typeof REFUSALS)[number] | 'suspect'

/** The events fire inside Raft's handlers. */
export class Trust extends EventEmitter<{
  wrong: []
  outvoted: []
  /** The last doubt has gone. */
  cleared: []
}> {
  /** The operator's override, which sets every doubt aside. */
  readonly isAccepted: boolean
  private readonly id: number
  private readonly doubts = new Map<Doubt, string>()

  constructor(id: number, isAccepted: boolean) {
    super()
    this.id = id
    this.isAccepted = isAccepted
  }

  /** What speaks against the state, whether or not it's accepted. */
  get doubt(): string | null {
    return this.doubts.get(this.refusal ?? 'suspect') ?? null
  }

  get isTrusted(): boolean {
    return this.isAccepted || this.doubts.size === 0
  }

  /** A doubtful hash would be evidence against the right state, but a dispute needs them. */
  get mayLogHash(): boolean {
    return this.isAccepted || [...this.doubts.keys()].every((kind) => kind === 'dispute')
  }

  get isBroken(): boolean {
    return this.doubts.has('broken')
  }

  get isSuspect(): boolean {
    return this.doubts.has('suspect')
  }

  whyNoResults(): string | null {
    const { id, refusal, doubt } = this
    if (this.isAccepted || !refusal) return null
    const verb = REFUSALS.indexOf(refusal) < 2 ? 'is' : 'may be'
    return `the state of server ${id} ${verb} wrong, so it gives no results: ${doubt}. ${WAY_OUT}`
  }

  whyNoSnapshots(): string | null {
    if (this.isTrusted) return null
    return (
      this.whyNoResults() ??
      'this server takes no snapshots or backups until another one confirms ' +
        `its state: ${this.doubt}. ${WAY_OUT}`
    )
  }

  /** `apply` threw on a command that once succeeded. */
  noteBroken(index: number, error: string): void {
    this.add('broken', `entry ${index} once succeeded, but now ${error}`)
  }

  /** `apply` threw what looks like a bug, on a command that may have succeeded before. */
  noteSuspect(index: number, error: string): void {
    this.add('suspect', `while replaying entry ${index}, ${error}`)
  }

  noteOutsideChange(): void {
    this.add('broken', 'it changed outside `apply`, which a restart undoes')
  }

  noteWriter(query: string): void {
    this.add(
      'writer',
      `${query} writes, and has had the state itself. Fix it and restart`,
    )
  }

  clearSuspect(): void {
    this.clear('suspect')
  }

  /** The hashes that the log has for a check, beside the one that a replay gave. */
  noteReplay(index: number, result: Tally): void {
    const { sides, agreeing, outvoting } = result
    if (outvoting.length > 0 || (sides.length > 1 && agreeing.length === 0))
      this.add(
        'hash',
        `at entry ${index}, a replay differs from the state that was logged`,
      )
    else if (agreeing.length > 0) this.clear('hash', 'suspect')
    this.noteVerdict(index, result)
  }

  /** The hashes so far of a check that began after this server had caught up. */
  noteCheck(index: number, { agreeing, isInMajority, outvoting }: Tally): void {
    if (outvoting.length > 0) {
      if (!this.refusal || this.refusal === 'dispute') this.emit('outvoted')
      this.add(
        'hash',
        `at entry ${index}, it differs from that of ${nameServers(outvoting)}`,
      )
    } else if (agreeing.length > 0) {
      // The others run the same queries, so their agreement can't clear a writer.
      if (isInMajority) this.clear('broken', 'hash', 'dispute', 'suspect')
      else this.clear('suspect')
    }
  }

  /** A check is over. Without a majority, no server can tell which side is right. */
  noteVerdict(index: number, { sides, hasRival, isInMajority }: Tally): void {
    if (isInMajority) this.clear('dispute')
    else if (hasRival) this.add('dispute', `at entry ${index}, ${describeSides(sides)}`)
  }

  /** A leader's snapshot has replaced the state. */
  reset(): void {
    this.clear(...this.doubts.keys())
  }

  private get refusal(): (typeof REFUSALS)[number] | undefined {
    return REFUSALS.find((kind) => this.doubts.has(kind))
  }

  private add(kind: Doubt, text: string): void {
    const wasWrong = this.refusal
    this.doubts.set(kind, text)
    if (!wasWrong && this.refusal) this.emit('wrong')
  }

  private clear(...kinds: Doubt[]): void {
    const hadDoubts = this.doubts.size > 0
    for (const kind of kinds) this.doubts.delete(kind)
    if (hadDoubts && this.doubts.size === 0) this.emit('cleared')
  }
}
