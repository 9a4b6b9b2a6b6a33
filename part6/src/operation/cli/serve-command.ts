/** The CLI command that runs a server. */
import { homedir } from 'node:os'
import { join } from 'node:path'
import type { Command } from 'commander'
import { areAllLoopback, isLoopback, parseMembers } from '../cluster/members.ts'
import { reportCliError, UsageError } from '../errors.ts'
import type { AppliedChange } from '../node/status.ts'
import { printLine } from '../print.ts'
import { formatChange } from './ask.ts'
import { PART } from './command-options.ts'
import {
  collectValues,
  LOCAL_CLUSTER,
  parseOrigin,
  parseSeconds,
  parseTimeoutRange,
  parseWholeNumber,
} from './options.ts'

interface ServeCommandOptions {
  readonly id: number
  readonly cluster: string
  readonly data?: string
  readonly timeout: number
  readonly electionTimeout?: readonly [number, number]
  readonly allowOrigin: readonly string[]
  readonly allowHost: readonly string[]
  readonly maxConnections: number
  readonly listen?: string
  readonly insecure: boolean
  readonly lease: boolean
  readonly print: boolean
  readonly json: boolean
}

export function addServeCommand(program: Command): void {
  program
    .command('serve')
    .description('run a server until SIGTERM or Ctrl-C')
    .requiredOption('--id <n>', 'the server ID', parseWholeNumber)
    .option(
      '--cluster <list>',
      'all servers: ID=HOST:RAFTPORT/HTTPPORT,…',
      LOCAL_CLUSTER,
    )
    .option(
      '--data <folder>',
      `data directory (default: ~/.raft-tutorial/${PART}/HOST_PORT)`,
    )
    .option('--timeout <s>', 'seconds before a request times out', parseSeconds, 5)
    .option(
      '--election-timeout <min-max>',
      'in ms (default: 150-300)',
      parseTimeoutRange,
    )
    .option(
      '--allow-origin <origin>',
      'allow requests from this web origin',
      (text, previous: readonly string[]) => [...previous, parseOrigin(text)],
      [],
    )
    .option('--allow-host <host>', 'accept this additional Host name', collectValues, [])
    .option('--listen <host>', 'bind to this host instead, such as 0.0.0.0')
    .option(
      '--max-connections <n>',
      'limit on client connections',
      parseWholeNumber,
      10_000,
    )
    .option('--insecure', 'allow unencrypted traffic outside loopback', false)
    .option(
      '--lease',
      'serve reads under a leader lease, and start no election within 150 ms; ' +
        'enable on all servers or none',
      false,
    )
    .option('--print', 'print each change as it is applied', false)
    .option('--json', 'log as JSON, even in a terminal', false)
    .action(serve)
}

async function serve(options: ServeCommandOptions): Promise<void> {
  const members = parseMembers(options.cluster)
  const ownMember = members.find(({ id }) => id === options.id)
  if (!ownMember) throw new UsageError(`the cluster has no server ${options.id}`)
  const { listen } = options
  const isLoopbackOnly =
    areAllLoopback(members) && (listen === undefined || isLoopback(listen))
  if (!isLoopbackOnly && !options.insecure) {
    throw new UsageError(
      'some addresses are not on loopback, so traffic could be read or modified in ' +
        'transit; pass --insecure to accept the risk',
    )
  }
  const folder =
    options.data ??
    join(homedir(), '.raft-tutorial', PART, ownMember.raft.replace(/[:[\]]+/g, '_'))
  const { electionTimeout } = options
  // Imported lazily, because no other command needs it.
  const { runServer } = await import('../node/process.ts')
  const serveOptions = {
    id: ownMember.id,
    members,
    folder,
    timeoutMs: options.timeout * 1000,
    allowOrigins: options.allowOrigin,
    allowHosts: options.allowHost,
    maxConnections: options.maxConnections,
    ...(listen !== undefined && { listen }),
    lease: options.lease,
    ...(electionTimeout && { timing: { electionTimeout } }),
    ...(options.print && { onApply: printChange }),
  }
  await runServer(serveOptions, options.json)
}

function printChange(change: AppliedChange): void {
  try {
    printLine(formatChange(change))
  } catch (error) {
    process.exit(reportCliError(error))
  }
}
