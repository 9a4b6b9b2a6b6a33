/** Runs in the test thread, and records the current test in case it never finishes. */
import { writeFileSync } from 'node:fs'
import { beforeEach } from 'vitest'
import { VirtualClock } from '../simulator/clock.ts'
import { noteVirtualTime, resetBurst } from './guard.ts'
import { clearRunaway } from './runaway.ts'
import { console } from './silent-console.ts'

globalThis.console = console

// Tests create their own clocks, so this is the one place to observe them all.
const { step } = VirtualClock.prototype
VirtualClock.prototype.step = function (this: VirtualClock, end: number): boolean {
  noteVirtualTime(this.now())
  return step.call(this, end)
}
resetBurst()

beforeEach(({ task }) => {
  resetBurst()
  clearRunaway()
  writeFileSync(process.env.RAFT_GRADE_AT ?? '', task.fullTestName)
})
