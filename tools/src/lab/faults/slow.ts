/** Faults that slow down links, machines and disks. See costs.ts. */
import type { DiskSpeed, MachineSpeed } from '../costs.ts'
import { logBetween } from '../random.ts'
import type { World } from '../world.ts'
import type { Dice } from './dice.ts'
import type { FaultKind } from './fault.ts'

/** At these rates, heartbeats and votes still arrive in time, as §5.6 requires. */
const LEAST_BYTES_PER_SECOND = { link: 20_000, machine: 100_000, disk: 20_000 } as const

/** How long it takes to send the whole workload over one link. */
const LAG_MS = [2_000, 20_000] as const
/**
 * How long the whole workload keeps one machine busy, even as a single message. It must
 * be below an election timeout, or leaders would legitimately keep being deposed (§5.6).
 */
const MACHINE_MS = [10, 80] as const
/** Fast enough to process hundreds of entries within MACHINE_MS. */
const ENTRIES_PER_SECOND = [10_000, 100_000] as const
/** How long it takes to write the whole workload to one disk. */
const DISK_MS = [10, 400] as const
/** The fsync latency. A vote needs three, and the fastest clock allows it 80 ms. */
const SYNC_MS = [1, 20] as const

/** The bias toward server 0, which may be the leader. */
const FIRST_SHARE = 0.7

interface SlowLink {
  readonly from: number
  readonly to: number
  readonly bytesPerSecond: number
}

/** Limits the bandwidth in one direction of a link. */
export const slowLink: FaultKind<SlowLink> = {
  drawn: 'slowness',
  mayStay: true,
  fields: { from: 'server', to: 'server', bytesPerSecond: 'speed' },
  draw(dice) {
    const from = dice.server(FIRST_SHARE)
    const to = dice.other(from)
    const bytesPerSecond = drawRate(dice, LAG_MS, LEAST_BYTES_PER_SECOND.link)
    return { from, to, bytesPerSecond }
  },
  begin(world, { from, to, bytesPerSecond }) {
    mustBeSlow(world, { bytesPerSecond })
    world.network.slow(from, to, bytesPerSecond)
    const text = `the link from ${from} to ${to} slows to ${bytesPerSecond} bytes/s`
    world.fault({ kind: 'slow-link', from, to, bytesPerSecond }, text)
  },
  end(world, { from, to }) {
    world.network.fast(from, to)
    const text = `the link from ${from} to ${to} is back to full speed`
    world.fault({ kind: 'fast-link', from, to }, text)
  },
  sentence: ({ from, to, bytesPerSecond }, who) =>
    `the link from ${who(from)} to ${who(to)} slows to ${number(bytesPerSecond)} bytes/s`,
}

interface SlowMachine {
  readonly server: number
  readonly speed: MachineSpeed
}

/** Makes a server's processing take time. The slowdown survives restarts. */
export const slowMachine: FaultKind<SlowMachine> = {
  drawn: 'slowness',
  mayStay: true,
  fields: {
    server: 'server',
    speed: { bytesPerSecond: 'speed?', entriesPerSecond: 'speed?' },
  },
  draw(dice) {
    const bytesPerSecond = drawRate(dice, MACHINE_MS, LEAST_BYTES_PER_SECOND.machine)
    const entriesPerSecond = Math.round(logBetween(dice.random, ...ENTRIES_PER_SECOND))
    const server = dice.server(FIRST_SHARE)
    return { server, speed: { bytesPerSecond, entriesPerSecond } }
  },
  begin(world, { server, speed }) {
    mustBeSlow(world, speed)
    world.costsOf(server).machine = speed
    const text = `server ${server} slows down: ${listed(speed)}`
    world.fault({ kind: 'slow-machine', peer: server, ...speed }, text)
  },
  end(world, { server }) {
    world.costsOf(server).machine = null
    const text = `server ${server} is back to full speed`
    world.fault({ kind: 'fast-machine', peer: server }, text)
  },
  sentence: ({ server, speed }, who) =>
    `${who(server)} slows to ${number(speed.bytesPerSecond)} bytes/s ` +
    `and ${number(speed.entriesPerSecond)} entries/s`,
}

interface SlowDisk {
  readonly server: number
  readonly speed: DiskSpeed
}

/** Makes a server wait for its writes. The slowdown survives restarts. */
export const slowDisk: FaultKind<SlowDisk> = {
  drawn: 'slowness',
  mayStay: true,
  appliesTo: (part) => part.storage !== undefined,
  fields: { server: 'server', speed: { bytesPerSecond: 'speed?', syncMs: 'speed?' } },
  draw(dice) {
    const bytesPerSecond = drawRate(dice, DISK_MS, LEAST_BYTES_PER_SECOND.disk)
    const syncMs = Math.round(logBetween(dice.random, ...SYNC_MS))
    return { server: dice.server(FIRST_SHARE), speed: { bytesPerSecond, syncMs } }
  },
  begin(world, { server, speed }) {
    mustBeSlow(world, speed)
    world.costsOf(server).disk = speed
    const text = `the disk on server ${server} slows down: ${listed(speed)}`
    world.fault({ kind: 'slow-disk', peer: server, ...speed }, text)
  },
  end(world, { server }) {
    world.costsOf(server).disk = null
    const text = `the disk on server ${server} is back to full speed`
    world.fault({ kind: 'fast-disk', peer: server }, text)
  },
  sentence: ({ server, speed }, who) =>
    `the disk on ${who(server)} slows to ${number(speed.bytesPerSecond)} bytes/s ` +
    `and ${number(speed.syncMs)} ms per fsync`,
}

type Range = readonly [min: number, max: number]

/** Picks a rate in bytes/s at which the whole workload takes a time in this range. */
function drawRate({ random, loadBytes }: Dice, takesMs: Range, least: number): number {
  const rate = (loadBytes * 1000) / logBetween(random, ...takesMs)
  return Math.round(Math.max(rate, least))
}

type Speed = MachineSpeed & DiskSpeed

function mustBeSlow(world: World, speed: Speed): void {
  world.mustBeSimulated()
  for (const [what, value] of Object.entries(speed)) {
    if (value > 0 && value < Number.POSITIVE_INFINITY) continue
    throw new RangeError(`${what} is ${value}; it must be above 0`)
  }
}

function listed({ bytesPerSecond, entriesPerSecond, syncMs }: Speed): string {
  const parts = [
    bytesPerSecond === undefined ? '' : `${bytesPerSecond} bytes/s`,
    entriesPerSecond === undefined ? '' : `${entriesPerSecond} entries/s`,
    syncMs === undefined ? '' : `${syncMs} ms per fsync`,
  ]
  return parts.filter(Boolean).join(', ')
}

function number(value = 0): string {
  return value.toLocaleString('en')
}
