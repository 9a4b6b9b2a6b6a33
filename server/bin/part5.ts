/** The server program for part 5. `./raft.sh part5` runs it. */
import * as part from '../../part5/src/api.ts'
import { runCli } from '../src/cli/program.ts'
import { addServeCommand } from '../src/fixed/serve-command.ts'

await runCli(part, addServeCommand)
