/**
 * Measures how long an empty server takes to catch up with two others over slow links,
 * from a snapshot or, in parts without snapshots, from the log. Also measures restarts.
 */

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CliProcess } from '../../server/test/support/process-cluster.ts'
import { freePorts } from '../src/live/processes/ports.ts'
import { fetchStatus, fetchText } from '../src/live/processes/requests.ts'
import { eventually } from './benchmark.ts'
import {
  COMMAND_LENGTH,
  formatBandwidth,
  formatLoadTable,
  measureCatchUpUnderLoad,
  msOrNever,
  THROTTLED_SERVER,
  ThrottledLinks,
} from './catch-up.ts'
import { measureKvLoad, startClients } from './children.ts'
import { ELECTION_TIMEOUT, type KvCluster, preloadKeys, put } from './clusters.ts'
import {
  formatColumns,
  formatInteger,
  formatMB,
  formatMedianAndRange,
  formatMs,
} from './report.ts'
import { median, repeat } from './statistics.ts'

export type JoinResult = Awaited<ReturnType<typeof measureJoin>>

const SERVER_IDS = [0, 1, THROTTLED_SERVER]
const VALUE_LENGTH = 10_000
/** The log holds every put, while a snapshot holds only the last one per key. */
const PUTS_PER_KEY = 2
const POLLING = { everyMs: 20, forMs: 120_000 }

/** @param sizeMb the amount of existing data, in MB. */
export async function measureJoin(part: string, sizeMb: number, bytesPerSecond: number) {
  const trial = await startTrial(part, sizeMb)
  try {
    const catchUp = await measureCatchUpUnderLoad(trial, bytesPerSecond)
    const idealMs = (catchUp.sentBytes / bytesPerSecond) * 1000
    return { part, idealMs, ...catchUp }
  } finally {
    await trial.close()
  }
}

/** Starts two servers, loads them with data, and sets up the links to a third. */
async function startTrial(part: string, sizeMb: number) {
  const folder = mkdtempSync(join(tmpdir(), 'arrival-'))
  const ports = await freePorts(2 * SERVER_IDS.length)
  const addresses = SERVER_IDS.map((id) => `127.0.0.1:${ports[SERVER_IDS.length + id]}`)
  const links = new ThrottledLinks()
  const launch = async (self: number) => {
    // This server may reach its peers through throttled links.
    const members = SERVER_IDS.map(async (id) => {
      const route = await links.route(self, id, `127.0.0.1:${ports[id]}`)
      return `${id}=${route}/${ports[SERVER_IDS.length + id]}`
    })
    const cluster = (await Promise.all(members)).join()
    const args = ['serve', '--id', `${self}`, '--cluster', cluster]
    args.push('--data', join(folder, `${self}`), '--election-timeout', ELECTION_TIMEOUT)
    return new CliProcess(args, undefined, '', part)
  }
  const processes = [await launch(0), await launch(1)]
  const findLeader = () =>
    eventually('no leader was elected', POLLING, async () => {
      for (const address of addresses.slice(0, THROTTLED_SERVER)) {
        const status = await fetchStatus(address)
        if (status?.role === 'Leader') return { address, ...status }
      }
      return null
    })
  const { address } = await findLeader()
  const keyCount = Math.ceil((sizeMb * 1e6) / VALUE_LENGTH)
  const putKeys = Array.from(
    { length: PUTS_PER_KEY * keyCount },
    (_, i) => `key-${i % keyCount}`,
  )
  await preloadKeys(address, putKeys, 'x'.repeat(VALUE_LENGTH))
  // A part without snapshots ignores this.
  for (const peer of addresses.slice(0, THROTTLED_SERVER))
    await fetchText(peer, 'POST', '/snapshot')
  return {
    links,
    term: async () => (await findLeader()).term,
    commit: () =>
      put(address, 'meanwhile', 'x'.repeat(COMMAND_LENGTH)).then(
        () => true,
        () => false,
      ),
    /** The third server is new, so it is already missing everything. */
    async fallBehind() {},
    async rejoin() {
      const { commitIndex } = await findLeader()
      processes.push(await launch(THROTTLED_SERVER))
      return eventually('the new server did not catch up', POLLING, async () => {
        const status = await fetchStatus(addresses[THROTTLED_SERVER] as string)
        return (status && status.lastApplied >= commitIndex) || null
      })
    },
    async close() {
      await Promise.all(processes.map((program) => program.kill()))
      links.close()
    },
  }
}

export type RestartResult = Awaited<ReturnType<typeof measureRestart>>

/**
 * Times a follower's restarts, first with no data and then after writing 100-character
 * values to 1,000 keys.
 */
export async function measureRestart(
  cluster: KvCluster,
  puts: number,
  sampleCount: number,
) {
  const load = { operation: 'put', connections: 64, length: 100, seconds: 1 } as const
  const runPuts = async () =>
    (await measureKvLoad(cluster, { ...load, inSessions: false })).statuses[200] ?? 0
  const emptyTimesMs = await repeat(sampleCount, () => restartFollower(cluster))
  const leader = await cluster.leader()
  const clients = await startClients(cluster, { ...load, inSessions: false })
  let putsDone = 0
  try {
    while (putsDone < puts) putsDone += (await clients.run()).statuses[200] ?? 0
  } finally {
    await clients.end()
  }
  const timesMs: number[] = []
  while (timesMs.length < sampleCount) {
    // The time depends on how much log follows the last snapshot, so vary that.
    if (timesMs.length > 0) putsDone += await runPuts()
    timesMs.push(await restartFollower(cluster))
  }
  return {
    cluster: cluster.name,
    puts: putsDone,
    diskBytes: cluster.diskBytes(leader),
    restartMs: median(timesMs),
    timesMs,
    emptyTimesMs,
  }
}

/** @returns the time in ms until the follower has reapplied everything. */
async function restartFollower(cluster: KvCluster): Promise<number> {
  const leader = await cluster.leader()
  const follower = cluster.addresses.find((address) => address !== leader) as string
  await cluster.kill(follower)
  const startedAt = performance.now()
  await cluster.restart(follower)
  return performance.now() - startedAt
}

export function formatJoins(joins: readonly JoinResult[], sizeMb: number): string {
  const leadingColumns = { '': (row: JoinResult) => row.part, link: formatBandwidth }
  return [
    `An empty server joins two that hold ${sizeMb} MB of values, each ` +
      `written ${PUTS_PER_KEY} times. Part 5 sends its log; later parts send a snapshot.`,
    '',
    formatColumns(joins, {
      ...leadingColumns,
      sent: (row) => formatMB(row.sentBytes),
      ideal: (row) => formatMs(row.idealMs),
      took: (row) => msOrNever(row.tookMs),
      'term changes': (row) => `${row.depositions}`,
    }),
    '',
    formatLoadTable(joins, leadingColumns),
  ].join('\n')
}

export function formatRestarts(restarts: readonly RestartResult[]): string {
  return [
    'Time for a killed server to restart and reapply its state (1,000 keys):',
    '',
    formatColumns(restarts, {
      '': (row) => row.cluster,
      puts: (row) => formatInteger(row.puts),
      'disk usage': (row) => formatMB(row.diskBytes),
      restart: (row) => formatMedianAndRange(row.timesMs),
      'with no data': (row) => formatMedianAndRange(row.emptyTimesMs),
    }),
  ].join('\n')
}
