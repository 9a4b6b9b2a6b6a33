/** Faults that slow down links, machines and disks. See costs.ts. */
import type { DiskSpeed, MachineSpeed } from '../costs.ts'
import { logUniform } from '../random.ts'
import type { Simulation } from '../simulation.ts'
import type { FaultKind } from './fault.ts'
import type { FaultSampler } from './sampler.ts'

/** At these rates, heartbeats and votes still arrive in time, as §5.6 requires. */
const MIN_BYTES_PER_SECOND = { link: 20_000, machine: 100_000, disk: 20_000 } as const

/** How long it takes to send the whole workload over one link. */
const LINK_TRANSFER_MS = [2_000, 20_000] as const
/**
 * How long the whole workload keeps one machine busy, even as a single message. It must
 * be below an election timeout, or leaders would legitimately keep being deposed (§5.6).
 */
const MACHINE_BUSY_MS = [10, 80] as const
/** Fast enough to process hundreds of entries within MACHINE_MS. */
const ENTRIES_PER_SECOND = [10_000, 100_000] as const
/** How long it takes to write the whole workload to one disk. */
const DISK_WRITE_MS = [10, 400] as const
/** The fsync latency. A vote needs three, and the fastest clock allows it 80 ms. */
const SYNC_MS = [1, 20] as const

/** The bias toward server 0, which may be the leader. */
const FIRST_SERVER_BIAS = 0.7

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
  draw(sampler) {
    const from = sampler.server(FIRST_SERVER_BIAS)
    const to = sampler.other(from)
    const bytesPerSecond = randomRate(
      sampler,
      LINK_TRANSFER_MS,
      MIN_BYTES_PER_SECOND.link,
    )
    return { from, to, bytesPerSecond }
  },
  begin(simulation, { from, to, bytesPerSecond }) {
    validateSpeed(simulation, { bytesPerSecond })
    simulation.network.slow(from, to, bytesPerSecond)
    const text = `the link from ${from} to ${to} slows to ${bytesPerSecond} bytes/s`
    simulation.fault({ kind: 'slow-link', from, to, bytesPerSecond }, text)
  },
  end(simulation, { from, to }) {
    simulation.network.fast(from, to)
    const text = `the link from ${from} to ${to} is back to full speed`
    simulation.fault({ kind: 'fast-link', from, to }, text)
  },
  sentence: ({ from, to, bytesPerSecond }, serverName) =>
    `the link from ${serverName(from)} to ${serverName(to)} slows to ${formatNumber(bytesPerSecond)} bytes/s`,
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
  draw(sampler) {
    const bytesPerSecond = randomRate(
      sampler,
      MACHINE_BUSY_MS,
      MIN_BYTES_PER_SECOND.machine,
    )
    const entriesPerSecond = Math.round(
      logUniform(sampler.random, ...ENTRIES_PER_SECOND),
    )
    const server = sampler.server(FIRST_SERVER_BIAS)
    return { server, speed: { bytesPerSecond, entriesPerSecond } }
  },
  begin(simulation, { server, speed }) {
    validateSpeed(simulation, speed)
    simulation.costsOf(server).machine = speed
    const text = `server ${server} slows down: ${describeSpeed(speed)}`
    simulation.fault({ kind: 'slow-machine', peer: server, ...speed }, text)
  },
  end(simulation, { server }) {
    simulation.costsOf(server).machine = null
    const text = `server ${server} is back to full speed`
    simulation.fault({ kind: 'fast-machine', peer: server }, text)
  },
  sentence: ({ server, speed }, serverName) =>
    `${serverName(server)} slows to ${formatNumber(speed.bytesPerSecond)} bytes/s ` +
    `and ${formatNumber(speed.entriesPerSecond)} entries/s`,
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
  draw(sampler) {
    const bytesPerSecond = randomRate(sampler, DISK_WRITE_MS, MIN_BYTES_PER_SECOND.disk)
    const syncMs = Math.round(logUniform(sampler.random, ...SYNC_MS))
    return {
      server: sampler.server(FIRST_SERVER_BIAS),
      speed: { bytesPerSecond, syncMs },
    }
  },
  begin(simulation, { server, speed }) {
    validateSpeed(simulation, speed)
    simulation.costsOf(server).disk = speed
    const text = `the disk on server ${server} slows down: ${describeSpeed(speed)}`
    simulation.fault({ kind: 'slow-disk', peer: server, ...speed }, text)
  },
  end(simulation, { server }) {
    simulation.costsOf(server).disk = null
    const text = `the disk on server ${server} is back to full speed`
    simulation.fault({ kind: 'fast-disk', peer: server }, text)
  },
  sentence: ({ server, speed }, serverName) =>
    `the disk on ${serverName(server)} slows to ${formatNumber(speed.bytesPerSecond)} bytes/s ` +
    `and ${formatNumber(speed.syncMs)} ms per fsync`,
}

type Range = readonly [min: number, max: number]

/** Picks a rate in bytes/s at which the whole workload takes a time in this range. */
function randomRate(
  { random, loadBytes }: FaultSampler,
  durationRangeMs: Range,
  minRate: number,
): number {
  const rate = (loadBytes * 1000) / logUniform(random, ...durationRangeMs)
  return Math.round(Math.max(rate, minRate))
}

type Speed = MachineSpeed & DiskSpeed

function validateSpeed(simulation: Simulation, speed: Speed): void {
  simulation.mustBeSimulated()
  for (const [field, value] of Object.entries(speed)) {
    if (value > 0 && value < Number.POSITIVE_INFINITY) continue
    throw new RangeError(`${field} is ${value}; it must be above 0`)
  }
}

function describeSpeed({ bytesPerSecond, entriesPerSecond, syncMs }: Speed): string {
  const parts = [
    bytesPerSecond === undefined ? '' : `${bytesPerSecond} bytes/s`,
    entriesPerSecond === undefined ? '' : `${entriesPerSecond} entries/s`,
    syncMs === undefined ? '' : `${syncMs} ms per fsync`,
  ]
  return parts.filter(Boolean).join(', ')
}

function formatNumber(value = 0): string {
  return value.toLocaleString('en')
}
