// @module-tag slow
/** The Logs panel of simulated clusters, whose lines get lost as real servers' do. */
import { expect, test } from 'vitest'
import { part as part4 } from '../../../../../part4/test/lab.ts'
import { part as part7 } from '../../../../../part7/test/lab.ts'
import { parseTestLogLine } from '../../../../src/base/events/ndjson.ts'
import { testLogger } from '../../../../src/base/testlog/logger.ts'
import { beginFault, endFault } from '../../../../src/sim/simulator/faults/index.ts'
import type { Part } from '../../../../src/sim/simulator/part.ts'
import { randomStreams } from '../../../../src/sim/simulator/random.ts'
import { Simulation } from '../../../../src/sim/simulator/simulation.ts'
import type { Entry } from '../../../../src/sim/simulator/view.ts'
import { Recording, type TrueServer } from './logs-truth.ts'

const SEEDS = Number(process.env.RAFT_SEEDS ?? 1) * 10
const STEPS = 8

class Run {
  readonly simulation: Simulation
  private recording: Recording
  /** A process's `/log` has no reader until some time after it starts. */
  private readonly connectsAt = new Map<number, number>()
  private readonly random: () => number
  /** Every entry that has been committed, to stand in for the compacted ones. */
  private readonly committed = new Map<number, Entry>()
  private commands = 0

  constructor(seed: number, seen: Set<string>) {
    this.random = randomStreams(seed)()
    this.recording = this.record(seen)
    const write = (line: string) => this.onLine(Buffer.from(line.trimEnd()))
    this.simulation = new Simulation({
      part: (seed % 3 === 0 ? part4 : part7) as Part,
      size: 3,
      seed,
      logger: (clock) => testLogger({ write }, 'a cluster', clock),
      onEvent: (id) => this.noteCommits(id),
    })
    this.simulation.startAll()
  }

  async step(): Promise<string[]> {
    const { simulation } = this
    const { ids, part, network } = simulation
    const server = this.pick([...ids, simulation.leader() ?? 0])
    const isolate = (id: number) =>
      beginFault(simulation, { kind: 'disconnect', server: id })
    const heal = (id: number) => {
      if (!network.isConnected(id))
        endFault(simulation, { kind: 'disconnect', server: id })
      if (simulation.machine(id).crashed) this.restart(id)
    }
    await this.pick<() => unknown>([
      () => this.write(60),
      () => this.kill(server),
      () => ids.forEach(heal),
      async () => {
        this.kill(server)
        await this.write(3)
        heal(server)
      },
      async () => {
        const leader = simulation.leader() ?? server
        if (network.isConnected(leader)) isolate(leader)
        await this.write(3)
        await simulation.sleep(600)
        // That can leave a stale leader as the only one.
        if (this.pick([true, false])) this.kill(simulation.leader() ?? server)
      },
      () => {
        for (const id of ids) this.kill(id)
        // Like a restart with --data, after which nothing earlier is known.
        this.recording = this.record(this.recording.seen)
        ids.forEach(heal)
      },
      () =>
        part.members && ids.length < 5 && beginFault(simulation, { kind: 'add-server' }),
      () => {
        const machine = simulation.machine(server)
        machine.run(() => part.takeSnapshot?.(simulation.server(server)))
      },
    ])()
    await this.write(this.pick([0, 0, 1, 3]))
    await simulation.sleep(this.pick([60, 500]))
    return this.recording.problems(ids.map((id) => this.truthOf(id)))
  }

  private record(seen: Set<string>): Recording {
    return new Recording(this.pick([20, 100, 500]), seen)
  }

  private onLine(bytes: Buffer): void {
    const event = parseTestLogLine(bytes)
    if (!event) return
    const { server, time, role } = event
    if (server !== undefined) {
      const delayMs = this.pick([0, 10, 100, 400])
      if (event.event === 'start') this.connectsAt.set(server, time + delayMs)
      if (role === 'Dead' || time <= (this.connectsAt.get(server) ?? Infinity)) return
    }
    this.recording.add(event, bytes)
  }

  private noteCommits(id: number): void {
    const view = this.simulation.view(id)
    for (let index = this.committed.size + 1; index <= view.commitIndex; index += 1)
      this.committed.set(index, view.entryAt(index) as Entry)
  }

  private async write(count: number): Promise<void> {
    const { simulation } = this
    for (let i = 0; i < count; i += 1) {
      for (const id of simulation.ids) {
        this.commands += 1
        if (simulation.machine(id).isUp) simulation.submit(id, `c${this.commands}`)
      }
      if (i % 10 === 0) await simulation.sleep(20)
    }
  }

  private kill(id: number): void {
    if (!this.simulation.machine(id).crashed) this.simulation.crash(id)
  }

  private restart(server: number): void {
    endFault(this.simulation, { kind: 'crash', server })
  }

  private truthOf(id: number): TrueServer {
    const view = this.simulation.view(id)
    const { term, commitIndex, firstIndex, lastIndex } = view
    const log = new Map([...this.committed].filter(([index]) => index < firstIndex))
    for (let index = firstIndex; index <= lastIndex; index += 1)
      log.set(index, view.entryAt(index) as Entry)
    const [{ isUp }, isLeader] = [this.simulation.machine(id), view.role === 'Leader']
    return { id, isUp, isLeader, term, commitIndex, firstIndex, lastIndex, log }
  }

  private pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random() * items.length)] as T
  }
}

test(
  'the Logs panel agrees with the servers, live and saved',
  async () => {
    const seen = new Set<string>()
    const failures: string[] = []
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const run = new Run(seed, seen)
      await run.simulation.sleep(500)
      for (let step = 0; step < STEPS; step += 1) {
        const [problem] = await run.step()
        if (problem) failures.push(`seed ${seed}, step ${step}: ${problem}`)
      }
      run.simulation.end()
    }
    expect(failures).toEqual([])
    expect([...seen].sort()).toEqual([
      'a missing entry',
      'a server that has not logged its state',
      'a snapshot',
      'a window that has moved on',
      'an entry that differs',
      'an unknown entry',
    ])
  },
  30_000 * SEEDS,
)
