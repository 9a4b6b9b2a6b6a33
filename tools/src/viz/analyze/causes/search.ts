/** Finds the run of timeouts that led to an election. */
import type { Election } from './explainer.ts'
import type { Mark, Marks } from './marks.ts'

/** Servers without a leader time out more often than this; Consul's slowest is 10 s. */
export const MAX_TIMEOUT_MS = 15_000
/** A campaign follows its timeout at once, give or take a whole-second timestamp. */
const CAMPAIGN_DELAY_MS = 1000

export interface Search {
  /** What started the candidate's last campaign: a timeout, a transfer, or just that. */
  readonly trigger: Mark | undefined
  /** The campaigns of all servers that led up to it without a break, oldest first. */
  readonly attempts: readonly Mark[]
  /** By this mark, the cluster as a whole had lost its leader. */
  readonly onset: Mark | undefined
}

/** @param marks those since the previous leader was elected in `lastTerm`. */
export function findSearch(
  marks: readonly Mark[],
  { server, row, time }: Election,
  lastTerm: number,
  log: Marks,
): Search {
  // A campaign that ended in a victory, as in a split brain, is no part of this one.
  const lastWinIndex = marks.findLastIndex(
    (mark) => mark.kind === 'leader' && mark.row < row,
  )
  const campaigns = campaignStarts(marks.slice(lastWinIndex + 1))
  const recentCampaigns = campaigns.filter((mark) => time - mark.time <= MAX_TIMEOUT_MS)
  const trigger = recentCampaigns.findLast((mark) => mark.server === server)
  const lastCampaign = trigger ?? recentCampaigns.at(-1)
  if (!lastCampaign) return { trigger, attempts: [], onset: undefined }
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
  return { trigger, attempts, onset: findOnset(open, log.serverCount) }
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

/** A minority that keeps timing out may be partitioned from a healthy leader. */
function findOnset(attempts: readonly Mark[], serverCount: number): Mark | undefined {
  const quorum = Math.max(2, Math.floor(serverCount / 2) + 1)
  const byServer = new Map<number, Mark[]>()
  for (const mark of attempts) {
    const ownAttempts = byServer.get(mark.server)
    if (ownAttempts) ownAttempts.push(mark)
    else if (byServer.set(mark.server, [mark]).size === quorum) break
  }
  const singleAttempt = [...byServer.values()].find(
    (ownAttempts) => ownAttempts.length === 1,
  )
  return singleAttempt?.[0] ?? attempts.at(-1)
}
