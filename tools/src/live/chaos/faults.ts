/** Generates a fault schedule from a seed and applies it to a real cluster. */

import { logUniform, pick, type Random, uniform } from '../../sim/simulator/random.ts'
import type { Cluster } from '../processes/cluster.ts'
import type { DirectedLink } from '../processes/network.ts'

/** A fault with its start time and duration. */
export interface ScheduledFault {
  readonly atMs: number
  readonly forMs: number
  readonly kind: ChaosFaultKind
  /** The target server. */
  readonly server: number
  readonly peer: number
  /** If true, `server` and `peer` are offsets from the current leader, which is 0. */
  readonly fromLeader: boolean
  /** The per-message delay on a slow link. */
  readonly delayMs: number
  /** Severity from 0 to 1. Each kind of fault scales it to its own range. */
  readonly degree: number
}

type FaultTarget = Pick<ScheduledFault, 'server' | 'peer' | 'delayMs' | 'degree'>

/**
 * What a fault may require: more than one server, a network namespace per server,
 * libfaketime, netem, or support for membership changes.
 */
type Capability = 'peers' | 'machines' | 'clocks' | 'netem' | 'members'

interface FaultType {
  /** For people. The kind's own name is stored data, so it can't change. */
  readonly description: string
  /** Relative probability. */
  readonly weight: number
  readonly needs?: Capability
  readonly begin: (cluster: Cluster, target: FaultTarget) => unknown
  readonly end?: (cluster: Cluster, target: FaultTarget) => unknown
}

const FAULTS = {
  kill: {
    description: 'kill a server with SIGKILL, then restart it',
    weight: 4,
    begin: (cluster, { server }) => cluster.kill(server),
    end: (cluster, { server }) => cluster.launch(server),
  },
  'kill all': {
    description: 'kill every server with SIGKILL, then restart them',
    weight: 1,
    begin: (cluster) => Promise.all(cluster.ids.map((id) => cluster.kill(id))),
    end: (cluster) => {
      for (const id of cluster.ids) cluster.launch(id)
    },
  },
  'stand still': {
    description: 'pause a server with SIGSTOP, then resume it',
    weight: 3,
    begin: (cluster, { server }) => cluster.pause(server),
    end: (cluster, { server }) => cluster.resume(server),
  },
  'cut off': {
    description: 'isolate a server from its peers',
    weight: 3,
    begin: (cluster, { server }) => cluster.faults.block(server),
    end: (cluster, { server }) => cluster.faults.unblock(server),
  },
  'is not heard': {
    description: 'one-way partition: a server can receive but not send',
    weight: 2,
    needs: 'peers',
    begin: (cluster, { server }) => {
      for (const link of linksFrom(cluster, server)) cluster.faults.cut(link)
    },
    end: (cluster, { server }) => {
      for (const link of linksFrom(cluster, server)) cluster.faults.restore(link)
    },
  },
  'one link': {
    description: 'drop the messages on one link, in one direction',
    weight: 2,
    needs: 'peers',
    begin: (cluster, { server, peer }) => cluster.faults.cut({ from: server, to: peer }),
    end: (cluster, { server, peer }) =>
      cluster.faults.restore({ from: server, to: peer }),
  },
  'slow link': {
    description: 'delay the messages on one link',
    weight: 2,
    needs: 'peers',
    begin: (cluster, { server, peer, delayMs }) => {
      cluster.faults.delay({ from: server, to: peer }, delayMs)
    },
    end: (cluster, { server, peer }) =>
      cluster.faults.delay({ from: server, to: peer }, 0),
  },
  partition: {
    description: 'partition the network into two groups',
    weight: 2,
    needs: 'peers',
    begin: (cluster, target) => {
      for (const link of linksAcross(cluster, target)) cluster.faults.cut(link)
    },
    end: (cluster, target) => {
      for (const link of linksAcross(cluster, target)) cluster.faults.restore(link)
    },
  },
  snapshot: {
    description: 'force a snapshot',
    weight: 2,
    begin: (cluster, { server }) => cluster.admin.takeSnapshot(server),
  },
  'hand over': {
    description: 'transfer leadership',
    weight: 2,
    needs: 'members',
    begin: (cluster, { server }) => void cluster.admin.transferLeadership(server),
  },
  'add server': {
    description: 'add a server to the cluster',
    weight: 3,
    needs: 'members',
    begin: async (cluster) => {
      const hasCapacity =
        cluster.ids.length < MAX_SERVERS && cluster.allIds.length < MAX_IDS
      if (hasCapacity) await cluster.add()
    },
  },
  'remove server': {
    description: 'remove a server from the cluster',
    weight: 3,
    needs: 'members',
    begin: async (cluster, { server }) => {
      const { length } = (await cluster.admin.members()) ?? []
      // Not awaited: a removal can take long enough to delay the next fault.
      if (length > MIN_SERVERS) void cluster.admin.remove(server)
    },
  },
  'no cable': {
    description: 'take the network interface of a server down',
    weight: 2,
    needs: 'machines',
    begin: (cluster, { server }) => {
      const text = `unplug the cable of server ${server}`
      cluster.faults.machineFault(server, text, 'pull-cable', (namespaces) =>
        namespaces.setCable(server, false),
      )
    },
    end: (cluster, { server }) => {
      const text = `plug server ${server} back in`
      cluster.faults.machineFault(server, text, 'put-cable', (namespaces) =>
        namespaces.setCable(server, true),
      )
    },
  },
  loss: {
    description: 'drop some of the packets to a server',
    weight: 2,
    needs: 'machines',
    begin: (cluster, { server, degree }) => {
      const percent = Math.round(
        MIN_LOSS_PERCENT + degree * (MAX_LOSS_PERCENT - MIN_LOSS_PERCENT),
      )
      const text = `drop ${percent}% of peer packets to server ${server}`
      cluster.faults.machineFault(server, text, 'loss', (namespaces) =>
        namespaces.setLoss(server, percent),
      )
    },
    end: (cluster, { server }) => {
      const text = `stop dropping packets to server ${server}`
      cluster.faults.machineFault(server, text, 'no-loss', (namespaces) =>
        namespaces.setLoss(server, 0),
      )
    },
  },
  'narrow cable': {
    description: 'limit the bandwidth of a server',
    weight: 1,
    needs: 'machines',
    begin: (cluster, { server, degree }) => {
      const kbits = Math.round(MIN_KBITS * (MAX_KBITS / MIN_KBITS) ** degree)
      const text = `throttle server ${server} to ${kbits} kbit/s`
      cluster.faults.machineFault(server, text, 'narrow-cable', (namespaces) =>
        namespaces.setRate(server, kbits),
      )
    },
    end: clearTrafficShaping,
  },
  'unruly cable': {
    description: 'delay, duplicate and reorder the packets from a server',
    weight: 2,
    needs: 'netem',
    begin: (cluster, { server, delayMs }) => {
      const text = `delay, duplicate and reorder packets from server ${server}`
      cluster.faults.machineFault(server, text, 'unruly-cable', (namespaces) =>
        namespaces.setNetem(server, delayMs),
      )
    },
    end: clearTrafficShaping,
  },
  'full disk': {
    description: 'fill the disk of a server',
    weight: 2,
    needs: 'machines',
    begin: (cluster, { server }) => cluster.faults.fillDisk(server),
    end: (cluster, { server }) => cluster.faults.freeDisk(server),
  },
  'wrong clock': {
    description: 'skew the clock of a server',
    weight: 1,
    needs: 'clocks',
    begin: (cluster, { server, degree }) => {
      const seconds = Math.round((2 * degree - 1) * MAX_CLOCK_SKEW_S)
      const text = `shift the clock of server ${server} by ${seconds} s`
      cluster.faults.machineFault(server, text, 'clock-jump', (namespaces) =>
        namespaces.setClock(server, seconds),
      )
    },
    end: (cluster, { server }) => {
      const text = `reset the clock of server ${server}`
      cluster.faults.machineFault(server, text, 'clock-right', (namespaces) =>
        namespaces.setClock(server, 0),
      )
    },
  },
} satisfies Record<string, FaultType>

type ChaosFaultKind = keyof typeof FAULTS

/** Determines which kinds of fault a cluster supports. */
export interface ClusterCapabilities {
  readonly servers: number
  /** Null unless each server has its own network namespace. */
  readonly machines: { readonly hasClocks: boolean; readonly hasNetem: boolean } | null
  /** Whether servers can be added and removed. */
  readonly hasMembers: boolean
}

/** The supported fault kinds, each repeated in proportion to its weight. */
function weightedKinds({
  servers,
  machines,
  hasMembers,
}: ClusterCapabilities): ChaosFaultKind[] {
  const isSupported: Record<Capability, boolean> = {
    peers: servers > 1,
    machines: machines !== null,
    clocks: machines?.hasClocks === true,
    netem: machines?.hasNetem === true,
    members: hasMembers,
  }
  return Object.entries(FAULTS as Record<ChaosFaultKind, FaultType>)
    .filter(([, { needs }]) => !needs || isSupported[needs])
    .flatMap(([kind, { weight }]) =>
      Array.from({ length: weight }, () => kind as ChaosFaultKind),
    )
}

/** Removals never shrink the cluster below this size. */
const MIN_SERVERS = 3
const MAX_SERVERS = 5
/** IDs are never reused, and each one takes IP addresses from a limited range. */
const MAX_IDS = 250
const MIN_GAP_MS = 200
const MAX_GAP_MS = 2_000
const MIN_DURATION_MS = 100
const MAX_DURATION_MS = 3_000
const MIN_DELAY_MS = 10
const MAX_DELAY_MS = 400
const MIN_LOSS_PERCENT = 2
const MAX_LOSS_PERCENT = 60
const MIN_KBITS = 64
const MAX_KBITS = 8_000
const MAX_CLOCK_SKEW_S = 100_000
/** Most faults target the leader, since most bugs involve it. */
const LEADER_CHANCE = 0.7

/** Schedules faults over the next `ms` milliseconds. They may overlap. */
export function generateFaultSchedule(
  random: Random,
  capabilities: ClusterCapabilities,
  ms: number,
): ScheduledFault[] {
  const schedule: ScheduledFault[] = []
  const { servers } = capabilities
  const kinds = weightedKinds(capabilities)
  let atMs = uniform(random, MIN_GAP_MS, MAX_GAP_MS)
  while (atMs < ms) {
    const server = Math.floor(random() * servers)
    const peerCount = Math.max(servers - 1, 1)
    schedule.push({
      atMs: Math.round(atMs),
      forMs: Math.round(logUniform(random, MIN_DURATION_MS, MAX_DURATION_MS)),
      kind: pick(random, kinds),
      server,
      peer: (server + 1 + Math.floor(random() * peerCount)) % servers,
      fromLeader: random() < LEADER_CHANCE,
      delayMs: Math.round(logUniform(random, MIN_DELAY_MS, MAX_DELAY_MS)),
      degree: random(),
    })
    atMs += uniform(random, MIN_GAP_MS, MAX_GAP_MS)
  }
  return schedule
}

/** A fault as it is saved with a failed round. */
export function withDescription(fault: ScheduledFault): object {
  return { description: FAULTS[fault.kind].description, ...fault }
}

/** Calls `onEffect` once the fault takes effect, if ever. @returns what heals it. */
export async function injectFault(
  cluster: Cluster,
  scheduled: ScheduledFault,
  onEffect: () => void,
): Promise<() => unknown> {
  const fault: FaultType = FAULTS[scheduled.kind]
  const leader = scheduled.fromLeader ? await cluster.admin.leader() : null
  const { ids } = cluster
  const baseIndex = Math.max(ids.indexOf(leader ?? 0), 0)
  const serverAt = (offset: number) => ids[(baseIndex + offset) % ids.length] as number
  const { delayMs, degree } = scheduled
  const server = serverAt(scheduled.server)
  // The cluster may have shrunk since the schedule was generated.
  const peer =
    serverAt(scheduled.peer) === server
      ? serverAt(scheduled.server + 1)
      : serverAt(scheduled.peer)
  const target = { server, peer, delayMs, degree }
  await cluster.onFault.run(onEffect, () => fault.begin(cluster, target))
  return () => fault.end?.(cluster, target)
}

function linksFrom({ links }: Cluster, server: number): DirectedLink[] {
  return links.filter(({ from }) => from === server)
}

/** The links across a partition that splits off one server, or two out of five. */
function linksAcross(
  { ids, links }: Cluster,
  { server, peer }: FaultTarget,
): DirectedLink[] {
  const side = ids.length > 4 ? [server, peer] : [server]
  return links.filter(({ from, to }) => side.includes(from) !== side.includes(to))
}

function clearTrafficShaping(cluster: Cluster, { server }: FaultTarget): void {
  const text = `restore the network of server ${server}`
  cluster.faults.machineFault(server, text, 'good-cable', (namespaces) =>
    namespaces.setRate(server, null),
  )
}
