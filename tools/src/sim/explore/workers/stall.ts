/** Notices a run that never ends, without mistaking a busy machine for one. */
import { startWatchdog } from '../../diagnose/watchdog.ts'

/** The current seed of a worker that is still starting, which can be slow under load. */
export const NOT_STARTED = -1

/**
 * Calls `onStall` if a worker stays on one seed for `limitMs` of CPU time, or is idle for
 * that long. @returns a stop function.
 */
export function watchForStall(
  currentSeed: Float64Array,
  limitMs: number,
  onStall: (stall: 'busy' | 'idle') => void,
): () => void {
  let lastSeed = currentSeed[0]
  const { noteProgress, stop } = startWatchdog(({ threadCpuMs, idleMs }) => {
    const [seed] = currentSeed
    if (seed !== lastSeed || seed === NOT_STARTED) noteProgress()
    else if (threadCpuMs >= limitMs) onStall('busy')
    else if (idleMs >= limitMs) onStall('idle')
    lastSeed = seed
  })
  return stop
}
