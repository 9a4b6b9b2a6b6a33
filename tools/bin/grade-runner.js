/** The grader's child process, which runs the student's code. */
import { runWithHarness } from './compiled.js'

await runWithHarness('course/grade/runner/work.ts')
