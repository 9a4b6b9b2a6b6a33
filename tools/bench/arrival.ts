/**
 * Measures how long an empty server takes to catch up with two others over slow links,
 * from a snapshot or, in parts without snapshots, from the log. Also measures restarts.
 */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../src/processes/ports.ts'
import { ask, statusOf } from '../src/processes/status.ts'
import { eventually } from './benchmark.ts'
import { measure } from './children.ts'
import { clustersOf, ELECTION_TIMEOUT, fill, type KvCluster, put } from './clusters.ts'
import {
  COMMAND_LENGTH,
  FAR,
  Links,
  loadTable,
  measurePassage,
  msOrNever,
  rateText,
} from './passage.ts'
import { megabytes, ms, table, whole } from './report.ts'

export type Arrival = Awaited<ReturnType<typeof measureArrival>>

const IDS = [0, 1, FAR]
const VALUE_LENGTH = 10_000
/** The log holds every put, while a snapshot holds only the last one per key. */
const TIMES = 2
const LOOKS = { everyMs: 20, forMs: 120_000 }

/** @param size the amount of existing data, in MB. */
export async function measureArrival(
  part: string,
  size: number,
  bytesPerSecond: number,
) {
  const trial = await startTrial(part, size)
  try {
    const passage = await measurePassage(trial, bytesPerSecond)
    const idealMs = (passage.sentBytes / bytesPerSecond) * 1000
    return { part, idealMs, ...passage }
  } finally {
    await trial.close()
  }
}

/** Starts two servers, loads them with data, and sets up the links to a third. */
async function startTrial(part: string, size: number) {
  const { Program } = await clustersOf(part)
  const folder = mkdtempSync(join(tmpdir(), 'arrival-'))
  const ports = await freePorts(2 * IDS.length)
  const addresses = IDS.map((id) => `127.0.0.1:${ports[IDS.length + id]}`)
  const links = new Links()
  const launch = async (own: number) => {
    // This server may reach its peers through throttled links.
    const members = IDS.map(async (id) => {
      const way = await links.way(own, id, `127.0.0.1:${ports[id]}`)
      return `${id}=${way}/${ports[IDS.length + id]}`
    })
    const args = [
      'serve',
      '--id',
      `${own}`,
      '--cluster',
      (await Promise.all(members)).join(),
    ]
    args.push('--data', join(folder, `${own}`), '--election-timeout', ELECTION_TIMEOUT)
    return new Program(args)
  }
  const programs = [await launch(0), await launch(1)]
  const leader = () =>
    eventually('no leader was elected', LOOKS, async () => {
      for (const address of addresses.slice(0, FAR)) {
        const status = await statusOf(address)
        if (status?.role === 'Leader') return { address, ...status }
      }
      return null
    })
  const { address } = await leader()
  const keys = Math.ceil((size * 1e6) / VALUE_LENGTH)
  const names = Array.from({ length: TIMES * keys }, (_, i) => `key-${i % keys}`)
  await fill(address, names, 'x'.repeat(VALUE_LENGTH))
  // A part without snapshots ignores this.
  for (const there of addresses.slice(0, FAR)) await ask(there, 'POST', '/snapshot')
  return {
    links,
    term: async () => (await leader()).term,
    commit: () =>
      put(address, 'meanwhile', 'x'.repeat(COMMAND_LENGTH)).then(
        () => true,
        () => false,
      ),
    /** The third server is new, so it is already missing everything. */
    async miss() {},
    async come() {
      const { commitIndex } = await leader()
      programs.push(await launch(FAR))
      return eventually('the new server did not catch up', LOOKS, async () => {
        const status = await statusOf(addresses[FAR] as string)
        return (status && status.lastApplied >= commitIndex) || null
      })
    },
    async close() {
      await Promise.all(programs.map((program) => program.kill()))
      links.close()
    },
  }
}

export type Return = Awaited<ReturnType<typeof measureReturn>>

/** Writes 100-character values to 1,000 keys, then times a follower's restart. */
export async function measureReturn(cluster: KvCluster, puts: number) {
  const load = { operation: 'put', connections: 64, length: 100, seconds: 2 } as const
  let done = 0
  while (done < puts) {
    done += (await measure(cluster, { ...load, inSessions: false })).statuses[200] ?? 0
  }
  const leader = await cluster.leader()
  const other = cluster.addresses.find((address) => address !== leader) as string
  await cluster.kill(other)
  // The restart counts as finished once it has reapplied everything.
  const startedAt = performance.now()
  await cluster.restart(other)
  const restartMs = performance.now() - startedAt
  return {
    cluster: cluster.name,
    puts: done,
    diskBytes: cluster.diskBytes(other),
    restartMs,
  }
}

export function arrivalText(arrivals: readonly Arrival[], size: number): string {
  return [
    `An empty server joins two that hold ${size} MB of values, each ` +
      `written ${TIMES} times. Part 5 sends its log; later parts send a snapshot.`,
    '',
    table([
      ['', 'link', 'sent', 'ideal', 'took', 'term changes'],
      ...arrivals.map((arrival) => [
        arrival.part,
        rateText(arrival),
        megabytes(arrival.sentBytes),
        ms(arrival.idealMs),
        msOrNever(arrival.tookMs),
        `${arrival.depositions}`,
      ]),
    ]),
    '',
    loadTable(
      ['', 'link'],
      arrivals.map((arrival) => [[arrival.part, rateText(arrival)], arrival] as const),
    ),
  ].join('\n')
}

export function returnText(returns: readonly Return[]): string {
  const rows = returns.map(({ cluster, puts, diskBytes, restartMs }) => {
    return [cluster, whole(puts), megabytes(diskBytes), ms(restartMs)]
  })
  return [
    'Time for a killed server to restart and reapply its state (1,000 keys):',
    '',
    table([['', 'puts', 'disk usage', 'restart'], ...rows]),
  ].join('\n')
}
