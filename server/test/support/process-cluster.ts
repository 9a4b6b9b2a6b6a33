/** Runs servers as separate processes, the way `./raft.sh PART serve` starts them. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { freePorts, runHere, START_SCRIPT } from 'tools/testing'
import { request } from 'undici'
import { formatMember, type Member } from '../../src/members.ts'

const ROOT = fileURLToPath(new URL('../../../', import.meta.url))
const DEFAULT_PART = 'part7'

/** Timeouts long enough that the leader survives on a busy machine. */
export const STABLE_LEADER = ['--election-timeout', '1500-3000', '--timeout', '20']

/** How often and for how long `eventually` polls. */
const POLL_INTERVAL_MS = 20
const POLL_TIMEOUT_MS = 90_000

/** The fields of `GET /status` that tests use. */
export interface Status {
  readonly id: number
  readonly term: number
  readonly role: string
  readonly leader: number | null
  readonly commitIndex: number
  readonly lastApplied: number
  readonly log: { readonly first: number; readonly last: number }
  readonly clients: number
  readonly keys: number
  readonly blocked: boolean
  readonly members: readonly Member[]
  readonly learner: Member | null
  readonly removed: readonly number[]
  /** `heardMsAgo` is null if the peer has never been heard from. */
  readonly peers: readonly { readonly heardMsAgo: number | null }[]
}

/** How a process exited, and what it printed. */
export interface ExitResult {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  readonly output: string
  readonly errors: string
}

/** The same arguments that raft.sh uses. */
const NODE_ARGS = ['--max-semi-space-size=64', START_SCRIPT]

/** One run of a part's CLI, as a child process. */
export class CliProcess {
  readonly ended: Promise<ExitResult>
  private readonly child: ChildProcess
  private stdoutText = ''
  private stderrText = ''

  /**
   * @param fileLimitKiB the maximum size of any file that it writes.
   * @param redirects in bash's syntax. They apply only along with a limit.
   * @param part its name, or the folder of a copy.
   */
  constructor(
    args: readonly string[],
    fileLimitKiB?: number,
    redirects = '',
    part = DEFAULT_PART,
  ) {
    const nodeCommand = [process.execPath, ...NODE_ARGS, resolve(ROOT, part), ...args]
    const script = `ulimit -f ${fileLimitKiB}; exec "$0" "$@" ${redirects}`
    const ulimitPrefix = ['bash', '-c', script]
    const [command = '', ...rest] =
      fileLimitKiB === undefined ? nodeCommand : [...ulimitPrefix, ...nodeCommand]
    // The limit would truncate the files in tsx's cache.
    const env = { ...process.env, ...(fileLimitKiB && { TSX_DISABLE_CACHE: '1' }) }
    this.child = spawn(command, rest, { cwd: ROOT, env, stdio: 'pipe' })
    this.child.stdout?.on('data', (text) => {
      this.stdoutText += text
    })
    this.child.stderr?.on('data', (text) => {
      this.stderrText += text
    })
    this.ended = once(this.child, 'close').then(([code, signal]) => {
      return { code, signal, output: this.stdoutText, errors: this.stderrText }
    })
  }

  get stdout(): string {
    return this.stdoutText
  }

  get stderr(): string {
    return this.stderrText
  }

  get pid(): number {
    return this.child.pid as number
  }

  /** Writes the whole input, and closes stdin. */
  writeStdin(input: string | Buffer): void {
    this.child.stdin?.end(input)
  }

  kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<ExitResult> {
    this.child.kill(signal)
    return this.ended
  }
}

/** Commands that have already run once as a child process. */
const spawnedCommands = new Set<string>()

/**
 * Runs a command to completion. `serve` always gets its own process. Other commands get
 * one only the first time, to check how they exit, and then run in the test's process,
 * which takes milliseconds.
 */
export async function runPart(
  part: string,
  args: readonly string[],
): Promise<ExitResult> {
  const command = `${part} ${args[0]}`
  if (args[0] === 'serve' || !spawnedCommands.has(command)) {
    spawnedCommands.add(command)
    return new CliProcess(args, undefined, '', part).ended
  }
  const { exitCode, stdout, stderr } = await runHere(`server/bin/${part}.ts`, ...args)
  return { code: exitCode, signal: null, output: stdout, errors: stderr }
}

export function run(...args: readonly string[]): Promise<ExitResult> {
  return runPart(DEFAULT_PART, args)
}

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
  throw new Error(`${failureMessage} (waited ${POLL_TIMEOUT_MS / 1000} s)`)
}

/** Server processes with their own data directories and fixed addresses. */
export class ProcessCluster {
  /** The expected members. */
  members: readonly Member[]
  /** The value of `--cluster`. */
  readonly memberList: string
  private readonly directory = mkdtempSync(join(tmpdir(), 'raft-servers-'))
  private readonly processes = new Map<number, CliProcess>()
  /** Servers that joined later, keyed by ID. */
  private readonly joinedMembers = new Map<number, Member>()
  private readonly args: readonly string[]
  readonly part: string

  static async start(
    size: number,
    args: readonly string[] = [],
    part = DEFAULT_PART,
  ): Promise<ProcessCluster> {
    const ports = await freePorts(2 * size)
    const members = Array.from({ length: size }, (_, id) => ({
      id,
      raft: `127.0.0.1:${ports[2 * id]}`,
      http: `127.0.0.1:${ports[2 * id + 1]}`,
    }))
    const cluster = new ProcessCluster(members, args, part)
    try {
      for (const id of cluster.ids) cluster.launch(id)
      await cluster.leader()
      // Servers outside the quorum may still be starting.
      await cluster.converged()
    } catch (error) {
      // The caller has no handle yet, so it can't clean up.
      await cluster.remove()
      throw error
    }
    return cluster
  }

  private constructor(
    members: readonly Member[],
    args: readonly string[],
    part: string,
  ) {
    this.part = part
    this.members = members
    this.args = args
    this.memberList = members.map(formatMember).join(',')
  }

  get ids(): readonly number[] {
    return this.members.map(({ id }) => id)
  }

  get addresses(): readonly string[] {
    return this.members.map(({ http }) => http)
  }

  address(id: number): string {
    return this.members.find((member) => member.id === id)?.http as string
  }

  dataDir(id: number): string {
    return join(this.directory, `server-${id}`)
  }

  program(id: number): CliProcess {
    return this.processes.get(id) as CliProcess
  }

  /** Starts or restarts a server from its data directory. */
  launch(id: number, fileLimitKiB?: number): CliProcess {
    const args = [...this.serveArgs(id), '--data', this.dataDir(id), ...this.args]
    const serverProcess = new CliProcess(args, fileLimitKiB, '', this.part)
    this.processes.set(id, serverProcess)
    return serverProcess
  }

  /** Picks an ID and ports for a new member, which the caller must then launch. */
  async reserveMember(): Promise<Member> {
    const [raft, http] = await freePorts(2)
    const id = Math.max(...this.processes.keys(), ...this.joinedMembers.keys()) + 1
    const member = { id, raft: `127.0.0.1:${raft}`, http: `127.0.0.1:${http}` }
    this.joinedMembers.set(id, member)
    this.members = [...this.members, member]
    return member
  }

  /** Drops a server from the expected members. */
  forget(id: number): void {
    this.members = this.members.filter((member) => member.id !== id)
  }

  /** Initial members get `--cluster`, and later ones `--address` and `--join`. */
  private serveArgs(id: number): string[] {
    const joinedMember = this.joinedMembers.get(id)
    if (!joinedMember) return ['serve', '--id', `${id}`, '--cluster', this.memberList]
    const address = formatMember(joinedMember).replace(/^.*=/, '')
    const others = this.members.filter((member) => member.id !== id)
    const joinArgs = others.flatMap(({ http }) => ['--join', http])
    return ['serve', '--id', `${id}`, '--address', address, ...joinArgs]
  }

  /** Starts a second server at the same addresses, with its own data directory. */
  launchDuplicate(id: number): CliProcess {
    const serveArgs = ['serve', '--id', `${id}`, '--cluster', this.memberList]
    const args = [...serveArgs, '--data', `${this.dataDir(id)}-twin`]
    return new CliProcess(args, undefined, '', this.part)
  }

  /** Null if the server isn't running. */
  async status(id: number): Promise<Status | null> {
    try {
      const { body } = await request(`http://${this.address(id)}/status`)
      return (await body.json()) as Status
    } catch {
      return null
    }
  }

  /** Waits for a leader in the highest term, and returns its ID. */
  async leader(): Promise<number> {
    return eventually('no leader was elected', async () => {
      const statuses = await Promise.all(this.ids.map((id) => this.status(id)))
      const running = statuses.filter((status) => status !== null)
      const lastTerm = Math.max(...running.map(({ term }) => term))
      const isLeader = (status: Status) =>
        status.role === 'Leader' && status.term === lastTerm
      return running.find(isLeader)?.id ?? null
    })
  }

  /** The CLI options that send a command to the current leader. */
  async leaderOptions(): Promise<string[]> {
    return ['--server', this.address(await this.leader()), '--timeout', '30']
  }

  /** Waits until every server has applied the whole log. */
  async converged(): Promise<void> {
    await eventually('the servers did not converge', async () => {
      const statuses = await Promise.all(this.ids.map((id) => this.status(id)))
      const last = Math.max(...statuses.map((status) => status?.log.last ?? 0))
      return statuses.every((status) => status?.lastApplied === last) || null
    })
  }

  /** Kills the remaining processes and deletes all files. */
  async remove(): Promise<void> {
    await Promise.all([...this.processes.values()].map((child) => child.kill()))
    rmSync(this.directory, { recursive: true })
  }
}
