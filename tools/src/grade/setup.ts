/** Runs in the test thread, and records the current test in case it never finishes. */
import { writeFileSync } from 'node:fs'
import { beforeEach } from 'vitest'
import { clearRunaway } from '../diagnose/runaway.ts'
import { guardTests } from '../diagnose/test-setup.ts'
import { console } from './silent-console.ts'

globalThis.console = console
guardTests()

beforeEach(({ task }) => {
  clearRunaway()
  writeFileSync(process.env.RAFT_GRADE_AT ?? '', task.fullTestName)
})
