/**
 * Starts a cluster of real processes, with a page for watching it and injecting faults.
 */
import { mkdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { program, wholeNumber } from '../cli/command.ts'
import { temporaryFolder } from '../cli/ending.ts'
import { exitCodeOf, UsageError } from '../cli/exit.ts'
import { openPage } from '../cli/open.ts'
import { complain, paint, say } from '../cli/print.ts'
import { checkPorts, type PortOptions, parsePort } from '../processes/port-options.ts'
import { programOf } from '../processes/program.ts'
import type { View } from './standing.ts'
import { MOST_SERVERS, type News, TOO_MANY, Watch } from './watch.ts'
import { startWeb } from './web.ts'

interface Options extends PortOptions {
  readonly part?: string
  readonly servers: number
  readonly data?: string
  readonly chaos: boolean
  readonly seed: number
  readonly open: boolean
  readonly json: boolean
}

const HELP = `
The servers listen on 127.0.0.1:8000 and up if those ports are free, which is where
./raft.sh looks by default. The page shows them live. From there you can kill, restart,
pause or isolate a server, cut or delay a link in one direction, and save the run. In
parts with membership changes, you can also add and remove servers and transfer
leadership. Ctrl-C stops the servers.

Examples:
  npm run cluster
  npm run cluster -- --part part4 --servers 5
  npm run cluster -- --data my-cluster        keep the servers' data and saved runs
  npm run cluster -- --raft-port 7100 --http-port 8100
  npm run cluster -- --chaos                  inject random faults
  npm run --silent cluster -- --json          print a line of JSON for each event

Exit codes:
  0  stopped normally
  1  the cluster could not start, or a --chaos round failed
  2  invalid command line, port in use, or unsupported platform`

const EXIT_FOUND = 1

process.exitCode = await exitCodeOf(main)

async function main(): Promise<number> {
  const command = program('npm run cluster --')
    .description('Runs a real cluster, with a page to watch it and inject faults.')
    .option('--part <part>', 'a part with a key-value service (default: the last one)')
    .option(
      '--servers <n>',
      `number of servers, up to ${MOST_SERVERS}`,
      wholeNumber(1),
      3,
    )
    .option('--data <folder>', 'data directory (default: a temporary one)')
    .option('--raft-port <port>', 'Raft port of server 0; server N adds N', parsePort)
    .option('--http-port <port>', 'HTTP port of server 0; server N adds N', parsePort)
    .option('--page-port <port>', 'port of the page (default: any free one)', parsePort)
    .option('--chaos', 'inject random faults while clients run', false)
    .option('--seed <n>', 'seed for --chaos', wholeNumber(0), 1)
    .option('--no-open', 'do not open the page in a browser')
    .option('--json', 'print a line of JSON for each event', false)
    .addHelpText('after', HELP)
    .parse()
  const options = command.opts<Options>()
  if (options.servers > MOST_SERVERS) throw new UsageError(TOO_MANY)
  const chosen = programOf(options.part)
  await checkPorts(options, options.servers)
  const folder = options.data
    ? resolve(options.data)
    : temporaryFolder(`raft-cluster-${chosen.part}-`)
  mkdirSync(folder, { recursive: true })
  const tell = options.json ? tellProgram : tellPerson
  const watch = await Watch.start({
    program: chosen,
    servers: options.servers,
    folder,
    seed: options.seed,
    ports: options,
    onNews: tell,
  })
  const web = await startWeb(watch, folder, options.pagePort).catch(async (error) => {
    await watch.close()
    throw error
  })
  sayWhere(watch, web.address, options)
  if (options.open && !options.json) await openPage(web.address)
  if (options.chaos) watch.setChaos(true)
  return untilEnded(() => (watch.hasFound ? EXIT_FOUND : 0))
}

function sayWhere({ cluster }: Watch, address: string, { json }: Options): void {
  const servers = cluster.ids.map((id) => ({
    id,
    address: cluster.address(id),
    pid: cluster.pid(id),
  }))
  if (json) {
    tellProgram({ event: 'ready', part: cluster.part, page: address, servers })
    return
  }
  say(`${servers.length} servers of ${cluster.part}, one process each:`)
  for (const { id, address, pid } of servers) {
    say(`  ${id}  http://${address}  (pid ${pid})`)
  }
  say(`try   curl -L -X PUT -d blue http://${servers[0]?.address}/kv/color`)
  say(`page  ${paint('bold', address)}`)
  say('Press Ctrl-C to stop.\n')
}

function tellProgram(news: News): void {
  process.stdout.write(`${JSON.stringify({ time: Date.now(), ...news })}\n`)
}

/** Prints elections and faults; the page shows more. */
function tellPerson(news: News): void {
  const { event, server, role, term } = news
  if (event === 'role' && role === 'Leader') {
    say(paint('green', `server ${server} is the leader in term ${term}`))
  }
  if (event === 'fault') say(paint('yellow', String(news.text)))
  if (event === 'death') {
    complain(`server ${server} exited unexpectedly; see server-${server}.log`)
  }
  if (event === 'members') {
    const { members, learner } = news as unknown as View
    const learns = learner === null ? '' : `; learner ${learner}`
    say(`members ${members.join(', ')}${learns}`)
  }
  if (event === 'verdict') {
    const { round, verdict, done, unknown, faults } = news
    say(`round ${round}: ${verdict}, ${done} done, ${unknown} unknown, ${faults} faults`)
  }
  if (event === 'picture') say(`history diagram: ${news.picture}`)
  if (event === 'saved') say(`saved in ${news.folder}`)
}

/** Waits for a signal to stop the command and everything it started. */
function untilEnded(exitCode: () => number): Promise<number> {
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
