/** The dashboard's headline, checked against what a simulated cluster really commits. */
import { describe, expect, test } from 'vitest'
import { part as part4 } from '../../../../part4/test/lab.ts'
import { part as part7 } from '../../../../part7/test/lab.ts'
import { silentLogger } from '../../../src/base/testlog/logger.ts'
import { describeQuorum } from '../../../src/live/cluster/headline.ts'
import { findQuorum, type Observation } from '../../../src/live/processes/quorum.ts'
import type { ServerStatus } from '../../../src/live/processes/server-state.ts'
import { beginFault, endFault } from '../../../src/sim/simulator/faults/index.ts'
import type { Part } from '../../../src/sim/simulator/part.ts'
import { randomStreams } from '../../../src/sim/simulator/random.ts'
import { Simulation } from '../../../src/sim/simulator/simulation.ts'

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

/** A follower in term 1, whose log holds this configuration at index `last`. */
function server(id: number, ids = [0, 1, 2], fields: object = {}, last = 1) {
  const members = ids.map((member) => ({ id: member }))
  const status = { id, role: 'Follower', term: 1, log: { last }, members, peers: [] }
  return { ...status, ...fields } as unknown as ServerStatus
}

const leading = (fields: object = {}) =>
  server(0, [0, 1, 2], { role: 'Leader', ...fields })
const heard = (heardMsAgo: number | null) => ({ peers: [{ id: 2, heardMsAgo }] })
const LEADS = 'Server 0 is the leader in term 1.'

/** These pass too quickly, or arise too rarely, for the runs above. */
test.each<[string, Partial<Observation>, string, string]>([
  [
    'an isolated leader that has no successor yet',
    { running: [leading({ blocked: true }), server(1), server(2)] },
    STALLED,
    '2 of 3',
  ],
  [
    'a leader whose followers have moved on',
    { running: [leading(), server(1, [0, 1, 2], { term: 2 })] },
    STALLED,
    '2 of 3',
  ],
  [
    'a new configuration that only a dead server knows',
    { running: [server(1), server(2)], silent: [server(0, [0, 1, 2, 3], {}, 2)] },
    NO_LEADER,
    '2 of 3',
  ],
  [
    'a minority beside an isolated server',
    {
      running: [0, 1, 2].map((id) => server(id, [0, 1, 2, 3, 4])),
      isCut: (from) => from === 0,
    },
    NO_QUORUM,
    'At most 2 of 5',
  ],
  [
    'a removed server that does not know it',
    { running: [server(2)], silent: [server(0, [0, 1], {}, 2)] },
    NO_QUORUM,
    '0 of 2',
  ],
  [
    'members that only a removed server reaches',
    {
      running: [server(0), server(1), server(3)],
      isCut: (from, to) => from === 0 && to === 1,
    },
    NO_QUORUM,
    '1 of 3',
  ],
  ['a member added by hand', { ids: [0], running: [leading(heard(9))] }, LEADS, '2 of'],
  ['one that is down', { ids: [0], running: [leading(heard(5e3))] }, NO_QUORUM, '1 of'],
  ['a server just killed', { running: [leading(heard(9))] }, NO_QUORUM, '1 of 3'],
])('the headline is true of %s', (_name, observation, verdict, count) => {
  const defaults = { ids: [0, 1, 2, 3], running: [], isCut: () => false }
  expect(describeQuorum(findQuorum({ ...defaults, ...observation }))).toEqual({
    verdict,
    count: expect.stringContaining(count),
  })
})
