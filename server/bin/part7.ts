/** The server program for part 7. `./raft.sh part7` runs it. */
import * as part from '../../part7/src/api.ts'
import { runCli } from '../src/cli/program.ts'
import { addBackupCommands } from '../src/part7/cli/backup-commands.ts'
import { addMembershipCommands } from '../src/part7/cli/membership-commands.ts'
import { addServeCommand } from '../src/part7/cli/serve-command.ts'

await runCli(part, addServeCommand, [addMembershipCommands, addBackupCommands])
