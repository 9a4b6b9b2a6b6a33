/** The CLI command that runs a server. */
import type { Command } from 'commander'
import { lineOf } from './ask.ts'
import { defaultFolder, knowing, ownIn, type Placed, placed } from './command-options.ts'
import { UsageError } from './errors.ts'
import { areNear, hostOf, isLoopback, type Member, parseMembers } from './members.ts'
import { addresses, all, range, seconds, wholeNumber } from './options.ts'
import { say } from './print.ts'
import type { Change } from './status.ts'
import { readSecrets, type TlsFiles } from './tls.ts'

interface Serving extends Placed, TlsFiles {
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
  knowing(placed(program, 'serve', 'run a server until SIGTERM or Ctrl-C'))
    .option(
      '--join <address>',
      'join the cluster through this server, as HOST:PORT',
      addresses,
      [],
    )
    .option('--timeout <s>', 'seconds before a request times out', seconds, 5)
    .option('--election-timeout <min-max>', 'in ms (default: 150-300)', range)
    .option('--allow-origin <origin>', 'allow requests from this web origin', all, [])
    .option('--allow-host <host>', 'accept this additional Host name', all, [])
    .option('--listen <host>', 'bind to this host instead, such as 0.0.0.0')
    .option('--max-connections <n>', 'limit on client connections', wholeNumber, 10_000)
    .option('--insecure', 'allow unencrypted traffic outside loopback', false)
    .option(
      '--lease',
      'serve reads under a leader lease; enable on all servers or none',
      false,
    )
    .option('--print', 'print each change as it is applied', false)
    .option('--json', 'log as JSON, even in a terminal', false)
    .action(serve)
}

async function serve(options: Serving, command: Command): Promise<void> {
  const isSaid = command.getOptionValueSource('cluster') !== 'default'
  const { id, join: servers } = options
  const cluster = parseMembers(options.cluster)
  const listed = cluster.find((member) => member.id === id)
  const own = ownIn(options)
  // A server that is joining, or isn't listed, learns the members from the leader.
  const members = listed && servers.length === 0 ? cluster : []
  if (!own && !options.data) {
    throw new UsageError(
      `the cluster has no server ${id}; give its --address, and use --join to name a ` +
        'server that can add it',
    )
  }
  const all = own ? [...members, own] : members
  const { listen } = options
  const isNear =
    areNear(all) &&
    servers.every((address) => isLoopback(hostOf(address))) &&
    (listen === undefined || isLoopback(listen))
  const hasTls = readSecrets(options) !== null
  if (!isNear && !options.insecure && !hasTls) {
    throw new UsageError(
      'some addresses are not on loopback, so traffic could be read or modified in ' +
        'transit; encrypt it with --tls-cert, --tls-key and --tls-ca, or accept the ' +
        'risk with --insecure',
    )
  }
  const folder = options.data ?? defaultFolder(own as Member)
  const { electionTimeout } = options
  // Imported lazily, because no other command needs it.
  const { runServer } = await import('./process.ts')
  const server = {
    id,
    members,
    ...(isSaid && { said: cluster }),
    ...(options.address && own && { own }),
    ...(listed && { listed }),
    join: servers,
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
    ...(options.print && { onApply: (change: Change) => say(lineOf(change)) }),
  }
  await runServer(server, options.json)
}
