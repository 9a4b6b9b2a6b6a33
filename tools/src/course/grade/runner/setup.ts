/** Runs in the test thread, and records its progress in case a test never finishes. */

import { appendFileSync } from 'node:fs'
import { afterEach, beforeEach } from 'vitest'
import { muteConsole } from '../../../base/cli/terminal/mute-console.ts'
import { clearRunaway } from '../../../sim/diagnose/runaway.ts'
import { guardTests } from '../../../sim/harness/for-setup.ts'
import { randomStreams } from '../../../sim/simulator/random.ts'

muteConsole((call) =>
  appendFileSync(process.env.RAFT_GRADE_LOGGED ?? '', `${JSON.stringify(call)}\n`),
)
guardTests()

beforeEach(({ task }) => {
  clearRunaway()
  // Calling it is a bug, but that bug should fail the same tests every time.
  Math.random = randomStreams(1)()
  appendFileSync(process.env.RAFT_GRADE_AT ?? '', `${task.fullTestName}\n`)
})

afterEach(({ task }) => {
  if (task.result?.state !== 'fail') return
  appendFileSync(process.env.RAFT_GRADE_FAILED ?? '', `${task.fullTestName}\n`)
})
