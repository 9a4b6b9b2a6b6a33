/** Notices a run that never ends, without mistaking a busy machine for one. */
import { idleDetector } from '../../base/cli/idle.ts'

/** The current seed of a worker that is still starting, which can be slow under load. */
export const NOT_STARTED = -1

const POLL_MS = 500
/** Less CPU time than this between polls is idle. Even a busy machine grants more. */
const IDLE_CPU_MS = 8

/** `idle` is measured in real time, so a starved process can look like one that waits. */
export type Stall = 'busy' | 'idle'

/**
 * Calls `onStall` if a worker stays on one seed for `limitMs` of CPU time, or is idle for
 * that long. @returns a stop function.
 */
export function watchForStall(
  currentSeed: Float64Array,
  limitMs: number,
  onStall: (stall: Stall) => void,
): () => void {
  let lastSeed = currentSeed[0]
  let lastCpuMs = cpuMs()
  let busyMs = 0
  let idleMs = 0
  const looksIdle = idleDetector(IDLE_CPU_MS)
  // Count polls instead of reading a clock, so that a sleeping laptop isn't a stall.
  const timer = setInterval(() => {
    const [seed, totalCpuMs] = [currentSeed[0], cpuMs()]
    const isStalled = seed === lastSeed && seed !== NOT_STARTED
    // The total includes other threads, but one worker can't use more than one core.
    const usedMs = Math.min(totalCpuMs - lastCpuMs, POLL_MS)
    busyMs = isStalled ? busyMs + usedMs : 0
    idleMs = looksIdle(usedMs) && isStalled ? idleMs + POLL_MS : 0
    lastSeed = seed
    lastCpuMs = totalCpuMs
    if (busyMs >= limitMs) onStall('busy')
    else if (idleMs >= limitMs) onStall('idle')
  }, POLL_MS)
  return () => clearInterval(timer)
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
