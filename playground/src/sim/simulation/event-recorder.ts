/** Records a run's test log as events, and tracks what only the log reveals. */
import type { Clock } from 'tools/simulator/clock'
import type { ServerDependencies } from 'tools/simulator/part'
import type { ServerView } from 'tools/simulator/view'
import { describeMembers, entryMembers } from 'tools/testlog/entry'
import type { Role, State, TestLogLine } from 'tools/testlog/event'
import type { Candidacy } from './liveness.ts'
import type { Membership } from './membership.ts'
import type { StateMachines } from './state-machines.ts'
import type { Unaccepted } from './unaccepted.ts'

type Logger = ServerDependencies['logger']

/** A test log line, kept in memory. */
export type PlayEvent = Omit<TestLogLine, 'test'> & {
  readonly was?: Role
  /** The kind of request that a server ignores, because it has a leader. */
  readonly ignored?: string
  /** On apply: describes an entry that changes the membership. */
  readonly change?: string
  /** On apply: why the state machine didn't execute the entry. */
  readonly skipReason?: string
  /** On submit: why the server didn't append the command. */
  readonly unaccepted?: Unaccepted
  /** A timeout or pre-vote that leads nowhere, because the server isn't a member. */
  readonly isFutile?: true
}

export class EventRecorder {
  readonly events: PlayEvent[] = []
  /** Every election that a server started, oldest first. */
  readonly candidacies: Candidacy[] = []
  readonly votesByCandidate = new Map<number, Set<number>>()
  readonly lastStates = new Map<number, State>()
  /** The role in the last log line of each server. */
  private readonly lastRoles = new Map<number, Role>()
  private readonly view: (id: number) => ServerView
  private readonly membership: Membership | null
  private readonly stateMachines: StateMachines
  private readonly onRecord: (event: PlayEvent) => void

  /** @param membership null if the part has no membership changes. */
  constructor(
    view: (id: number) => ServerView,
    membership: Membership | null,
    stateMachines: StateMachines,
    onRecord: (event: PlayEvent) => void,
  ) {
    this.view = view
    this.membership = membership
    this.stateMachines = stateMachines
    this.onRecord = onRecord
  }

  /** A stand-in for the subset of pino that the servers use. */
  createLogger(clock: Clock, bindings: object = {}): Logger {
    const logger = {
      isLevelEnabled: () => true,
      child: (extra: object) => this.createLogger(clock, { ...bindings, ...extra }),
      info: (fields: Partial<PlayEvent>, msg = '') =>
        this.record({ time: clock.now(), ...bindings, ...fields, msg } as PlayEvent),
    }
    return logger as unknown as Logger
  }

  private record(line: PlayEvent): void {
    const { rpc, server, role } = line
    const previousRole = server === undefined ? undefined : this.lastRoles.get(server)
    const change = this.appliedChange(line)
    const skipReason =
      line.event === 'apply' &&
      this.stateMachines.skipReasons(server ?? -1)[line.index ?? 0]
    const event = {
      ...line,
      ...(previousRole && { was: previousRole }),
      ...(change && { change }),
      ...(skipReason && { skipReason }),
      ...(this.isFutile(line) && { isFutile: true as const }),
    }
    this.events.push(event)
    if (server !== undefined && role) this.lastRoles.set(server, role)
    this.onRecord(event)
    if (server === undefined) return
    if (line.state) this.lastStates.set(server, line.state)
    if (event.event === 'role' && event.role === 'Candidate') {
      this.votesByCandidate.set(server, new Set([server]))
      this.candidacies.push({ server, time: event.time })
    }
    if (event.event === 'receive' && rpc?.method === 'RequestVote') {
      const isVote = rpc.args.voteGranted === true && rpc.args.term === event.term
      if (isVote) this.votesByCandidate.get(server)?.add(rpc.from)
    }
  }

  /** A non-member's timer fires forever. If it missed its removal, it also campaigns. */
  private isFutile({ event, server, rpc, ignored }: PlayEvent): boolean {
    if (!this.membership || server === undefined) return false
    if (event === 'timer') {
      const isOutsider =
        !this.membership.hasJoined(server) &&
        !this.view(server).members?.includes(server)
      return isOutsider || this.membership.isRemoved(server)
    }
    // This note follows the request that it is about.
    if (ignored === 'PreVote') return this.events.at(-1)?.isFutile === true
    if (rpc?.method !== 'PreVote') return false
    return this.membership.isRemoved(rpc.kind === 'request' ? rpc.from : rpc.to)
  }

  /** Like a no-op, a configuration is applied as an entry with no command. */
  private appliedChange({ event, server, index, command }: PlayEvent): string | null {
    if (event !== 'apply' || command !== null || server === undefined) return null
    const members = entryMembers(this.view(server).entryAt(index ?? 0))
    return members && describeMembers(members)
  }
}
