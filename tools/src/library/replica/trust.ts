/**
 * Whether a replica's state is wrong. If so, it gives no results, and writes no snapshot,
 * backup or hash, so that the log can still rebuild the right state. It goes on voting and
 * storing entries, which the other replicas need.
 */
import { EventEmitter } from 'node:events'
import { nameServers, type Tally } from './tally.ts'

export const GUIDE = 'See "When replicas disagree" in docs/replica.md'
const WAY_OUT =
  'If `apply` was edited, undo the edit and restart. If this state is right, restart ' +
  `once with \`acceptState: true\`. ${GUIDE}`

/** The first two prove a state wrong. The third only holds back what would be permanent. */
type Doubt = 'hash' | 'broken' | 'suspect'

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
    return this.proof ?? this.doubts.get('suspect') ?? null
  }

  get isTrusted(): boolean {
    return this.isAccepted || this.doubts.size === 0
  }

  get isBroken(): boolean {
    return this.doubts.has('broken')
  }

  get isSuspect(): boolean {
    return this.doubts.has('suspect')
  }

  whyNoResults(): string | null {
    const { id, proof } = this
    if (this.isAccepted || proof === null) return null
    return `the state of server ${id} is wrong, so it gives no results: ${proof}. ${WAY_OUT}`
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

  clearSuspect(): void {
    this.clear('suspect')
  }

  /** The hashes that the log has for a check, beside the one that a replay gave. */
  noteReplay(index: number, { sides, agreeing, outvoting }: Tally): void {
    if (outvoting.length > 0 || (sides.length > 1 && agreeing.length === 0))
      this.add(
        'hash',
        `at entry ${index}, a replay differs from the state that was logged`,
      )
    else if (agreeing.length > 0) this.clear('hash', 'suspect')
  }

  /** The hashes so far of a check that began after this server had caught up. */
  noteCheck(index: number, { agreeing, isInMajority, outvoting }: Tally): void {
    if (outvoting.length > 0) {
      if (this.proof === null) this.emit('outvoted')
      this.add(
        'hash',
        `at entry ${index}, it differs from that of ${nameServers(outvoting)}`,
      )
    } else if (agreeing.length > 0) {
      if (isInMajority) this.reset()
      else this.clear('suspect')
    }
  }

  /** A majority has this state, or a leader's snapshot has replaced it. */
  reset(): void {
    this.clear(...this.doubts.keys())
  }

  private get proof(): string | null {
    return this.doubts.get('broken') ?? this.doubts.get('hash') ?? null
  }

  private add(kind: Doubt, text: string): void {
    const wasWrong = this.proof !== null
    this.doubts.set(kind, text)
    if (!wasWrong && this.proof !== null) this.emit('wrong')
  }

  private clear(...kinds: Doubt[]): void {
    const hadDoubts = this.doubts.size > 0
    for (const kind of kinds) this.doubts.delete(kind)
    if (hadDoubts && this.doubts.size === 0) this.emit('cleared')
  }
}
