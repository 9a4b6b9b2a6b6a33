/**
 * Measures part 3 when bandwidth or CPU is scarce: a follower behind a slow link, a
 * black-holed link, and a burst of commands while another core is busy. Uses three
 * processes, real sockets and files, and the default timeouts.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { InvalidArgumentError, Option } from 'commander'
import {
  ProcessCluster,
  ServerProcessError,
} from '../../part3/test/support/process-cluster.ts'
import { benchmark, countOption, type OnStep } from './benchmark.ts'
import {
  COMMAND_LENGTH,
  formatBandwidth,
  formatLoadTable,
  measureCatchUpUnderLoad,
  msOrNever,
  THROTTLED_SERVER,
  ThrottledLinks,
} from './catch-up.ts'
import { withBusyCore } from './children.ts'
import {
  formatColumns,
  formatInteger,
  formatMB,
  formatMs,
  MACHINE_INFO,
  MACHINE_SUMMARY,
} from './report.ts'

interface Options {
  readonly rates: readonly number[]
  readonly lengths: readonly number[]
  readonly flood: number
}

/** The total length of the commands that the follower misses. */
const BACKLOG_CHARACTERS = 6_000_000
/** The bytes that an entry adds to its command on the wire: tags, lengths and term. */
const ENTRY_OVERHEAD = 6
/** Long enough for every peer to reconnect, whatever its backoff. */
const RECONNECT_WAIT_MS = 500
const TIMEOUT_MS = 60_000
const POLL_MS = 5

export const run = benchmark({
  help: `
One of three servers is down while 6 MB of commands commit, then rejoins over a
link with limited bandwidth in each direction. A background load of 200 commands
per second, 100 characters each, runs throughout. The ideal time is how long the
link needs to carry the backlog plus that load.

Examples:
  npm run bench -- links  everything (three minutes)
  npm run bench -- links --rates 0.5 --lengths 1000000
                          a single case
  npm run --silent bench -- links --json > links.json
                          machine-readable output`,
  options: [
    new Option('--rates <list>', 'link bandwidths in MB/s')
      .argParser(parsePositiveList)
      .default([0.5, 2, 8, 40]),
    new Option('--lengths <list>', 'lengths of the missed commands')
      .argParser(parsePositiveList)
      .default([200, 200_000, 1_000_000]),
    countOption('--flood <n>', 'commands to submit in one burst', 200_000),
  ],
  steps: ({ rates, lengths }) => rates.length * lengths.length + 2,
  async measure({ rates, lengths, flood }: Options, onStep: OnStep) {
    const catchUps: LogCatchUp[] = []
    for (const rate of rates) {
      for (const length of lengths) {
        onStep(`${rate} MB/s, commands of ${formatInteger(length)} characters`)
        catchUps.push(await measureCatchUp(rate * 1e6, length))
      }
    }
    onStep('a black-holed link')
    const silenceMs = await measureBlackHole()
    onStep(`a burst of ${formatInteger(flood)} commands`)
    return { ...MACHINE_INFO, catchUps, silenceMs, flood: await measureFlood(flood) }
  },
  describe({ catchUps, silenceMs, flood }) {
    const leadingColumns = {
      link: formatBandwidth,
      'command size': (row: LogCatchUp) => formatInteger(row.commandLength),
    }
    return [
      `Part 3, three processes, ${MACHINE_SUMMARY}, default timeouts`,
      '',
      'A follower catches up:',
      '',
      formatColumns(catchUps, {
        ...leadingColumns,
        backlog: (row) => formatMB(row.lackedBytes, 2),
        ideal: (row) => formatMs(row.idealMs),
        took: (row) => msOrNever(row.tookMs),
        sent: (row) => `${(row.sentBytes / row.lackedBytes).toFixed(2)} ×`,
        'term changes': (row) => `${row.depositions}`,
      }),
      '',
      formatLoadTable(catchUps, leadingColumns),
      '',
      'A follower whose existing connections are black-holed catches up in ' +
        `${msOrNever(silenceMs)}.`,
      `A burst of ${formatInteger(flood.commands)} commands, with one core kept ` +
        `busy: committed after ${msOrNever(flood.tookMs)}, applied by all after ` +
        `${msOrNever(flood.allMs)}, ${flood.depositions} term changes.`,
    ].join('\n')
  },
})

function parsePositiveList(list: string): number[] {
  const values = list.split(',').map(Number)
  if (values.every((value) => value > 0 && value < Number.POSITIVE_INFINITY))
    return values
  throw new InvalidArgumentError(
    'It must be a comma-separated list of positive numbers.',
  )
}

type LogCatchUp = Awaited<ReturnType<typeof measureCatchUp>>

async function measureCatchUp(bytesPerSecond: number, commandLength: number) {
  const trial = await startTrial(commandLength)
  const catchUp = await measureCatchUpUnderLoad(trial, bytesPerSecond).finally(
    trial.close,
  )
  const backlogBytes = trial.lacked * (commandLength + ENTRY_OVERHEAD)
  // A lower bound that includes the commands submitted during the catch-up.
  const missingBytes = backlogBytes + catchUp.taken * (COMMAND_LENGTH + ENTRY_OVERHEAD)
  const idealMs = (missingBytes / bytesPerSecond) * 1000
  return { ...catchUp, commandLength, lackedBytes: missingBytes, idealMs }
}

/** Times recovery from black-holed connections. Null if the follower never recovers. */
async function measureBlackHole(): Promise<number | null> {
  const trial = await startTrial(0)
  try {
    await sleep(RECONNECT_WAIT_MS)
    const startedAt = performance.now()
    trial.links.blackHole()
    await trial.submit(['what it cannot hear of'])
    return (await trial.caughtUp()) ? performance.now() - startedAt : null
  } finally {
    await trial.close()
  }
}

/** Times a burst of commands in one event loop turn, while another core is busy. */
async function measureFlood(commands: number) {
  const cluster = await ProcessCluster.start(3)
  const runBurst = async () => {
    const leader = cluster.server(await cluster.leader())
    const term = await highestTerm(cluster)
    const startedAt = performance.now()
    const tookMs = await Promise.race([
      leader.call('flood', commands),
      sleep(TIMEOUT_MS, null, { ref: false }),
    ])
    if (tookMs !== null) await cluster.converged()
    const allMs = tookMs && performance.now() - startedAt
    return { commands, tookMs, allMs, depositions: (await highestTerm(cluster)) - term }
  }
  return withBusyCore(runBurst).finally(() => cluster.remove())
}

async function highestTerm(cluster: ProcessCluster): Promise<number> {
  const reports = cluster.ids.map((id) => cluster.server(id).call('report'))
  return Math.max(...(await Promise.all(reports)).map((report) => report?.term ?? 0))
}

/** Starts three servers with default timeouts, with a leader other than the far one. */
async function startTrial(commandLength: number) {
  const links = new ThrottledLinks()
  const cluster = await ProcessCluster.start(3, { route: links.route })
  while ((await cluster.leader()) === THROTTLED_SERVER) {
    await cluster.kill(THROTTLED_SERVER)
    await cluster.restart(THROTTLED_SERVER)
  }
  const leader = cluster.server(await cluster.leader())
  /** How many commands the far server misses. */
  const missedCount = Math.ceil(BACKLOG_CHARACTERS / commandLength)
  const submit = async (commands: readonly string[]) => {
    const index = await leader.call('submit', commands)
    if (index === null) throw new ServerProcessError('the leader was deposed')
  }
  /** Waits for the follower to catch up. @returns false if it doesn't in time. */
  const waitForCatchUp = async () => {
    const deadline = performance.now() + TIMEOUT_MS
    while (performance.now() < deadline) {
      const leaderReport = await leader.call('report')
      const followerReport = await cluster.server(THROTTLED_SERVER).call('report')
      if (!leaderReport || !followerReport) return false
      if (followerReport.lastLogIndex >= leaderReport.commitIndex) return true
      await sleep(POLL_MS)
    }
    return false
  }
  return {
    links,
    lacked: missedCount,
    submit,
    caughtUp: waitForCatchUp,
    term: () => highestTerm(cluster),
    commit: async () =>
      (await leader.call('submit', ['y'.repeat(COMMAND_LENGTH)])) !== null,
    /** Kills the follower and commits commands while it is down. */
    async fallBehind() {
      await cluster.kill(THROTTLED_SERVER)
      const command = 'x'.repeat(commandLength)
      await submit(Array.from({ length: missedCount }, () => command))
      await cluster.listen(THROTTLED_SERVER)
      await sleep(RECONNECT_WAIT_MS)
    },
    async rejoin() {
      await cluster.begin(THROTTLED_SERVER)
      return waitForCatchUp()
    },
    async close() {
      await cluster.remove()
      links.close()
    },
  }
}
