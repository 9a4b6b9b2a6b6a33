/** The options that `serve` and `restore` share. */
import type { Command } from 'commander'
import type { Cli } from '../../cli/command-options.ts'
import { LOCAL_CLUSTER, parseWholeNumber } from '../../cli/options.ts'
import { dataOption } from '../../cli/serve-options.ts'
import { type Member, parseMember, parseMembers } from '../../members.ts'

/** Options that identify a server and its data directory. */
export interface ServerLocationOptions {
  readonly id: number
  readonly cluster: string
  readonly address?: string
  readonly data?: string
}

/** Defines a command that runs a server or works on its data directory. */
export function defineServerCommand(
  { program, part }: Cli,
  usage: string,
  description: string,
): Command {
  return program
    .command(usage)
    .description(description)
    .requiredOption('--id <n>', 'the server ID', parseWholeNumber)
    .option(
      '--cluster <list>',
      'the initial members: ID=HOST:RAFTPORT/HTTPPORT,…',
      LOCAL_CLUSTER,
    )
    .option('--address <address>', 'its own address, as HOST:RAFTPORT/HTTPPORT')
    .addOption(dataOption(part))
}

export function findOwnMember({
  id,
  cluster,
  address,
}: ServerLocationOptions): Member | undefined {
  if (address) return parseMember(`${id}=${address}`)
  return parseMembers(cluster).find((member) => member.id === id)
}
