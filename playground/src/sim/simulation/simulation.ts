import { TIMING as TRACE_TIMING } from 'tools/model-check/timing'
import { TracePlayer } from 'tools/model-check/trace-player'
import type { VirtualClock } from 'tools/simulator/clock'
import { listFaultButtons, pressFaultButton } from 'tools/simulator/faults/buttons'
import { beginFault, endFault, injectFault } from 'tools/simulator/faults/index'
import { InvariantViolation } from 'tools/simulator/invariants/invariant'
import { assertLinearizable } from 'tools/simulator/linearizable'
import type { Machine } from 'tools/simulator/machine'
import { RELIABLE } from 'tools/simulator/network'
import type { ClientEnvironment, ServerDependencies } from 'tools/simulator/part'
import { framesOf, SETUP_ERROR, SetupError } from 'tools/simulator/setup-error'
import { Simulation } from 'tools/simulator/simulation'
import type { ServerView } from 'tools/simulator/view'
import { describeMembers, entryMembers } from 'tools/testlog/entry'
import type { Outcome, Role, State, TestLogLine } from 'tools/testlog/event'
import type { NON_MEMBER_LABELS } from 'tools/visualizer/model/timeline'
import {
  type Action,
  type ClusterSetup,
  MAX_SERVERS,
  MAX_TIME_MS,
  uncheckedInvariants,
} from '../action.ts'
import type { Part } from '../part.ts'
import { decodeTrace } from '../trace-codec.ts'
import {
  assertLiveness,
  type Candidacy,
  gracePeriodMs,
  QUIET_PERIOD_MS,
} from './liveness.ts'
import { Membership, type ServerLog } from './membership.ts'
import { nextTurn } from './next-turn.ts'
import { StateMachines, type StoredKey } from './state-machines.ts'
import { LATENCY_MS, POST_TRACE_LATENCY_MS, TIMING } from './timing.ts'
import { findInFlight, type MessageInFlight, Traffic } from './traffic.ts'
import { UNACCEPTED, type Unaccepted } from './unaccepted.ts'
import {
  type LeaderView,
  RequestedChanges,
  type WaitingChange,
} from './waiting-changes.ts'
import { type ElectionTimer, WatchedClock } from './watched-clock.ts'

type Logger = ServerDependencies['logger']

/** A test log line, kept in memory. */
export type PlayEvent = Omit<TestLogLine, 'test'> & {
  readonly was?: Role
  /** The kind of request that a server ignores, because it has a leader. */
  readonly ignored?: string
  /** On apply: describes an entry that changes the membership. */
  readonly change?: string
  /** On submit: why the server didn't append the command. */
  readonly unaccepted?: Unaccepted
  /** A timeout or pre-vote that leads nowhere, because the server isn't a member. */
  readonly isFutile?: true
}

/** Facts about a server that its Raft state doesn't show. */
export interface ServerCondition {
  readonly isCrashed: boolean
  readonly isPaused: boolean
  readonly isConnected: boolean
  readonly electionTimer: ElectionTimer | null
  /** For a candidate or leader: the members that voted for it, including itself. */
  readonly votes: readonly number[]
  /** While it is a leader: what it knows about each peer's log. */
  readonly progress: Pick<State, 'nextIndex' | 'matchIndex'> | null
  /** The indexes of the retries that it skipped, each with that of the original. */
  readonly skipped: Readonly<Record<number, number>>
}

/** The membership operations that are currently possible. */
export interface MembershipOptions {
  readonly canAdd: boolean
  /** Whether this server can be removed. */
  readonly canRemove: boolean
  readonly canLead: boolean
}

/** A client's request, and its outcome. */
export interface ClientRequest {
  readonly f: string
  readonly key: string
  readonly value?: unknown
  /** A read served from one server's applied state. */
  readonly stale?: true
  readonly at: number
  /** Null while the client waits. */
  outcome: Outcome | null
  /** Includes the value that was read or replaced. */
  response: Readonly<Record<string, unknown>>
}

/** Exceeding this event budget means that the servers are in a message storm. */
const MAX_EVENTS = 20_000
const MAX_EVENTS_PER_MS = 20

/** Staggered election timers are far enough apart for the first to win. */
const FIRST_TIMEOUT_MS = 100
const TIMEOUT_STAGGER_MS = 150
/** How long from now aligned election timers fire. */
const ALIGNED_TIMEOUT_MS = 100

/** Slow enough that nothing gets through during a run. */
const STALLED_BYTES_PER_S = 1e-6

interface Client {
  readonly id: number
  readonly execute: (operation: object) => Promise<void>
}

/** The interface of a run, whether in this page or in a worker. */
export type Run = Pick<
  PlaygroundSimulation,
  Exclude<keyof PlaygroundSimulation, 'server'>
>

/** One run of a cluster. Time only moves forward; rewinding means starting over. */
export class PlaygroundSimulation {
  readonly setup: ClusterSetup
  readonly part: Part
  readonly events: PlayEvent[] = []
  /** The client's requests, oldest first. */
  readonly requests: ClientRequest[] = []
  /** The invariant violation that ended the run, if any. */
  violation: InvariantViolation | null = null

  private readonly clock: VirtualClock
  private readonly simulation: Simulation
  private readonly tracePlayer: TracePlayer | null
  private readonly traffic = new Traffic()
  private readonly stateMachines = new StateMachines()
  private readonly serverClocks = new Map<number, WatchedClock>()
  private readonly votesByCandidate = new Map<number, Set<number>>()
  /** The role in the last log line of each server. */
  private readonly lastRoles = new Map<number, Role>()
  private readonly lastStates = new Map<number, State>()
  private readonly membership: Membership
  private readonly requestedChanges: RequestedChanges
  private client: Client | null = null
  /** The link on which responses are being held back. */
  private stalledLink: { readonly server: number; readonly client: number } | null = null
  /** Every election that a server started, oldest first. */
  private readonly candidacies: Candidacy[] = []
  /** Lets a scheduled liveness check detect that another action has happened since. */
  private actionCount = 0

  constructor(setup: ClusterSetup, part: Part) {
    this.setup = setup
    this.part = part
    const { servers, story: trace } = setup
    this.membership = new Membership(servers)
    this.requestedChanges = new RequestedChanges(this.membership)
    const traceSteps = trace === undefined ? null : decodeTrace(trace, servers)
    this.tracePlayer =
      traceSteps && new TracePlayer(part.adapter, { servers, scenes: traceSteps })
    const timing = traceSteps ? TRACE_TIMING : TIMING
    const build = this.tracePlayer?.options.build ?? part.adapter.build
    this.simulation = new Simulation({
      part: this.requestedChanges.watch(part.adapter, (text) =>
        this.simulation.note('fault', text),
      ),
      ...this.tracePlayer?.options,
      size: servers,
      seed: setup.seed,
      timing,
      latencyMs: traceSteps ? POST_TRACE_LATENCY_MS : LATENCY_MS,
      lease: setup.lease === 'yes',
      ...(setup.amnesia && { except: uncheckedInvariants(setup) }),
      logger: () => this.createLogger({}),
      build: (dependencies) => {
        const clock = new WatchedClock(dependencies.clock, timing.electionTimeout)
        this.serverClocks.set(dependencies.id, clock)
        const apply: ServerDependencies['apply'] = (entry) => {
          const view = this.view(dependencies.id)
          this.stateMachines.noteApplied(dependencies.id, entry, view)
          this.membership.noteApplied(entry, view, this.now)
          dependencies.apply(entry)
        }
        return build({ ...dependencies, clock, apply })
      },
      onTravel: (rpc, ms, flight) => this.traffic.depart(rpc, this.now, ms, flight),
      onEvent: (id) => {
        this.membership.observe(this.view(id), this.now)
        this.assertBoundedWork()
      },
      nextTurn,
    })
    this.clock = this.simulation.clock as VirtualClock
    this.runGuardedSync(() => this.simulation.startAll())
    this.tracePlayer?.direct(this.simulation)
    this.scheduleLivenessCheck()
  }

  get now(): number {
    return this.clock.now()
  }

  get ids(): readonly number[] {
    return this.simulation.ids
  }

  get inFlight(): readonly MessageInFlight[] {
    return this.traffic.messages
  }

  get isOver(): boolean {
    return this.violation !== null || this.now >= MAX_TIME_MS
  }

  server(id: number): object {
    return this.simulation.server(id)
  }

  /** A server's state, as the simulator sees it. */
  view(id: number): ServerView {
    return this.simulation.view(id)
  }

  condition(id: number): ServerCondition {
    const machine = this.machine(id)
    const { role, members = this.ids } = this.view(id)
    const hasVotes = role === 'Candidate' || role === 'Leader'
    const votes = hasVotes ? [...(this.votesByCandidate.get(id) ?? [])] : []
    return {
      isCrashed: machine.crashed,
      isPaused: machine.isPaused,
      isConnected: this.simulation.network.isConnected(id),
      electionTimer: this.serverClocks.get(id)?.electionTimer ?? null,
      votes: votes.filter((voter) => members.includes(voter)),
      progress: role === 'Leader' ? (this.lastStates.get(id) ?? null) : null,
      skipped: this.stateMachines.skippedBy(id),
    }
  }

  /** Null if the part has no key/value store. */
  keysAt(id: number): readonly StoredKey[] | null {
    const view = this.view(id)
    return view.lookUp ? this.stateMachines.keysIn(view) : null
  }

  /** The faults that can be injected into a server or cleared from it. */
  buttonsAt(id: number): ReturnType<typeof listFaultButtons> {
    return listFaultButtons(this.simulation, id)
  }

  /** Whether the server can take a snapshot now; null if the part has no snapshots. */
  canTakeSnapshot(id: number): boolean | null {
    if (!this.part.adapter.takeSnapshot) return null
    const { snapshots, lastApplied } = this.view(id)
    if (!snapshots || !this.machine(id).isUp) return false
    return !snapshots.isTaking && lastApplied > snapshots.lastIndex
  }

  /** Null if the part has no membership changes. */
  changesAt(id: number): MembershipOptions | null {
    if (!this.part.adapter.members) return null
    const { leader } = this
    const hasLeader = leader !== null && this.machine(leader).isUp
    const isMember = this.members.includes(id)
    return {
      canAdd: hasLeader && this.ids.length < MAX_SERVERS,
      canRemove: hasLeader && isMember && this.members.length > 1,
      canLead: hasLeader && isMember && leader !== id && this.isHealthy(id),
    }
  }

  /** The cluster's current members. The change that made them so may be uncommitted. */
  get members(): readonly number[] {
    const { leader } = this
    const ids = leader === null ? this.ids.filter((id) => this.isHealthy(id)) : [leader]
    return this.membership.current(ids.map((id) => this.logOf(id)))
  }

  /** Null for a member, whether or not it knows that it is one. */
  nonMemberStatus(id: number): keyof typeof NON_MEMBER_LABELS | null {
    const { members, lastIndex } = this.view(id)
    if (this.membership.isRemoved(id)) return 'gone'
    if (!members || members.includes(id)) return null
    if (this.membership.hasJoined(id)) return this.members.includes(id) ? null : 'gone'
    return lastIndex > 0 ? 'learns' : 'new'
  }

  /** The membership changes that haven't committed yet, oldest first. */
  get waitingChanges(): readonly WaitingChange[] {
    return this.requestedChanges.waitingIn(this)
  }

  /** False while messages are randomly dropped, delayed and duplicated. */
  get isReliable(): boolean {
    return this.simulation.network.faults === RELIABLE
  }

  hasLink(from: number, to: number): boolean {
    return this.simulation.network.hasLink(from, to)
  }

  /** The leader with the highest term, which a client would eventually find. */
  get leader(): number | null {
    return this.simulation.leader()
  }

  /** The client's ID in the simulator; null until the client is first used. */
  get clientId(): number | null {
    return this.client?.id ?? null
  }

  /** How many responses are being held back; null if they are flowing normally. */
  get heldResponses(): number | null {
    if (!this.stalledLink) return null
    const { server, client } = this.stalledLink
    return this.simulation.network.slowLink(server, client)?.messagesWaiting ?? 0
  }

  /** Runs every event that is due by `time`. */
  async runTo(time: number): Promise<void> {
    const end = Math.min(time, MAX_TIME_MS)
    await this.runGuarded(() => this.simulation.passTo(end))
    this.traffic.prune(this.now)
  }

  /** Runs to the next visible event, plus any others with the same timestamp. */
  async step(end: number): Promise<boolean> {
    const countBefore = this.events.length
    await this.runGuarded(async () => {
      while (this.events.length === countBefore && (await this.simulation.step(end)));
      await this.simulation.passTo(this.now)
    })
    this.traffic.prune(this.now)
    return this.events.length > countBefore
  }

  perform(action: Action): void {
    if (this.isOver) return
    this.tracePlayer?.end()
    this.membership.forgetAttempts()
    this.runGuardedSync(() => this.execute(action))
    this.actionCount += 1
    this.scheduleLivenessCheck()
  }

  private execute(action: Action): void {
    switch (action.do) {
      case 'ask':
        this.sendRequest(action)
        return
      case 'drop':
      case 'delay':
        this.interceptMessage(action)
        return
      case 'hold':
        this.holdResponses()
        return
      case 'release':
        this.releaseResponses()
        return
      case 'add':
        this.addServer()
        return
      case 'align':
        this.simulation.note('fault', 'all election timers will fire at once')
        this.setTimers(() => ALIGNED_TIMEOUT_MS)
        return
      case 'spread':
        this.simulation.note('fault', 'the election timers will fire one at a time')
        this.setTimers((i) => FIRST_TIMEOUT_MS + i * TIMEOUT_STAGGER_MS)
        return
      case 'unreliable':
        beginFault(this.simulation, { kind: 'unreliable' })
        return
      case 'reliable':
        endFault(this.simulation, { kind: 'unreliable' })
        return
      default:
        if (action.server < this.ids.length) this.executeOnServer(action)
    }
  }

  private executeOnServer(action: Extract<Action, { server: number }>): void {
    const { server } = action
    switch (action.do) {
      case 'timeout': {
        const text = `server ${server}’s election timer fires early`
        this.simulation.note('fault', text)
        this.machine(server).run(
          () => void this.serverClocks.get(server)?.fireElectionTimer(),
        )
        return
      }
      case 'submit':
        this.submit(server, action.command)
        return
      case 'snapshot':
        this.machine(server).run(() => {
          this.part.adapter.takeSnapshot?.(this.simulation.server(server))
        })
        return
      case 'remove':
      case 'lead':
        this.changeMembership(action)
        return
      case 'cut':
      case 'mend':
        if (action.other < this.ids.length) this.changeLink(action)
        return
      default:
        pressFaultButton(this.simulation, action.do, server)
    }
  }

  private changeMembership({
    do: kind,
    server,
  }: Action & { do: 'remove' | 'lead' }): void {
    if (!this.part.adapter.members) return
    if (kind === 'lead') {
      beginFault(this.simulation, { kind: 'transfer', server })
      return
    }
    this.requestedChanges.add({ kind, server })
    beginFault(this.simulation, { kind: 'remove-server', server })
  }

  private addServer(): void {
    if (!this.part.adapter.members) return
    const server = this.ids.length
    injectFault(this.simulation, { kind: 'add-server' })
    if (this.ids.includes(server)) this.requestedChanges.add({ kind: 'add', server })
  }

  /** Cuts or heals both directions. Only tests use one-way partitions. */
  private changeLink({
    do: kind,
    server,
    other,
  }: Action & { do: 'cut' | 'mend' }): void {
    for (const link of [
      { from: server, to: other },
      { from: other, to: server },
    ]) {
      if (kind === 'cut') beginFault(this.simulation, { kind: 'cut', ...link })
      else endFault(this.simulation, { kind: 'cut', ...link })
    }
  }

  private interceptMessage(action: Action & { do: 'drop' | 'delay' }): void {
    const message = findInFlight(this.inFlight, action)
    const name = `the ${action.message} from ${action.from} to ${action.to}`
    if (!message) this.simulation.note('fault', `${name} is not in flight`)
    else if (action.do === 'drop') {
      this.simulation.note('fault', `${name} is dropped`)
      this.traffic.drop(message, this.now)
    } else {
      this.simulation.note('fault', `${name} is delayed by ${action.ms} ms`)
      this.traffic.delay(message, this.now, action.ms)
    }
  }

  private setTimers(dueInMs: (i: number) => number): void {
    const idsWithTimer = this.ids.filter(
      (id) => this.serverClocks.get(id)?.electionTimer,
    )
    for (const [i, id] of idsWithTimer.entries()) {
      this.serverClocks.get(id)?.setElectionTimer(dueInMs(i))
    }
  }

  /** Sends a request through the part's own client, which finds the leader itself. */
  private sendRequest({ what, key, value }: Action & { do: 'ask' }): void {
    const operation = this.part.adapter.clients?.asks?.[what]?.(key, value)
    if (!operation) return
    // The client reports the outcome in the test log.
    void this.ensureClient()
      ?.execute(operation)
      .catch((error) => this.recordViolation(error))
  }

  /** Delays the leader's responses by throttling its link to the client. */
  private holdResponses(): void {
    const client = this.ensureClient()?.id
    const { leader: server } = this
    if (client === undefined || server === null || this.stalledLink) return
    this.simulation.note(
      'fault',
      `server ${server}’s responses to the client are held back`,
    )
    this.simulation.network.slow(server, client, STALLED_BYTES_PER_S)
    this.stalledLink = { server, client }
  }

  private releaseResponses(): void {
    if (!this.stalledLink) return
    const { server, client } = this.stalledLink
    this.simulation.note(
      'fault',
      `server ${server}’s responses to the client are released`,
    )
    this.simulation.network.fast(server, client)
    this.stalledLink = null
  }

  private ensureClient(): Client | null {
    const { clients } = this.part.adapter
    if (clients) this.client ??= this.newClient(clients)
    return this.client
  }

  private newClient(clients: NonNullable<Part['adapter']['clients']>): Client {
    const environment = this.simulation.join()
    // The user controls time, so the client must not advance it.
    const until: ClientEnvironment['until'] = (promise) => {
      this.simulation.settleSoon()
      return promise
    }
    return { id: environment.id, execute: clients.join({ ...environment, until }) }
  }

  private submit(id: number, command: string): void {
    const note = (unaccepted: Unaccepted) => {
      const text = `server ${id} ${UNACCEPTED[unaccepted].says}`
      this.simulation.note('submit', text, { command, unaccepted })
    }
    const machine = this.machine(id)
    if (!machine.isUp) note(machine.crashed ? 'crashed' : 'paused')
    // A paused machine runs this when it resumes, and only then is the outcome known.
    machine.run(() => {
      machine.handling = 'command'
      const index =
        this.part.adapter.submit?.(this.simulation.server(id), command) ?? null
      if (index === null) note(this.rejectionAt(id))
    })
  }

  private rejectionAt(id: number): Unaccepted {
    const { role, isHandingOver }: LeaderView = this.view(id)
    if (!this.part.hasLog) return 'no log'
    if (role === 'Leader') return isHandingOver ? 'transfer' : 'leader'
    return this.membership.isRemoved(id) ? 'removed' : 'not leader'
  }

  private machine(id: number): Machine {
    return this.simulation.machine(id)
  }

  /** After a quiet period, the cluster must make progress if a quorum is healthy. */
  private scheduleLivenessCheck(
    quietSince: number = this.now,
    delayMs: number = QUIET_PERIOD_MS,
  ): void {
    const { actionCount } = this
    this.clock.setTimeout(() => {
      if (this.actionCount !== actionCount || !this.isReliable) return
      const healthy = this.ids.filter((id) => this.isHealthy(id))
      const quorum = this.membership.findQuorum(healthy.map((id) => this.logOf(id)))
      if (!quorum) return
      const { candidate, members: ids } = quorum
      const needed = [candidate, ...ids]
      const fullyConnected = needed.every((id) =>
        needed.every((to) => to === id || this.hasLink(id, to)),
      )
      if (!fullyConnected) return
      const servers = ids.map((id) => {
        const lastCandidacyAt = this.candidacies.findLast(
          ({ server }) => server === id,
        )?.time
        return { id, view: this.view(id), lastCandidacyAt: lastCandidacyAt }
      })
      const candidacies = this.candidacies.filter(({ server }) => ids.includes(server))
      // A change that had to wait disturbs the cluster long after the user requested it.
      const disturbedAt = Math.max(quietSince, this.membership.changedAt)
      const graceMs = gracePeriodMs(this.now, disturbedAt, candidacies)
      if (graceMs > 0) this.scheduleLivenessCheck(quietSince, graceMs)
      else assertLiveness(this.now, servers)
    }, delayMs)
  }

  private logOf(id: number): ServerLog {
    const view = this.view(id)
    const { lastIndex, members = this.ids } = view
    // The last entry may have been compacted.
    const lastTerm =
      view.entryAt(lastIndex)?.term ?? this.lastStates.get(id)?.lastLogTerm
    return { id, members, lastIndex, lastTerm: lastTerm ?? 0 }
  }

  private isHealthy(id: number): boolean {
    const { isCrashed, isPaused, isConnected } = this.condition(id)
    return !isCrashed && !isPaused && isConnected
  }

  private assertBoundedWork(): void {
    if (this.events.length <= MAX_EVENTS + MAX_EVENTS_PER_MS * this.now) return
    throw new InvariantViolation(
      'Bounded Work',
      'the servers keep sending messages and never settle',
    )
  }

  /** Ends the run on a violation, which has already been logged as an event. */
  private async runGuarded(work: () => Promise<unknown>): Promise<void> {
    if (this.violation) return
    try {
      await work()
    } catch (error) {
      this.recordViolation(error)
    }
  }

  private runGuardedSync(work: () => void): void {
    if (this.violation) return
    try {
      work()
    } catch (error) {
      this.recordViolation(error)
    }
  }

  /** An exception from the part counts as a violation too. */
  private recordViolation(error: unknown): void {
    if (this.violation) return
    this.simulation.freeze()
    if (error instanceof InvariantViolation) {
      this.violation = error
      if (this.events.at(-1)?.event === 'check') return
    } else if (error instanceof SetupError) {
      // The run ends as it does on a violation, but no invariant's name is on it.
      this.violation = new InvariantViolation(SETUP_ERROR, describeSetupError(error))
    } else {
      this.violation = new InvariantViolation('No Exceptions', describeException(error))
    }
    const { message, invariant } = this.violation
    this.simulation.note('check', message, { invariant })
  }

  /** A stand-in for the subset of pino that the servers use. */
  private createLogger(bindings: object): Logger {
    const logger = {
      isLevelEnabled: () => true,
      child: (extra: object) => this.createLogger({ ...bindings, ...extra }),
      info: (fields: Partial<PlayEvent>, msg: string) => {
        // The clock isn't set during the simulator's constructor, but nothing logs then.
        this.record({ time: this.clock.now(), ...bindings, ...fields, msg } as PlayEvent)
      },
    }
    return logger as unknown as Logger
  }

  private record(line: PlayEvent): void {
    const { rpc, server, role } = line
    const previousRole = server === undefined ? undefined : this.lastRoles.get(server)
    const change = this.appliedChange(line)
    const event = {
      ...line,
      ...(previousRole && { was: previousRole }),
      ...(change && { change }),
      ...(this.isFutile(line) && { isFutile: true as const }),
    }
    this.events.push(event)
    if (server !== undefined && role) this.lastRoles.set(server, role)
    if (event.client !== undefined) this.trackRequest(event)
    if (event.event === 'drop' && rpc) this.traffic.markLost(rpc, this.now)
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
    if (!this.part.adapter.members || server === undefined) return false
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

  private trackRequest(event: PlayEvent): void {
    const { f, key, value, stale, outcome, answer } = event as PlayEvent &
      Partial<ClientRequest> & { answer?: ClientRequest['response'] }
    if (f === undefined || key === undefined) return
    if (event.event === 'invoke') {
      const { time: at } = event
      const clientRequest = { f, key, value, ...(stale && { stale }) }
      this.requests.push({ ...clientRequest, at, outcome: null, response: {} })
    }
    if (event.event !== 'return') return
    const clientRequest = this.requests.find((request) => {
      const matches = request.f === f && request.key === key && request.value === value
      return matches && request.stale === stale && request.outcome === null
    })
    if (clientRequest) Object.assign(clientRequest, { outcome, response: answer ?? {} })
    this.runGuardedSync(() => assertLinearizable(this.simulation.history.clients.rows))
  }
}

/** Describes an error, with its location if the stack includes the part's files. */
function describeSetupError(error: SetupError): string {
  const place = /\b((?:part\d+|tools)\/[\w/-]+\.ts)(?:\?[^:]*)?:(\d+)/
  const [, file, line] = place.exec(framesOf(error).join()) ?? []
  return file === undefined ? error.message : `${error.message}, at ${file}:${line}`
}

function describeException(error: unknown): string {
  if (!(error instanceof Error)) return `a server threw ${error}`
  const [, location] = /\b(part\d+\/src\/[\w/-]+\.ts:\d+)/.exec(error.stack ?? '') ?? []
  return `a server threw ${error.message}${location === undefined ? '' : `, at ${location}`}`
}
