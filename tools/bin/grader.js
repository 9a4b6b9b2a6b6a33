/** The entry point of the child process that runs a student's code for the grader. */
import { runCompiled } from './compiled.js'

await runCompiled(new URL('../src/course/grade/work.ts', import.meta.url))
