/** The command line, which runs a server of a part, or sends requests to one. */
import { basename } from 'node:path'
import { Command } from 'commander'
import { EXIT_USAGE, reportCliError } from '../errors.ts'
import type { Part } from '../part.ts'
import { flushErrors, printRaw } from '../print.ts'
import { addAdminCommands } from './admin-commands.ts'
import type { Cli } from './command-options.ts'
import { addKeyCommands } from './key-commands.ts'

/** Runs the command in `process.argv`. @param addMore adds the part's other commands. */
export async function runCli<P extends Part>(
  part: P,
  addServeCommand: (cli: Cli<P>) => void,
  addMore: readonly ((cli: Cli<P>) => void)[] = [],
): Promise<void> {
  const program = createProgram(part)
  for (const add of [addServeCommand, addKeyCommands, addAdminCommands, ...addMore])
    add({ program, part })
  // A reader such as `| head` may close the pipe early, which isn't an error.
  process.stdout.on('error', () => process.exit())
  // There is nowhere to report this error, and it must not change the exit code.
  process.stderr.on('error', () => {})
  try {
    await program.parseAsync()
  } catch (error) {
    process.exitCode = reportCliError(error)
    await flushErrors()
    process.exit()
  }
}

function createProgram(part: Part): Command {
  // How the user invokes the CLI: as an installed command, or through raft.sh.
  const name =
    basename(process.argv[1] ?? '', '.js') === 'raft-tutorial'
      ? 'raft-tutorial'
      : `${part.platform.LAUNCHER} ${part.PART}`
  return (
    new Command(name)
      .description(
        'A key/value service built on Raft. Run a server, or send requests to one.',
      )
      .version('2.0.0', '--version')
      // Otherwise `put … --version 3`, a slip for --if-version, would write nothing and exit 0.
      .enablePositionalOptions()
      .addHelpText('after', helpText(name, part))
      .configureOutput({
        writeOut: printRaw,
        outputError: (text, write) => {
          write(`${text.trim().replaceAll('\n', ' ')} (see ${name} --help)\n`)
        },
      })
      .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_USAGE))
  )
}

function helpText(name: string, { HAS }: Part): string {
  const examples = [
    'serve --id 0  start server 0 of 3 (repeat for 1 and 2)',
    'put color blue',
    'get color --server 127.0.0.1:8001',
    'put color green --if-version 3',
    HAS.membership && 'serve --id 3 --address 127.0.0.1:7003/8003 --join 127.0.0.1:8000',
    HAS.membership && 'remove-server 0',
    HAS.tls && 'get color --tls-ca ca.pem --token-file token',
  ]
  const lines = examples.filter(Boolean).map((example) => `  ${name} ${example}`)
  return `
Examples:
${lines.join('\n')}
  curl -L -X PUT -d blue http://127.0.0.1:8000/kv/color

Put IPv6 addresses in brackets: [::1]:8000.

Exit codes:
  0  done
  1  not done: the operation was definitely not executed, its condition failed,
     the key does not exist, or the output of a read could not be written
  2  invalid command line
  3  unknown: the operation may have been executed, or may be executed later`
}
