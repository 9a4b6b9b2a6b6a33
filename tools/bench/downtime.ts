/**
 * Measures failover time after the leader is killed, for the last part and for a real
 * etcd with the same timeouts.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { Option } from 'commander'
import { findServerProgram } from '../src/live/processes/program.ts'
import { benchmark, countOption, type OnStep } from './benchmark.ts'
import { type KvCluster, startPart } from './clusters.ts'
import { etcdVersion, etcdVersionNote, startEtcd } from './etcd.ts'
import { AvailabilityProbes } from './probes.ts'
import { formatMs, formatTable, MACHINE_SUMMARY } from './report.ts'
import { measureInterleaved, median, quantile } from './statistics.ts'

interface Options {
  readonly kills: number
  readonly etcd: boolean
}

/**
 * etcd requires an election timeout of at least five heartbeats. It then waits a random
 * number of ticks, from that count up to one less than twice as many.
 */
const HEARTBEAT_MS = 50
const ELECTION_MS = 250
const MAX_TIMEOUT_MS = 2 * ELECTION_MS - HEARTBEAT_MS
/** The first tick is already partly over, so etcd's real minimum is one tick less. */
const MIN_TIMEOUT_MS = ELECTION_MS - HEARTBEAT_MS
const TIMEOUT_RANGES = [ELECTION_MS, MIN_TIMEOUT_MS].map(
  (shortest) => `${shortest}-${MAX_TIMEOUT_MS}`,
)
const ETCD_ARGS = [
  '--heartbeat-interval',
  `${HEARTBEAT_MS}`,
  '--election-timeout',
  `${ELECTION_MS}`,
]

export const run = benchmark({
  help: `
Each cluster has three servers, a ${HEARTBEAT_MS} ms heartbeat and a ${ELECTION_MS} ms election
timeout. With those settings etcd waits five to nine ticks, the first of them
partial, or ${MIN_TIMEOUT_MS} to ${MAX_TIMEOUT_MS} ms. The part is therefore measured with both etcd's
nominal range and its effective one.

Clients send puts to every server. Downtime runs from kill -9 of the leader
until a put that started after the kill succeeds. The server restarts and
catches up before the next kill, and the clusters take turns. etcd is included
if it is installed (apt-get install etcd-server).

Examples:
  npm run bench -- downtime
  npm run bench -- downtime --kills 5 --no-etcd`,
  options: [
    countOption('--kills <n>', 'leader kills per cluster', 50),
    new Option('--no-etcd', 'skip etcd'),
  ],
  steps: ({ kills, etcd }) =>
    kills * (TIMEOUT_RANGES.length + (etcd && etcdVersion() ? 1 : 0)),
  async measure({ kills, etcd }: Options, onStep: OnStep) {
    const clusters: KvCluster[] = []
    try {
      const { part } = findServerProgram(undefined)
      for (const range of TIMEOUT_RANGES) {
        const cluster = await startPart(part, ['--election-timeout', range])
        clusters.push({ ...cluster, name: `${part}, ${range} ms` })
      }
      if (etcd && etcdVersion()) clusters.push(await startEtcd(ETCD_ARGS))
      const times = await measureInterleaved(clusters, kills, async (cluster, round) => {
        onStep(`kill ${round + 1} of ${kills}, ${cluster.name}`)
        const leader = await cluster.leader()
        const timeMs = await killUnderLoad(cluster, leader)
        await cluster.restart(leader)
        return timeMs
      })
      return clusters.map(({ name }, i) => {
        const timesMs = times[i] ?? []
        return {
          cluster: name,
          medianMs: median(timesMs),
          p90Ms: quantile(timesMs, 0.9),
          worstMs: Math.max(...timesMs),
          timesMs,
        }
      })
    } finally {
      await Promise.all(clusters.map((cluster) => cluster.stop()))
    }
  },
  describe(results, { kills, etcd }) {
    const stats = (result: (typeof results)[number]) => [
      result.medianMs,
      result.p90Ms,
      result.worstMs,
    ]
    const rows = results.map((result) => [
      result.cluster,
      ...stats(result).map(formatMs),
    ])
    const etcdResult = results.find(({ cluster }) => cluster === 'etcd')
    if (etcdResult) {
      for (const result of results.slice(0, -1)) {
        const ratios = stats(result).map((time, i) => time / (stats(etcdResult)[i] ?? 0))
        rows.push([
          `${result.cluster} / etcd`,
          ...ratios.map((ratio) => ratio.toFixed(2)),
        ])
      }
    }
    return [
      `${kills} leader kills, three processes; ${MACHINE_SUMMARY}` +
        `${etcd ? `; ${etcdVersionNote()}` : ''}`,
      '',
      formatTable([['downtime', 'median', 'p90', 'worst'], ...rows]),
    ].join('\n')
  },
})

/** @returns the downtime that clients saw, in ms. */
async function killUnderLoad(cluster: KvCluster, leader: string): Promise<number> {
  const probes = new AvailabilityProbes(cluster)
  try {
    await probes.firstSuccess(performance.now())
    // Kill at a random point between heartbeats.
    await sleep(Math.random() * 2 * HEARTBEAT_MS)
    const killedAt = performance.now()
    await cluster.kill(leader)
    return (await probes.firstSuccess(performance.now())) - killedAt
  } finally {
    probes.stop()
  }
}
