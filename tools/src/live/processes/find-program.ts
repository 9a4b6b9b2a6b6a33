/** For scripts/raft.cjs: prints the part or exercise at a path, or why it can't run. */
import { runMain } from '../../base/cli/exit.ts'
import { printVerbatim } from '../../base/cli/terminal/print.ts'
import { locateServerProgram } from './program.ts'

process.exitCode = await runMain(async () => {
  printVerbatim(locateServerProgram(process.argv[2]).part)
  return 0
})
