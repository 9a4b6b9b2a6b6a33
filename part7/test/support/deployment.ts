/**
 * A simulated cluster as its operator sees it. Clients never stop, and faults strike at
 * random for as long as the operator is waiting for something.
 */
import { defineScenarios } from 'tools/harness'
import { assertLinearizable, type Fault, type HistoryRow } from 'tools/simulator'
import { expect } from 'vitest'
import type { Change } from '../../src/changes.ts'
import type { Pair } from '../../src/kv.ts'
import type { Timing } from '../../src/raft.ts'
import { MemoryStorage } from '../../src/storage.ts'
import { Harness, type HarnessOptions } from '../harness.ts'
import { Load } from './load.ts'

/** The average time between two faults, and the longest that one lasts. */
const FAULT_INTERVAL_MS = 400
const MAX_FAULT_MS = 700
const DEFAULT_TIMEOUT = [150, 300] as const
/** Faults can delay a step for long, but not forever. */
const STEP_TIMEOUT_MS = 120_000

export class Deployment {
  readonly h: Harness
  readonly load: Load
  readonly disks: MemoryStorage[]
  /** The servers that are supposed to be running. One that crashes is restarted. */
  readonly inService: Set<number>
  /** The number of faults so far. */
  faults = 0
  /** Called whenever a server has started. */
  onStart = (_id: number) => {}
  /** Servers read this when they start. */
  private readonly timing: { electionTimeout?: Timing['electionTimeout'] }
  private readonly electionTimeouts = new Map<number, Timing['electionTimeout']>()
  private activeFaults: { readonly endsAt: number; readonly end: () => unknown }[] = []

  static async create(size: number, options: HarnessOptions): Promise<Deployment> {
    const disks: MemoryStorage[] = []
    const timing = { ...options.timing }
    const openStorage = (id: number) => {
      disks[id] ??= new MemoryStorage()
      return disks[id]
    }
    const harnessOptions = {
      ...options,
      network: 'simulated',
      timing,
      openStorage,
    } as const
    return new Deployment(await Harness.create(size, harnessOptions), disks, timing)
  }

  private constructor(h: Harness, disks: MemoryStorage[], timing: Partial<Timing>) {
    this.h = h
    this.disks = disks
    this.timing = timing
    this.inService = new Set(h.ids)
    for (const id of h.ids)
      this.electionTimeouts.set(id, timing.electionTimeout ?? DEFAULT_TIMEOUT)
    this.load = new Load(h, { clients: 2 })
    for (const client of this.load.clients) client.disableRequestTimeout()
  }

  get run() {
    return this.h.run
  }

  shutdown(): Promise<void> {
    return this.h.shutdown()
  }

  pick<T>(choices: Iterable<T>): T {
    const all = [...choices]
    return all[Math.floor(this.h.chance() * all.length)] as T
  }

  /** The running leader of the highest term, if any. */
  leader(): number | undefined {
    const reports = [...this.inService].map((id) => this.h.report(id))
    return reports.filter((each) => each.isLeader).sort((a, b) => b.term - a.term)[0]?.id
  }

  /** Lets time pass, with random faults, until the condition holds. */
  async until(
    description: string,
    condition: () => boolean,
    pollMs = 10,
  ): Promise<void> {
    const { h } = this
    const deadline = h.nowMs() + STEP_TIMEOUT_MS
    while (!condition()) {
      if (h.nowMs() > deadline) throw new Error(`timed out waiting until ${description}`)
      await this.endFaults(h.nowMs())
      if (h.chance() < pollMs / FAULT_INTERVAL_MS) await this.injectRandomFault()
      await h.sleepMs(pollMs)
    }
  }

  /** Waits for a fault, for some client operations, and for a random time after them. */
  async runWithFaults(): Promise<void> {
    const { faults, load, h } = this
    const target = load.done + 5
    await this.until('clients make progress', () => load.done >= target)
    await this.until('a fault strikes', () => this.faults > faults)
    const endsAt = h.nowMs() + 100 * h.chance()
    await this.until('some time has passed', () => h.nowMs() >= endsAt)
  }

  /** Retries a membership change, as the command does. @param watch runs every ms. */
  async change(change: Change, watch = () => {}): Promise<void> {
    const { h } = this
    let isDone = false
    let retryAt = 0
    const attempt = () => {
      const leader = this.leader()
      watch()
      if (isDone || leader === undefined || h.nowMs() < retryAt) return isDone
      retryAt = h.nowMs() + 200
      // A server that crashes never responds.
      h.tryChange(leader, change).then(
        ({ outcome }) => (isDone ||= outcome === 'done'),
        () => {},
      )
      return false
    }
    await this.until(`${JSON.stringify(change)} is done`, attempt, 1)
  }

  inject(fault: Fault, ms: number): void {
    this.trackFault(this.h.cause(fault), ms)
  }

  /** Stops a server until `start`. Its unsynced writes may be lost. */
  async stop(id: number): Promise<void> {
    this.inService.delete(id)
    await this.crash(id)
  }

  /** @param electionTimeout applies from now on. By default, it doesn't change. */
  async start(
    id: number,
    electionTimeout = this.electionTimeouts.get(id),
  ): Promise<void> {
    this.timing.electionTimeout = electionTimeout ?? DEFAULT_TIMEOUT
    this.electionTimeouts.set(id, this.timing.electionTimeout)
    this.inService.add(id)
    await this.h.restartPeer(id)
    this.onStart(id)
  }

  /** Starts a server with a new ID and an empty disk. */
  async provision(): Promise<number> {
    const id = await this.h.newServer()
    this.inService.add(id)
    return id
  }

  /** Ends the faults. These servers must then agree, and clients must make progress. */
  async expectHealthy(members: readonly number[]): Promise<void> {
    const { h, load } = this
    await this.endFaults()
    await load.complete()
    await load.end()
    await h.sleepMs(1_000)
    const leader = this.leader() as number
    for (const id of members) {
      expect(h.members(id)).toEqual(members)
      expect(h.report(id).lastApplied).toBe(h.report(leader).lastLogIndex)
    }
  }

  async endFaults(cutoffMs = Number.POSITIVE_INFINITY): Promise<void> {
    const due = this.activeFaults.filter(({ endsAt }) => endsAt <= cutoffMs)
    this.activeFaults = this.activeFaults.filter((fault) => !due.includes(fault))
    for (const { end } of due) await end()
  }

  /**
   * A restore loses writes, so the clients' history is checked in two halves. The second
   * starts from the restored pairs. An operation in flight may count in either.
   */
  splitHistory(restored: readonly Pair[]): void {
    const { h } = this
    const oldRows = [...h.history()]
    assertLinearizable(oldRows)
    const lastRows = new Map(oldRows.map((row) => [row.process, row]))
    const inFlight = [...lastRows.values()].filter(({ type }) => type === 'invoke')
    const oldestFirst = restored.toSorted((a, b) => a.version - b.version)
    const initialRows = oldestFirst.flatMap(({ key, value, version }): HistoryRow[] => {
      const put = { process: 'restore', f: 'put', key, value }
      return [
        { ...put, type: 'invoke' },
        { ...put, type: 'ok', version },
      ]
    })
    h.checkLinearizable = () => {
      const newRows = h.history().slice(oldRows.length)
      // Its retry may have been answered from a session in the backup.
      const unresolvedRows = inFlight.map((row) => ({
        ...row,
        process: `old ${row.process}`,
      }))
      for (const { process } of inFlight) {
        const responseIndex = newRows.findIndex((row) => row.process === process)
        if (responseIndex !== -1) newRows.splice(responseIndex, 1)
      }
      assertLinearizable([...initialRows, ...unresolvedRows, ...newRows])
    }
  }

  private async crash(id: number): Promise<void> {
    await this.h.crashPeer(id)
    this.disks[id]?.crash(() => this.h.chance())
  }

  private async injectRandomFault(): Promise<void> {
    const { h, inService } = this
    // The leader is the most interesting target.
    const server = this.pick([this.leader(), undefined]) ?? this.pick(inService)
    if (server === undefined || !h.isAlive(server)) return
    const ms = MAX_FAULT_MS * h.chance()
    const kind = this.pick(['crash', 'pause', 'partition', 'cut'] as const)
    const others = h.ids.filter((id) => id !== server)
    if (kind === 'pause') this.inject({ kind, server }, ms)
    else if (kind === 'cut')
      this.inject({ kind, from: this.pick(others), to: server }, ms)
    else if (kind === 'partition') this.inject({ kind, groups: [[server], others] }, ms)
    else {
      await this.crash(server)
      const isDown = () => inService.has(server) && !h.isAlive(server)
      this.trackFault(() => isDown() && this.start(server), ms)
    }
  }

  private trackFault(end: () => unknown, ms: number): void {
    this.faults += 1
    this.activeFaults.push({ endsAt: this.h.nowMs() + ms, end })
  }
}

/** Like `scenario`, but its body is an operator's procedure. */
export const procedure = defineScenarios<Deployment, HarnessOptions>(Deployment.create)
