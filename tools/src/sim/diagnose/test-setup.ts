/** Prepares Vitest for instrumented code. */
import { afterEach, beforeEach } from 'vitest'
import { VirtualClock } from '../simulator/clock.ts'
import {
  forgetRunaway,
  installGuard,
  noteVirtualTime,
  resetBurst,
  runawayInTests,
} from './guard.ts'
import { noteClock, staleTimerReport } from './stale-timers.ts'

declare module 'vitest' {
  interface TaskMeta {
    staleTimer?: string | null
    hasTimedOut?: boolean
  }
}

const { step } = VirtualClock.prototype
let runawayCount = 0

/** Call this from a setup file, which Vitest runs before each test file. */
export function guardTests(): void {
  installGuard()
  resetBurst()
  // Tests create their own clocks, so this is the one place to observe them all.
  VirtualClock.prototype.step = function (this: VirtualClock, end: number): boolean {
    noteVirtualTime(this.now())
    noteClock(this)
    return step.call(this, end)
  }
  let isSkipped = false
  beforeEach(({ skip }) => {
    // dotest.sh allows several when it looks for the rules that the code breaks.
    if (runawayInTests() && ++runawayCount < Number(process.env.RAFT_RUNAWAYS))
      forgetRunaway()
    isSkipped = runawayInTests() !== null
    if (isSkipped) skip('it would run into the same loop')
    resetBurst()
    noteClock(null)
  })
  afterEach(({ task, signal }) => {
    task.meta.staleTimer = staleTimerReport()
    // Canceling the run aborts the signal too, but then the test doesn't count as failed.
    task.meta.hasTimedOut = signal.aborted
    const error = runawayInTests()
    // The code under test may have caught it, or turned it into another failure.
    const isReported = task.result?.errors?.some(({ name }) => name === error?.name)
    if (error && !isReported && !isSkipped) throw error
  })
}
