/** Generates a fault schedule from a seed and applies it to a real cluster. */
import { between, logBetween, pick, type Random } from '../lab/random.ts'
import type { Cluster } from '../processes/cluster.ts'
import type { Link } from '../processes/network.ts'

/** A fault with its start time and duration. */
export interface Planned {
  readonly atMs: number
  readonly forMs: number
  readonly kind: Kind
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

type Place = Pick<Planned, 'server' | 'peer' | 'delayMs' | 'degree'>

/**
 * What a fault may require: more than one server, a network namespace per server,
 * libfaketime, netem, or support for membership changes.
 */
type Need = 'peers' | 'machines' | 'clocks' | 'netem' | 'members'

interface Fault {
  /** Relative probability. */
  readonly weight: number
  readonly needs?: Need
  readonly begin: (cluster: Cluster, place: Place) => unknown
  readonly end: (cluster: Cluster, place: Place) => unknown
}

const FAULTS = {
  kill: {
    weight: 4,
    begin: (cluster, { server }) => cluster.kill(server),
    end: (cluster, { server }) => cluster.launch(server),
  },
  'kill all': {
    weight: 1,
    begin: (cluster) => Promise.all(cluster.ids.map((id) => cluster.kill(id))),
    end: (cluster) => {
      for (const id of cluster.ids) cluster.launch(id)
    },
  },
  'stand still': {
    weight: 3,
    begin: (cluster, { server }) => cluster.standStill(server),
    end: (cluster, { server }) => cluster.resume(server),
  },
  'cut off': {
    weight: 3,
    begin: (cluster, { server }) => cluster.faults.block(server),
    end: (cluster, { server }) => cluster.faults.unblock(server),
  },
  'is not heard': {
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
    weight: 2,
    needs: 'peers',
    begin: (cluster, { server, peer }) => cluster.faults.cut({ from: server, to: peer }),
    end: (cluster, { server, peer }) =>
      cluster.faults.restore({ from: server, to: peer }),
  },
  'slow link': {
    weight: 2,
    needs: 'peers',
    begin: (cluster, { server, peer, delayMs }) => {
      cluster.faults.delay({ from: server, to: peer }, delayMs)
    },
    end: (cluster, { server, peer }) =>
      cluster.faults.delay({ from: server, to: peer }, 0),
  },
  partition: {
    weight: 2,
    needs: 'peers',
    begin: (cluster, place) => {
      for (const link of linksAcross(cluster, place)) cluster.faults.cut(link)
    },
    end: (cluster, place) => {
      for (const link of linksAcross(cluster, place)) cluster.faults.restore(link)
    },
  },
  snapshot: {
    weight: 2,
    begin: (cluster, { server }) => cluster.admin.takeSnapshot(server),
    end: () => {},
  },
  'hand over': {
    weight: 2,
    needs: 'members',
    begin: (cluster, { server }) => void cluster.admin.transferLeadership(server),
    end: () => {},
  },
  'add server': {
    weight: 3,
    needs: 'members',
    begin: async (cluster) => {
      const isRoom =
        cluster.ids.length < MOST_SERVERS && cluster.allIds.length < MOST_IDS
      if (isRoom) await cluster.add()
    },
    end: () => {},
  },
  'remove server': {
    weight: 3,
    needs: 'members',
    begin: async (cluster, { server }) => {
      const { length } = (await cluster.admin.members()) ?? []
      // Not awaited: a removal can take long enough to delay the next fault.
      if (length > LEAST_SERVERS) void cluster.admin.remove(server)
    },
    end: () => {},
  },
  'no cable': {
    weight: 2,
    needs: 'machines',
    begin: (cluster, { server }) => {
      const text = `unplug the cable of server ${server}`
      cluster.faults.onMachine(server, text, 'pull-cable', (all) =>
        all.setCable(server, false),
      )
    },
    end: (cluster, { server }) => {
      const text = `plug server ${server} back in`
      cluster.faults.onMachine(server, text, 'put-cable', (all) =>
        all.setCable(server, true),
      )
    },
  },
  loss: {
    weight: 2,
    needs: 'machines',
    begin: (cluster, { server, degree }) => {
      const percent = Math.round(LEAST_LOSS + degree * (MOST_LOSS - LEAST_LOSS))
      const text = `drop ${percent}% of peer packets to server ${server}`
      cluster.faults.onMachine(server, text, 'loss', (all) =>
        all.setLoss(server, percent),
      )
    },
    end: (cluster, { server }) => {
      const text = `stop dropping packets to server ${server}`
      cluster.faults.onMachine(server, text, 'no-loss', (all) => all.setLoss(server, 0))
    },
  },
  'narrow cable': {
    weight: 1,
    needs: 'machines',
    begin: (cluster, { server, degree }) => {
      const kbits = Math.round(LEAST_RATE * (MOST_RATE / LEAST_RATE) ** degree)
      const text = `throttle server ${server} to ${kbits} kbit/s`
      cluster.faults.onMachine(server, text, 'narrow-cable', (all) =>
        all.setRate(server, kbits),
      )
    },
    end: widen,
  },
  'unruly cable': {
    weight: 2,
    needs: 'netem',
    begin: (cluster, { server, delayMs }) => {
      const text = `delay, duplicate and reorder packets from server ${server}`
      cluster.faults.onMachine(server, text, 'unruly-cable', (all) =>
        all.setUnruly(server, delayMs),
      )
    },
    end: widen,
  },
  'full disk': {
    weight: 2,
    needs: 'machines',
    begin: (cluster, { server }) => cluster.faults.fillDisk(server),
    end: (cluster, { server }) => cluster.faults.freeDisk(server),
  },
  'wrong clock': {
    weight: 1,
    needs: 'clocks',
    begin: (cluster, { server, degree }) => {
      const seconds = Math.round((2 * degree - 1) * MOST_CLOCK_ERROR)
      const text = `shift the clock of server ${server} by ${seconds} s`
      cluster.faults.onMachine(server, text, 'clock-jump', (all) =>
        all.setClock(server, seconds),
      )
    },
    end: (cluster, { server }) => {
      const text = `reset the clock of server ${server}`
      cluster.faults.onMachine(server, text, 'clock-right', (all) =>
        all.setClock(server, 0),
      )
    },
  },
} satisfies Record<string, Fault>

type Kind = keyof typeof FAULTS

/** Determines which kinds of fault a cluster supports. */
export interface Breakable {
  readonly servers: number
  /** Null unless each server has its own network namespace. */
  readonly machines: { readonly hasClocks: boolean; readonly hasNetem: boolean } | null
  /** Whether servers can be added and removed. */
  readonly hasMembers: boolean
}

/** The supported fault kinds, each repeated in proportion to its weight. */
function kindsFor({ servers, machines, hasMembers }: Breakable): Kind[] {
  const has: Record<Need, boolean> = {
    peers: servers > 1,
    machines: machines !== null,
    clocks: machines?.hasClocks === true,
    netem: machines?.hasNetem === true,
    members: hasMembers,
  }
  return Object.entries(FAULTS as Record<Kind, Fault>)
    .filter(([, { needs }]) => !needs || has[needs])
    .flatMap(([kind, { weight }]) => Array.from({ length: weight }, () => kind as Kind))
}

/** Removals never shrink the cluster below this size. */
const LEAST_SERVERS = 3
const MOST_SERVERS = 5
/** IDs are never reused, and each one takes IP addresses from a limited range. */
const MOST_IDS = 250
const LEAST_PAUSE = 200
const MOST_PAUSE = 2_000
const LEAST_LENGTH = 100
const MOST_LENGTH = 3_000
const LEAST_DELAY = 10
const MOST_DELAY = 400
const LEAST_LOSS = 2
const MOST_LOSS = 60
const LEAST_RATE = 64
const MOST_RATE = 8_000
const MOST_CLOCK_ERROR = 100_000
/** Most faults target the leader, since most bugs involve it. */
const LEADER_CHANCE = 0.7

/** Schedules faults over the next `ms` milliseconds. They may overlap. */
export function drawFaults(random: Random, there: Breakable, ms: number): Planned[] {
  const planned: Planned[] = []
  const { servers } = there
  const kinds = kindsFor(there)
  let atMs = between(random, LEAST_PAUSE, MOST_PAUSE)
  while (atMs < ms) {
    const server = Math.floor(random() * servers)
    const others = Math.max(servers - 1, 1)
    planned.push({
      atMs: Math.round(atMs),
      forMs: Math.round(logBetween(random, LEAST_LENGTH, MOST_LENGTH)),
      kind: pick(random, kinds),
      server,
      peer: (server + 1 + Math.floor(random() * others)) % servers,
      fromLeader: random() < LEADER_CHANCE,
      delayMs: Math.round(logBetween(random, LEAST_DELAY, MOST_DELAY)),
      degree: random(),
    })
    atMs += between(random, LEAST_PAUSE, MOST_PAUSE)
  }
  return planned
}

/** Injects a fault. @returns a function that heals it. */
export async function beginFault(
  cluster: Cluster,
  planned: Planned,
): Promise<() => Promise<void>> {
  const fault: Fault = FAULTS[planned.kind]
  const leader = planned.fromLeader ? await cluster.admin.leader() : null
  const { ids } = cluster
  const first = Math.max(ids.indexOf(leader ?? 0), 0)
  const at = (offset: number) => ids[(first + offset) % ids.length] as number
  const { delayMs, degree } = planned
  const server = at(planned.server)
  // The cluster may have shrunk since the schedule was generated.
  const peer = at(planned.peer) === server ? at(planned.server + 1) : at(planned.peer)
  const place = { server, peer, delayMs, degree }
  await fault.begin(cluster, place)
  return async () => {
    await fault.end(cluster, place)
  }
}

function linksFrom({ links }: Cluster, server: number): Link[] {
  return links.filter(({ from }) => from === server)
}

/** The links across a partition that splits off one server, or two out of five. */
function linksAcross({ ids, links }: Cluster, { server, peer }: Place): Link[] {
  const side = ids.length > 4 ? [server, peer] : [server]
  return links.filter(({ from, to }) => side.includes(from) !== side.includes(to))
}

function widen(cluster: Cluster, { server }: Place): void {
  const text = `restore the network of server ${server}`
  cluster.faults.onMachine(server, text, 'good-cable', (all) =>
    all.setRate(server, null),
  )
}
