/** The server program for part 6. `./raft.sh part6` runs it. */
import * as part from '../../part6/src/api.ts'
import { runCli } from '../src/cli/program.ts'
import { addServeCommand } from '../src/fixed/serve-command.ts'

await runCli(part, addServeCommand)
