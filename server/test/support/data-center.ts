/**
 * Machines that an operator runs `serve` on, with any command line and any directory.
 * A client never stops writing, faults strike at random, and a supervisor restarts
 * whatever exits. The timeline has a column for each machine, whatever its server's ID.
 */
import { defineScenarios, TestRun } from 'tools/harness'
import {
  type ClientEnvironment,
  type Fault,
  injectFault,
  type ServerDependencies,
  type ServerView,
  Simulation,
} from 'tools/simulator'
import { part } from '../../../part7/test/lab.ts'
import { StartError } from '../../src/errors.ts'
import type { HttpRequest } from '../../src/http/transport.ts'
import type { Member } from '../../src/members.ts'
import { Admin } from '../../src/part7/http/admin.ts'
import {
  type CommandLine,
  Directory,
  type HttpResponse,
  SimulatedProcess,
  simulatedNetwork,
} from './simulated-process.ts'

const TICK_MS = 20
/** The average time between two faults, and the longest that one lasts. */
const FAULT_INTERVAL_MS = 500
const MAX_FAULT_MS = 700
const RESTART_DELAY_MS = 300
/** Faults can delay a step for long, but not forever. */
const STEP_TIMEOUT_MS = 120_000

/** The simulator's invariants assume one cluster and one disk per ID, so it sees none. */
const NO_VIEW: ServerView = {
  ...{ term: 0, votedFor: null, role: 'Dead', commitIndex: 0, lastApplied: 0 },
  ...{ firstIndex: 1, lastIndex: 0, entryAt: () => undefined },
}

export function memberAt(machine: number, id = machine): Member {
  return { id, raft: `machine-${machine}:7000`, http: `machine-${machine}:8000` }
}

export class Host {
  readonly number: number
  directory = new Directory()
  /** What the supervisor keeps running. */
  command: CommandLine | null = null
  process: SimulatedProcess | null = null
  restartAt = 0
  /** The ID of the last server that the operator started here. */
  serverId: number | null = null
  /** The operational log and the exit messages since the operator started it. */
  output = ''

  constructor(number: number) {
    this.number = number
  }
}

type Logger = ServerDependencies['logger']
type OnReply = (reply: object) => void
type LogSummary = { readonly cluster: string; readonly members: readonly number[] }

export class DataCenter {
  readonly run: TestRun
  readonly hosts: readonly Host[]
  /** The keys of the acknowledged writes, by cluster ID. */
  readonly acknowledged = new Map<string, string[]>()
  /** Old copies. Their writes are lost, even if they were acknowledged. */
  readonly outdated = new Set<Directory>()
  hasFaults = true
  private readonly simulation: Simulation
  private readonly operator: ClientEnvironment
  private activeFaults: { readonly endsAt: number; readonly end: () => void }[] = []
  /** The directory that holds each member's data, by cluster and server ID. */
  private readonly owners = new Map<string, Directory>()
  private writes = 0

  constructor(size: number, { seed }: { readonly seed: number }) {
    const run = new TestRun({ size, seed, network: 'simulated', hasMachines: true })
    const methods = [...Object.keys(part.rpcs), 'HTTP']
    this.run = run
    this.hosts = Array.from({ length: size }, (_, number) => new Host(number))
    this.simulation = new Simulation({
      part: {
        rpcs: Object.fromEntries(methods.map((method) => [method, method])),
        transport: 'stream',
        build: (dependencies) => this.boot(dependencies),
        view: () => NO_VIEW,
      },
      size,
      seed,
      noun: 'machine',
      logger: (clock) => run.start(clock),
    })
    this.simulation.startAll()
    this.operator = this.simulation.join()
  }

  async shutdown(): Promise<void> {
    this.simulation.end()
  }

  get nowMs(): number {
    return this.simulation.clock.now()
  }

  pick<T>(...choices: readonly T[]): T {
    return choices[Math.floor(this.simulation.random() * choices.length)] as T
  }

  note(text: string): void {
    this.simulation.note('note', text)
  }

  start(host: Host, command: CommandLine): void {
    this.stop(host)
    host.command = command
    host.output = ''
    const { number: peer, serverId } = host
    const { id } = command.own
    host.serverId = id
    if (id !== serverId)
      this.simulation.fault(
        { kind: 'assign', peer, over: true, label: `gets ID ${id}` },
        `the operator starts server ${id} on machine ${peer}`,
      )
    this.restart(host, serverId === null)
  }

  stop(host: Host): void {
    host.command = null
    this.kill(host)
  }

  /** Lets time pass, with writes and random faults, until the condition holds. */
  async until(
    description: string,
    condition: () => unknown,
    pollMs = TICK_MS,
  ): Promise<void> {
    const deadline = this.nowMs + STEP_TIMEOUT_MS
    while (!condition()) {
      if (this.nowMs > deadline)
        throw new Error(`timed out waiting until ${description}`)
      this.tick()
      for (let ms = 0; ms < TICK_MS && !condition(); ms += pollMs)
        await this.simulation.sleep(pollMs)
    }
  }

  /** Waits for a random time within this range. */
  async wait(minMs: number, maxMs = minMs): Promise<void> {
    const endsAt = this.nowMs + minMs + (maxMs - minMs) * this.simulation.random()
    await this.until('time has passed', () => this.nowMs >= endsAt)
  }

  /** Runs a command of raft.sh. @returns its error message, or null if it succeeded. */
  async admin(
    hosts: readonly Host[],
    work: (admin: Admin) => Promise<unknown>,
    timeoutMs = STEP_TIMEOUT_MS,
  ): Promise<string | null> {
    const network = this.networkOf(this.operator, this.operator.send)
    const timeout = new AbortController()
    network.clock.setTimeout(() => timeout.abort(), timeoutMs)
    const servers = hosts.map(({ number }) => memberAt(number).http)
    const { signal } = timeout
    const admin = new Admin({
      ...network,
      servers,
      transport: network.connect(),
      signal,
    })
    let result: string | null | undefined
    work(admin).then(
      () => (result = null),
      (error) => (result = error.message),
    )
    this.simulation.settleSoon()
    await this.until('the command ends', () => result !== undefined)
    return result ?? null
  }

  inject(fault: Fault, ms: number): void {
    const end = injectFault(this.simulation, fault) ?? (() => {})
    this.activeFaults.push({ endsAt: this.nowMs + ms, end })
  }

  /** Stops injecting faults, and ends those in effect. */
  endFaults(): void {
    this.hasFaults = false
    for (const { end } of this.activeFaults.splice(0)) end()
  }

  private tick(): void {
    const { nowMs } = this
    for (const { end } of this.activeFaults.filter(({ endsAt }) => endsAt <= nowMs))
      end()
    this.activeFaults = this.activeFaults.filter(({ endsAt }) => endsAt > nowMs)
    for (const host of this.hosts) {
      if (host.command && !host.process && host.restartAt <= nowMs) this.restart(host)
      if (host.process) this.noteOwner(host.process)
      if (host.process?.node.consensus.role === 'Leader') this.write(host, host.process)
    }
    if (this.hasFaults && this.simulation.random() < TICK_MS / FAULT_INTERVAL_MS)
      this.injectRandomFault()
  }

  private injectRandomFault(): void {
    const running = this.hosts.filter(({ process }) => process)
    const leaders = running.filter(
      ({ process }) => process?.node.consensus.role === 'Leader',
    )
    const host: Host | undefined = this.pick(...running, ...leaders)
    if (!host) return
    const server = host.number
    const ms = MAX_FAULT_MS * this.simulation.random()
    const others = this.simulation.ids.filter((each) => each !== server)
    const kind = this.pick('crash', 'pause', 'partition', 'cut')
    if (kind === 'crash') this.kill(host, ms)
    else if (kind === 'pause') this.inject({ kind, server }, ms)
    else if (kind === 'cut')
      this.inject({ kind, from: this.pick(...others), to: server }, ms)
    else this.inject({ kind: 'partition', groups: [[server], others] }, ms)
  }

  private write({ number }: Host, process: SimulatedProcess): void {
    const key = `${this.writes++}`
    this.simulation.machine(number).run(() => {
      process.node.service.request({ op: 'put', key, value: '' }, ({ outcome }) => {
        const cluster = logSummaryOf(process).cluster
        if (!this.acknowledged.has(cluster)) this.acknowledged.set(cluster, [])
        if (outcome !== 'done' || this.outdated.has(process.directory)) return
        this.acknowledged.get(cluster)?.push(key)
      })
    })
  }

  private kill(host: Host, downMs = RESTART_DELAY_MS): void {
    const { process } = host
    host.restartAt = this.nowMs + downMs
    if (!process) return
    this.simulation.crash(host.number)
    process.directory.storage.crash(this.simulation.random)
    host.process = null
  }

  private restart({ number }: Host, isFirstStart = false): void {
    this.simulation.machine(number).crashed = true
    if (isFirstStart) this.simulation.boot(number)
    else this.simulation.reboot(number)
    this.simulation.run(number)
    this.simulation.settleSoon()
  }

  /** Runs the host's command, if it has one. @returns the simulator's view of the host. */
  private boot(dependencies: ServerDependencies) {
    const host = this.hosts[dependencies.id] as Host
    const process = host.command && this.spawn(host, host.command, dependencies)
    host.process = process
    const handlers = Object.keys(part.rpcs).map((method) => [
      method,
      ({ senderLog, ...args }: { senderLog: LogSummary }, onReply: OnReply) => {
        const ownCluster = host.directory.files.get('cluster')
        const isHandled = process?.receive(method, args, (reply) => {
          this.checkReply(senderLog, process, reply)
          onReply(reply)
        })
        if (isHandled && ownCluster && senderLog.cluster !== ownCluster)
          throw new Error(`machine ${host.number} took a request from another cluster`)
      },
    ])
    return {
      ...Object.fromEntries(handlers),
      HTTP: (request: HttpRequest, respond: OnReply) => {
        process?.serveHttp(request, respond)
        this.simulation.settleSoon()
      },
      start: () => process?.start(),
      stop: () => process?.stop(),
      trace: (event: string, message: string, fields?: object) =>
        process?.node.trace(event, message, fields),
    }
  }

  private spawn(host: Host, command: CommandLine, dependencies: ServerDependencies) {
    const log = (message: string) => {
      host.output += `${message}\n`
      dependencies.logger.info({ event: 'note' }, message)
    }
    const call: ClientEnvironment['send'] = (to, method, args, onReply) => {
      const peer: object = dependencies.peerTo(to)
      Reflect.get(peer, method).call(peer, args, onReply)
    }
    const send = (address: string, method: string, args: object, onReply: OnReply) => {
      const target = this.hostAt(address, 'raft')
      if (!target || !host.process) return
      call(
        target.number,
        method,
        { ...args, senderLog: logSummaryOf(host.process) },
        onReply as never,
      )
    }
    const exit = (error?: Error) => {
      if (error) log(`exits: ${error.message}`)
      dependencies.clock.setTimeout(() => this.kill(host), 0)
    }
    const network = this.networkOf(dependencies, call)
    try {
      const logger = withIdentity(dependencies.logger, host, command)
      const environment = {
        dependencies: { ...dependencies, logger },
        network,
        send,
        log,
        exit,
      }
      return new SimulatedProcess(command, host.directory, environment)
    } catch (error) {
      if (!(error instanceof StartError)) throw error
      log(`exits: ${error.message}`)
      host.restartAt = this.nowMs + RESTART_DELAY_MS
      return null
    }
  }

  private networkOf(
    environment: Pick<ClientEnvironment, 'clock' | 'random'>,
    call: ClientEnvironment['send'],
  ) {
    const send = (
      server: string,
      request: HttpRequest,
      respond: (response: HttpResponse) => void,
    ) => {
      const target = this.hostAt(server, 'http')
      if (target) call(target.number, 'HTTP', { ...request }, respond as never)
      else environment.clock.setTimeout(() => respond({ statusCode: 0 }), 1)
    }
    return simulatedNetwork(environment, send, () => this.simulation.settleSoon())
  }

  private hostAt(address: string, port: 'raft' | 'http'): Host | undefined {
    return this.hosts.find(({ process }) => process?.command.own[port] === address)
  }

  /** The invariant: a vote or an acknowledgment comes from the member's own directory. */
  private checkReply(
    sender: LogSummary,
    receiver: SimulatedProcess,
    reply: object,
  ): void {
    const { voteGranted, success } = reply as { voteGranted?: true; success?: true }
    if (!voteGranted && !success) return
    const { command, directory } = receiver
    const { id } = command.own
    const key = `${sender.cluster} ${id}`
    if ((this.owners.get(key) ?? directory) !== directory && sender.members.includes(id))
      throw new Error(`a server without the data of server ${id} counts as that member`)
  }

  private noteOwner(process: SimulatedProcess): void {
    const { configurations, commitIndex } = process.node.consensus
    const { index, configuration } = configurations.at(commitIndex)
    const { id } = process.command.own
    const key = `${configuration.cluster} ${id}`
    const isMember = index > 0 && configuration.members.some((each) => each.id === id)
    if (isMember && !this.owners.has(key)) this.owners.set(key, process.directory)
  }
}

/** Adds to each logged state which server the machine runs, and in which cluster. */
function withIdentity(logger: Logger, host: Host, { own }: CommandLine): Logger {
  const info = (fields: { readonly state?: object }, message: string) => {
    if (!fields.state) return logger.info(fields, message)
    const { directory, process } = host
    const clusterId =
      directory.files.get('cluster') ||
      (process && logSummaryOf(process).cluster) ||
      null
    const state = { ...fields.state, serverId: own.id, clusterId }
    logger.info({ ...fields, state }, message)
  }
  return Object.assign(Object.create(logger), { info })
}

/** What a server's log says, whatever it tells others. */
export function logSummaryOf({ node }: SimulatedProcess): LogSummary {
  const { index, configuration } = node.consensus.configurations.latest
  const members = configuration.members.map(({ id }) => id)
  return { cluster: (index > 0 && configuration.cluster) || '', members }
}

/** Like `scenario`, for an operator with this many machines. */
export const operatorScenario = defineScenarios<DataCenter, object>(
  async (size, options) => new DataCenter(size, options),
)
