import type { Logger } from 'pino'
import type { Fault as FaultLine, Rpc } from '../../base/testlog/event.ts'
import { FIRST_CLIENT_ID } from '../../base/testlog/rpc.ts'
import { ChangeRecorder } from './change-recorder.ts'
import { type Clock, realClock, VirtualClock } from './clock.ts'
import { CostModel } from './costs.ts'
// Reports list the coverage goals in the order in which their modules load.
import './coverage-goals.ts'
import { CrashTriggers } from './crash-triggers.ts'
import { asException, withEvidence } from './evidence.ts'
import { asUnlistedRpc, handleRequest } from './handlers.ts'
import { RunHistory } from './history.ts'
import { Host } from './host.ts'
import type { InvariantViolation } from './invariants/invariant.ts'
import { Machine } from './machine.ts'
import { Network, type NetworkFaults, RELIABLE } from './network.ts'
import { serverLogger } from './node-logs.ts'
import { Operator } from './operator.ts'
import type { ClientEnvironment, Part, Server, ServerDependencies } from './part.ts'
import { getPeerClass } from './peer.ts'
import { type Random, randomStreams } from './random.ts'
import { type NetworkNode, RpcRouter } from './rpc-router.ts'
import { RunMonitor, type ServerNode } from './run-monitor.ts'
import { Scheduler } from './scheduler.ts'
import { SetupError } from './setup-error.ts'
import type { SimulationOptions } from './simulation-options.ts'
import type { AppliedEntry, ServerView } from './view.ts'

export type { SimulationOptions }

/** How long to wait for a client; far longer than any client's own deadline. */
const DEFAULT_WAIT_LIMIT_MS = 60_000

/**
 * A cluster and its environment: clients, time, the network, machines and disks.
 * Invariants are checked after every event. A simulated run is fully determined by its
 * seed. With real sockets, time is real, but the same network faults apply.
 */
export class Simulation<S extends Server = Server> {
  readonly part: Part<S>
  readonly clock: Clock
  readonly network: Network
  readonly logger: Logger
  readonly random: Random
  readonly ids: number[]
  /** The IDs of the initial members. */
  founders: readonly number[]
  readonly history = new RunHistory()
  readonly crashes = new CrashTriggers((id) => this.crash(id))
  /** Requests membership changes, in parts that support them. */
  readonly operator = new Operator(this as unknown as Simulation)
  /** The crashed servers that have no restart scheduled. */
  readonly lost = new Set<number>()
  /** The active network degradations, keyed by the fault that causes each. */
  readonly disturbances = new Map<object, Partial<NetworkFaults>>()

  private readonly options: SimulationOptions<S>
  private readonly monitor: RunMonitor
  private readonly router: RpcRouter
  private readonly virtualClock: VirtualClock | null
  private readonly scheduler: Scheduler | null
  private readonly nextRandomStream: () => Random
  private readonly hosts: Host[]
  /** The current incarnation of each server, indexed by ID. */
  private readonly servers: ServerNode<S>[] = []
  private readonly clients: NetworkNode[] = []
  /** When the last fault began or ended, or the last command was submitted. */
  private disturbedAt: number

  constructor(options: SimulationOptions<S>) {
    const { part, size, seed, network = 'simulated' } = options
    if (!Number.isInteger(size) || size < 1) {
      throw new RangeError(`a cluster needs at least 1 server, not ${size}`)
    }
    this.part = part
    this.options = options
    this.ids = Array.from({ length: size }, (_, id) => id)
    this.founders = [...this.ids]
    this.virtualClock = network === 'simulated' ? new VirtualClock() : null
    this.scheduler =
      this.virtualClock && new Scheduler(this.virtualClock, options.nextTurn)
    this.clock = this.virtualClock ?? realClock
    this.monitor = new RunMonitor(options, this.clock, this.servers)
    this.logger = this.monitor.logger
    this.disturbedAt = this.clock.now()
    this.nextRandomStream = randomStreams(seed)
    this.random = this.nextRandomStream()
    this.network = new Network({
      clock: this.clock,
      random: this.nextRandomStream(),
      simulated: this.virtualClock !== null,
      latencyMs: options.latencyMs,
      transport: part.transport,
      delaysOf: options.delaysOf,
      onDrop: (rpc, reason) => this.router.noteDrop(rpc, reason),
      onTravel: options.onTravel,
    })
    this.router = new RpcRouter({
      network: this.network,
      logger: this.logger,
      node: (id) => this.node(id),
      onSend: options.onSend,
      onPromise: () => this.scheduler?.settleSoon(),
      isOnce: ({ from, method }) =>
        from >= FIRST_CLIENT_ID && !part.clients?.mayRepeat?.includes(method),
    })
    this.hosts = this.ids.map((id) => new Host(id, options, this.nextRandomStream()))
  }

  /** The first invariant violation, which ends the run. */
  get violation(): InvariantViolation | null {
    return this.monitor.violation
  }

  /** Boots and starts all servers. */
  startAll(): void {
    for (const id of this.ids) this.boot(id)
    for (const id of this.ids) this.run(id)
  }

  /** Builds a server on a fresh machine, using the data on its disk. */
  boot(id: number): S {
    const { part, monitor } = this
    const host = this.host(id)
    host.incarnation += 1
    const { random, costs } = host
    const machine = new Machine({
      clock: this.clock,
      afterEvent: () => {
        this.checkServer(id)
        if (node.promised > 0) this.scheduler?.settleSoon()
      },
      onPowerFailure: () => this.crash(id),
      server: id,
      explain: (error) => {
        if (error instanceof SetupError) monitor.setupError ??= error
        monitor.setupError ??= asUnlistedRpc(part, server, error)
        return monitor.setupError ?? error
      },
    })
    const { timing: timingOption, lease, build = part.build } = this.options
    const timing =
      typeof timingOption === 'function'
        ? timingOption(id, host.incarnation - 1)
        : timingOption
    const recorder = this.logger.isLevelEnabled('info')
      ? new ChangeRecorder(this.logger.child({ server: id }))
      : null
    const logger = monitor.nodeLogs.child({ server: id }, recorder)
    const dependencies: ServerDependencies = {
      id,
      peers: this.ids
        .filter((to) => to !== id)
        .map((to) => this.createPeer(id, to) as never),
      members: this.founders.includes(id) ? this.founders : [],
      peerTo: (to) => this.createPeer(id, to) as never,
      clock: machine.clock,
      random,
      logger: recorder ? serverLogger(logger, () => recorder.view) : logger,
      ...(timing && { timing }),
      ...(lease && { lease }),
      storage: host.createStorage(machine, this.crashes) as never,
      apply: (entry) => this.onApplied(id, machine, entry),
      denied: (index, term) => monitor.onDenied(id, this.serverNode(id), index, term),
    }
    let server: S
    try {
      server = build(dependencies)
    } catch (error) {
      throw asException(error, { server: id, handling: 'start' })
    }
    const node: ServerNode<S> = {
      machine,
      costs,
      server,
      view: part.view(server),
      recorder,
      take: (method, args, onReply) =>
        handleRequest(part, server, method, args, onReply),
      trace: (event, message, fields) => server.trace(event, message, fields),
      promised: 0,
    }
    this.servers[id] = node
    recorder?.watch(node.view)
    return server
  }

  /** Provisions a new server with an empty disk; call `boot` next. @returns its ID. */
  found(): number {
    const id = this.ids.length
    this.ids.push(id)
    this.hosts.push(new Host(id, this.options, this.nextRandomStream()))
    return id
  }

  /** Starts a server that was booted. */
  run(id: number): void {
    this.machine(id).run(() => {
      this.machine(id).handling = 'start'
      this.server(id).start()
    })
  }

  /** Adds a client, which may use `await`. */
  join(): ClientEnvironment {
    const id = FIRST_CLIENT_ID + this.clients.length
    const random = this.nextRandomStream()
    const logger = this.monitor.nodeLogs.child({ client: id })
    const machine = new Machine({
      clock: this.clock,
      afterEvent: () => this.scheduler?.settleSoon(),
      onPowerFailure: () => {},
    })
    this.clients.push({
      machine,
      costs: new CostModel(),
      take: () => null,
      trace: (event, message, fields) => logger.info({ event, ...fields }, message),
      promised: 0,
    })
    this.scheduler?.settleSoon()
    return {
      id,
      clock: machine.clock,
      random,
      logger,
      servers: this.ids,
      history: this.history.clients,
      now: () => this.clock.now(),
      lifeOf: (id) => this.host(id).incarnation,
      send: (to, method, args, onReply) =>
        this.router.call(id, to, method, args, onReply),
      carry: (direction, server, arrive) => {
        const request = {
          method: 'HTTP',
          kind: 'request',
          from: id,
          to: server,
        } as const
        const reply = { ...request, kind: 'reply', from: server, to: id } as const
        const rpc = { ...(direction === 'there' ? request : reply), id: '', args: {} }
        this.router.carry(rpc, arrive)
      },
      until: (promise) => this.until(promise),
    }
  }

  server(id: number): S {
    return this.serverNode(id).server
  }

  /** The view of a server's current incarnation. */
  view(id: number): ServerView {
    return this.serverNode(id).view
  }

  machine(id: number): Machine {
    return this.node(id).machine
  }

  /** The leader of the highest term; null if there is none. */
  leader(): number | null {
    const leaders = this.ids.filter((id) => this.view(id).role === 'Leader')
    const [latest = null] = leaders.sort((a, b) => this.view(b).term - this.view(a).term)
    return latest
  }

  /** A server's cost model. */
  costsOf(id: number): CostModel {
    return this.node(id).costs
  }

  /**
   * Submits a command to a server, as a separate event.
   *
   * @returns the entry's index, or null if the server doesn't accept it right now.
   */
  submit(id: number, command: string): number | null {
    let index: number | null = null
    this.disturbedAt = this.clock.now()
    this.machine(id).run(() => {
      this.machine(id).handling = 'command'
      index = this.part.submit?.(this.server(id), command) ?? null
    })
    return index
  }

  /**
   * Advances time by `ms`, which is instantaneous in virtual time. Async code runs
   * between events.
   *
   * @throws InvariantViolation
   */
  async sleep(ms: number): Promise<void> {
    if (!(ms >= 0 && ms < Number.POSITIVE_INFINITY)) {
      throw new RangeError(
        `cannot sleep for ${ms} ms: the duration must be finite and 0 or more`,
      )
    }
    if (this.scheduler) await this.scheduler.sleep(ms)
    else await new Promise((resolve) => setTimeout(resolve, ms))
    this.monitor.throwIfFailed()
  }

  /**
   * Advances time until a promise settles, typically one or more client operations.
   *
   * @throws if it is still pending after `limitMs` of virtual time.
   */
  async until<T>(promise: Promise<T>, limitMs = DEFAULT_WAIT_LIMIT_MS): Promise<T> {
    if (!this.scheduler) return promise
    let timer: unknown
    const timeout = new Promise<never>((_, reject) => {
      const error = `a promise was still pending after ${limitMs} ms`
      timer = this.clock.setTimeout(() => {
        reject(this.stalled(error, 'the promise never settled', limitMs))
        this.scheduler?.settleSoon()
      }, limitMs)
    })
    const cancelTimer = () => this.clock.clearTimeout(timer)
    return this.scheduler.waitFor(Promise.race([promise, timeout]).finally(cancelTimer))
  }

  /** Like `sleep`, but advances to an absolute simulated time. */
  async passTo(time: number): Promise<void> {
    await this.scheduler?.passTo(time)
  }

  /** Runs the next simulated event if it is due by `end`; returns false if none is. */
  async step(end: number): Promise<boolean> {
    return (await this.scheduler?.step(end)) ?? false
  }

  /** Call this after starting async code, so that it runs before time advances. */
  settleSoon(): void {
    this.scheduler?.settleSoon()
  }

  /** Stops time, so that the state can be inspected. */
  freeze(): void {
    this.scheduler?.freeze()
  }

  /** Ends the run. Clients that are still waiting never finish. */
  end(): void {
    this.monitor.end()
    this.scheduler?.end()
  }

  /** A synchronous `sleep`, for simulations without async code. */
  advance(ms: number): void {
    this.virtualClock?.advance(ms)
  }

  crash(id: number): void {
    this.machine(id).crashed = true
    this.server(id).stop()
    this.network.forget(id)
    this.lost.add(id)
    this.fault({ kind: 'crash', peer: id }, `${this.nameOf(id)} crashes`)
    this.host(id).disk?.crash(this.random)
    this.crashes.struck(id)
  }

  /** Boots a new incarnation of a crashed server. Call `run` to start it. */
  reboot(id: number): void {
    if (!this.machine(id).crashed) {
      throw new Error(`server ${id} is running; only a crashed server can restart`)
    }
    this.fault({ kind: 'restart', peer: id }, `${this.nameOf(id)} restarts`)
    this.lost.delete(id)
    this.monitor.onRestart(id)
    this.history.noteRestart(id)
    this.boot(id)
  }

  /**
   * Call this when all servers have crashed. Those that restart belong to a new cluster,
   * which owes nothing to the old one's log and gets its members from their disks.
   */
  replaceCluster(): void {
    this.audit()
    this.fault({ kind: 'restore', over: true }, 'a restore starts a new cluster')
    this.founders = []
    this.monitor.resetInvariants()
  }

  /**
   * Removes the last synced entry from a crashed server's disk.
   *
   * @returns false if it cannot, because the log is empty or has been compacted.
   */
  loseLastEntry(id: number): boolean {
    if (!this.host(id).loseLastEntry()) return false
    this.fault(
      { kind: 'forget', peer: id, over: true },
      `server ${id} loses its last entry`,
    )
    return true
  }

  /** Sets the faults of the simulated network. */
  setFaults(faults: NetworkFaults): void {
    this.network.faults = faults
    if (faults === RELIABLE) this.fault({ kind: 'reliable' }, 'the network is reliable')
    else this.fault({ kind: 'unreliable' }, 'the network is unreliable')
  }

  /** A server's or client's name in test log messages. */
  nameOf(id: number): string {
    return `${id < FIRST_CLIENT_ID ? (this.options.noun ?? 'server') : 'client'} ${id}`
  }

  /** Writes a line to the test log on the simulator's behalf. */
  note(event: string, message: string, fields: object = {}): void {
    this.monitor.note(event, message, fields)
  }

  fault(fault: FaultLine, message: string): void {
    this.disturbedAt = this.clock.now()
    // No server sends itself messages, so that link's faults change nothing.
    if (fault.from !== undefined && fault.from === fault.to) return
    this.note('fault', message, { fault })
  }

  /**
   * The error for a wait in vain. Its timeline says what kept repeating instead.
   *
   * @param missing what never happened.
   * @param waitedMs by default, the time since the last fault or command.
   */
  stalled(message: string, missing: string, waitedMs?: number): Error {
    const since = waitedMs === undefined ? this.disturbedAt : this.clock.now() - waitedMs
    return withEvidence(new Error(message), { kind: 'stall', since, missing })
  }

  /**
   * Logs the error that ended the run as a violation, unless one is logged already.
   *
   * @throws SetupError if that is why the run ended.
   */
  noteViolation(error: unknown): InvariantViolation {
    return this.monitor.noteViolation(error)
  }

  /** Rechecks every server against its entire log. @throws InvariantViolation */
  audit(): void {
    for (const id of this.ids) {
      this.monitor.runCheck(() => this.monitor.checker.audit(id, this.view(id)))
    }
    this.monitor.throwIfFailed()
  }

  /** @throws if this run uses real sockets, where slowness cannot be simulated. */
  mustBeSimulated(): void {
    if (this.virtualClock) return
    throw new Error(
      'only simulated links, machines and disks can be slow: ' +
        'omit --network grpc, or pass { network: "simulated" } to the scenario',
    )
  }

  /** Applies the network faults to a message that travels over real sockets. */
  carry(rpc: Rpc, arrive: (args: Rpc['args']) => void): void {
    // With real sockets, nothing else checks the sender after its event.
    this.checkServer(rpc.from)
    this.monitor.runCheck(() => this.options.checkMessage?.(rpc))
    this.router.carry(rpc, arrive)
  }

  private node(id: number): NetworkNode {
    return this.servers[id] ?? this.clients[id - FIRST_CLIENT_ID] ?? this.rejectId(id)
  }

  private serverNode(id: number): ServerNode<S> {
    return this.servers[id] ?? this.rejectId(id)
  }

  private rejectId(id: unknown): never {
    const idText = typeof id === 'number' ? id : JSON.stringify(id)
    throw new RangeError(
      `there is no server ${idText} in this cluster; the IDs are ${this.ids.join(', ')}`,
    )
  }

  private host(id: number): Host {
    return this.hosts[id] as Host
  }

  /** @throws RangeError if one of these servers does not exist. */
  mustHave(...ids: readonly number[]): void {
    for (const id of ids) {
      // An array would accept '1', which then matches no message's address.
      if (typeof id !== 'number') this.rejectId(id)
      this.node(id)
    }
  }

  private checkServer(id: number): void {
    const node = this.serverNode(id)
    this.monitor.afterEvent(id, node)
    this.options.onEvent?.(id)
    this.crashes.afterEvent(id, node.view)
  }

  private onApplied(id: number, machine: Machine, entry: AppliedEntry): void {
    if (machine.crashed) return
    const node = this.serverNode(id)
    machine.work(node.costs.ofHandling(0, 1))
    this.monitor.onApplied(id, node, entry)
    this.history.noteApplied(id, entry)
  }

  /** Creates an RPC stub for another server. */
  private createPeer(from: number, to: number): object {
    return new (getPeerClass(this.part.rpcs))(this.router, from, to)
  }
}
