/** Options that several CLI commands share. */
import type { Command } from 'commander'
import type { Part } from '../part.ts'
import { collectAddresses, LOCAL_SERVERS, parseSeconds } from './options.ts'

/** The command line of one part, while its commands are being defined. */
export interface Cli<P extends Part = Part> {
  readonly program: Command
  readonly part: P
}

/** Defines a command that sends a request to a server. */
export function defineClientCommand(
  { program, part }: Cli,
  usage: string,
  description: string,
  defaultTimeoutS = 5,
): Command {
  const command = program.command(usage)
  if (part.HAS.tls) withTlsOptions(command)
  return command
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
