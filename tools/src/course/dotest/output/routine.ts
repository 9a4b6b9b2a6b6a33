/**
 * Decides which of a test's events are routine. Often only a later event tells: a
 * campaign is news once it wins, and a heartbeat once it has an effect.
 */
import { operationIn } from '../../../base/testlog/command.ts'
import { entryMembers } from '../../../base/testlog/entry.ts'
import type { Role, Rpc, TestLogLine } from '../../../base/testlog/event.ts'
import {
  entryCount,
  isHeartbeat,
  isRejection,
  MAX_TURN_MS,
  rpcFamily,
} from '../../../base/testlog/rpc.ts'
import { stepOf } from '../../../base/testlog/step.ts'

/** What is routine from which part on, because an earlier chapter has taught it. */
const FIRST_PART = { votes: 3, rounds: 4 }
/** How many chunks of each snapshot to show, besides the last one. */
const CHUNKS_SHOWN = 2
/** How many events before a failure to show, and then how many more but heartbeats. */
const FAILURE_CONTEXT = 20

/** `routine` is always folded. `client` and `detail` are folded if there is much of it. */
export type Importance = 'routine' | 'client' | 'detail' | 'news'

/** One server's attempt to get elected, with any pre-vote. */
export interface Campaign {
  readonly server: number
  term: number | null
  /** Until it wins, is rejected or deposes a leader, it changes nothing that matters. */
  hasMattered: boolean
}

export interface RatedEvent {
  readonly line: TestLogLine
  importance: Importance
  /** Set on all messages of an AppendEntries call that carries nothing new. */
  repeats?: 'heartbeat' | 'resend' | undefined
  campaign?: Campaign | undefined
  isBeforeFailure?: boolean
}

export class RoutineDetector {
  readonly foldsRounds: boolean
  private readonly foldsVotes: boolean
  private readonly isScripted: boolean
  /** The events that have not been printed yet. */
  readonly pending: RatedEvent[] = []
  /** By RPC ID. A reply doesn't include its request. */
  private readonly requests = new Map<string, RatedEvent>()
  /** By link: the entries that it last carried, and the chunks since the last install. */
  private readonly lastSent = new Map<string, string>()
  private readonly chunkCounts = new Map<string, number>()
  private readonly campaigns = new Map<number | undefined, Campaign>()
  private readonly latest = new Map<number | undefined, RatedEvent>()
  /** By server: the role that it last announced. Other lines may show it earlier. */
  private readonly roles = new Map<number | undefined, Role | undefined>()
  private hasFailed = false

  /**
   * @param part the number of the part that the test belongs to.
   * @param isScripted the test feeds in every message, so no arrival is routine.
   */
  constructor(part: number, isScripted = false) {
    this.isScripted = isScripted
    this.foldsRounds = part >= FIRST_PART.rounds
    this.foldsVotes = part >= FIRST_PART.votes
  }

  add(line: TestLogLine): void {
    const event: RatedEvent = { line, importance: 'news' }
    const previous = this.latest.get(line.server)
    this.latest.set(line.server, event)
    const oldRole = this.roles.get(line.server)
    if (line.event === 'role' || line.event === 'start')
      this.roles.set(line.server, line.role)
    if (line.rpc) this.rateMessage(event, line.rpc)
    else if (line.server === undefined) this.rateOutsider(event)
    else if (this.foldsRounds) event.importance = rateStep(line, previous?.line, oldRole)
    if (stepOf(line) || (this.isScripted && line.event === 'receive'))
      event.importance = 'news'
    if (this.foldsRounds) this.trackCampaign(event, previous, oldRole)
    if (previous && event.importance === 'news' && isEffect(line, previous.line))
      this.revealCause(previous)
    if (line.invariant !== undefined || line.status === 'fail') this.revealContext()
    this.pending.push(event)
  }

  /** If a message has an effect that we show, its arrival explains that effect. */
  private revealCause(arrival: RatedEvent): void {
    arrival.importance = 'news'
    const request = this.requests.get(arrival.line.rpc?.id ?? '')
    if (request?.repeats !== 'resend' || this.foldsRounds) return
    request.importance = 'news'
    request.repeats = undefined
  }

  private rateOutsider(event: RatedEvent): void {
    const { event: kind, fault } = event.line
    if (kind === 'invoke' || kind === 'return') event.importance = 'client'
    if (kind !== 'test-end' && fault?.kind !== 'crash') return
    // The crash, or the end of the test, already says that these servers stopped.
    for (let at = this.pending.length - 1; isStop(this.pending[at]?.line); at -= 1) {
      const stop = this.pending[at] as RatedEvent
      if (
        stop.line.time === event.line.time &&
        (!fault || fault.peer === stop.line.server)
      )
        stop.importance = 'routine'
    }
  }

  private rateMessage(event: RatedEvent, rpc: Rpc): void {
    const kind = event.line.event
    const isNew = kind === 'send' && rpc.kind === 'request'
    if (isNew) this.requests.set(rpc.id, event)
    const request = this.requests.get(rpc.id)
    if (kind === 'receive' && rpc.kind === 'reply') this.requests.delete(rpc.id)
    if (operationIn(rpc.args) || 'outcome' in rpc.args) {
      event.importance = kind === 'receive' ? 'routine' : 'client'
    } else if (isRejection(rpc)) event.importance = 'news'
    else if (rpc.method === 'AppendEntries') {
      event.repeats = isNew ? this.repeatKind(rpc) : request?.repeats
      if (event.repeats || this.foldsRounds) event.importance = 'routine'
    } else if (rpcFamily(rpc.method) === 'vote' && this.foldsVotes) {
      const isUnusual = rpc.method !== 'RequestVote' || rpc.args.isHandover === true
      event.importance = isNew && isUnusual ? 'detail' : 'routine'
    } else if (rpc.method === 'InstallSnapshot') {
      const importance = isNew ? this.rateChunk(rpc) : request?.importance
      event.importance = kind === 'receive' ? 'routine' : (importance ?? 'routine')
    }
  }

  private repeatKind(rpc: Rpc): RatedEvent['repeats'] {
    if (isHeartbeat(rpc)) return 'heartbeat'
    const { term, prevLogIndex } = rpc.args
    const link = `${rpc.from} ${rpc.to}`
    const batch = `${term} ${prevLogIndex} ${entryCount(rpc.args)}`
    if (this.lastSent.get(link) === batch) return 'resend'
    this.lastSent.set(link, batch)
    return undefined
  }

  private rateChunk({ to, args }: Rpc): Importance {
    if (args.data === '' && args.done !== true) return 'routine'
    const transfer = `${to} ${args.lastIncludedIndex}`
    const count = (this.chunkCounts.get(transfer) ?? 0) + 1
    this.chunkCounts.set(transfer, count)
    return count <= CHUNKS_SHOWN || args.done === true ? 'detail' : 'routine'
  }

  /** Ties a campaign's messages, and what they cause, to that campaign. */
  private trackCampaign(
    event: RatedEvent,
    previous: RatedEvent | undefined,
    oldRole: Role | undefined,
  ): void {
    const { line } = event
    const { event: kind, server, role, term = null, rpc } = line
    if (server === undefined) return
    if (kind === 'timer' && line.role !== 'Leader')
      this.campaigns.set(server, { server, term: null, hasMattered: false })
    if (kind === 'receive' && rpc?.method === 'TimeoutNow') this.campaigns.delete(server)
    const isOwn = kind === 'timer' || (kind === 'role' && role !== 'Follower')
    if (rpc && rpcFamily(rpc.method) === 'vote')
      event.campaign = this.campaigns.get(rpc.kind === 'request' ? rpc.from : rpc.to)
    else if (isOwn && role !== 'Dead') event.campaign = this.campaigns.get(server)
    else if (line.state && previous?.line.time === line.time && VOTE_STEPS.has(kind))
      event.campaign = previous.campaign
    const { campaign } = event
    if (!campaign) return
    if (kind === 'role' && role === 'Candidate') campaign.term = term
    const isLeaderChange = kind === 'role' && (role === 'Leader' || oldRole === 'Leader')
    if (isLeaderChange || (rpc && isRejection(rpc))) campaign.hasMattered = true
  }

  private revealContext(): void {
    if (this.hasFailed) return
    this.hasFailed = true
    let count = 0
    for (const event of this.pending.toReversed()) {
      if (isStop(event.line) && event.importance === 'routine') continue
      if (count >= FAILURE_CONTEXT && event.repeats) continue
      event.isBeforeFailure = true
      if (event.line.event !== 'test-step') count += 1
      if (count === 2 * FAILURE_CONTEXT) return
    }
  }
}

/** What a server does when it handles a vote request. */
const VOTE_STEPS: ReadonlySet<string> = new Set(['persist', 'role', 'vote'])

/** Rates what a server does between messages. A line without state is a learner's. */
function rateStep(
  line: TestLogLine,
  previous: TestLogLine | undefined,
  oldRole: Role | undefined,
): Importance {
  const { event, role, state, entries = [] } = line
  if (event === 'submit' && line.index !== undefined) return 'client'
  if (line.skippedRetryOf && role === 'Leader') return 'client'
  if (!state || role === 'Dead') return 'news'
  switch (event) {
    case 'append':
      if (previous?.event === 'truncate') return 'news'
      if (!entries.some(entryMembers)) return 'routine'
      return role === 'Leader' ? 'news' : 'detail'
    case 'persist':
    case 'progress':
    case 'commit':
    case 'apply':
      return 'routine'
    case 'vote':
      return 'detail'
    case 'role':
      return role === 'Follower' && oldRole === 'Follower' ? 'detail' : 'news'
    case 'snapshot':
      return previous?.rpc?.method === 'InstallSnapshot' ? 'news' : 'detail'
    default:
      return 'news'
  }
}

function isStop(line: TestLogLine | undefined): boolean {
  return line?.event === 'role' && line.role === 'Dead'
}

/** A server's events right after it receives a message count as that message's effects. */
function isEffect(line: TestLogLine, previous: TestLogLine): boolean {
  const { event, rpc } = line
  if (previous.event !== 'receive' || previous.rpc?.method !== 'AppendEntries')
    return false
  if (rpc) return rpc.id === previous.rpc.id
  const isSameTurn = line.time - previous.time <= MAX_TURN_MS
  return isSameTurn && event !== 'timer' && event !== 'submit' && !isStop(line)
}
