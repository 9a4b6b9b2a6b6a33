/**
 * Starts a cluster of real processes, with a page for watching it and injecting faults.
 */
import { basename, join, resolve } from 'node:path'
import { createTempDir } from '../../base/cli/cleanup.ts'
import { createProgram, integerOption } from '../../base/cli/command.ts'
import { runMain, UsageError } from '../../base/cli/exit.ts'
import { writableFolder } from '../../base/cli/files/writable.ts'
import { openPage } from '../../base/cli/open.ts'
import {
  colorize,
  printError,
  printLine,
  printVerbatim,
} from '../../base/cli/terminal/print.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { pluralize } from '../../base/testlog/plural.ts'
import { checkPorts, type PortOptions, parsePort } from '../processes/port-options.ts'
import { findServerProgram } from '../processes/program.ts'
import { electionTimeoutOption } from '../processes/timeout-option.ts'
import type { MembershipView } from './membership.ts'
import {
  ClusterMonitor,
  type ClusterNotice,
  MAX_SERVERS,
  TOO_MANY_SERVERS,
} from './monitor.ts'
import { startClusterWeb } from './web.ts'

interface Options extends PortOptions {
  readonly part?: string
  readonly servers: number
  readonly data?: string
  readonly electionTimeout?: string
  readonly chaos: boolean
  readonly seed: number
  readonly open: boolean
  readonly json: boolean
}

const HELP = `
The servers listen on 127.0.0.1:8000 and up if those ports are free, which is
where ./raft.sh looks by default. The page shows them live. From there you can
kill, restart, pause or disconnect a server, cut or delay a link in one
direction, and save the run in timelines/cluster/. In parts with membership
changes, you can also add and remove servers and transfer leadership. Ctrl-C
stops the servers.

Examples:
  npm run cluster
  npm run cluster -- --part part4 --servers 5
  npm run cluster -- --part exercises/part4
                                        run your own code
  npm run cluster -- --data my-cluster  keep the data, and save runs there
  npm run cluster -- --raft-port 7100 --http-port 8100
  npm run cluster -- --chaos            inject random faults
  npm run --silent cluster -- --json    print a line of JSON for each event

Exit codes:
  0  stopped normally
  1  the cluster could not start, or a --chaos round failed
  2  invalid command line, port in use, or unsupported platform`

const EXIT_VIOLATION = 1

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  const command = createProgram('npm run cluster --')
    .description('Runs a real cluster, with a page to watch it and inject faults.')
    .option('--part <part>', 'part4 or later, or an exercise (default: the last part)')
    .option(
      '--servers <n>',
      `number of servers, up to ${MAX_SERVERS}`,
      integerOption(1),
      3,
    )
    .option('--data <folder>', 'data directory (default: a temporary one)')
    .option('--raft-port <port>', 'Raft port of server 0; server N adds N', parsePort)
    .option('--http-port <port>', 'HTTP port of server 0; server N adds N', parsePort)
    .option('--page-port <port>', 'port of the page (default: any free one)', parsePort)
    .addOption(electionTimeoutOption())
    .option('--chaos', 'inject random faults while clients run', false)
    .option('--seed <n>', 'seed for --chaos', integerOption(0), 1)
    .option('--no-open', 'do not open the page in a browser')
    .option('--json', 'print a line of JSON for each event', false)
    .addHelpText('after', HELP)
    .parse()
  const options = command.opts<Options>()
  if (options.servers > MAX_SERVERS) throw new UsageError(TOO_MANY_SERVERS)
  const serverProgram = findServerProgram(options.part)
  await checkPorts(options, options.servers)
  const folder = options.data
    ? resolve(options.data)
    : createTempDir(`raft-cluster-${basename(serverProgram.part)}-`)
  // What the user saves must outlive a temporary directory.
  const saveDir = options.data ? folder : join(writableFolder('timelines'), 'cluster')
  const monitor = await ClusterMonitor.start({
    program: serverProgram,
    servers: options.servers,
    folder,
    saveDir,
    seed: options.seed,
    ports: options,
    electionTimeout: options.electionTimeout,
    onNotice: options.json ? printJson : printText,
  })
  const web = await startClusterWeb(monitor, saveDir, options.pagePort).catch(
    async (error) => {
      await monitor.close()
      throw error
    },
  )
  printAddresses(monitor, web.address, options)
  if (options.open && !options.json) await openPage(web.address)
  if (options.chaos) monitor.setChaos(true)
  return waitForSignal(() => (monitor.foundViolation ? EXIT_VIOLATION : 0))
}

function printAddresses(
  { cluster }: ClusterMonitor,
  pageUrl: string,
  { json }: Options,
): void {
  const servers = cluster.ids.map((id) => ({
    id,
    address: cluster.address(id),
    pid: cluster.pid(id),
  }))
  if (json) {
    printJson({ event: 'ready', part: cluster.part, page: pageUrl, servers })
    return
  }
  printLine(`${servers.length} servers of ${cluster.part}, one process each:`)
  for (const { id, address, pid } of servers) {
    printLine(`  ${id}  http://${address}  (pid ${pid})`)
  }
  printVerbatim(`try   curl -L -X PUT -d blue http://${servers[0]?.address}/kv/color`)
  printVerbatim(`page  ${colorize('bold', pageUrl)}`)
  printLine('Press Ctrl-C to stop.\n')
}

function printJson(notice: ClusterNotice): void {
  process.stdout.write(`${JSON.stringify({ time: Date.now(), ...notice })}\n`)
}

/** Prints elections and faults; the page shows more. */
function printText(notice: ClusterNotice): void {
  const { event, server, role, term } = notice
  if (event === 'role' && role === 'Leader') {
    printLine(colorize('green', `server ${server} is the leader in term ${term}`))
  }
  if (event === 'fault') printLine(colorize('yellow', String(notice.text)))
  if (event === 'death') {
    printError(
      `server ${server} exited unexpectedly; see ${unbroken(String(notice.log))}`,
    )
  }
  if (event === 'exception') printError(String(notice.text))
  if (event === 'members') {
    const { members, learner } = notice as unknown as MembershipView
    const learnerNote = learner === null ? '' : `; learner ${learner}`
    printLine(`members ${members.join(', ')}${learnerNote}`)
  }
  if (event === 'verdict') {
    const { round, verdict, done, unknown, faults } = notice
    const count = pluralize(Number(faults), 'fault')
    printLine(`round ${round}: ${verdict}, ${done} done, ${unknown} unknown, ${count}`)
  }
  if (event === 'picture') printVerbatim(`history diagram: ${notice.picture}`)
  if (event === 'saved') printVerbatim(`saved in ${notice.folder}`)
}

/** Waits for a signal to stop the command and everything it started. */
function waitForSignal(exitCode: () => number): Promise<number> {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    // A signal is the normal way to stop, so don't report it as a failure.
    process.prependOnceListener(signal, () => {
      process.on('exit', () => {
        process.exitCode = exitCode()
      })
    })
  }
  return new Promise(() => {})
}
