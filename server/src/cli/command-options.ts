/** Options and constants that several CLI commands share. */
import { homedir } from 'node:os'
import { join } from 'node:path'
import type { Command } from 'commander'
import { type Member, parseMember, parseMembers } from '../members.ts'
import {
  collectAddresses,
  LOCAL_CLUSTER,
  LOCAL_SERVERS,
  parseSeconds,
  parseWholeNumber,
} from './options.ts'

/** Taken from this file's path, which includes the part even when compiled. */
export const PART = /part\d+(?!.*part\d)/.exec(import.meta.dirname)?.[0] ?? ''

/** Defines a command that sends a request to a server. */
export function defineClientCommand(
  program: Command,
  usage: string,
  description: string,
  defaultTimeoutS = 5,
): Command {
  return withTlsOptions(program.command(usage))
    .description(description)
    .option(
      '--server <address>',
      'any server of the cluster, as HOST:PORT; can be repeated',
      collectAddresses,
      LOCAL_SERVERS,
    )
    .option('--timeout <s>', 'seconds to keep trying', parseSeconds, defaultTimeoutS)
    .option('--json', 'print JSON', false)
}

/** Adds the options for TLS and tokens. */
export function withTlsOptions(command: Command): Command {
  return command
    .option('--tls-ca <file>', 'use TLS, and trust certificates signed by this CA')
    .option('--tls-cert <file>', 'the certificate to present')
    .option('--tls-key <file>', 'the private key for --tls-cert')
    .option(
      '--token-file <file>',
      'bearer tokens, an alternative to client certificates',
    )
}

/** Options that identify a server and its data directory. */
export interface ServerLocationOptions {
  readonly id: number
  readonly cluster: string
  readonly address?: string
  readonly data?: string
}

/** Defines a command that runs a server or works on its data directory. */
export function defineServerCommand(
  program: Command,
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
    .option(
      '--data <folder>',
      `data directory (default: ~/.raft-tutorial/${PART}/HOST_PORT)`,
    )
}

export function findOwnMember({
  id,
  cluster,
  address,
}: ServerLocationOptions): Member | undefined {
  if (address) return parseMember(`${id}=${address}`)
  return parseMembers(cluster).find((member) => member.id === id)
}

export function defaultDataDirectory({ raft }: Member): string {
  return join(homedir(), '.raft-tutorial', PART, raft.replace(/[:[\]]+/g, '_'))
}
