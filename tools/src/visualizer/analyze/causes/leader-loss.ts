/**
 * Decides from the lines about one change of leader what happened to the old one.
 *
 * Each cause needs its own evidence:
 *
 * - Shut down, sealed or asked to step down: the signal or request, in the leader's log.
 * - Removed: the membership change.
 * - Leadership transfer: its receipt, or the leader's offer just before it steps down,
 *   and no timeout.
 * - Crashed or killed: closed or refused connections to the leader, whose own log stops
 *   without a shutdown.
 * - Frozen, overloaded or stalled on a slow disk: a late heartbeat or a slow fdatasync
 *   that spans the followers' timeout.
 * - Unresponsive: the leader steps down only after it was replaced, or connections to it
 *   time out.
 * - Lost its quorum, stepped down or deposed: the leader steps down before the election.
 * - Restarted, or silent until its restart: the leader's next Raft line is a restart.
 *
 * An outage counts from the moment when the log shows the leader to be gone. Failing
 * that, it counts from the followers' campaigns, and is only a lower bound.
 */
import { MAX_SKEW_MS } from './clocks.ts'
import type { Election } from './explainer.ts'
import type { Mark, MarkKind, Reign } from './marks.ts'
import { MAX_TIMEOUT_MS, type Search } from './search.ts'

/** Lines of different servers that are closer than this may be in either order. */
export const JITTER_MS = 1000
/** Shorter stalls are routine, and below the usual election timeouts. */
const MIN_STALL_MS = 500
/** A transfer either completes or is aborted within an election timeout. */
const MAX_TRANSFER_MS = 5000

export interface Change {
  readonly leader: number
  /** Undefined if the log doesn't show its election. */
  readonly term: number | undefined
  readonly reign: Reign
  /** The other servers' marks about it, until shortly after the election. */
  readonly reports: readonly Mark[]
  readonly search: Search
  readonly election: Election
  /** How far the leader's clock may be from the election's. */
  readonly skewMs: number
  /** Whether the leader's log is known to keep such lines. */
  readonly keeps: (kind: MarkKind) => boolean
}

export interface Start extends Pick<Mark, 'server' | 'time'> {
  /** The leader may have been lost earlier. */
  readonly isLowerBound: boolean
}

export interface Loss {
  readonly text: string
  readonly marks: readonly (Mark | undefined)[]
  /** When the leader was lost, if these lines show it. The best evidence is first. */
  readonly starts?: readonly (Start | undefined)[] | undefined
}

/** The first that applies wins. What a leader says of itself beats what others see. */
export function explainLoss(change: Change): Loss | undefined {
  // Only the time ties a failed campaign to what the leader logged.
  if (!change.election.isWon && change.skewMs > MAX_SKEW_MS) return detectCrash(change)
  return (
    detectResignation(change) ??
    detectStall(change) ??
    detectStaleLeader(change) ??
    detectStepDown(change) ??
    detectCrash(change) ??
    detectSilence(change)
  )
}

export function startAt(
  mark: Mark | undefined,
  isLowerBound = false,
): Start | undefined {
  if (!mark) return undefined
  const { server, time, slackMs } = mark
  return { server, time: time + slackMs, isLowerBound: isLowerBound || slackMs > 0 }
}

const ofKind = (marks: readonly Mark[], ...kinds: MarkKind[]): Mark[] =>
  marks.filter(({ kind }) => kinds.includes(kind))

const precedes = (mark: Mark | undefined, { time }: Election): mark is Mark =>
  mark !== undefined && mark.time <= time + JITTER_MS

const ownMarks = ({ marks, aftermath }: Reign): Mark[] => [...marks, ...aftermath]

/** A leader that logged one of these neither crashed nor hung. */
const hasResigned = ({ marks }: Reign): boolean =>
  ofKind(marks, 'shutdown', 'sealed', 'exit', 'removed').some(
    ({ server, peer = server }) => peer === server,
  )

/** The mark at which the leader gave up its role while it was running. */
function stepDownMark({ reign: { end }, election }: Change): Mark | undefined {
  return end?.kind !== 'start' && precedes(end, election) ? end : undefined
}

/** When the other servers missed the leader. */
function missedAt({ search, election }: Change): number {
  const { onset } = search
  return onset && !election.isHearsay ? onset.time : election.time
}

/** A shutdown, a removal or an operator's request, with or without a transfer. */
function detectResignation(change: Change): Loss | undefined {
  const transfer = findTransfer(change)
  const reason = findResignation(change, transfer.length > 0)
  if (!reason && transfer.length === 0) return undefined
  const { reign, search, election } = change
  const end = stepDownMark(change)
  const exit = ofKind(reign.marks, 'exit').find((mark) => precedes(mark, election))
  const lastSign = startAt(lostConnections(change).at(-1) ?? exit, true)
  // A leader takes no commands while its successor campaigns, which one clock can time.
  const starts =
    transfer.length > 0
      ? [startAt(search.trigger)]
      : [startAt(end) ?? reason?.starts?.[0] ?? lastSign]
  const marks = [...(reason?.marks ?? []), ...transfer, end]
  if (!reason) return { text: 'leadership transfer', marks, starts }
  const suffix = transfer.length > 0 ? ' and transferred leadership' : ''
  return { text: reason.text + suffix, marks, starts }
}

function findTransfer(change: Change): Mark[] {
  const { reign, search, election } = change
  const { trigger } = search
  if (trigger?.kind === 'timeout') return []
  // An offer may have been aborted, unless the leader stepped down right after it.
  const end = reign.end ? stepDownMark(change) : election
  const offer = ofKind(ownMarks(reign), 'transfer').findLast(
    ({ time }) => end && Math.abs(time - end.time) <= MAX_TRANSFER_MS,
  )
  const isAccepted = trigger?.kind === 'transfer'
  if (!isAccepted && (end?.term ?? election.term) !== election.term) return []
  if (!isAccepted && search.attempts.some(({ kind }) => kind === 'timeout')) return []
  return [...(offer ? [offer] : []), ...(isAccepted ? [trigger] : [])]
}

function findResignation(change: Change, isTransfer: boolean): Loss | undefined {
  const { leader, term, reign, reports, election } = change
  // A leader's own lines come before its transfer, whatever the clocks say.
  const isInTime = (mark?: Mark) => mark && (isTransfer || precedes(mark, election))
  const stops = ofKind(reign.marks, 'shutdown', 'sealed').slice(0, 2)
  const removals = ofKind(
    reign.isLogged
      ? reign.marks.concat(reign.end?.term === term ? reign.aftermath : [])
      : reports.filter((mark) => !isReplayed(mark, reports)).concat(reign.marks),
    'removed',
  ).filter((mark) => (mark.peer ?? mark.server) === leader && isInTime(mark))
  const [removal] = removals
  const [stop] = stops
  const starts = [startAt(removal)]
  // The line about a signal may have no timestamp, so the next one has to date it.
  if (stop && isInTime(stops.at(-1)) && !(removal && removal.row < stop.row)) {
    const isSealed = stops.every(({ kind }) => kind === 'sealed')
    const text = isSealed ? 'leader was sealed' : 'leader was shut down'
    const suffix = removal ? ' and left the cluster' : ''
    return { text: text + suffix, marks: [...stops, removal], starts }
  }
  if (removal)
    return { text: 'leader was removed from the cluster', marks: removals, starts }
  const request = ofKind(reign.marks, 'stepDownRequest').findLast(
    (mark) => isInTime(mark) && missedAt(change) - mark.time <= MAX_TIMEOUT_MS,
  )
  return request && { text: 'leader was asked to step down', marks: [request] }
}

/** A server applies old entries again as it starts, and invents some if it is forced to. */
function isReplayed({ kind, server, time }: Mark, reports: readonly Mark[]): boolean {
  if (kind !== 'removed') return false
  return ofKind(reports, 'start').some(
    (start) => start.server === server && Math.abs(time - start.time) <= MAX_TIMEOUT_MS,
  )
}

/** The leader itself measured a delay, which spans the moment when it was missed. */
function detectStall(change: Change): Loss | undefined {
  const { reign, search } = change
  // Without a common clock, it counts if the leader woke up to find itself replaced.
  const woke = change.skewMs > MAX_SKEW_MS ? reign.end : null
  if (woke !== null && woke?.kind !== 'follower') return undefined
  const missedTime =
    woke?.time ?? Math.min(missedAt(change), stepDownMark(change)?.time ?? Infinity)
  const slackMs = search.onset?.slackMs ?? reign.end?.slackMs ?? 0
  const latestMissedTime = missedTime + slackMs - (woke ? MIN_STALL_MS : 0)
  const stalls = ownMarks(reign).filter(
    ({ time, stallMs = 0 }) =>
      stallMs >= MIN_STALL_MS &&
      time - stallMs <= latestMissedTime &&
      time >= missedTime - MIN_STALL_MS,
  )
  const [slowDisk] = ofKind(stalls, 'slowDisk')
  const [lateHeartbeat] = ofKind(stalls, 'lateHeartbeat')
  const stall = slowDisk ?? lateHeartbeat
  if (!stall) return undefined
  const { server, time, stallMs = 0 } = stall
  const duration = `${Math.round(stallMs / 100) / 10} s`
  return {
    text: slowDisk
      ? `leader stalled for ${duration} on a slow disk`
      : `leader was frozen or overloaded: its heartbeat was ${duration} late`,
    marks: [slowDisk, lateHeartbeat, search.onset],
    starts: [{ server, time: time - stallMs, isLowerBound: true }],
  }
}

/** The same process still believed that it led, well after it had been replaced. */
function detectStaleLeader(change: Change): Loss | undefined {
  const { term, reign, search, election, skewMs, keeps } = change
  const { end } = reign
  if (end?.kind !== 'follower' || !election.isWon || !reign.isLogged) return undefined
  const lateMs = end.time + end.slackMs - election.time - JITTER_MS
  if (election.isHearsay || lateMs <= 0 || hasResigned(reign)) return undefined
  // If the lines about a restart are missing, this may be a new process's first line.
  const isSameProcess =
    keeps('start') ||
    ofKind(ownMarks(reign), 'lostQuorum', 'higherTerm').length > 0 ||
    (keeps('follower') && (end.term ?? 0) > (term ?? Infinity))
  if (!isSameProcess || lostConnections(change).length > 0) return undefined
  const text = 'leader was unresponsive (frozen or partitioned)'
  const marks = [search.onset, end]
  if (lateMs > skewMs - end.slackMs)
    return { text: `${text} until after the election`, marks }
  if (wasLeaderless(change)) return undefined
  // The clocks don't prove it, but its successor missed it and it never missed a leader.
  if (search.trigger?.kind === 'timeout') return { text, marks }
  const isPlausible = skewMs === Infinity && (end.term ?? 0) >= election.term
  return isPlausible ? { text: `${text}, if the clocks agree`, marks } : undefined
}

/** A leader that wakes up finds its successor at once; one without a quorum doesn't. */
function wasLeaderless({ reign, election }: Change): boolean {
  return ofKind(reign.aftermath, 'timeout').some(
    ({ peer, lastTerm }) => peer === undefined && lastTerm < election.term,
  )
}

function detectStepDown(change: Change): Loss | undefined {
  const { leader, term, reign, search, election, skewMs, keeps } = change
  const end = stepDownMark(change)
  // A frozen leader also steps down, but only when it wakes up after the election.
  const wasAwake = (mark: Mark) =>
    mark.time + skewMs <= election.time + JITTER_MS || wasLeaderless(change)
  const quorumLoss = ofKind(reign.marks, 'lostQuorum').find((m) => precedes(m, election))
  if (quorumLoss) {
    const text = `leader lost its quorum${wasAwake(quorumLoss) ? '' : ' or was frozen'}`
    return { text, marks: [quorumLoss, end], starts: [startAt(quorumLoss, true)] }
  }
  if (!end || term === undefined) return undefined
  const starts = [startAt(end)]
  if (end.kind === 'stopped') return { text: 'leader stopped', marks: [end], starts }
  if (end.kind === 'follower' && end.term === term) {
    // In a log that shows no starts, this may be the first line of a new process.
    const isCause = keeps('start') && end.time + skewMs <= election.time
    return isCause ? { text: 'leader stepped down', marks: [end], starts } : undefined
  }
  const rivals = search.attempts.filter((m) => m.server !== leader && m.row < end.row)
  const isSingleRival = rivals.every(({ server }) => server === rivals[0]?.server)
  const higherTerm = ofKind(ownMarks(reign), 'higherTerm').find(
    ({ time }) => Math.abs(time - end.time) <= JITTER_MS,
  )
  // Being told of the winning term is a result of the election, not its cause.
  if (!higherTerm || !isSingleRival || end.time >= election.time || election.isHearsay)
    return undefined
  const isDisruption =
    end.term === undefined
      ? rivals[0]?.kind === 'timeout' && skewMs <= MAX_SKEW_MS
      : end.term < election.term
  if (!isDisruption) return undefined
  const text = 'leader was deposed by a server with a higher term'
  return { text, marks: [rivals.at(-1), higherTerm, end], starts }
}

/** Connections that the leader's side closed before the timeouts, oldest first. */
function lostConnections(change: Change): Mark[] {
  const { reign, reports, search, election } = change
  if (election.isHearsay) return []
  const earliest = (search.attempts[0]?.time ?? election.time) - MAX_TIMEOUT_MS
  const restartTime = reign.end?.kind === 'start' ? reign.end.time : Infinity
  const disconnects = new Map<number, Mark>()
  const stoppingServers = new Set<number>()
  for (const mark of reports) {
    const { kind, server, time, row } = mark
    if (row > (search.onset ?? election).row && time > missedAt(change)) break
    if (kind === 'shutdown') stoppingServers.add(server)
    if (kind === 'start') stoppingServers.delete(server)
    if (time >= restartTime) continue
    if (kind === 'connected' || kind === 'unresponsive') disconnects.delete(server)
    if (kind === 'disconnected' && time >= earliest && !stoppingServers.has(server))
      disconnects.set(server, mark)
  }
  // A leader that goes down closes them all at once, so an earlier one had another cause.
  const lastTime = Math.max(...[...disconnects.values()].map(({ time }) => time))
  return [...disconnects.values()]
    .filter(({ time }) => time >= lastTime - JITTER_MS)
    .sort((a, b) => a.row - b.row)
}

/** The leader's ports closed, and its process wrote nothing more. */
function detectCrash(change: Change): Loss | undefined {
  const { reign, reports, search, election, keeps } = change
  if (election.isHearsay || (reign.end && reign.end.kind !== 'start')) return undefined
  if (hasResigned(reign)) return undefined
  const disconnects = lostConnections(change)
  const refusedConnection = ofKind(reports, 'refused').find(
    (mark) => mark.time >= missedAt(change) && precedes(mark, election),
  )
  const proof = disconnects.at(-1) ?? refusedConnection
  const lastSeen = reign.marks.at(-1)?.time ?? -Infinity
  if (!proof || lastSeen > proof.time + JITTER_MS) return undefined
  // A filter may have hidden a shutdown, or a removal if the leader never came back.
  const isCrash =
    reign.isLogged && (keeps('shutdown') || (reign.end && disconnects.length > 0))
  const name = isCrash ? 'it' : 'the leader'
  const symptom =
    disconnects.length > 0
      ? `peers lost their connections to ${name}`
      : `${name} refused connections`
  return {
    text: isCrash ? `leader crashed or was killed: ${symptom}` : symptom,
    marks: [...disconnects, refusedConnection, search.onset, reign.end],
    starts: disconnects.toReversed().map((mark) => startAt(mark)),
  }
}

/** The leader logged nothing about it. A failed campaign isn't proof that it was gone. */
function detectSilence(change: Change): Loss | undefined {
  const { reign, reports, search, election, skewMs, keeps } = change
  const isUnbroken = reign.isLogged && keeps('follower') && !hasResigned(reign)
  const restart = isUnbroken && reign.end?.kind === 'start' ? reign.end : undefined
  const marks = [search.onset, restart]
  if (restart && restart.time + skewMs <= missedAt(change) && !election.isHearsay)
    return { text: 'leader restarted', marks, starts: [startAt(restart, true)] }
  // Peers that were frozen themselves also see their connections time out.
  if (!election.isWon || ofKind(reign.marks, 'lostQuorum').length > 0) return undefined
  const silence = ofKind(reports, 'unresponsive').find(
    ({ time }) => time >= missedAt(change) - MAX_TRANSFER_MS,
  )
  const wasUpAfter = reign.marks.some(({ time }) => time > election.time + JITTER_MS)
  if (restart && !wasUpAfter)
    return { text: 'leader went silent until its restart', marks }
  if (!silence || election.isHearsay) return undefined
  const text = isUnbroken
    ? 'leader was unresponsive: its peers got no answer from it'
    : 'peers got no answer from the leader'
  return { text, marks: [search.onset, silence] }
}
