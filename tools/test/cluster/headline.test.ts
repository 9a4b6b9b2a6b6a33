/** The dashboard's headline, checked against what a simulated cluster really commits. */
import { describe, expect, test } from 'vitest'
import { part as part4 } from '../../../part4/test/lab.ts'
import { part as part7 } from '../../../part7/test/lab.ts'
import { describeQuorum } from '../../src/cluster/headline.ts'
import { findQuorum } from '../../src/processes/quorum.ts'
import type { ServerStatus } from '../../src/processes/server-state.ts'
import { beginFault, endFault } from '../../src/simulator/faults/index.ts'
import type { Part } from '../../src/simulator/part.ts'
import { randomStreams } from '../../src/simulator/random.ts'
import { Simulation } from '../../src/simulator/simulation.ts'
import { silentLogger } from '../../src/testlog/logger.ts'

type RaftNode = { readonly consensus: { readonly matchIndex: Map<number, number> } }

const SEEDS = Number(process.env.RAFT_SEEDS ?? 1) * 12
const STEPS = 12

function statusOf(simulation: Simulation, id: number): ServerStatus {
  const view = simulation.view(id)
  return {
    id,
    term: view.term,
    role: view.role,
    leader: null,
    commitIndex: view.commitIndex,
    lastApplied: view.lastApplied,
    log: { first: view.firstIndex, last: view.lastIndex },
    blocked: !simulation.network.isConnected(id),
    members: (view.members ?? simulation.ids).map((member) => ({ id: member })),
    peers: [],
    ...(view.members && { lastLogTerm: view.entryAt(view.lastIndex)?.term ?? 0 }),
  }
}

function observe(simulation: Simulation) {
  const { ids, network } = simulation
  const all = ids.map((id) => statusOf(simulation, id))
  const running = all.filter(({ id }) => simulation.machine(id).isUp)
  const silent = all.filter((status) => !running.includes(status))
  const isCut = (from: number, to: number) => !network.hasLink(from, to)
  return findQuorum({ ids, running, silent, isCut })
}

/** Injects or heals one of the faults that the dashboard offers. */
function disturb(simulation: Simulation, pick: <T>(items: readonly T[]) => T): void {
  const { ids, network, part } = simulation
  const server = pick([...ids, simulation.leader() ?? 0])
  const { crashed, isPaused } = simulation.machine(server)
  const toggle = (isOn: boolean, fault: Parameters<typeof beginFault>[1]) =>
    isOn ? endFault(simulation, fault) : beginFault(simulation, fault)
  const toggleLink = (from: number, to: number) =>
    toggle(!network.hasLink(from, to), { kind: 'cut', from, to })
  const actions = [
    () => toggle(crashed, { kind: 'crash', server }),
    () => crashed || toggle(isPaused, { kind: 'pause', server }),
    () => toggle(!network.isConnected(server), { kind: 'disconnect', server }),
    () => toggleLink(server, pick(ids)),
    () => toggleLink(pick(ids), server),
    () => ids.map((to) => toggleLink(server, to)),
  ]
  const changes = [
    () => ids.length < 7 && beginFault(simulation, { kind: 'add-server' }),
    () => beginFault(simulation, { kind: 'remove-server', server }),
  ]
  pick(part.members ? [...actions, ...changes, ...changes] : actions)()
}

/** Offers a command to every server. @returns those that accepted and committed it. */
async function committers(simulation: Simulation): Promise<number[]> {
  const command = `probe at ${simulation.clock.now()}`
  const offers = simulation.ids
    .filter((id) => simulation.machine(id).isUp)
    .map((id) => ({ id, index: simulation.submit(id, command) ?? Infinity }))
  await simulation.sleep(120)
  return offers
    .filter(({ id, index }) => simulation.view(id).commitIndex >= index)
    .filter(({ id, index }) => simulation.view(id).entryAt(index)?.command === command)
    .map(({ id }) => id)
}

const configurations = (simulation: Simulation) =>
  JSON.stringify(simulation.ids.map((id) => simulation.view(id).members))

const leaderships = (simulation: Simulation) =>
  JSON.stringify(
    simulation.ids
      .filter((id) => simulation.view(id).role === 'Leader')
      .map((id) => [id, simulation.view(id).term]),
  )

/** @returns the kind of situation that was checked, or null if it didn't hold still. */
async function checkHeadline(simulation: Simulation): Promise<string | null> {
  const quorum = observe(simulation)
  const { verdict, count } = describeQuorum(quorum)
  const [leadersBefore, configurationsBefore] = [
    leaderships(simulation),
    configurations(simulation),
  ]
  const highestTerm = Math.max(...simulation.ids.map((id) => simulation.view(id).term))
  const committed = await committers(simulation)
  if (verdict.startsWith('No quorum')) {
    // Waiting must not help.
    await simulation.sleep(900)
    committed.push(...(await committers(simulation)))
  } else if (leaderships(simulation) !== leadersBefore) return null
  if (configurations(simulation) !== configurationsBefore) return null

  const [leader] = committed
  if (leader === undefined) {
    expect(verdict).toContain('nothing can commit')
    return verdict
  }
  const { term, lastIndex, members = simulation.ids } = simulation.view(leader)
  expect(verdict).toBe(`Server ${leader} is the leader in term ${term}.`)
  const { matchIndex } = (simulation.server(leader) as unknown as RaftNode).consensus
  const holders = members.filter(
    (id) => id === leader || (matchIndex.get(id) ?? 0) >= lastIndex,
  )
  expect(count).toContain(`${holders.length} of ${members.length} available`)
  if (members.length !== simulation.ids.length) return 'a leader with new members'
  return term < highestTerm ? 'a leader below the highest term' : 'a leader'
}

const NO_QUORUM = 'No quorum, so nothing can commit.'
const STALLED = 'No leader has a quorum, so nothing can commit.'
const NO_LEADER = 'No leader, so nothing can commit.'

describe.each([
  ['part 4', part4, 'a leader below the highest term'],
  ['part 7', part7, 'a leader with new members'],
])('in %s', (_name, part, situation) => {
  test('the headline names a leader exactly if it commits', async () => {
    const seen = new Set<string | null>()
    for (let seed = 1; seed <= SEEDS; seed += 1) {
      const random = randomStreams(seed)()
      const pick = <T>(items: readonly T[]) =>
        items[Math.floor(random() * items.length)] as T
      const simulation = new Simulation({
        part: part as Part,
        size: pick([1, 2, 3, 3, 4, 5, 5]),
        seed,
        logger: () => silentLogger,
      })
      simulation.startAll()
      await simulation.sleep(500)
      for (let step = 0; step < STEPS; step += 1) {
        disturb(simulation, pick)
        await simulation.sleep(pick([20, 700]))
        const checked = checkHeadline(simulation)
        await expect(checked, `seed ${seed}, step ${step}`).resolves.toBeDefined()
        seen.add(await checked)
      }
      simulation.end()
    }
    const situations = ['a leader', situation, NO_QUORUM, STALLED, NO_LEADER]
    expect([...seen]).toEqual(expect.arrayContaining(situations))
  })
})

test.each([
  [20, 0],
  [5_000, undefined],
  [null, undefined],
])('a member added by hand, last heard %s ms ago', (heardMsAgo, leader) => {
  const status = {
    id: 0,
    role: 'Leader',
    term: 1,
    log: { first: 1, last: 3 },
    members: [{ id: 0 }, { id: 1 }, { id: 9 }],
    peers: [1, 9].map((id) => ({ id, heardMsAgo: id === 9 ? heardMsAgo : 20 })),
  } as unknown as ServerStatus
  const quorum = findQuorum({ ids: [0, 1], running: [status], isCut: () => false })
  expect(quorum.leader?.id).toBe(leader)
})
