/** The CLI's entry point. It runs a server of this part, or sends requests to one. */
import { basename } from 'node:path'
import { Command } from 'commander'
import { LAUNCHER } from '../../../part7/src/storage/platform.ts'
import { EXIT_USAGE, reportCliError } from '../errors.ts'
import { addBackupCommands } from '../part7/cli/backup-commands.ts'
import { addMembershipCommands } from '../part7/cli/membership-commands.ts'
import { addServeCommand } from '../part7/cli/serve-command.ts'
import { flushErrors, printRaw } from '../print.ts'
import { addAdminCommands } from './admin-commands.ts'
import { PART } from './command-options.ts'
import { addKeyCommands } from './key-commands.ts'

/** How the user invokes the CLI: as an installed command, or through raft.sh. */
const COMMAND_NAME =
  basename(process.argv[1] ?? '', '.js') === 'raft-tutorial'
    ? 'raft-tutorial'
    : `${LAUNCHER} ${PART}`

const HELP = `
Examples:
  ${COMMAND_NAME} serve --id 0  start server 0 of 3 (repeat for 1 and 2)
  ${COMMAND_NAME} put color blue
  ${COMMAND_NAME} get color --server 127.0.0.1:8001
  ${COMMAND_NAME} put color green --if-version 3
  ${COMMAND_NAME} serve --id 3 --address 127.0.0.1:7003/8003 --join 127.0.0.1:8000
  ${COMMAND_NAME} remove-server 0
  ${COMMAND_NAME} get color --tls-ca ca.pem --token-file token
  curl -L -X PUT -d blue http://127.0.0.1:8000/kv/color

Put IPv6 addresses in brackets: [::1]:8000.

Exit codes:
  0  done
  1  not done: the operation was definitely not executed, its condition failed,
     the key does not exist, or the output of a read could not be written
  2  invalid command line
  3  unknown: the operation may have been executed, or may be executed later`

const program = new Command(COMMAND_NAME)
  .description(
    'A key/value service built on Raft. Run a server, or send requests to one.',
  )
  .version('2.0.0', '--version')
  // Otherwise `put … --version 3`, a slip for --if-version, would write nothing and exit 0.
  .enablePositionalOptions()
  .addHelpText('after', HELP)
  .configureOutput({
    writeOut: printRaw,
    outputError: (text, write) => {
      write(`${text.trim().replaceAll('\n', ' ')} (see ${COMMAND_NAME} --help)\n`)
    },
  })
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_USAGE))

addServeCommand(program)
addKeyCommands(program)
addAdminCommands(program)
addMembershipCommands(program)
addBackupCommands(program)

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
