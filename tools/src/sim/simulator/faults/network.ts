/** Network faults: cut links, partitions, and lost, duplicated or delayed messages. */
import { type NetworkFaults, RELIABLE, UNRELIABLE } from '../network.ts'
import { logUniform } from '../random.ts'
import type { Simulation } from '../simulation.ts'
import type { FaultKind } from './fault.ts'
import { type FaultSampler, randomSubset } from './sampler.ts'

interface Link {
  readonly from: number
  readonly to: number
}

/** Cuts one direction of a link. */
export const cut: FaultKind<Link> = {
  drawn: 'temper',
  fields: { from: 'server', to: 'server' },
  draw: (sampler) => ({ from: sampler.server(), to: sampler.server() }),
  begin(simulation, { from, to }) {
    simulation.network.cut(from, to)
    simulation.fault({ kind: 'cut', from, to }, `the link from ${from} to ${to} is cut`)
  },
  end(simulation, { from, to }) {
    simulation.network.mend(from, to)
    const text = `the link from ${from} to ${to} is restored`
    simulation.fault({ kind: 'mend', from, to }, text)
  },
  sentence: ({ from, to }, serverName) =>
    `the link from ${serverName(from)} to ${serverName(to)} is cut`,
}

interface Partition {
  readonly groups: readonly (readonly number[])[]
}

/** Splits the servers into groups. Healing it also restores cut links. */
export const partition: FaultKind<Partition> = {
  drawn: 'temper',
  fields: { groups: 'groups' },
  draw: (sampler) => ({ groups: randomGroups(sampler) }),
  begin(simulation, { groups }) {
    simulation.network.partition(groups)
    const text = groups.map((group) => `{${group.join(', ')}}`).join(' | ')
    simulation.fault(
      { kind: 'partition', groups },
      `the network is partitioned: ${text}`,
    )
  },
  end(simulation) {
    simulation.network.heal()
    simulation.fault({ kind: 'heal' }, 'the partition heals')
  },
  sentence({ groups }, serverName) {
    const names = groups.map((group) => group.map(serverName).join(', '))
    return `the network is partitioned: ${names.join(' | ')}`
  },
}

/** Usually puts server 0, which may be the leader, in a minority. */
function randomGroups({ random, servers }: FaultSampler): number[][] {
  const otherIds = Array.from({ length: servers - 1 }, (_, i) => i + 1)
  const maxMinority = Math.floor((servers - 1) / 2)
  const maxGroupSize = random() < 0.7 ? maxMinority : servers - 1
  const groupPeers = randomSubset(random, otherIds, Math.floor(random() * maxGroupSize))
  const rest = otherIds.filter((id) => !groupPeers.includes(id))
  if (random() < 0.8) return [[0, ...groupPeers], rest]
  const thirdGroup = randomSubset(random, rest, Math.ceil(rest.length / 2))
  return [[0, ...groupPeers], rest.filter((id) => !thirdGroup.includes(id)), thirdGroup]
}

interface Probability {
  readonly chance: number
}

/** The fraction of messages affected, up to half. */
function randomProbability(sampler: FaultSampler): Probability {
  return { chance: sampler.between(0.02, 0.5) }
}

function formatPercent(chance: number): string {
  return `${Math.round(chance * 100)}%`
}

/** Defines a fault that degrades the network in one way, on top of any others. */
function networkDegradation<F extends Probability>(
  fields: FaultKind<F>['fields'],
  generate: (sampler: FaultSampler) => F,
  degradation: (fault: F) => Partial<NetworkFaults>,
  describe: (fault: F) => string,
): FaultKind<F> {
  return {
    drawn: 'temper',
    fields,
    draw: generate,
    begin(simulation, fault) {
      simulation.disturbances.set(fault, degradation(fault))
      applyDegradations(simulation)
    },
    end(simulation, fault) {
      simulation.disturbances.delete(fault)
      applyDegradations(simulation)
    },
    sentence: describe,
  }
}

function applyDegradations(simulation: Simulation): void {
  let faults = RELIABLE
  for (const degradation of simulation.disturbances.values())
    faults = { ...faults, ...degradation }
  simulation.setFaults(faults)
}

export const loss = networkDegradation(
  { chance: 'chance' },
  randomProbability,
  ({ chance }) => ({ loss: chance }),
  ({ chance }) => `${formatPercent(chance)} of messages are dropped`,
)

export const duplication = networkDegradation(
  { chance: 'chance' },
  randomProbability,
  ({ chance }) => ({ duplication: chance }),
  ({ chance }) => `${formatPercent(chance)} of messages are duplicated`,
)

/** The simulated network's minimum latency. */
const MIN_DELAY_MS = 1

export const delay = networkDegradation(
  { chance: 'chance', maxMs: 'ms' },
  (sampler) => ({
    ...randomProbability(sampler),
    maxMs: Math.round(logUniform(sampler.random, 10, 2000)),
  }),
  ({ chance, maxMs }) => ({ longDelay: chance, longDelayMs: [MIN_DELAY_MS, maxMs] }),
  ({ chance, maxMs }) =>
    `${formatPercent(chance)} of messages are delayed by up to ${maxMs} ms`,
)

/** Loss, duplication and delay together, for tests. */
export const unreliable: FaultKind<object> = {
  drawn: 'never',
  fields: {},
  draw: () => ({}),
  begin: (simulation) => simulation.setFaults(UNRELIABLE),
  end: (simulation) => simulation.setFaults(RELIABLE),
  sentence: () => 'the network is unreliable',
}

interface DroppedCalls {
  readonly server: number
  /** How many requests still get through. */
  readonly after: number
}

/** Drops a server's requests, but not its replies. */
export const dropCalls: FaultKind<DroppedCalls> = {
  drawn: 'never',
  fields: { server: 'server', after: 'count' },
  draw: (sampler) => ({ server: sampler.server(), after: 0 }),
  begin(simulation, { server, after }) {
    simulation.network.dropCallsAfter(server, after)
    const text = `requests from ${simulation.nameOf(server)} are dropped${after > 0 ? ` after the next ${after}` : ''}`
    simulation.fault({ kind: 'drop-calls', peer: server, after }, text)
  },
  end(simulation, { server }) {
    simulation.network.keepCalls(server)
    const text = `requests from ${simulation.nameOf(server)} are delivered again`
    simulation.fault({ kind: 'keep-calls', peer: server }, text)
  },
  sentence: ({ server, after }, serverName) =>
    `requests from ${serverName(server)} are dropped after the next ${after}`,
}
