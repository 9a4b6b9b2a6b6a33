/** Options and constants that several CLI commands share. */
import type { Command } from 'commander'
import { addresses, LOCAL_SERVERS, seconds } from './options.ts'

/** Taken from this file's path, which includes the part even when compiled. */
export const PART = /part\d+(?!.*part\d)/.exec(import.meta.dirname)?.[0] ?? ''

/** Defines a command that sends a request to a server. */
export function ask(program: Command, usage: string, description: string): Command {
  return program
    .command(usage)
    .description(description)
    .option(
      '--server <address>',
      'any server of the cluster, as HOST:PORT; can be repeated',
      addresses,
      LOCAL_SERVERS,
    )
    .option('--timeout <s>', 'seconds to keep trying', seconds, 5)
    .option('--json', 'print JSON', false)
}
