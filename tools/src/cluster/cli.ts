/** Starts a cluster of real processes, and a page to watch it and to break it. */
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
The servers listen on loopback, at 127.0.0.1:8000 and so on if nobody else does: then
./raft.sh finds them by itself. The page shows them live; its buttons kill -9, restart, stop
and continue, cut off and let back, cut or slow single links, one way; where the cluster
itself can change, they add a server, remove one, and let one lead. The run can be saved
there. Ctrl-C ends the servers.

Examples:
  npm run cluster
  npm run cluster -- --part part4 --servers 5
  npm run cluster -- --data my-cluster        keeps the servers' data, and saved runs
  npm run cluster -- --raft-port 7100 --http-port 8100
  npm run cluster -- --chaos                  causes random faults
  npm run --silent cluster -- --json          a line of JSON for each event

Exit codes:
  0  it was stopped
  1  it could not start; or with --chaos: what clients saw could not be explained
  2  the command line is wrong, a port is in use, or the platform is unsupported`

const EXIT_FOUND = 1

process.exitCode = await exitCodeOf(main)

async function main(): Promise<number> {
  const command = program('npm run cluster --')
    .description('A cluster of real processes, and a page to watch and to break it.')
    .option('--part <part>', 'a part that has a service (default: the last one)')
    .option('--servers <n>', `how many, up to ${MOST_SERVERS}`, wholeNumber(1), 3)
    .option('--data <folder>', 'keep all data in this folder (default: a temporary one)')
    .option('--raft-port <port>', 'Raft port of server 0; server N adds N', parsePort)
    .option('--http-port <port>', 'HTTP port of server 0; server N adds N', parsePort)
    .option('--page-port <port>', 'port of the page (default: any free one)', parsePort)
    .option('--chaos', 'cause random faults, while clients are busy', false)
    .option('--seed <n>', 'decides the faults of --chaos', wholeNumber(0), 1)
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
  say(`${servers.length} servers of ${cluster.part}, each a process:`)
  for (const { id, address, pid } of servers) {
    say(`  ${id}  http://${address}  (pid ${pid})`)
  }
  say(`try   curl -L -X PUT -d blue http://${servers[0]?.address}/kv/color`)
  say(`page  ${paint('bold', address)}`)
  say('Ctrl-C ends it.\n')
}

function tellProgram(news: News): void {
  process.stdout.write(`${JSON.stringify({ time: Date.now(), ...news })}\n`)
}

/** Prints elections and faults; the page shows more. */
function tellPerson(news: News): void {
  const { event, server, role, term } = news
  if (event === 'role' && role === 'Leader') {
    say(paint('green', `server ${server} leads term ${term}`))
  }
  if (event === 'fault') say(paint('yellow', String(news.text)))
  if (event === 'death') {
    complain(`server ${server} has ended by itself; see server-${server}.log`)
  }
  if (event === 'members') {
    const { members, learner } = news as unknown as View
    const learns = learner === null ? '' : `; ${learner} learns`
    say(`members ${members.join(', ')}${learns}`)
  }
  if (event === 'verdict') {
    const { round, verdict, done, unknown, faults } = news
    say(`round ${round}: ${verdict}, ${done} done, ${unknown} unknown, ${faults} faults`)
  }
  if (event === 'picture') say(`what clients saw: ${news.picture}`)
  if (event === 'saved') say(`saved in ${news.folder}`)
}

/** Waits until a signal ends the command, and all that it started. */
function untilEnded(exitCode: () => number): Promise<number> {
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    // This is the normal end, and no failure.
    process.prependOnceListener(signal, () => {
      process.on('exit', () => {
        process.exitCode = exitCode()
      })
    })
  }
  return new Promise(() => {})
}
