/**
 * Runs a part's servers as processes and merges their test logs into one. Call `close()`
 * when you're done; if this process dies instead, the servers die with it.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { basePartName } from '../../base/parts/find.ts'
import type { Fault, TestLogLine } from '../../base/testlog/event.ts'
import { AddressBook, type AddressOptions } from './address-book.ts'
import { ClusterAdmin } from './admin.ts'
import type { ClusterHandle } from './cluster-handle.ts'
import { FaultInjector } from './fault-injector.ts'
import { followServerLog } from './follow-log.ts'
import { type ExitStatus, Incarnation } from './incarnation.ts'
import type { Bug } from './learner-code.js'
import { LogMerger, type MergedLine } from './log-merger.ts'
import { httpAddress } from './members.ts'
import type { Namespaces } from './namespaces.ts'
import { type DirectedLink, RelayNetwork } from './network.ts'
import { checkPlatformFor, type ServerProgram, serverCommandLine } from './program.ts'
import { type ClusterQuorum, findQuorum } from './quorum.ts'
import { fetchStatus } from './requests.ts'
import type { ProcessState, ServerStatus } from './server-state.ts'

export interface ClusterOptions extends AddressOptions {
  readonly program: ServerProgram
  /** Extra arguments for every server. */
  readonly serveArgs?: readonly string[]
  /** Called with each line of the merged test log, including fault events. */
  readonly onLine: (line: MergedLine) => void
  /** Called when a server exits on its own. */
  readonly onUnexpectedExit: (
    id: number,
    exitStatus: ExitStatus,
    outputFile: string,
  ) => void
  readonly onBug?: (bug: ThrownBug) => void
}

type LineFields = Omit<TestLogLine, 'time' | 'test'>

interface ThrownBug extends Bug {
  /** Null if a client threw it. */
  readonly server: number | null
  /** The other fields, as a sentence. */
  readonly text: string
}

/** How often to emit buffered log lines. */
const FLUSH_MS = 50
/** A server exits with this code when it can't write to its disk. */
const EXIT_WRITE_FAILED = 1

export class Cluster implements ClusterHandle {
  readonly network: RelayNetwork
  readonly admin = new ClusterAdmin(this)
  readonly faults = new FaultInjector(this)
  /** The text of the clients' latest bug, and of each server's since it last started. */
  readonly bugs = new Map<number | null, string>()
  /** Holds a function to call if the work in progress logs a fault. */
  readonly onFault = new AsyncLocalStorage<() => void>()
  readonly addressBook: AddressBook
  private readonly options: ClusterOptions
  private readonly incarnations = new Map<number, Incarnation>()
  private readonly processStates = new Map<number, ProcessState>()
  private readonly lastExits = new Map<number, string>()
  private readonly merger: LogMerger
  private readonly flushTimer: NodeJS.Timeout
  private readonly closeController = new AbortController()
  private bugController = new AbortController()

  static async start(options: ClusterOptions): Promise<Cluster> {
    await checkPlatformFor(options.program, options.folder)
    const cluster = new Cluster(options, await AddressBook.open(options))
    await cluster.launchAll()
    return cluster
  }

  private constructor(options: ClusterOptions, addressBook: AddressBook) {
    this.options = options
    this.addressBook = addressBook
    this.network = new RelayNetwork(options.namespaces)
    this.merger = new LogMerger(options.onLine)
    this.flushTimer = setInterval(() => this.merger.flush(now()), FLUSH_MS)
  }

  get folder(): string {
    return this.options.folder
  }

  get part(): string {
    return this.options.program.part
  }

  /** The IDs of all servers so far, including removed ones. */
  get allIds(): readonly number[] {
    return this.addressBook.ids
  }

  get ids(): readonly number[] {
    return this.allIds.filter((id) => this.processState(id) !== 'removed')
  }

  get addresses(): readonly string[] {
    return this.ids.map((id) => this.address(id))
  }

  /** Every ordered pair of servers. */
  get links(): readonly DirectedLink[] {
    return this.ids.flatMap((from) =>
      this.ids.filter((to) => to !== from).map((to) => ({ from, to })),
    )
  }

  address(id: number): string {
    return httpAddress(this.addressBook.member(id))
  }

  processState(id: number): ProcessState {
    return this.processStates.get(id) ?? 'down'
  }

  /** How the server last exited, or null if it never has. */
  lastExit(id: number): string | null {
    return this.lastExits.get(id) ?? null
  }

  /** Null if it is not running. */
  pid(id: number): number | null {
    return this.hasExited(id) ? null : (this.incarnations.get(id)?.pid ?? null)
  }

  /** Null unless the servers run in network namespaces. */
  get namespaces(): Namespaces | null {
    return this.options.namespaces ?? null
  }

  dataDir(id: number): string {
    return this.namespaces?.dataDir(id) ?? this.serverDir(id)
  }

  /** The file that receives a server's stdout and stderr. */
  outputFile(id: number): string {
    return join(this.options.folder, `server-${id}.log`)
  }

  /** Starts a server from its data directory, unless it is already running. */
  launch(id: number): void {
    if (this.processState(id) !== 'down') return
    this.bugs.delete(id)
    const isFirstLaunch = !this.incarnations.has(id)
    const { program, serveArgs = [] } = this.options
    const argv = serverCommandLine(program, [
      ...['serve', '--id', `${id}`],
      ...this.addressBook.clusterFlags(id, this.ids),
      ...serveArgs,
      ...['--data', this.dataDir(id)],
      // Namespace addresses aren't loopback, but they never leave this machine.
      ...(this.namespaces ? ['--insecure'] : []),
    ])
    this.namespaces?.setClock(id, 0)
    const command = this.namespaces?.wrapCommand(id, argv) ?? argv
    const incarnation = new Incarnation(
      command,
      this.outputFile(id),
      this.network.proxyEnvironment(id),
      (bug) => this.reportBug(id, bug),
    )
    this.incarnations.set(id, incarnation)
    this.processStates.set(id, 'running')
    void incarnation.exited.then((exitStatus) =>
      this.onExit(id, incarnation, exitStatus),
    )
    if (isFirstLaunch) void this.streamLog(id)
    else this.logFault(`restart server ${id}`, { kind: 'restart', peer: id })
  }

  /** kill -9. Resolves when the process is gone. */
  async kill(id: number): Promise<void> {
    const incarnation = this.incarnations.get(id)
    if (!incarnation || this.hasExited(id)) return
    this.logFault(`kill -9 server ${id}`, { kind: 'crash', peer: id })
    incarnation.kill()
    await incarnation.exited
  }

  pause(id: number): void {
    if (this.processState(id) !== 'running') return
    this.processStates.set(id, 'paused')
    this.incarnations.get(id)?.pause()
    this.logFault(`pause server ${id} (SIGSTOP)`, { kind: 'pause', peer: id })
  }

  resume(id: number): void {
    if (this.processState(id) !== 'paused') return
    this.processStates.set(id, 'running')
    this.incarnations.get(id)?.resume()
    this.logFault(`resume server ${id} (SIGCONT)`, { kind: 'resume', peer: id })
  }

  /** Starts a new server, which asks to join the cluster. @returns its ID. */
  async add(): Promise<number> {
    const id = this.addressBook.nextId()
    this.namespaces?.add(id)
    await this.addressBook.allocate(id)
    await this.prepareServer(id)
    this.logFault(`start new server ${id}`, { kind: 'add-server', peer: id, over: true })
    this.launch(id)
    return id
  }

  /** Null if the server doesn't respond. */
  async status(id: number): Promise<ServerStatus | null> {
    if (this.processState(id) !== 'running') return null
    const status = await fetchStatus(this.address(id))
    if (!status) return null
    const { members, removed = [], commitIndex, log } = status
    if (status.blocked) this.faults.confirmBlock(id)
    // Until it commits, a removal can be undone.
    if (commitIndex === log.last) this.markRemoved(removed)
    this.addressBook.reserveIds([...members.map((member) => member.id), ...removed])
    return status
  }

  /** The reports of the servers that respond. */
  async statuses(): Promise<ServerStatus[]> {
    const statuses = await Promise.all(this.ids.map((id) => this.status(id)))
    return statuses.filter((status) => status !== null)
  }

  /** Who can commit over the links as they are now. */
  quorum(
    running: readonly ServerStatus[],
    silent: readonly ServerStatus[] = [],
  ): ClusterQuorum {
    const isCut = (from: number, to: number) => this.network.isCut({ from, to })
    return findQuorum({ ids: this.allIds, running, silent, isCut })
  }

  /** Adds a line to the test log. */
  log(fields: LineFields): void {
    this.merger.add('cluster', this.formatLine(fields), now())
  }

  formatLine(fields: LineFields): Buffer {
    // The servers use this name too. With another, the log would hold two runs.
    const line = { time: now(), test: basePartName(this.part), ...fields }
    return Buffer.from(JSON.stringify(line))
  }

  /** Emits the lines that are waiting for earlier ones. */
  flushLog(): void {
    this.merger.flush(Number.POSITIVE_INFINITY)
  }

  logFault(msg: string, fault: Fault): void {
    this.log({ event: 'fault', msg, fault })
    if (fault.kind !== 'removed') this.onFault.getStore()?.()
  }

  /** Aborts the next time that a learner's code throws. Its reason is the bug's text. */
  get nextBug(): AbortSignal {
    return this.bugController.signal
  }

  reportBug(server: number | null, bug: Bug): void {
    const thrower = server === null ? 'a client' : `server ${server}`
    const text = `${thrower} threw at ${bug.file}:${bug.line}: ${bug.problem}`
    this.bugs.set(server, text)
    this.options.onBug?.({ server, ...bug, text })
    this.bugController.abort(text)
    this.bugController = new AbortController()
  }

  /** A removed server counts as gone once its process has exited. */
  markRemoved(ids: readonly number[]): void {
    this.addressBook.markRemoved(ids)
    for (const id of this.addressBook.removed) {
      if (!this.lastExits.has(id) || this.processState(id) !== 'down') continue
      this.processStates.set(id, 'removed')
      const text = `server ${id} was removed and has exited (${this.lastExit(id)})`
      this.logFault(text, { kind: 'removed', peer: id })
    }
  }

  /** Copies the servers' data out of their namespaces, into the cluster's directory. */
  copyDisks(): void {
    this.namespaces?.copyDisks((id) => this.serverDir(id))
  }

  /** Describes each server's threads, to help explain why one isn't responding. */
  describeProcesses(): string {
    const descriptions = this.ids.map((id) => {
      const { pid, threads } = this.incarnations.get(id) as Incarnation
      return [`server ${id}, process ${pid}`, ...threads].join('\n  ')
    })
    return `${descriptions.join('\n')}\n`
  }

  /** Kills all servers and releases everything. */
  async close(): Promise<void> {
    this.closeController.abort()
    clearInterval(this.flushTimer)
    const incarnations = [...this.incarnations.values()]
    for (const incarnation of incarnations) incarnation.kill()
    await Promise.all(incarnations.map(({ exited }) => exited))
    this.network.close()
    this.flushLog()
  }

  private async launchAll(): Promise<void> {
    const { part, ids } = this
    const message = `${ids.length} servers of ${part}, one process each`
    // A count would stand for the IDs from 0 up, some of which may have been removed.
    const count = this.addressBook.removed.size === 0 && { servers: ids.length }
    this.log({ event: 'test-start', msg: message, part, ...count })
    for (const id of ids) await this.prepareServer(id)
    for (const id of ids) this.launch(id)
  }

  private async prepareServer(id: number): Promise<void> {
    const { host, raftPort } = this.addressBook.member(id)
    await this.network.add(id, { host, port: raftPort })
    mkdirSync(this.dataDir(id), { recursive: true })
    this.addressBook.save()
  }

  private serverDir(id: number): string {
    return join(this.options.folder, `server-${id}`)
  }

  private streamLog(id: number): Promise<void> {
    const { signal } = this.closeController
    const mayRestart = () => this.processState(id) !== 'removed'
    const onLine = (bytes: Buffer) => this.merger.add(`server ${id}`, bytes, now())
    return followServerLog(this.address(id), onLine, { signal, mayRestart })
  }

  private async onExit(
    id: number,
    incarnation: Incarnation,
    exitStatus: ExitStatus,
  ): Promise<void> {
    const { code, signal } = exitStatus
    const exitReason = signal ?? `exit code ${code}`
    this.lastExits.set(id, exitReason)
    if (this.incarnations.get(id) === incarnation) this.processStates.set(id, 'down')
    if (this.closeController.signal.aborted) return
    const end = { kind: 'disconnect', over: true, label: 'isolation ends' } as const
    this.faults.endBlock(id, `server ${id}'s isolation ended with its process`, end)
    this.markRemoved([])
    if (incarnation.isKilled || this.addressBook.removed.has(id)) return
    if (code === EXIT_WRITE_FAILED && this.faults.wasDiskRecentlyFull(id)) {
      const text = `server ${id} exited because its disk is full`
      this.logFault(text, { kind: 'crash', peer: id })
      if (!this.faults.isDiskFull(id)) this.launch(id)
      return
    }
    // Another client may have removed this server, which exits once that commits.
    const statuses = await this.statuses()
    if (code === 0 && statuses.some(({ removed }) => removed?.includes(id)))
      this.markRemoved([id])
    if (this.addressBook.removed.has(id)) return
    const text = `server ${id} exited unexpectedly (${exitReason})`
    this.logFault(text, { kind: 'crash', peer: id })
    this.options.onUnexpectedExit(id, exitStatus, this.outputFile(id))
  }

  private hasExited(id: number): boolean {
    return this.processState(id) === 'down' || this.processState(id) === 'removed'
  }
}

/** Fractional ms since the epoch, to match the servers' timestamps. */
function now(): number {
  return performance.timeOrigin + performance.now()
}
