/**
 * Measures the last part under more load than it can handle, and with many idle or
 * misbehaving connections to its leader.
 */

import { spawnSync } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { Option } from 'commander'
import { findServerProgram } from '../src/live/processes/program.ts'
import { parseTimeoutRange } from '../src/live/processes/timeout-option.ts'
import { BenchError, benchmark, countOption, type OnStep } from './benchmark.ts'
import { type KvLoad, measureKvLoad, startChild } from './children.ts'
import {
  ELECTION_TIMEOUT,
  type KvCluster,
  preloadKeys,
  scrapeMetrics,
  startPart,
} from './clusters.ts'
import type { CrowdConfig, CrowdReport } from './crowd.ts'
import {
  formatColumns,
  formatInteger,
  formatMiB,
  formatMs,
  MACHINE_SUMMARY,
} from './report.ts'
import { measureInterleaved, medians } from './statistics.ts'

interface Options {
  readonly rounds: number
  readonly seconds: number
  readonly idle: number
  readonly keys: number
  readonly electionTimeout: string
}

interface Scenario {
  readonly name: string
  readonly load: KvLoad
  readonly crowd?: Omit<CrowdConfig, 'address'>
}

/** The connection counts to try when looking for peak throughput. */
const CONNECTION_COUNTS = [16, 32, 64, 128, 256, 512]
/** In characters. */
const VALUE_LENGTH = 100
/** The offered load, as a multiple of peak throughput. */
const OVERLOAD_FACTOR = 3
/** The most clients that may stream the log at once. */
const SLOW_READERS = 32
const PARTIAL_REQUESTS = 1_000
const LIST_CLIENTS = 4
/** How many requests to pipeline on one connection. */
const PIPELINED_LISTS = 25
const PIPELINED_SCRAPES = 200
/** An upper bound on non-idle connections: partial requests and writers. */
const OTHER_CONNECTIONS = 2_000
/** An upper bound on a server's open files other than client connections. */
const OTHER_FILES = 100
/** How often to sample the leader's metrics. */
const SAMPLE_MS = 500
/** Time for leftover work to drain and closed connections to be cleaned up. */
const SETTLE_MS = 1_000

export const run = benchmark({
  help: `
Starts three servers and finds which of ${CONNECTION_COUNTS.join(', ')} connections
gives the highest put throughput. It then alternates between these scenarios:

  - that peak load alone
  - ${OVERLOAD_FACTOR} times as many connections
  - ${OVERLOAD_FACTOR} times as many puts per second, sent without waiting for responses
  - the peak load plus idle connections to the leader
  - plus ${SLOW_READERS} clients that request GET /log and never read it
  - plus ${PARTIAL_REQUESTS} clients that send half a request and reconnect when dropped
  - plus a client that lists a large number of keys every second
  - plus a client that pipelines ${PIPELINED_SCRAPES} GET /metrics requests every second
  - plus ${LIST_CLIENTS * PIPELINED_LISTS} requests to list all keys, whose responses are never read

Examples:
  npm run bench -- overload
  npm run bench -- overload --rounds 1 --seconds 1 --idle 100
  npm run bench -- overload --election-timeout 150-300`,
  options: [
    countOption('--rounds <n>', 'rounds per scenario', 5),
    countOption('--seconds <n>', 'duration of a round', 5),
    countOption('--idle <n>', 'number of idle connections', 10_000),
    countOption('--keys <n>', 'number of keys to list', 300_000),
    new Option('--election-timeout <min-max>', "the servers' election timeout in ms")
      .argParser(parseTimeoutRange)
      .default(ELECTION_TIMEOUT),
  ],
  steps: ({ rounds }) => CONNECTION_COUNTS.length + 1 + 9 * rounds,
  async measure(options: Options, onStep: OnStep) {
    const { rounds, seconds, idle, keys, electionTimeout } = options
    const maxConnections = idle + OTHER_CONNECTIONS
    checkOpenFileLimit(maxConnections + OTHER_FILES)
    const cluster = await startPart(findServerProgram(undefined).part, [
      '--election-timeout',
      electionTimeout,
      '--max-connections',
      `${maxConnections}`,
    ])
    try {
      const peakLoad = await findPeakLoad(cluster, seconds, onStep)
      onStep(`${formatInteger(keys)} keys`)
      // These keys are listed but never changed.
      const listedKeys = Array.from({ length: keys }, (_, i) => `listed-${i}`)
      await preloadKeys(await cluster.leader(), listedKeys, 'x'.repeat(VALUE_LENGTH))
      const scenarios = buildScenarios(peakLoad, idle)
      const allRounds = await measureInterleaved(scenarios, rounds, (scenario) => {
        onStep(scenario.name)
        return runScenario(cluster, scenario)
      })
      const results = scenarios.map(({ name }, i) => summarize(name, allRounds[i] ?? []))
      const { connections } = peakLoad
      return { part: cluster.name, connections, electionTimeout, results }
    } finally {
      await cluster.stop()
    }
  },
  describe({ part, connections, electionTimeout, results }) {
    const baseline = results[0]?.perSecond ?? 0
    return [
      `${part}, three processes, election timeout ${electionTimeout} ms, ${MACHINE_SUMMARY}; ` +
        `throughput peaked at ${connections} connections`,
      '',
      formatColumns(results, {
        '': (row) => row.name,
        'sent/s': (row) => formatInteger(row.sentPerSecond),
        'done/s': (row) => formatInteger(row.perSecond),
        ratio: (row) => (row.perSecond / baseline).toFixed(2),
        rejected: (row) => formatStatusPercent(STATUS_REJECTED, row),
        redirected: (row) => formatStatusPercent(STATUS_REDIRECTED, row),
        unknown: (row) => formatStatusPercent(STATUS_UNKNOWN, row),
        p99: (row) => formatMs(row.p99Ms),
        heap: (row) => formatMiB(row.heapBytes),
        RSS: (row) => formatMiB(row.rssBytes),
        'max lag': (row) => formatMs(row.longestTurnMs),
        'still open': (row) => (row.crowd === 0 ? '' : formatInteger(row.crowd)),
        'term changes': (row) => `${row.depositions}`,
      }),
      '',
      'Requests that were rejected (503) or redirected by a deposed leader (307) were not done;',
      'unknown ones (504) may have been. p99 covers successful requests. Heap, RSS and event',
      'loop lag are the leader’s peak values.',
    ].join('\n')
  },
})

/** Checks the hard limit, since Node raises its own soft limit to match. */
function checkOpenFileLimit(count: number): void {
  const { stdout } = spawnSync('sh', ['-c', 'ulimit -Hn'], { encoding: 'utf8' })
  if (!(Number(stdout) < count)) return
  throw new BenchError(
    `the open file limit is ${stdout.trim()}, but ${count} are needed; raise ` +
      'it with ulimit -n, or lower --idle',
  )
}

/** @returns the load with the highest throughput. */
async function findPeakLoad(cluster: KvCluster, seconds: number, onStep: OnStep) {
  const load = {
    operation: 'put',
    seconds,
    length: VALUE_LENGTH,
    inSessions: false,
  } as const
  let peakLoad = { ...load, connections: 0, perSecond: 0 }
  for (const connections of CONNECTION_COUNTS) {
    onStep(`finding peak throughput: ${connections} connections`)
    const { perSecond } = await measureKvLoad(cluster, { ...load, connections })
    if (perSecond > peakLoad.perSecond) peakLoad = { ...load, connections, perSecond }
  }
  return peakLoad
}

function buildScenarios(
  { perSecond, ...load }: Awaited<ReturnType<typeof findPeakLoad>>,
  idleCount: number,
): Scenario[] {
  const getRequest = (path: string) => `GET ${path} HTTP/1.1\r\nHost: x\r\n\r\n`
  const listRequest = getRequest('/kv?consistency=stale')
  const partialRequest = 'PUT /kv/x HTTP/1.1\r\nHost: x\r\nContent-Length: 10\r\n'
  const withExtraClients = (
    label: string,
    connections: number,
    request: string,
    behavior: Pick<CrowdConfig, 'reads' | 'comesAgain'> = {},
  ) => ({ name: `with ${label}`, load, crowd: { connections, request, ...behavior } })
  const eachSecond = { reads: 'each second' } as const
  const overload = { ...load, connections: OVERLOAD_FACTOR * load.connections }
  return [
    { name: 'peak load alone', load },
    { name: `${OVERLOAD_FACTOR} times as many connections`, load: overload },
    {
      name: `${OVERLOAD_FACTOR} times as many puts`,
      load: { ...load, rate: OVERLOAD_FACTOR * perSecond },
    },
    withExtraClients(
      `${formatInteger(idleCount)} idle connections`,
      idleCount,
      getRequest('/kv/x?consistency=stale'),
      { reads: 'once' },
    ),
    withExtraClients(
      `${SLOW_READERS} slow readers of /log`,
      SLOW_READERS,
      getRequest('/log'),
    ),
    withExtraClients(
      `${formatInteger(PARTIAL_REQUESTS)} partial requests`,
      PARTIAL_REQUESTS,
      partialRequest,
      { comesAgain: true },
    ),
    withExtraClients('a full listing every second', 1, listRequest, eachSecond),
    withExtraClients(
      `${PIPELINED_SCRAPES} pipelined GET /metrics every second`,
      1,
      getRequest('/metrics').repeat(PIPELINED_SCRAPES),
      eachSecond,
    ),
    withExtraClients(
      `${LIST_CLIENTS * PIPELINED_LISTS} unread listings`,
      LIST_CLIENTS,
      listRequest.repeat(PIPELINED_LISTS),
    ),
  ]
}

type Round = Awaited<ReturnType<typeof runScenario>>

async function runScenario(cluster: KvCluster, { load, crowd }: Scenario) {
  const address = await cluster.leader()
  const child = crowd && (await startChild('crowd.ts'))
  await child?.request({ ...crowd, address })
  const termBefore = await highestTerm(cluster)
  try {
    const pendingReport = measureKvLoad(cluster, load)
    const [peaks, report] = await Promise.all([
      watchLeader(address, pendingReport),
      pendingReport,
    ])
    const termChanges = (await highestTerm(cluster)) - termBefore
    const { open = 0 } = (await child?.request<CrowdReport>({})) ?? {}
    return { ...report, ...peaks, depositions: termChanges, crowd: open }
  } finally {
    await child?.end()
    await sleep(SETTLE_MS)
  }
}

async function highestTerm({ addresses }: KvCluster): Promise<number> {
  const scrapes = await Promise.all(addresses.map(scrapeMetrics))
  return Math.max(...scrapes.map((metric) => metric('raft_term')))
}

/** Tracks the leader's peak memory and event loop lag, which delays heartbeats. */
async function watchLeader(address: string, until: Promise<unknown>) {
  let isOver = false
  const markOver = () => {
    isOver = true
  }
  const finished = until.then(markOver, markOver)
  let [heapBytes, rssBytes, longestTurnMs] = [0, 0, 0]
  while (!isOver) {
    const metric = await scrapeMetrics(address)
    heapBytes = Math.max(heapBytes, metric('nodejs_heap_size_used_bytes'))
    rssBytes = Math.max(rssBytes, metric('process_resident_memory_bytes'))
    // The maximum since the previous scrape.
    const lagMs = 1000 * metric('nodejs_eventloop_lag_max_seconds')
    longestTurnMs = Math.max(longestTurnMs, lagMs)
    await Promise.race([finished, sleep(SAMPLE_MS)])
  }
  return { heapBytes, rssBytes, longestTurnMs }
}

const STATUS_REJECTED = 503
const STATUS_REDIRECTED = 307
const STATUS_UNKNOWN = 504

/** Medians over the rounds, and sums of counters. */
function summarize(name: string, rounds: readonly Round[]) {
  const sum = (value: (round: Round) => number) =>
    rounds.reduce((total, round) => total + value(round), 0)
  const medianRound = medians(rounds.map(({ statuses, ...others }) => others))
  const statuses = [200, STATUS_REDIRECTED, STATUS_REJECTED, STATUS_UNKNOWN].map(
    (status) => [status, sum((round) => round.statuses[status] ?? 0)],
  )
  return {
    name,
    ...medianRound,
    failures: sum(({ failures }) => failures),
    depositions: sum(({ depositions }) => depositions),
    statuses: Object.fromEntries(statuses),
  }
}

/** The percentage of responses with this status. */
function formatStatusPercent(
  status: number,
  { statuses }: Pick<Round, 'statuses'>,
): string {
  const total = Object.values(statuses).reduce((sum, count) => sum + count, 0)
  return `${((100 * (statuses[status] ?? 0)) / total).toFixed(1)}%`
}
