// @module-tag slow
// @module-tag real-time
/** The Logs panel of real processes, checked against their write-ahead logs. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { FileStorage } from '../../../../../part7/src/storage.ts'
import { LOG_FILE } from '../../../../../server/src/folder.ts'
import { Cluster } from '../../../../src/live/processes/cluster.ts'
import { findServerProgram } from '../../../../src/live/processes/program.ts'
import { sendRequest } from '../../../../src/live/processes/requests.ts'
import { randomStreams } from '../../../../src/sim/simulator/random.ts'
import type { Entry } from '../../../../src/sim/simulator/view.ts'
import { tempFolder } from '../../../support/temp-folder.ts'
import { Recording, type TrueServer } from './logs-truth.ts'

const SEEDS = Number(process.env.RAFT_SEEDS ?? 1)
/** Long enough for elections on a busy machine. */
const LONG_WAIT = { timeout: 60_000, interval: 100 }
/** Small, so that it moves on at once rather than after a minute. */
const WINDOW_SIZE = 10

class Run {
  readonly seen = new Set<string>()
  private cluster!: Cluster
  private recording!: Recording
  private readonly folder = tempFolder()
  private readonly random: () => number
  /** Loading a log drops what its snapshot covers, which the server may still have. */
  private readonly committed = new Map<number, Entry>()
  private writes = 0

  constructor(seed: number) {
    this.random = randomStreams(seed)()
    onTestFinished(() => this.cluster.close())
  }

  /** Restarts the cluster if it has run before, as `--data` does. */
  async start(): Promise<void> {
    await this.cluster?.close()
    const recording = new Recording(WINDOW_SIZE, this.seen)
    this.recording = recording
    this.cluster = await Cluster.start({
      program: findServerProgram('part7'),
      servers: 3,
      // On a busy machine, constant elections would keep the logs from holding still.
      serveArgs: ['--election-timeout', '700-1400'],
      folder: this.folder,
      useDefaultPorts: false,
      persistAddresses: true,
      onLine: ({ event, bytes }) => recording.add(event, bytes),
      onUnexpectedExit() {},
    })
    await this.settle()
  }

  async write(count: number): Promise<void> {
    await vi.waitUntil(async () => {
      const leader = await this.cluster.admin.waitForLeader()
      const puts = Array.from({ length: count }, () => this.put(leader, 5_000))
      return (await Promise.all(puts)).every(Boolean)
    }, LONG_WAIT)
  }

  async restartOne(): Promise<void> {
    const id = this.pick(this.cluster.ids)
    await this.cluster.kill(id)
    await this.write(this.pick([1, 3]))
    await this.check()
    this.cluster.launch(id)
    await this.settle()
  }

  async add(): Promise<void> {
    await this.cluster.add()
    await this.settle()
  }

  async snapshot(): Promise<void> {
    await this.cluster.admin.takeSnapshot(this.pick(this.cluster.ids))
  }

  /** Leaves a leader with an entry that will never commit, and then repairs its log. */
  async isolateLeader(): Promise<void> {
    const { cluster } = this
    const leader = await vi.waitFor(async () => {
      await cluster.faults.heal()
      await this.settle()
      const id = await cluster.admin.waitForLeader()
      await cluster.faults.block(id)
      const before = await cluster.status(id)
      await this.put(id, 200)
      expect((await cluster.status(id))?.log.last).toBeGreaterThan(
        before?.log.last ?? NaN,
      )
      return id
    }, LONG_WAIT)
    await this.write(1)
    await this.check()
    expect(this.seen).toContain('an entry that differs')
    if (this.pick([true, false])) await cluster.kill(leader)
    await cluster.faults.heal()
    await this.settle()
  }

  /** The lines lag behind the servers, so the panel may take a moment to be right. */
  async check(): Promise<void> {
    const problems = async () => {
      const truth = await this.truth()
      await sleep(100)
      this.cluster.flushLog()
      return this.recording.problems(truth)
    }
    await expect.poll(problems, LONG_WAIT).toEqual([])
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random() * items.length)] as T
  }

  private async put(id: number, timeoutMs: number): Promise<boolean> {
    this.writes += 1
    const request = { method: 'POST', path: `/kv/k${this.writes}`, body: {} } as const
    const response = await sendRequest(this.cluster.address(id), request, timeoutMs)
    return response !== null && response.statusCode < 300
  }

  /** Waits until every server is a member, and has committed the same whole log. */
  private async settle(): Promise<void> {
    const { ids } = this.cluster
    await vi.waitFor(async () => {
      const statuses = await this.cluster.statuses()
      const last = Math.max(1, ...statuses.map(({ log }) => log.last))
      const found = statuses.map(({ members, commitIndex }) => [
        members.length,
        commitIndex,
      ])
      expect(found).toEqual(ids.map(() => [ids.length, last]))
    }, LONG_WAIT)
  }

  private async truth(): Promise<TrueServer[]> {
    const truthOf = async (id: number) => {
      const status = await this.cluster.status(id)
      const isUp = this.cluster.processState(id) === 'running'
      if (isUp && !status) throw new Error(`server ${id} does not respond`)
      // The server holds a lock on the original.
      const copy = tempFolder()
      cpSync(this.cluster.dataDir(id), copy, { recursive: true })
      const storage = new FileStorage(join(copy, LOG_FILE))
      const { currentTerm, base, log } = storage.load()
      storage.close()
      return {
        id,
        isUp,
        isLeader: status?.role === 'Leader',
        term: currentTerm,
        commitIndex: status?.commitIndex ?? 0,
        firstIndex: base.index + 1,
        lastIndex: base.index + log.length,
        log: new Map<number, Entry>(log.map((entry, i) => [base.index + 1 + i, entry])),
      }
    }
    const servers = await Promise.all(this.cluster.ids.map(truthOf))
    for (const { log, commitIndex } of servers)
      for (const [index, entry] of log)
        if (index <= commitIndex) this.committed.set(index, entry)
    for (const { log, firstIndex } of servers)
      for (const [index, entry] of this.committed)
        if (index < firstIndex) log.set(index, entry)
    return servers
  }
}

type Step = (run: Run) => Promise<void>

/** Each run has one of these, so that every few seeds cover them all. */
const STORIES: readonly (readonly Step[])[] = [
  [(run) => run.start(), (run) => run.add()],
  [(run) => run.restartOne()],
  [(run) => run.write(60), (run) => run.add()],
  [(run) => run.isolateLeader()],
]

test.for(Array.from({ length: SEEDS }, (_, i) => i))(
  'the Logs panel agrees with real servers, live and saved: seed %i',
  { timeout: 600_000 },
  async (seed) => {
    const run = new Run(seed)
    const steps = [...(STORIES[seed % STORIES.length] ?? [])]
    const extra = run.pick<Step>([
      () => run.write(60),
      () => run.snapshot(),
      () => run.restartOne(),
      () => run.isolateLeader(),
    ])
    steps.splice(run.pick([0, 1, 2]), 0, extra)
    await run.start()
    await run.write(1)
    for (const step of steps) {
      await step(run)
      await run.check()
    }
    await run.write(1)
    await run.check()
    expect(run.seen).toContain('a window that has moved on')
  },
)
