/** The CLI command that runs a server. */
import type { Command } from 'commander'
import { type Cli, withTlsOptions } from '../../cli/command-options.ts'
import { collectAddresses } from '../../cli/options.ts'
import {
  defaultDataDirectory,
  isLoopbackOnly,
  NOT_ON_LOOPBACK,
  SERVE_DESCRIPTION,
  type ServeCommandOptions,
  toNodeOptions,
  withServeOptions,
} from '../../cli/serve-options.ts'
import { UsageError } from '../../errors.ts'
import { hostOf, isLoopback, type Member, parseMembers } from '../../members.ts'
import type { Part } from '../../part.ts'
import { readSecrets, type TlsFiles } from '../../tls.ts'
import {
  defineServerCommand,
  findOwnMember,
  type ServerLocationOptions,
} from './server-options.ts'

interface Options extends ServeCommandOptions, ServerLocationOptions, TlsFiles {
  readonly join: readonly string[]
}

export function addServeCommand(cli: Cli): void {
  const command = withTlsOptions(
    defineServerCommand(cli, 'serve', SERVE_DESCRIPTION),
  ).option(
    '--join <address>',
    'join the cluster through this server, as HOST:PORT',
    collectAddresses,
    [],
  )
  withServeOptions(command, cli.part).action((options: Options) =>
    serve(cli.part, options, command),
  )
}

async function serve(part: Part, options: Options, command: Command): Promise<void> {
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
  const isLocal =
    isLoopbackOnly(allMembers, options) &&
    joinAddresses.every((address) => isLoopback(hostOf(address)))
  const hasTls = readSecrets(options) !== null
  if (!isLocal && !options.insecure && !hasTls) {
    throw new UsageError(
      `${NOT_ON_LOOPBACK}; encrypt it with --tls-cert, --tls-key and --tls-ca, or ` +
        'accept the risk with --insecure',
    )
  }
  const folder = options.data ?? defaultDataDirectory(part, ownMember as Member)
  // Imported lazily, because no other command needs it.
  const { runServer } = await import('../node/process.ts')
  const serveOptions = {
    ...toNodeOptions(options, folder),
    members,
    ...(hasClusterFlag && { explicit: cluster }),
    ...(options.address && ownMember && { own: ownMember }),
    ...(listedMember && { listed: listedMember }),
    join: joinAddresses,
    insecure: options.insecure,
    ...(hasTls && { tls: options }),
  }
  await runServer(serveOptions, options.json)
}
