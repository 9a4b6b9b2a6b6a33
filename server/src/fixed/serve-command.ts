/** The CLI command that runs a server whose membership is fixed. */
import type { Cli } from '../cli/command-options.ts'
import { LOCAL_CLUSTER, parseWholeNumber } from '../cli/options.ts'
import {
  dataOption,
  defaultDataDirectory,
  isLoopbackOnly,
  NOT_ON_LOOPBACK,
  SERVE_DESCRIPTION,
  type ServeCommandOptions,
  toNodeOptions,
  withServeOptions,
} from '../cli/serve-options.ts'
import { UsageError } from '../errors.ts'
import { parseMembers } from '../members.ts'
import type { File, FixedPart, Raft, Service } from './part.ts'

export function addServeCommand<S extends Service, C extends Raft, F extends File>({
  program,
  part,
}: Cli<FixedPart<S, C, F>>): void {
  const command = program
    .command('serve')
    .description(SERVE_DESCRIPTION)
    .requiredOption('--id <n>', 'the server ID', parseWholeNumber)
    .option(
      '--cluster <list>',
      'all servers: ID=HOST:RAFTPORT/HTTPPORT,…',
      LOCAL_CLUSTER,
    )
    .addOption(dataOption(part))
  withServeOptions(command, part).action(async (options: ServeCommandOptions) => {
    const members = parseMembers(options.cluster)
    const ownMember = members.find(({ id }) => id === options.id)
    if (!ownMember) throw new UsageError(`the cluster has no server ${options.id}`)
    if (!isLoopbackOnly(members, options) && !options.insecure)
      throw new UsageError(`${NOT_ON_LOOPBACK}; pass --insecure to accept the risk`)
    const folder = options.data ?? defaultDataDirectory(part, ownMember)
    // Imported lazily, because no other command needs them.
    const { runProcess } = await import('../node/process.ts')
    const { startServer } = await import('./serve.ts')
    await runProcess(options.json, (logger) =>
      startServer(part, { ...toNodeOptions(options, folder), members, logger }),
    )
  })
}
