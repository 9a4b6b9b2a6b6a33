/**
 * The back end of the cluster page. It records a running cluster's events, executes the
 * user's requests, and reports changes.
 */
import { randomBytes } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { UsageError } from '../../base/cli/exit.ts'
import { FIRST_CLIENT_ID } from '../../base/testlog/rpc.ts'
import { ClientHistory } from '../../sim/simulator/history.ts'
import { randomStreams } from '../../sim/simulator/random.ts'
import { LogWindow } from '../../visualizer/write/log-window.ts'
import { type RoundResult, runRound } from '../chaos/round.ts'
import { Cluster } from '../processes/cluster.ts'
import type { PortOptions } from '../processes/port-options.ts'
import type { ServerProgram } from '../processes/program.ts'
import {
  type KvOperation,
  loadClients,
  type OperationReport,
  type PartClients,
  RecordedClient,
} from '../processes/recorded-client.ts'
import { fetchText } from '../processes/requests.ts'
import { RotatingLog } from '../processes/rotating-log.ts'
import type { ServerStatus } from '../processes/server-state.ts'
import { latestMembership, type MembershipView, membershipState } from './membership.ts'
import { Meter } from './meter.ts'
import { OutsideWrites } from './outside-writes.ts'
import type {
  ClusterView,
  ConsoleResponse,
  RoundView,
  SavedRun,
  ServerView,
} from './page-data.ts'
import { saveOutput, saveRound, saveRun } from './saved-files.ts'

/** An event for the terminal, printed as text or as JSON. */
export type ClusterNotice = { readonly event: string } & Readonly<
  Record<string, unknown>
>

export interface MonitorOptions {
  readonly program: ServerProgram
  readonly servers: number
  /** Holds the servers' data and output. */
  readonly folder: string
  /** Holds saved runs, failed chaos rounds and the output of servers that died. */
  readonly saveDir: string
  readonly seed: number
  readonly ports?: PortOptions
  readonly electionTimeout?: string | undefined
  readonly onNotice: (notice: ClusterNotice) => void
}

export const MAX_SERVERS = 9
/** The timeline keeps at least this many of the latest events. */
const WINDOW_EVENTS = 4_000
export const TOO_MANY_SERVERS = `at most ${MAX_SERVERS} servers are supported`
const STATUS_POLL_MS = 250
const METRICS_POLL_MS = 1_000
const CONSOLE_TIMEOUT_MS = 5_000
const ROUND_MS = 20_000
/** Clients pause between operations so that a person can follow along. */
const THINK_TIME_MS = 150
const CHAOS_CLIENTS = 3
const MAX_ROUNDS = 20

export class ClusterMonitor {
  readonly cluster: Cluster
  readonly window: LogWindow
  readonly outside: OutsideWrites
  private readonly options: MonitorOptions
  private readonly clients: PartClients
  private readonly log: RotatingLog
  private readonly meter = new Meter()
  /** The servers that responded to the latest poll. */
  private readonly responds = new Set<number>()
  /** A server's log outlives its process, so its last report still counts. */
  private readonly lastReports = new Map<number, ServerStatus>()
  private membership: MembershipView | null = null
  private readonly timers: NodeJS.Timeout[]
  private readonly history = new ClientHistory()
  private readonly consoleClient: RecordedClient
  private readonly nextStream: ReturnType<typeof randomStreams>
  private readonly rounds: RoundView[] = []
  private chaosAbort: AbortController | null = null
  /** Sets this run's keys and failures apart from the user's and from earlier runs'. */
  private readonly chaosPrefix = `chaos-${randomBytes(4).toString('hex')}-`
  private roundsStarted = 0
  /** Whether any chaos round has failed. */
  foundViolation = false

  static async start(options: MonitorOptions): Promise<ClusterMonitor> {
    const { program, servers, folder, ports = {}, electionTimeout, onNotice } = options
    const clients = await loadClients(program)
    mkdirSync(folder, { recursive: true })
    const window = new LogWindow(program.part, 0, WINDOW_EVENTS)
    const log = new RotatingLog(folder)
    const outside = new OutsideWrites()
    const cluster = await Cluster.start({
      program,
      servers,
      folder,
      useDefaultPorts: true,
      ports,
      ...(electionTimeout && { serveArgs: ['--election-timeout', electionTimeout] }),
      persistAddresses: clients.hasMembers,
      onLine: ({ event, bytes }) => {
        window.add(event, bytes)
        log.add(bytes)
        const { server, role, term } = event
        if (event.event === 'role') onNotice({ event: 'role', server, role, term })
        if (event.event === 'fault') onNotice({ event: 'fault', text: event.msg })
        if (event.event === 'apply') outside.noteApplied(event)
      },
      onUnexpectedExit: (server, exit, outputFile) =>
        onNotice({
          event: 'death',
          server,
          ...exit,
          log: saveOutput(options.saveDir, outputFile),
        }),
      onBug: (bug) => onNotice({ event: 'exception', ...bug }),
    })
    return new ClusterMonitor(options, { cluster, window, outside, log, clients })
  }

  private constructor(
    options: MonitorOptions,
    deps: Pick<ClusterMonitor, 'cluster' | 'window' | 'outside'> & {
      readonly log: RotatingLog
      readonly clients: PartClients
    },
  ) {
    this.options = options
    this.cluster = deps.cluster
    this.window = deps.window
    this.outside = deps.outside
    this.log = deps.log
    this.clients = deps.clients
    this.nextStream = randomStreams(options.seed)
    this.consoleClient = new RecordedClient({
      cluster: deps.cluster,
      clients: deps.clients,
      id: FIRST_CLIENT_ID,
      history: this.history,
      timeoutMs: CONSOLE_TIMEOUT_MS,
      random: Math.random,
    })
    this.timers = [
      setInterval(() => void this.pollStatuses(), STATUS_POLL_MS),
      setInterval(() => void this.scrapeMetrics(), METRICS_POLL_MS),
    ]
  }

  get hasMembers(): boolean {
    return this.clients.hasMembers
  }

  get pageData(): ClusterView {
    const { cluster, meter, window, rounds } = this
    return {
      quorum: cluster.quorum(...this.reports()),
      part: cluster.part,
      isLearnerCode: this.options.program.isLearnerCode,
      exceptions: [...cluster.bugs.values()],
      hasMembers: this.hasMembers,
      servers: cluster.allIds.map((id) => this.serverView(id)),
      seconds: meter.samples,
      events: window.total,
      isChaos: this.chaosAbort !== null,
      rounds,
    }
  }

  /** Executes a console operation. @param startsAt the server to try first. */
  async execute(
    operation: KvOperation,
    startsAt: number | null,
  ): Promise<ConsoleResponse> {
    const { cluster } = this
    const floor = Math.max(0, ...(await cluster.statuses()).map((s) => s.lastApplied))
    const bounds = { floor, ceiling: Number.POSITIVE_INFINITY }
    this.outside.bounds.set(this.history.rows.length, bounds)
    const position = cluster.ids.indexOf(startsAt ?? -1)
    const sendOptions = position === -1 ? {} : { startsAt: position }
    const report = await this.consoleClient.execute(operation, sendOptions)
    // "Key not found" has no version, but a leader's log has all that it can reflect.
    const statuses = report.result?.kind === 'absent' ? await cluster.statuses() : []
    if (cluster.quorum(statuses).leader)
      bounds.ceiling = Math.max(...statuses.map(({ log }) => log.last))
    const { outcome, ms } = report
    // After many attempts, the client's reason is only what the last server said.
    const hasGivenUp = outcome !== 'done' && ms > CONSOLE_TIMEOUT_MS / 2
    const isLeaderless = hasGivenUp && (await cluster.admin.leader()) === null
    const text = isLeaderless ? 'no leader has a quorum' : describeResult(report)
    const response = { outcome, ms, text }
    const { op, key } = operation
    this.options.onNotice({ event: 'told', op, key, ...response })
    return response
  }

  /** Starts a new server that will join. @returns an error message, or null. */
  async add(): Promise<string | null> {
    const { cluster } = this
    if (cluster.ids.length >= MAX_SERVERS) return TOO_MANY_SERVERS
    const server = await cluster.add()
    const [address, pid] = [cluster.address(server), cluster.pid(server)]
    this.options.onNotice({ event: 'added', server, address, pid })
    return null
  }

  /** Turns random fault injection on or off. */
  setChaos(isOn: boolean): void {
    if (isOn === (this.chaosAbort !== null)) return
    if (!isOn) {
      this.chaosAbort?.abort()
      return
    }
    const controller = new AbortController()
    this.chaosAbort = controller
    this.options.onNotice({ event: 'chaos', isOn })
    void this.runChaos(controller.signal).finally(() => {
      this.chaosAbort = null
      this.options.onNotice({ event: 'chaos', isOn: false })
    })
  }

  /** @throws UsageError if there is nothing to save. */
  async save(): Promise<SavedRun> {
    if (this.window.total === 0) throw new UsageError('there are no events yet')
    const { cluster, log, history, options } = this
    cluster.flushLog()
    const rows = this.outside.addTo(history.rows, this.consoleClient.sessions)
    const saved = await saveRun(options.saveDir, { cluster, log, rows })
    options.onNotice({ event: 'saved', folder: saved.path })
    return saved
  }

  async close(): Promise<void> {
    this.chaosAbort?.abort()
    for (const timer of this.timers) clearInterval(timer)
    await this.consoleClient.close()
    await this.cluster.close()
    this.log.end()
  }

  private serverView(id: number): ServerView {
    const { cluster } = this
    const outgoing = cluster.links.filter(({ from }) => from === id)
    const standing = this.membership && membershipState(this.membership, id)
    const idOf = (link: { to: number }) => link.to
    return {
      id,
      address: cluster.address(id),
      pid: cluster.pid(id),
      processState: cluster.processState(id),
      ending: cluster.lastExit(id),
      isBlocked: cluster.faults.isBlocked(id),
      standing: cluster.addressBook.removed.has(id) ? 'removed' : standing,
      cutTo: outgoing.filter((link) => cluster.network.isCut(link)).map(idOf),
      slowTo: outgoing.filter((link) => cluster.network.delayMs(link) > 0).map(idOf),
      status: this.currentStatus(id),
    }
  }

  /** A poll takes a while to notice a kill or a pause. */
  private currentStatus(id: number): ServerStatus | null {
    const isResponding =
      this.cluster.processState(id) === 'running' && this.responds.has(id)
    return isResponding ? (this.lastReports.get(id) ?? null) : null
  }

  private reports(): [running: ServerStatus[], silent: ServerStatus[]] {
    const all = [...this.lastReports.values()]
    const running = all.filter(({ id }) => this.currentStatus(id))
    // A leader that has stopped responding is catching nobody up.
    const silent = all
      .filter((status) => !running.includes(status))
      .map((status) => ({ ...status, learner: null }))
    return [running, silent]
  }

  private async pollStatuses(): Promise<void> {
    const poll = async (id: number) => {
      const status = await this.cluster.status(id)
      if (status) {
        this.responds.add(id)
        this.lastReports.set(id, status)
      } else this.responds.delete(id)
    }
    await Promise.all(this.cluster.allIds.map(poll))
    const membership = latestMembership(this.reports().flat())
    if (!membership || isDeepStrictEqual(membership, this.membership)) return
    this.membership = membership
    this.options.onNotice({ event: 'members', ...membership })
  }

  private async scrapeMetrics(): Promise<void> {
    const metricsByServer = new Map<number, string>()
    const { cluster } = this
    const scrape = async (id: number) => {
      if (cluster.processState(id) !== 'running') return
      const text = await fetchText(cluster.address(id), 'GET', '/metrics')
      if (text !== null) metricsByServer.set(id, text)
    }
    await Promise.all(cluster.ids.map(scrape))
    this.meter.add(metricsByServer)
  }

  private async runChaos(signal: AbortSignal): Promise<void> {
    const { cluster, clients, nextStream } = this
    while (!signal.aborted) {
      this.roundsStarted += 1
      const round = await runRound({
        cluster,
        clients,
        nextStream,
        signal,
        number: this.roundsStarted,
        keyPrefix: this.chaosPrefix,
        clientCount: CHAOS_CLIENTS,
        ms: ROUND_MS,
        thinkTimeMs: THINK_TIME_MS,
      })
      await this.recordRound(round)
      if (this.foundViolation) return
    }
  }

  private async recordRound(round: RoundResult): Promise<void> {
    const { number, found, counts, faults, problem } = round
    const verdict = problem ?? found.verdict
    this.rounds.push({ number, verdict, counts, faults: faults.length })
    if (this.rounds.length > MAX_ROUNDS) this.rounds.shift()
    const notice = { event: 'verdict', round: number, verdict, ...counts }
    this.options.onNotice({ ...notice, faults: faults.length })
    if (problem === null && found.verdict !== 'not linearizable') return
    this.foundViolation = true
    const name = `${this.chaosPrefix}round-${number}`
    const picture = await saveRound(this.options.saveDir, name, round)
    this.options.onNotice({ event: 'picture', round: number, picture })
  }
}

function describeResult({ result, reason }: OperationReport): string {
  if (result === null) return reason ?? ''
  const { kind, ...rest } = result
  if (kind === 'absent') return 'key not found'
  const { value, version, previous } = rest as Record<string, unknown>
  if (kind === 'found') return `${JSON.stringify(value)}, version ${version}`
  if (kind !== 'changed') return kind
  return `version ${version}, previous value: ${previous === null ? 'none' : JSON.stringify(previous)}`
}
