/** Runs in the test thread, and records failed tests in case a later one never finishes. */
import { appendFileSync } from 'node:fs'
import { afterEach } from 'vitest'

afterEach(({ task }) => {
  if (task.result?.state !== 'fail') return
  appendFileSync(process.env.RAFT_GRADE_FAILED ?? '', `${task.fullTestName}\n`)
})
