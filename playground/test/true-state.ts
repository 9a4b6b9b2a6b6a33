/** Generates faults and membership changes, and keeps its own record of their effects. */
import type { Random } from 'tools/simulator/random'
import type { Simulation } from 'tools/simulator/simulation'
import { entryMembers } from 'tools/testlog/entry'
import { MAX_SERVERS, type UntimedAction } from '../src/sim/action.ts'
import type { Part } from '../src/sim/part.ts'
import { PlaygroundSimulation } from '../src/sim/simulation/simulation.ts'

/** The playground has no button for cutting one direction of a link. */
type Move = UntimedAction | { readonly do: 'cut one way'; server: number; other: number }
export type Step = Move & { readonly thenWaitMs: number }

/** The short ones catch a change before it has replicated or committed. */
const WAITS_MS = [0, 10, 30, 60, 150, 400, 900]

/** A run, with a record of its state that doesn't rely on what the playground says. */
export class TrueState {
  readonly run: PlaygroundSimulation
  readonly steps: Step[] = []
  readonly crashed = new Set<number>()
  readonly paused = new Set<number>()
  readonly disconnected = new Set<number>()
  /** A liveness bug that tests can switch on: servers ignore each other's requests. */
  isDeaf = false
  private readonly cuts = new Set<string>()

  constructor(part: Part, servers: number, seed: number) {
    const build: Part['adapter']['build'] = (dependencies) => {
      const server = part.adapter.build(dependencies)
      for (const name of Object.values(part.adapter.rpcs)) {
        const owner =
          name in server ? server : (part.adapter.consensus?.(server) ?? server)
        const handle = Reflect.get(owner, name).bind(owner)
        Reflect.set(server, name, (...args: unknown[]) =>
          this.isDeaf ? null : handle(...args),
        )
      }
      return server
    }
    const setup = { part: part.number, servers, seed }
    this.run = new PlaygroundSimulation(setup, {
      ...part,
      adapter: { ...part.adapter, build },
    })
  }

  /** Each committed configuration, oldest first. */
  get configurations(): (readonly number[])[] {
    const appended = new Map<string, number[]>()
    const committed = [this.run.ids.slice(0, this.run.setup.servers)]
    let lastIndex = 0
    for (const { event, server, entries = [], index = 0 } of this.run.events) {
      for (const entry of event === 'append' ? entries : []) {
        const members = entryMembers(entry)
        if (members) appended.set(`${server} ${entry.index}`, members)
        else appended.delete(`${server} ${entry.index}`)
      }
      if (event !== 'apply' || index <= lastIndex) continue
      lastIndex = index
      const members = appended.get(`${server} ${index}`)
      if (members) committed.push(members)
    }
    return committed
  }

  get removed(): number[] {
    const { configurations } = this
    return [...new Set(configurations.flat())].filter(
      (id) => !configurations.at(-1)?.includes(id),
    )
  }

  isHealthy(id: number): boolean {
    return ![this.crashed, this.paused, this.disconnected].some((ids) => ids.has(id))
  }

  areLinked(ids: readonly number[]): boolean {
    return ids.every((from) => ids.every((to) => !this.cuts.has(`${from}>${to}`)))
  }

  /** Whether a command given to any healthy leader commits. */
  async canCommit(): Promise<boolean> {
    const { run } = this
    const leaders = run.ids.filter(
      (id) => this.isHealthy(id) && run.view(id).role === 'Leader',
    )
    const { length } = run.events
    for (const server of leaders)
      this.perform({ do: 'submit', server, command: 'probe' })
    await this.wait(500)
    return run.events
      .slice(length)
      .some(({ event, command }) => event === 'apply' && command === 'probe')
  }

  async wait(ms: number): Promise<void> {
    await this.run.runTo(this.run.now + ms)
  }

  perform(move: Move): void {
    const { run } = this
    if (move.do === 'cut one way') {
      const { network }: Simulation = Reflect.get(run, 'simulation')
      network.cut(move.server, move.other)
      // This changes nothing, but it restarts the quiet period as any fault would.
      run.perform({ do: 'release', at: run.now })
    } else run.perform({ ...move, at: run.now })
    if (!('server' in move)) return
    const { server } = move
    if (move.do === 'crash') this.crashed.add(server)
    if (move.do === 'restart') this.crashed.delete(server)
    if (move.do === 'pause' && !this.crashed.has(server)) this.paused.add(server)
    if (move.do === 'resume' || move.do === 'crash') this.paused.delete(server)
    if (move.do === 'disconnect') this.disconnected.add(server)
    if (move.do === 'reconnect') this.disconnected.delete(server)
    if (!('other' in move)) return
    const links = [`${server}>${move.other}`, `${move.other}>${server}`]
    for (const link of move.do === 'cut one way' ? links.slice(0, 1) : links) {
      if (move.do === 'mend') this.cuts.delete(link)
      else this.cuts.add(link)
    }
  }

  /** Picks something that this part supports, and often aims it at the leader. */
  pickStep(random: Random): Step {
    const pick = <T>(items: readonly T[]) =>
      items[Math.floor(random() * items.length)] as T
    const { ids, leader, part } = this.run
    const server = pick([leader ?? 0, ids.at(-1) ?? 0, pick(ids), pick(ids)])
    const other = pick(ids.filter((id) => id !== server))
    const moves: Move[] = [
      { do: 'pause', server },
      { do: 'disconnect', server },
      { do: pick(['cut', 'cut one way'] as const), server, other },
      { do: 'submit', server, command: 'c' },
      ...[...this.crashed].map((server) => ({ do: 'restart', server }) as const),
      ...[...this.paused].map((server) => ({ do: 'resume', server }) as const),
      ...[...this.disconnected].map((server) => ({ do: 'reconnect', server }) as const),
      ...[...this.cuts].slice(0, 1).map((link) => {
        const [server = 0, other = 0] = link.split('>').map(Number)
        return { do: 'mend', server, other } as const
      }),
    ]
    if (part.adapter.storage)
      moves.push({ do: 'crash', server }, { do: 'crash', server })
    if (part.adapter.clients)
      moves.push({ do: 'ask', what: 'put', key: 'x', value: '1' })
    if (part.adapter.takeSnapshot) moves.push({ do: 'snapshot', server })
    if (part.adapter.members) {
      const remove = { do: 'remove', server } as const
      moves.push(remove, remove, remove, remove, { do: 'lead', server })
      if (ids.length < MAX_SERVERS) moves.push({ do: 'add' }, { do: 'add' })
    }
    const step = { ...pick(moves), thenWaitMs: pick(WAITS_MS) }
    this.steps.push(step)
    return step
  }
}
