import { pluralize } from '../../../base/testlog/plural.ts'
import { formatRange } from '../../../base/testlog/text.ts'
import type { Campaign, RatedEvent } from './routine.ts'

/** What is left of 120 columns after the indent. */
const MAX_WIDTH = 81

/** Sums up a stretch of routine events. */
export class Fold {
  /** By noun. */
  private readonly counts = new Map<string, number>()
  private readonly outcomes = new Map<string, number>()
  private readonly campaigns = new Set<Campaign>()
  private readonly followers = new Set<number>()
  private readonly appliers = new Set<number>()
  private replicated: readonly [number, number] | null = null
  private acceptedCount = 0
  private committed = 0
  private applied = 0
  private lostCount = 0

  /** Whether there is more to say than that heartbeats were sent. */
  get hasProgress(): boolean {
    const { replicated, committed, campaigns, outcomes, counts } = this
    const hasCounts = [...counts.keys()].some((noun) => noun !== 'heartbeat')
    const total = this.acceptedCount + committed + campaigns.size + outcomes.size
    return hasCounts || replicated !== null || total > 0
  }

  add({ line, repeats, campaign }: RatedEvent): void {
    const { event, rpc, server = -1, role, index = 0, outcome } = line
    const entries = event === 'append' ? (line.entries ?? []) : []
    // A server that isn't a member times out without requesting any votes.
    if (campaign && !campaign.hasMattered && event !== 'timer')
      this.campaigns.add(campaign)
    if (event === 'submit') this.acceptedCount += 1
    if (event === 'drop') this.lostCount += 1
    if (event === 'send' && rpc?.kind === 'request') {
      if (repeats) increment(this.counts, repeats)
      else if (rpc.method === 'InstallSnapshot') increment(this.counts, 'snapshot chunk')
    }
    if (event === 'send' && rpc?.args.outcome === 'not done')
      increment(this.counts, 'rejected client request')
    if (event === 'snapshot' && index > 0) increment(this.counts, 'compaction')
    if (event === 'return') increment(this.outcomes, `${outcome}`)
    if (event === 'commit' && role === 'Leader')
      this.committed = line.state?.commitIndex ?? 0
    if (event === 'apply') {
      this.appliers.add(server)
      this.applied = Math.max(this.applied, index)
    }
    const [first, last] = [entries[0]?.index, entries.at(-1)?.index]
    if (first === undefined || last === undefined || role === 'Leader') return
    const [from, to] = this.replicated ?? [first, last]
    this.replicated = [Math.min(from, first), Math.max(to, last)]
    this.followers.add(server)
  }

  /** One line, unless that would be too wide. None if nothing is worth a mention. */
  describe(): string[] {
    const messages = [...this.counts].map(([noun, count]) => pluralize(count, noun))
    if (this.lostCount > 0) messages.push(`${pluralize(this.lostCount, 'message')} lost`)
    const operations = [...this.outcomes].map(
      ([outcome, count]) => `${pluralize(count, 'operation')} ${outcome}`,
    )
    const groups = [
      this.describeCampaigns(),
      operations,
      this.describeRounds(),
      messages,
    ]
    const lines: string[] = []
    for (const text of groups.map((clauses) => clauses.join(', ')).filter(Boolean)) {
      const joined = `${lines.at(-1)}; ${text}`
      if (lines.length === 0 || joined.length > MAX_WIDTH) lines.push(text)
      else lines[lines.length - 1] = joined
    }
    return lines
  }

  private describeRounds(): string[] {
    const { replicated, committed, followers, appliers } = this
    const clauses: string[] = []
    if (!replicated && this.acceptedCount > 0)
      clauses.push(`${pluralize(this.acceptedCount, 'command')} accepted`)
    if (replicated) {
      const noun = replicated[0] === replicated[1] ? 'entry' : 'entries'
      clauses.push(
        `${noun} ${formatRange(...replicated)} replicated to ${list(followers)}`,
      )
    }
    if (committed > 0)
      clauses.push(
        committed === replicated?.[1] ? 'committed' : `committed up to ${committed}`,
      )
    else if (!replicated && appliers.size > 0)
      clauses.push(`applied up to entry ${this.applied} on ${list(appliers)}`)
    return clauses
  }

  private describeCampaigns(): string[] {
    const campaigns = [...this.campaigns]
    if (campaigns.length === 0) return []
    const terms = campaigns.flatMap(({ term }) => term ?? [])
    const noun = terms.length > 0 ? 'failed campaign' : 'failed pre-vote'
    const servers = list(new Set(campaigns.map(({ server }) => server)))
    const text = `${pluralize(campaigns.length, noun)} by ${servers}`
    if (terms.length === 0) return [text]
    const from = terms.reduce((a, b) => Math.min(a, b))
    const to = terms.reduce((a, b) => Math.max(a, b))
    return [`${text} in ${from === to ? 'term' : 'terms'} ${formatRange(from, to)}`]
  }
}

function increment(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1)
}

function list(ids: ReadonlySet<number>): string {
  return `{${[...ids].sort((a, b) => a - b).join(', ')}}`.replace(/^\{(\d+)\}$/, '$1')
}
