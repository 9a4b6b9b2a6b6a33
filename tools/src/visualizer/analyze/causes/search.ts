/** Finds the run of timeouts that led to an election. */
import { quorumSize } from '../../../base/events/raft.ts'
import type { Election } from './explainer.ts'
import { following, type Mark, type Marks } from './marks.ts'

/** Servers without a leader time out more often than this; Consul's slowest is 10 s. */
export const MAX_TIMEOUT_MS = 15_000
/** A campaign follows its timeout at once, give or take a whole-second timestamp. */
const CAMPAIGN_DELAY_MS = 1000
/** A server that enters a term later than this after a campaign was out of its reach. */
const REQUEST_DELAY_MS = 50
/** How far apart two servers' timeouts can be when both lost the leader at once. */
const MAX_SPREAD_MS = 10_000

export interface Search {
  /** What started the candidate's last campaign: a timeout, a transfer, or just that. */
  readonly trigger: Mark | undefined
  /** The campaigns of all servers that led up to it without a break, oldest first. */
  readonly attempts: readonly Mark[]
  /** By this mark, the cluster as a whole had lost its leader. */
  readonly onset: Mark | undefined
  /** The servers that campaigned before the onset and took no part in the election. */
  readonly isolated: ReadonlySet<number>
}

/** @param marks those since the previous leader was elected in `lastTerm`. */
export function findSearch(
  marks: readonly Mark[],
  election: Election,
  lastTerm: number,
  lastLeader: number | undefined,
  log: Marks,
): Search {
  const { server, row, time, isWon } = election
  // A campaign that ended in a victory, as in a split brain, is no part of this one.
  const lastWinIndex = marks.findLastIndex(
    (mark) => mark.kind === 'leader' && mark.row < row,
  )
  const sinceWin = marks.slice(lastWinIndex + 1)
  const campaigns = campaignStarts(sinceWin)
  const recentCampaigns = campaigns.filter((mark) => time - mark.time <= MAX_TIMEOUT_MS)
  const trigger = recentCampaigns.findLast((mark) => mark.server === server)
  const lastCampaign = trigger ?? recentCampaigns.at(-1)
  if (!lastCampaign)
    return { trigger, attempts: [], onset: undefined, isolated: new Set() }
  // A server that went back to the old leader, or restarted, gave up its earlier attempts.
  const gaveUpAt = new Map<number, number>()
  for (const { kind, server, row, term = lastTerm } of marks) {
    if (
      kind === 'start' ||
      (kind === 'follower' && term <= lastTerm && row < lastCampaign.row)
    )
      gaveUpAt.set(server, row)
  }
  const attempts: Mark[] = []
  for (const mark of campaigns.toReversed()) {
    if (mark.row > lastCampaign.row || mark.row < (gaveUpAt.get(mark.server) ?? -1))
      continue
    if ((attempts[0] ?? lastCampaign).time - mark.time > MAX_TIMEOUT_MS) break
    attempts.unshift(mark)
  }
  // Without its follower lines, a server may have given up an attempt unnoticed.
  const open = attempts.filter(
    (mark) =>
      time - mark.time <= CAMPAIGN_DELAY_MS || log.keeps(mark.server, 'follower'),
  )
  const majorityLeft = findMajorityLeft(sinceWin, open, lastTerm, log.serverCount)
  const participants = isWon
    ? findParticipants(sinceWin, election, log)
    : new Set<number>()
  // A leader that takes part in the next election may have led until it heard of it.
  const wasLeaderUp = lastLeader !== undefined && participants.has(lastLeader)
  const onset = findOnset(open, majorityLeft, wasLeaderUp ? new Set() : participants)
  const isolated = open
    .filter((mark) => isWon && onset && mark.row < onset.row)
    .map((mark) => mark.server)
    .filter((id) => !participants.has(id))
  return { trigger, attempts, onset, isolated: new Set(isolated) }
}

/** One mark per campaign: its timeout or transfer if that was logged. */
function campaignStarts(marks: readonly Mark[]): Mark[] {
  const starts: Mark[] = []
  const pending = new Map<number, Mark>()
  for (const mark of marks) {
    const { kind, server, time } = mark
    if (kind !== 'timeout' && kind !== 'transfer' && kind !== 'candidate') continue
    // A leader's offer to transfer starts nothing, unless the target receives it.
    if (kind === 'transfer' && (mark.peer ?? server) === server) continue
    const pendingTrigger = pending.get(server)
    const isSameCampaign =
      pendingTrigger && time - pendingTrigger.time <= CAMPAIGN_DELAY_MS
    if (kind === 'candidate') pending.delete(server)
    else pending.set(server, mark)
    if (kind !== 'candidate' || !isSameCampaign) starts.push(mark)
  }
  return starts
}

/**
 * A campaign proves only that its own server missed the leader, which may have gone on
 * leading the others. So the outage starts when a majority has left the leader, or at an
 * earlier campaign by a server that was evidently in touch with that majority.
 */
function findOnset(
  attempts: readonly Mark[],
  majorityLeft: Mark | undefined,
  participants: ReadonlySet<number>,
): Mark | undefined {
  const { row = Infinity, time = Infinity } = majorityLeft ?? {}
  const earlier = attempts.filter((mark) => mark.row <= row)
  const last = earlier.at(-1)
  const isPrompt = last && time - last.time <= REQUEST_DELAY_MS + last.slackMs
  const decisive = isPrompt ? last : (attempts[earlier.length] ?? last)
  const candidates = earlier.filter(({ server }) => participants.has(server))
  // Without a leader, everyone times out before anyone does so twice. A second attempt
  // shows a partition, which healed only in time for the election.
  const servers = new Set(candidates.map(({ server }) => server))
  if (!decisive || servers.size < candidates.length) return decisive
  return (
    candidates.find((mark) => decisive.time - mark.time <= MAX_SPREAD_MS) ?? decisive
  )
}

/** The mark by which a majority had campaigned or moved on to a later term. */
function findMajorityLeft(
  marks: readonly Mark[],
  attempts: readonly Mark[],
  lastTerm: number,
  serverCount: number,
): Mark | undefined {
  const quorum = Math.max(2, quorumSize(serverCount))
  const campaigns = new Set(attempts)
  const servers = new Set<number>()
  return marks.find((mark) => {
    const hasMovedOn = mark.kind === 'follower' && (mark.term ?? lastTerm) > lastTerm
    return (hasMovedOn || campaigns.has(mark)) && servers.add(mark.server).size >= quorum
  })
}

/** The winner, its voters, and the servers that followed it at once. */
function findParticipants(
  marks: readonly Mark[],
  { server, term, row, time, voters = [] }: Election,
  log: Marks,
): Set<number> {
  const campaignIndex = marks.findLastIndex(
    (mark) => mark.kind === 'candidate' && mark.server === server,
  )
  const nearby = [
    ...marks.slice(campaignIndex + 1),
    ...following(log.all, row, time + CAMPAIGN_DELAY_MS),
  ].filter((mark) => time - mark.time <= CAMPAIGN_DELAY_MS + mark.slackMs)
  const participants = new Set([server, ...voters])
  // A server that restarts logs that it is a follower, whoever leads.
  const restarted = nearby
    .filter(({ kind }) => kind === 'start')
    .map((mark) => mark.server)
  for (const mark of nearby) {
    if (restarted.includes(mark.server)) continue
    // hashicorp/raft's followers don't log a term, so they may be following this rival.
    if (mark.kind === 'candidate' && mark.row > row) break
    if (mark.kind === 'follower' && (mark.term ?? term) === term)
      participants.add(mark.server)
  }
  return participants
}
