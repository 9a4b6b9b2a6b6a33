import { cpuTickMs } from './platform.ts'

/**
 * Tells a process that waits from one that works. Windows charges CPU time in whole ticks,
 * so even a waiting process is sometimes charged a lot. We spread that over later polls.
 *
 * @param limitMs an idle process uses less CPU time than this between polls.
 * @returns a function that takes the CPU time since the last poll.
 */
export function idleDetector(limitMs: number): (usedMs: number) => boolean {
  let excessMs = 0
  return (usedMs) => {
    excessMs += usedMs - limitMs
    // User time and system time can each gain a tick.
    const isIdle = excessMs < 2 * cpuTickMs()
    if (!isIdle || excessMs < 0) excessMs = 0
    return isIdle
  }
}
