import { TIMING as TRACE_TIMING } from 'tools/model-check/timing'
import { TracePlayer } from 'tools/model-check/trace-player'
import { listFaultButtons } from 'tools/simulator/faults/buttons'
import { InvariantViolation } from 'tools/simulator/invariants/invariant'
import type { Machine } from 'tools/simulator/machine'
import { RELIABLE } from 'tools/simulator/network'
import type { ServerDependencies } from 'tools/simulator/part'
import { framesOf, SETUP_ERROR, SetupError } from 'tools/simulator/setup-error'
import { Simulation } from 'tools/simulator/simulation'
import type { ServerView } from 'tools/simulator/view'
import type { State } from 'tools/testlog/event'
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
import { Client, type ClientRequest } from './client.ts'
import { EventRecorder, type PlayEvent } from './event-recorder.ts'
import { LivenessCheck } from './liveness.ts'
import { Membership, type ServerLog } from './membership.ts'
import { nextTurn } from './next-turn.ts'
import { performAction } from './perform-action.ts'
import { StateMachines, type StoredKey } from './state-machines.ts'
import { LATENCY_MS, POST_TRACE_LATENCY_MS, TIMING } from './timing.ts'
import { type MessageInFlight, Traffic } from './traffic.ts'
import { RequestedChanges, type WaitingChange } from './waiting-changes.ts'
import { type ElectionTimer, WatchedClock } from './watched-clock.ts'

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
  /** The indexes of the entries that it didn't execute, each with the reason. */
  readonly skipped: Readonly<Record<number, string>>
}

/** The membership operations that are currently possible. */
export interface MembershipOptions {
  readonly canAdd: boolean
  /** Whether this server can be removed. */
  readonly canRemove: boolean
  readonly canLead: boolean
}

/** Exceeding this event budget means that the servers are in a message storm. */
const MAX_EVENTS = 20_000
const MAX_EVENTS_PER_MS = 20

/** The interface of a run, whether in this page or in a worker. */
export type Run = Pick<
  PlaygroundSimulation,
  Exclude<keyof PlaygroundSimulation, 'server'>
>

/** One run of a cluster. Time only moves forward; rewinding means starting over. */
export class PlaygroundSimulation {
  readonly setup: ClusterSetup
  readonly part: Part
  readonly events: PlayEvent[]
  /** The client's requests, oldest first. */
  readonly requests: ClientRequest[]
  /** The invariant violation that ended the run, if any. */
  violation: InvariantViolation | null = null

  private readonly simulation: Simulation
  private readonly tracePlayer: TracePlayer | null
  private readonly traffic = new Traffic()
  private readonly stateMachines = new StateMachines()
  private readonly serverClocks = new Map<number, WatchedClock>()
  private readonly membership: Membership
  private readonly requestedChanges: RequestedChanges
  private readonly recorder: EventRecorder
  private readonly client: Client
  private readonly liveness: LivenessCheck

  constructor(setup: ClusterSetup, part: Part) {
    this.setup = setup
    this.part = part
    const { servers, story: trace } = setup
    this.membership = new Membership(servers)
    this.requestedChanges = new RequestedChanges(this.membership)
    this.recorder = new EventRecorder(
      (id) => this.view(id),
      part.adapter.members ? this.membership : null,
      this.stateMachines,
      (event) => {
        if (event.client !== undefined) this.client.track(event)
        if (event.event === 'drop' && event.rpc)
          this.traffic.markLost(event.rpc, this.now)
      },
    )
    this.events = this.recorder.events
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
      logger: (clock) => this.recorder.createLogger(clock),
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
    this.client = new Client(this.simulation, (error) => this.recordViolation(error))
    this.requests = this.client.requests
    this.liveness = new LivenessCheck({
      simulation: this.simulation,
      membership: this.membership,
      candidacies: this.recorder.candidacies,
      healthyLogs: () => this.healthyLogs(),
    })
    this.runGuardedSync(() => this.simulation.startAll())
    this.tracePlayer?.direct(this.simulation)
    this.liveness.restart()
  }

  get now(): number {
    return this.simulation.clock.now()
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
    const votes = hasVotes ? [...(this.recorder.votesByCandidate.get(id) ?? [])] : []
    return {
      isCrashed: machine.crashed,
      isPaused: machine.isPaused,
      isConnected: this.simulation.network.isConnected(id),
      electionTimer: this.serverClocks.get(id)?.electionTimer ?? null,
      votes: votes.filter((voter) => members.includes(voter)),
      progress: role === 'Leader' ? this.progressAt(id) : null,
      skipped: this.stateMachines.skipReasons(id),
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
    const logs = leader === null ? this.healthyLogs() : [this.logOf(leader)]
    return this.membership.current(logs)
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
    return this.client.id
  }

  /** How many responses are being held back; null if they are flowing normally. */
  get heldResponses(): number | null {
    return this.client.heldResponses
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
    const cluster = {
      part: this.part,
      simulation: this.simulation,
      client: this.client,
      traffic: this.traffic,
      serverClocks: this.serverClocks,
      membership: this.membership,
      requestedChanges: this.requestedChanges,
    }
    this.runGuardedSync(() => performAction(cluster, action))
    this.liveness.restart()
  }

  private machine(id: number): Machine {
    return this.simulation.machine(id)
  }

  /** Not from the leader's trace, which doesn't say when it forgets a server. */
  private progressAt(leader: number): ServerCondition['progress'] {
    const server = this.simulation.server(leader)
    const raft = Object(this.part.adapter.consensus?.(server) ?? server)
    const traced = this.recorder.lastStates.get(leader)
    // Edited code may keep them in something other than a Map.
    const read = (name: 'nextIndex' | 'matchIndex') =>
      raft[name] instanceof Map ? Object.fromEntries(raft[name]) : traced?.[name]
    return { nextIndex: read('nextIndex'), matchIndex: read('matchIndex') }
  }

  private healthyLogs(): ServerLog[] {
    return this.ids.filter((id) => this.isHealthy(id)).map((id) => this.logOf(id))
  }

  private logOf(id: number): ServerLog {
    const view = this.view(id)
    const { lastIndex, members = this.ids } = view
    // The last entry may have been compacted.
    const lastTerm =
      view.entryAt(lastIndex)?.term ?? this.recorder.lastStates.get(id)?.lastLogTerm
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
