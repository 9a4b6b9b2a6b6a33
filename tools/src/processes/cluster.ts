/**
 * Runs a part's servers as processes and merges their test logs into one. Call `close()`
 * when you're done; if this process dies instead, the servers die with it.
 */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Fault, TestLogLine } from '../testlog/event.ts'
import { AddressBook, type AddressOptions } from './address-book.ts'
import { ClusterAdmin } from './admin.ts'
import type { ClusterHandle } from './cluster-handle.ts'
import { FaultInjector } from './fault-injector.ts'
import { follow } from './follow.ts'
import { type Ending, Life } from './life.ts'
import { addressOf } from './members.ts'
import { type Line, Merge } from './merge.ts'
import type { Namespaces } from './namespaces.ts'
import { type Link, Network } from './network.ts'
import { checkPlatformFor, commandLine, type Program } from './program.ts'
import type { Condition, Status } from './server.ts'
import { statusOf } from './status.ts'

export interface ClusterOptions extends AddressOptions {
  readonly program: Program
  /** Extra arguments for every server. */
  readonly serveArgs?: readonly string[]
  /** Called with each line of the merged test log, including fault events. */
  readonly onLine: (line: Line) => void
  /** Called when a server exits on its own. */
  readonly onDeath: (id: number, ending: Ending) => void
}

/** How often to emit buffered log lines. */
const FLUSH_MS = 50
/** A server exits with this code when it can't write to its disk. */
const EXIT_FAILED = 1

export class Cluster implements ClusterHandle {
  readonly network: Network
  readonly admin = new ClusterAdmin(this)
  readonly faults = new FaultInjector(this)
  private readonly addressBook: AddressBook
  private readonly removed = new Set<number>()
  private readonly options: ClusterOptions
  private readonly lives = new Map<number, Life>()
  private readonly conditions = new Map<number, Condition>()
  private readonly endings = new Map<number, string>()
  private readonly merge: Merge
  private readonly timer: NodeJS.Timeout
  private readonly over = new AbortController()

  static async start(options: ClusterOptions): Promise<Cluster> {
    await checkPlatformFor(options.program, options.folder)
    const cluster = new Cluster(options, await AddressBook.open(options))
    await cluster.begin()
    return cluster
  }

  private constructor(options: ClusterOptions, addressBook: AddressBook) {
    this.options = options
    this.addressBook = addressBook
    this.network = new Network(options.namespaces)
    this.merge = new Merge(options.onLine)
    this.timer = setInterval(() => this.merge.flush(now()), FLUSH_MS)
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
    return this.allIds.filter((id) => this.condition(id) !== 'is gone')
  }

  get addresses(): readonly string[] {
    return this.ids.map((id) => this.address(id))
  }

  /** Every ordered pair of servers. */
  get links(): readonly Link[] {
    return this.ids.flatMap((from) =>
      this.ids.filter((to) => to !== from).map((to) => ({ from, to })),
    )
  }

  address(id: number): string {
    return addressOf(this.addressBook.member(id))
  }

  condition(id: number): Condition {
    return this.conditions.get(id) ?? 'is down'
  }

  /** How the server last exited, or null if it never has. */
  endingOf(id: number): string | null {
    return this.endings.get(id) ?? null
  }

  /** Null if it is not running. */
  pid(id: number): number | null {
    return this.hasEnded(id) ? null : (this.lives.get(id)?.pid ?? null)
  }

  /** Null unless the servers run in network namespaces. */
  get namespaces(): Namespaces | null {
    return this.options.namespaces ?? null
  }

  dataOf(id: number): string {
    return this.namespaces?.dataOf(id) ?? this.folderOf(id)
  }

  /** The file that receives a server's stdout and stderr. */
  outputOf(id: number): string {
    return join(this.options.folder, `server-${id}.log`)
  }

  /** Starts a server from its data directory, unless it is already running. */
  launch(id: number): void {
    if (this.condition(id) !== 'is down') return
    const isFirst = !this.lives.has(id)
    // Namespace addresses aren't loopback, but they never leave this machine.
    const { serveArgs = [] } = this.options
    const where = [
      ...serveArgs,
      '--data',
      this.dataOf(id),
      ...(this.namespaces ? ['--insecure'] : []),
    ]
    const own = [
      'serve',
      '--id',
      `${id}`,
      ...this.addressBook.clusterFlags(id, this.ids),
    ]
    const words = commandLine(this.options.program, [...own, ...where])
    this.namespaces?.setClock(id, 0)
    const command = this.namespaces?.commandOn(id, words) ?? words
    const life = new Life(command, this.outputOf(id), this.network.environmentOf(id))
    this.lives.set(id, life)
    this.conditions.set(id, 'runs')
    void life.ended.then((ending) => this.onEnd(id, life, ending))
    if (isFirst) void this.streamLog(id)
    else this.logFault(`restart server ${id}`, { kind: 'restart', peer: id })
  }

  /** kill -9. Resolves when the process is gone. */
  async kill(id: number): Promise<void> {
    const life = this.lives.get(id)
    if (!life || this.hasEnded(id)) return
    this.faults.endBlock(id)
    this.logFault(`kill -9 server ${id}`, { kind: 'crash', peer: id })
    life.kill()
    await life.ended
  }

  standStill(id: number): void {
    if (this.condition(id) !== 'runs') return
    this.conditions.set(id, 'stands still')
    this.lives.get(id)?.standStill()
    this.logFault(`pause server ${id} (SIGSTOP)`, { kind: 'pause', peer: id })
  }

  resume(id: number): void {
    if (this.condition(id) !== 'stands still') return
    this.conditions.set(id, 'runs')
    this.lives.get(id)?.goOn()
    this.logFault(`resume server ${id} (SIGCONT)`, { kind: 'resume', peer: id })
  }

  /** Starts a new server, which asks to join the cluster. @returns its ID. */
  async add(): Promise<number> {
    const id = this.addressBook.nextId()
    this.namespaces?.add(id)
    await this.addressBook.allocate(id)
    await this.prepare(id)
    this.logFault(`add server ${id}`, { kind: 'add-server', peer: id, over: true })
    this.launch(id)
    return id
  }

  /** Null if the server doesn't respond. */
  async status(id: number): Promise<Status | null> {
    if (this.condition(id) !== 'runs') return null
    const status = await statusOf(this.address(id))
    const { members = [], removed = [] } = status ?? {}
    this.markRemoved(removed)
    this.addressBook.reserveIds([...members.map((member) => member.id), ...removed])
    return status
  }

  /** Adds a line to the test log. */
  tell(fields: Omit<TestLogLine, 'time' | 'test'>): void {
    const line = { time: now(), test: this.part, ...fields }
    this.merge.add('cluster', Buffer.from(JSON.stringify(line)), now())
  }

  logFault(msg: string, fault: Fault): void {
    this.tell({ event: 'fault', msg, fault })
  }

  /** A removed server counts as gone once its process has exited. */
  markRemoved(ids: readonly number[]): void {
    for (const id of ids) this.removed.add(id)
    for (const id of this.removed) {
      if (this.condition(id) === 'is down') this.conditions.set(id, 'is gone')
    }
  }

  /** Copies the servers' data out of their namespaces, into the cluster's directory. */
  keepDisks(): void {
    this.namespaces?.keepDisks((id) => this.folderOf(id))
  }

  /** Describes each server's threads, to help explain why one isn't responding. */
  describeProcesses(): string {
    const texts = this.ids.map((id) => {
      const { pid, threads } = this.lives.get(id) as Life
      return [`server ${id}, process ${pid}`, ...threads].join('\n  ')
    })
    return `${texts.join('\n')}\n`
  }

  /** Kills all servers and releases everything. */
  async close(): Promise<void> {
    this.over.abort()
    clearInterval(this.timer)
    const lives = [...this.lives.values()]
    for (const life of lives) life.kill()
    await Promise.all(lives.map(({ ended }) => ended))
    this.network.close()
    this.merge.flush(Number.POSITIVE_INFINITY)
  }

  private async begin(): Promise<void> {
    const { part, ids } = this
    const message = `${ids.length} servers of ${part}, one process each`
    this.tell({ event: 'test-start', msg: message, part, servers: ids.length })
    for (const id of ids) await this.prepare(id)
    for (const id of ids) this.launch(id)
  }

  private async prepare(id: number): Promise<void> {
    const { host, raftPort } = this.addressBook.member(id)
    await this.network.add(id, { host, port: raftPort })
    mkdirSync(this.dataOf(id), { recursive: true })
    this.addressBook.save()
  }

  private folderOf(id: number): string {
    return join(this.options.folder, `server-${id}`)
  }

  private streamLog(id: number): Promise<void> {
    const { signal } = this.over
    const hasNext = () => this.condition(id) !== 'is gone'
    const onLine = (bytes: Buffer) => this.merge.add(`server ${id}`, bytes, now())
    return follow(this.address(id), onLine, { signal, hasNext })
  }

  private async onEnd(id: number, life: Life, ending: Ending): Promise<void> {
    const { code, signal } = ending
    const how = signal ?? `exit code ${code}`
    this.endings.set(id, how)
    if (this.lives.get(id) === life) this.conditions.set(id, 'is down')
    this.markRemoved([])
    if (life.isKilled || this.over.signal.aborted) return
    this.faults.forgetBlock(id)
    if (code === EXIT_FAILED && this.faults.wasDiskRecentlyFull(id)) {
      const text = `server ${id} exited because its disk is full`
      this.logFault(text, { kind: 'crash', peer: id })
      if (!this.faults.isDiskFull(id)) this.launch(id)
      return
    }
    // Refresh the statuses, since another client may have removed this server.
    await this.admin.leader()
    if (this.removed.has(id)) {
      const text = `server ${id} was removed and has exited (${how})`
      this.logFault(text, { kind: 'crash', peer: id, label: 'exits' })
      return
    }
    const text = `server ${id} exited unexpectedly (${how})`
    this.logFault(text, { kind: 'crash', peer: id })
    this.options.onDeath(id, ending)
  }

  private hasEnded(id: number): boolean {
    return this.condition(id) === 'is down' || this.condition(id) === 'is gone'
  }
}

/** Fractional ms since the epoch, to match the servers' timestamps. */
function now(): number {
  return performance.timeOrigin + performance.now()
}
