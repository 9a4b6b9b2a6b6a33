/** The CLI's entry point. It runs a server of this part, or sends requests to one. */
import { Command } from 'commander'
import { addAdminCommands } from './admin-commands.ts'
import { PART } from './command-options.ts'
import { EXIT_USAGE, exitCodeFor } from './errors.ts'
import { addKeyCommands } from './key-commands.ts'
import { addServeCommand } from './serve-command.ts'

const HELP = `
Examples:
  ./raft.sh ${PART} serve --id 0              start server 0 of 3 (repeat for 1 and 2)
  ./raft.sh ${PART} put color blue
  ./raft.sh ${PART} get color --server 127.0.0.1:8001
  ./raft.sh ${PART} put color green --if-version 3
  curl -L -X PUT -d blue http://127.0.0.1:8000/kv/color

Put IPv6 addresses in brackets: [::1]:8000.

Exit codes:
  0  done
  1  not done: the operation was definitely not executed, its condition failed, or the
     key does not exist
  2  invalid command line
  3  unknown: the operation may have been executed, or may be executed later`

const program = new Command(`./raft.sh ${PART}`)
  .description(
    'A key/value service built on Raft. Run a server, or send requests to one.',
  )
  .addHelpText('after', HELP)
  .configureOutput({
    outputError: (text, write) => {
      write(`${text.trim().replaceAll('\n', ' ')} (see ./raft.sh ${PART} --help)\n`)
    },
  })
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_USAGE))

addServeCommand(program)
addKeyCommands(program)
addAdminCommands(program)

// A reader such as `| head` may close the pipe early, which isn't an error.
process.stdout.on('error', () => process.exit())
try {
  await program.parseAsync()
} catch (error) {
  process.exit(exitCodeFor(error))
}
