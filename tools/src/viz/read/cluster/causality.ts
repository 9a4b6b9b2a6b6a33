/** The happens-before relation between the lines of different servers. */
import type { ClusterRecord } from './record-buffer.ts'

/** Covers two clocks that are each 2 s off, plus whole-second timestamps. */
export const MAX_SKEW_MS = 5000
/** Older facts are forgotten, since their effects have long been merged. */
const MAX_FACTS = 2000

export interface Dependencies {
  readonly server: string
  /** Facts, such as a vote, that this line establishes or relies on. */
  readonly provides: string[]
  readonly requires: string[]
  /** Equal at both ends of a message. */
  readonly message: string | undefined
  readonly isSend: boolean
}

/** Finds the dependencies of one server's lines, which must arrive in order. */
export class DependencyScanner {
  private readonly server: string
  private term: number | undefined
  private voteReceivedIn: number | undefined
  private role: string | undefined
  private votedFor: string | undefined

  constructor(server: string) {
    this.server = server
  }

  scan(record: ClusterRecord): Dependencies | null {
    if (record.term === undefined && !record.rpc) return null
    const { server } = this
    const message = messageKey(record, server)
    const found: Dependencies = {
      server,
      provides: [],
      requires: [],
      message,
      isSend: record.event === 'send',
    }
    if (record.term !== undefined) this.scanElection(record, record.term, found)
    return found
  }

  private scanElection(
    record: ClusterRecord,
    term: number,
    { provides, requires }: Dependencies,
  ): void {
    const { server } = this
    const { role, votedFor, voteFrom, knownLeader } = record
    // A log's first line may show a role that the server took long before.
    const isChange = this.term !== undefined || record.event === 'role'
    if (term !== this.term) {
      if (role === 'Candidate' && isChange)
        provides.push(`${term}`, `${term} candidate ${server}`)
      else requires.push(`${term}`)
      this.term = term
      this.role = this.votedFor = undefined
    }
    if (role === 'Leader' && this.role !== role && isChange) {
      provides.push(`${term} leader ${server}`)
      if (this.voteReceivedIn !== term) requires.push(`${term} vote ${server}`)
    }
    if (votedFor !== undefined && votedFor !== server && votedFor !== this.votedFor) {
      provides.push(`${term} vote ${votedFor}`, `${term} vote ${votedFor} ${server}`)
      requires.push(`${term} candidate ${votedFor}`)
      this.votedFor = votedFor
    }
    if (voteFrom !== undefined && voteFrom !== server) {
      this.voteReceivedIn = term
      requires.push(`${term} vote ${server} ${voteFrom}`)
    }
    if (knownLeader !== undefined && knownLeader !== server)
      requires.push(`${term} leader ${knownLeader}`)
    this.role = role ?? this.role
  }
}

function messageKey(
  { rpc, event, original }: ClusterRecord,
  server: string,
): string | undefined {
  if (!rpc || (event !== 'send' && event !== 'receive')) return undefined
  const link = event === 'send' ? `${server} ${rpc.peer}` : `${rpc.peer} ${server}`
  return `${original?.rpc?.id ?? rpc.term} ${link} ${rpc.method} ${rpc.kind}`
}

/** Loggers drop lines, so an effect only waits for a cause that is known to be coming. */
export class PendingCauses {
  /** The server that will establish each fact. */
  private readonly upcoming = new Map<string, string>()
  private readonly established = new Set<string>()
  private readonly messages = new Map<string, { upcoming: number; inFlight: number }>()

  expect({ server, provides, message, isSend }: Dependencies): void {
    for (const fact of provides) {
      if (!this.established.has(fact)) this.upcoming.set(fact, server)
    }
    if (message === undefined || !isSend) return
    const counts = this.messages.get(message)
    if (counts) counts.upcoming += 1
    else this.messages.set(message, { upcoming: 1, inFlight: 0 })
  }

  awaitsFact({ server, requires }: Dependencies): boolean {
    return requires.some((fact) => (this.upcoming.get(fact) ?? server) !== server)
  }

  awaitsMessage({ message, isSend }: Dependencies): boolean {
    return message !== undefined && !isSend && this.messages.get(message)?.inFlight === 0
  }

  private forget(): void {
    this.established.clear()
    for (const [key, { upcoming }] of this.messages) {
      if (upcoming === 0) this.messages.delete(key)
    }
  }

  complete({ provides, message, isSend }: Dependencies): void {
    if (this.established.size > MAX_FACTS) this.forget()
    for (const fact of provides) {
      this.upcoming.delete(fact)
      this.established.add(fact)
    }
    if (message === undefined) return
    const counts = this.messages.get(message)
    if (!counts) return
    if (isSend) counts.upcoming -= 1
    counts.inFlight = Math.max(0, counts.inFlight + (isSend ? 1 : -1))
    if (counts.upcoming === 0 && counts.inFlight === 0) this.messages.delete(message)
  }
}
