/** The CLI command that runs a server. */
import type { Command } from 'commander'
import { formatChange } from '../../cli/ask.ts'
import {
  defaultDataDirectory,
  defineServerCommand,
  findOwnMember,
  type ServerLocationOptions,
  withTlsOptions,
} from '../../cli/command-options.ts'
import {
  collectAddresses,
  collectValues,
  parseOrigin,
  parseSeconds,
  parseTimeoutRange,
  parseWholeNumber,
} from '../../cli/options.ts'
import { reportCliError, UsageError } from '../../errors.ts'
import {
  areAllLoopback,
  hostOf,
  isLoopback,
  type Member,
  parseMembers,
} from '../../members.ts'
import type { AppliedChange } from '../../node/status.ts'
import { printLine } from '../../print.ts'
import { readSecrets, type TlsFiles } from '../../tls.ts'

interface ServeCommandOptions extends ServerLocationOptions, TlsFiles {
  readonly join: readonly string[]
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
  withTlsOptions(
    defineServerCommand(program, 'serve', 'run a server until SIGTERM or Ctrl-C'),
  )
    .option(
      '--join <address>',
      'join the cluster through this server, as HOST:PORT',
      collectAddresses,
      [],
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

async function serve(options: ServeCommandOptions, command: Command): Promise<void> {
  const hasClusterFlag = command.getOptionValueSource('cluster') !== 'default'
  const { id, join: joinAddresses } = options
  const cluster = parseMembers(options.cluster)
  const listedMember = cluster.find((member) => member.id === id)
  const ownMember = findOwnMember(options)
  // A server that is joining, or isn't listed, learns the members from the leader.
  const members = listedMember && joinAddresses.length === 0 ? cluster : []
  if (!ownMember && !options.data) {
    throw new UsageError(
      `the cluster has no server ${id}; give its --address, and use --join to name a ` +
        'server that can add it',
    )
  }
  const allMembers = ownMember ? [...members, ownMember] : members
  const { listen } = options
  const isLoopbackOnly =
    areAllLoopback(allMembers) &&
    joinAddresses.every((address) => isLoopback(hostOf(address))) &&
    (listen === undefined || isLoopback(listen))
  const hasTls = readSecrets(options) !== null
  if (!isLoopbackOnly && !options.insecure && !hasTls) {
    throw new UsageError(
      'some addresses are not on loopback, so traffic could be read or modified in ' +
        'transit; encrypt it with --tls-cert, --tls-key and --tls-ca, or accept the ' +
        'risk with --insecure',
    )
  }
  const folder = options.data ?? defaultDataDirectory(ownMember as Member)
  const { electionTimeout } = options
  // Imported lazily, because no other command needs it.
  const { runServer } = await import('../../node/process.ts')
  const serveOptions = {
    id,
    members,
    ...(hasClusterFlag && { explicit: cluster }),
    ...(options.address && ownMember && { own: ownMember }),
    ...(listedMember && { listed: listedMember }),
    join: joinAddresses,
    insecure: options.insecure,
    ...(hasTls && { tls: options }),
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
