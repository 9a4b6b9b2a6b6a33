/** The server program for part 4. `./raft.sh part4` runs it. */
import * as part from '../../part4/src/api.ts'
import { runCli } from '../src/cli/program.ts'
import { addServeCommand } from '../src/fixed/serve-command.ts'

await runCli(part, addServeCommand)
