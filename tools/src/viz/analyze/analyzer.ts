import type { Analysis } from '../shared/analysis.ts'
import type { Fault, Role, Rpc, RunEvent } from '../shared/event.ts'
import type { TimelineHeader } from '../shared/page-format.ts'
import { ClusterExplainer } from './causes/cluster-explainer.ts'
import { InjectedFaults } from './causes/injected-faults.ts'
import { TestExplainer } from './causes/test-explainer.ts'
import { LeaderCheck, TermAndVoteCheck } from './election-checks.ts'
import { Findings, type LogLine, type ServerName } from './findings.ts'
import { ApplyCheck, CommitCheck } from './log-checks.ts'
import { TermTable } from './terms.ts'

/** Far more than any Raft cluster has; bounds the work per line. */
const MAX_SERVERS = 1000

/** A learner may print in the middle of a change, with the new role but the old term. */
const CONSOLE_EVENTS: ReadonlySet<string> = new Set([
  'console',
  'trace',
  'debug',
  'info',
  'warn',
  'error',
])

interface Server {
  readonly id: number
  readonly termAndVote: TermAndVoteCheck
  readonly commits: CommitCheck
  role: Role | undefined
  term: number | undefined
  votedFor: number | null
  /** The last term that its own lines prove it led. */
  ledTerm: number | undefined
}

/** Decides what each line of a run proves, and feeds the checks and the term table. */
export class Analyzer {
  private readonly source: TimelineHeader['source']
  private readonly findings = new Findings()
  private leaderCheck = new LeaderCheck()
  private applyCheck = new ApplyCheck(this.findings)
  private readonly faults = new InjectedFaults()
  /** One table per cluster, since a restored cluster uses the same terms again. */
  private readonly tables: TermTable[] = []
  private table: TermTable
  private readonly servers = new Map<number, Server>()
  /** Some implementations send pre-votes as RequestVote with a flag. */
  private hasPreVoteFlag = false

  constructor(source: TimelineHeader['source']) {
    this.source = source
    this.table = this.addTable()
  }

  add(line: LogLine): void {
    const { event } = line
    if (this.source === 'raft' && CONSOLE_EVENTS.has(event.event)) return
    if (event.fault) this.addFault(event.fault)
    const server = this.server(event.server)
    if (server || event.server === undefined) this.table.add(line)
    if (!server) return
    if (this.isRestart(server, event)) this.restart(server)
    // A stopped server can still log while its successor runs.
    if (event.role === 'Dead') return
    const term = event.term ?? server.term
    // The reader has already given a guessed leader the best term there is.
    const isTermUnknown =
      this.source === 'cluster' &&
      event.isProse &&
      event.role === 'Leader' &&
      event.term === undefined
    if (term !== undefined && !isTermUnknown) this.addElectionFacts(server, term, line)
    server.term = term
    server.role = event.role ?? server.role
    if (event.isProse) return
    server.commits.add(line)
    if (event.event === 'apply') this.applyCheck.add(server.id, line)
  }

  finish(name: ServerName): Analysis {
    this.endCluster()
    const terms = this.tables.flatMap((table) => table.finish(name))
    return { terms, ...this.findings.finish(name) }
  }

  private addTable(): TermTable {
    const table = new TermTable(
      this.source === 'cluster'
        ? new ClusterExplainer()
        : new TestExplainer(this.faults),
    )
    this.tables.push(table)
    return table
  }

  /** Completes the checks. Any later lines come from a new cluster. */
  private endCluster(): void {
    this.leaderCheck.finish(this.findings)
    for (const server of this.servers.values()) server.commits.finish()
    this.servers.clear()
    this.leaderCheck = new LeaderCheck()
    this.applyCheck = new ApplyCheck(this.findings)
  }

  private addElectionFacts(server: Server, term: number, line: LogLine): void {
    const { event } = line
    const { role, knownLeader, voteFrom, rpc } = event
    const isProven = event.term !== undefined && !event.isTermInferred && !event.isProse
    if (term !== server.term) this.table.addTerm(term, line)
    if (isProven && this.showsOwnTerm(event)) server.termAndVote.addTerm(term, line)
    if (role === 'Candidate') this.table.addCandidate(server.id, term, line)
    if (role === 'Leader' && server.ledTerm !== term && claimsTerm(server, event)) {
      this.addLeader(server.id, term, line, isProven)
      if (isProven) server.ledTerm = term
    }
    if (typeof knownLeader === 'number')
      this.addLeader(knownLeader, term, line, isProven)
    // Only the voter's own log can show whether it restarted between two votes.
    if (typeof voteFrom === 'number') this.table.addVote(voteFrom, server.id, term, line)
    let candidate = voteFrom === server.id ? voteFrom : trackVote(server, event)
    if (rpc?.method === 'RequestVote' && this.grantsVote(rpc, term)) {
      this.table.addVote(rpc.from, rpc.to, term, line)
      const isOwnVote =
        event.event === 'send' && rpc.from === server.id && !event.isGuess
      if (isOwnVote) candidate ??= rpc.to
    }
    if (candidate === null) return
    this.table.addVote(server.id, candidate, term, line)
    if (isProven) server.termAndVote.addVote(candidate, term, line)
  }

  private addLeader(id: number, term: number, line: LogLine, isProven: boolean): void {
    this.table.addLeader(id, term, line, isProven)
    if (isProven) this.leaderCheck.add(id, term, line)
  }

  private grantsVote({ kind, args }: Rpc, term: number): boolean {
    this.hasPreVoteFlag ||= Object.keys(args).some((key) => /pre_?vote/i.test(key))
    if (this.hasPreVoteFlag) return false
    return kind === 'reply' && args.voteGranted === true && args.term === term
  }

  /** In other projects' logs, a line's term may be that of a stale message or timer. */
  private showsOwnTerm({ event, role }: RunEvent): boolean {
    if (this.source === 'raft' || event === 'role' || event === 'start') return true
    if (event === 'send' || event === 'receive' || event === 'drop') return false
    return role !== undefined
  }

  private isRestart(server: Server, { event, term, role }: RunEvent): boolean {
    if (event === 'start' || event === 'restart' || event === 'crash') return true
    if (event === 'role' && role === 'Dead') return true
    // Only a new process is in term 0, even if its first line wasn't recognized.
    return this.source !== 'raft' && term === 0 && server.term !== 0
  }

  private addFault(fault: Fault): void {
    if (fault.kind === 'restore') {
      this.endCluster()
      this.table = this.addTable()
    }
    if (fault.kind !== 'crash' && fault.kind !== 'restart') return
    const server = this.server(fault.peer)
    if (server) this.restart(server)
  }

  private restart(server: Server): void {
    server.termAndVote.restart()
    server.commits.finish()
    server.role = undefined
    server.votedFor = null
  }

  private server(id: number | undefined): Server | undefined {
    if (id === undefined) return undefined
    const existing = this.servers.get(id)
    if (existing || this.servers.size >= MAX_SERVERS) return existing
    const server: Server = {
      id,
      termAndVote: new TermAndVoteCheck(id, this.findings),
      commits: new CommitCheck(id, this.findings),
      role: undefined,
      term: undefined,
      votedFor: null,
      ledTerm: undefined,
    }
    this.servers.set(id, server)
    return server
  }
}

/** A deposed leader may log the newer term just before it updates its role. */
function claimsTerm(server: Server, { event, rpc }: RunEvent): boolean {
  if (server.role !== 'Leader' || event === 'role' || event === 'commit') return true
  return event === 'send' && rpc?.kind === 'request'
}

/** The vote that a line casts. An unchanged `votedFor` may be left from an older term. */
function trackVote(server: Server, { event, role, state }: RunEvent): number | null {
  const votedFor = state?.votedFor
  if (votedFor === undefined) return null
  const isChanged = votedFor !== server.votedFor
  server.votedFor = votedFor
  const isSelfVote = role === 'Candidate' && votedFor === server.id
  return isChanged || isSelfVote || event === 'vote' ? votedFor : null
}
