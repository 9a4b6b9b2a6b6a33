/** The process in which a reader's code is graded: `tools/src/grade/bench.ts` starts it. */
import { runCompiled } from './compiled.js'

await runCompiled(new URL('../src/grade/work.ts', import.meta.url))
