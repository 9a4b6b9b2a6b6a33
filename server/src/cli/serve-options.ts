/** The options that `serve` has in every part. */
import { homedir } from 'node:os'
import { join } from 'node:path'
import { type Command, Option } from 'commander'
import { reportCliError } from '../errors.ts'
import { areAllLoopback, isLoopback, type Member } from '../members.ts'
import type { AppliedChange } from '../node/applied.ts'
import type { NodeOptions } from '../node/wiring.ts'
import type { Part } from '../part.ts'
import { printLine } from '../print.ts'
import { formatChange } from './ask.ts'
import {
  collectValues,
  parseOrigin,
  parseSeconds,
  parseTimeoutRange,
  parseWholeNumber,
} from './options.ts'

export const SERVE_DESCRIPTION = 'run a server until SIGTERM or Ctrl-C'
export const NOT_ON_LOOPBACK =
  'some addresses are not on loopback, so traffic could be read or modified in transit'

export interface ServeCommandOptions {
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
  readonly lease?: boolean
  readonly print: boolean
  readonly json: boolean
}

export function withServeOptions(command: Command, { HAS }: Part): Command {
  command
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
  if (HAS.readIndex) {
    command.option(
      '--lease',
      'serve reads under a leader lease, and start no election within 150 ms; ' +
        'enable on all servers or none',
      false,
    )
  }
  return command
    .option('--print', 'print each change as it is applied', false)
    .option('--json', 'log as JSON, even in a terminal', false)
}

export function dataOption({ PART }: Part): Option {
  const help = `data directory (default: ~/.raft-tutorial/${PART}/HOST_PORT)`
  return new Option('--data <folder>', help)
}

export function defaultDataDirectory({ PART }: Part, { raft }: Member): string {
  return join(homedir(), '.raft-tutorial', PART, raft.replace(/[:[\]]+/g, '_'))
}

export function isLoopbackOnly(
  members: readonly Member[],
  { listen }: ServeCommandOptions,
): boolean {
  return areAllLoopback(members) && (listen === undefined || isLoopback(listen))
}

export function toNodeOptions(
  options: ServeCommandOptions,
  folder: string,
): NodeOptions & { readonly id: number; readonly allowHosts: readonly string[] } {
  const { id, listen, electionTimeout, lease = false } = options
  return {
    id,
    folder,
    timeoutMs: options.timeout * 1000,
    allowOrigins: options.allowOrigin,
    allowHosts: options.allowHost,
    maxConnections: options.maxConnections,
    ...(listen !== undefined && { listen }),
    lease,
    ...(electionTimeout && { timing: { electionTimeout } }),
    ...(options.print && { onApply: printChange }),
  }
}

function printChange(change: AppliedChange): void {
  try {
    printLine(formatChange(change))
  } catch (error) {
    process.exit(reportCliError(error))
  }
}
