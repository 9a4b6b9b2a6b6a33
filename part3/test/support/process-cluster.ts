/** Starts and controls servers that run as child processes (see process.ts). */
import { type ChildProcess, fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { START_SCRIPT } from 'tools/testing'
import type { AppliedEntry, Report } from '../../src/raft.ts'
import type { IpcRequest, IpcResponse, ProcessMethods, ReadyMessage } from './process.ts'

const SERVER_SCRIPT = fileURLToPath(new URL('process.ts', import.meta.url))

/** How often and for how long `eventually` polls. */
const POLL_INTERVAL_MS = 5
const POLL_TIMEOUT_MS = 30_000

/** The server processes didn't behave as expected. */
export class ServerProcessError extends Error {}

/** Polls until the result isn't null. @throws on timeout. */
export async function eventually<T>(
  failureMessage: string,
  poll: () => Promise<T | null>,
): Promise<T> {
  const deadline = Date.now() + POLL_TIMEOUT_MS
  while (Date.now() < deadline) {
    const found = await poll()
    if (found !== null) return found
    await sleep(POLL_INTERVAL_MS)
  }
  throw new ServerProcessError(`${failureMessage} (waited ${POLL_TIMEOUT_MS / 1000} s)`)
}

export interface ProcessOptions {
  /** Multiplies the election timeouts. */
  readonly timeoutScale?: number
  /** The maximum size of any file that it writes. */
  readonly fileLimitKiB?: number
  /** Flags for Node, such as --cpu-prof. */
  readonly nodeOptions?: readonly string[]
}

export interface ClusterOptions extends ProcessOptions {
  /** Overrides the address at which one server reaches another, as for a proxy. */
  readonly route?: (from: number, to: number, address: string) => Promise<string>
}

interface LaunchOptions extends ProcessOptions {
  readonly id: number
  readonly file: string
  readonly address: string
}

/** How a process exited: by a signal, or with an exit code. */
export interface ExitResult {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  /** What it printed to stderr. */
  readonly errors: string
}

/** One incarnation of a server. */
export class ServerProcess {
  readonly ended: Promise<ExitResult>
  private readonly child: ChildProcess
  private readonly boundAddress: Promise<string>
  private readonly pending = new Map<number, (answer: unknown) => void>()
  private nextRequestId = 0
  private hasEnded = false

  constructor(launchOptions: LaunchOptions) {
    this.child = launch(launchOptions)
    let stderr = ''
    this.child.stderr?.on('data', (text) => {
      stderr += text
    })
    this.boundAddress = new Promise((resolve) => {
      this.child.on('message', (message: ReadyMessage | IpcResponse) => {
        if ('address' in message) resolve(message.address)
        else this.settle(message.number, message.answer)
      })
    })
    this.ended = once(this.child, 'close').then(([code, signal]) => {
      this.hasEnded = true
      for (const requestId of this.pending.keys()) this.settle(requestId, null)
      return { code, signal, errors: stderr }
    })
  }

  /** The address that it listens on. @throws if it exits first. */
  async address(): Promise<string> {
    const ended = this.ended.then(({ errors }) => {
      throw new ServerProcessError(`a server process could not start: ${errors}`)
    })
    return Promise.race([this.boundAddress, ended])
  }

  /** Calls a method in the process. Returns null if it exits before replying. */
  call<Method extends keyof ProcessMethods>(
    method: Method,
    ...args: Parameters<ProcessMethods[Method]>
  ): Promise<Awaited<ReturnType<ProcessMethods[Method]>> | null> {
    if (this.hasEnded || !this.child.connected) return Promise.resolve(null)
    const requestId = this.nextRequestId
    this.nextRequestId += 1
    return new Promise((resolve) => {
      this.pending.set(requestId, (result) => resolve(result as never))
      // Ignore send errors. The exit that follows settles the call.
      this.child.send(
        { number: requestId, method, args } satisfies IpcRequest<Method>,
        () => {},
      )
    })
  }

  /** Like `kill -9`, so it can't clean up. */
  async kill(): Promise<ExitResult> {
    this.child.kill('SIGKILL')
    return this.ended
  }

  private settle(requestId: number, result: unknown): void {
    this.pending.get(requestId)?.(result)
    this.pending.delete(requestId)
  }
}

function launch(launchOptions: LaunchOptions): ChildProcess {
  const {
    id,
    file,
    address,
    timeoutScale = 1,
    fileLimitKiB,
    nodeOptions = [],
  } = launchOptions
  const args = [SERVER_SCRIPT, String(id), file, address, String(timeoutScale)]
  if (fileLimitKiB === undefined) {
    return fork(START_SCRIPT, args, {
      execArgv: [...nodeOptions],
      silent: true,
    })
  }
  // The limit would truncate the files in tsx's cache.
  const env = { ...process.env, TSX_DISABLE_CACHE: '1' }
  const command = `ulimit -f ${fileLimitKiB}; exec "$0" "$@"`
  const nodeCommand = [process.execPath, ...nodeOptions, START_SCRIPT, ...args]
  return spawn('bash', ['-c', command, ...nodeCommand], {
    env,
    stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
  })
}

/** Servers whose log files share a directory. Addresses survive restarts. */
export class ProcessCluster {
  readonly ids: readonly number[]
  private readonly directory = mkdtempSync(join(tmpdir(), 'raft-processes-'))
  private readonly servers: ServerProcess[] = []
  private addresses: string[] = []
  private readonly options: ProcessOptions
  private readonly route: NonNullable<ClusterOptions['route']>

  static async start(
    size: number,
    options: ClusterOptions = {},
  ): Promise<ProcessCluster> {
    const cluster = new ProcessCluster(size, options)
    for (const id of cluster.ids) cluster.launch(id)
    try {
      cluster.addresses = await Promise.all(cluster.servers.map((s) => s.address()))
      await Promise.all(cluster.ids.map((id) => cluster.begin(id)))
    } catch (error) {
      // The caller has no handle yet, and leaked servers would slow down later tests.
      await cluster.remove()
      throw error
    }
    return cluster
  }

  private constructor(
    size: number,
    { route = async (_from, _to, address) => address, ...options }: ClusterOptions,
  ) {
    this.ids = Array.from({ length: size }, (_, id) => id)
    this.options = options
    this.route = route
  }

  server(id: number): ServerProcess {
    const server = this.servers[id]
    if (!server) throw new RangeError(`there is no server ${id}`)
    return server
  }

  file(id: number): string {
    return join(this.directory, `server-${id}.log`)
  }

  async kill(id: number): Promise<void> {
    await this.server(id).kill()
  }

  /** Restarts a server from its log file. */
  async restart(id: number): Promise<void> {
    await this.listen(id)
    await this.begin(id)
  }

  /** The first half of a restart: the server is reachable, but not participating. */
  async listen(id: number): Promise<void> {
    this.launch(id)
    await this.server(id).address()
  }

  /** The second half of a restart: the server starts participating. */
  async begin(id: number): Promise<void> {
    const routes = this.addresses.map((address, to) => this.route(id, to, address))
    await this.server(id).call('start', await Promise.all(routes))
  }

  /** Waits for a leader in the highest term, and returns its ID. */
  async leader(): Promise<number> {
    return eventually('no leader was elected', async () => {
      const reports = await this.reports()
      const lastTerm = Math.max(...reports.map(({ term }) => term))
      const leader = reports.find(({ isLeader, term }) => isLeader && term === lastTerm)
      return leader?.id ?? null
    })
  }

  /** Waits until every server has applied the leader's whole log. */
  async converged(): Promise<(readonly AppliedEntry[])[]> {
    await this.commitOne()
    await eventually('the servers did not converge', async () => {
      const reports = await Promise.all(
        this.ids.map((id) => this.server(id).call('report')),
      )
      const [first] = reports
      const isConverged = reports.every(
        (report) =>
          report?.lastLogIndex === first?.lastLogIndex &&
          report?.lastApplied === first?.lastLogIndex,
      )
      return isConverged || null
    })
    const applied = this.ids.map((id) => this.server(id).call('applied'))
    return (await Promise.all(applied)).map((entries) => entries ?? [])
  }

  /** Kills the remaining processes and deletes all files. */
  async remove(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()))
    rmSync(this.directory, { recursive: true })
  }

  /** Reports from the running servers. */
  private async reports(): Promise<Report[]> {
    const reports = this.ids.map((id) => this.server(id).call('report'))
    return (await Promise.all(reports)).filter((report) => report !== null)
  }

  /**
   * A leader only commits inherited entries along with one from its own term (§5.4.2).
   */
  private async commitOne(): Promise<void> {
    await eventually('nothing could be committed', async () =>
      this.server(await this.leader()).call('submit', ['the last']),
    )
  }

  private launch(id: number): void {
    this.servers[id] = new ServerProcess({
      ...this.options,
      id,
      file: this.file(id),
      address: this.addresses[id] ?? '127.0.0.1:0',
    })
  }
}
