/** Measures how long a learner's code has run or waited, so that a caller can stop it. */
import { cpuTickMs } from '../../base/cli/platform.ts'

const POLL_MS = 250
/** A process that uses less CPU time than this between polls counts as idle. */
const IDLE_CPU_MS = 4

/**
 * The time since the last progress. A limit on CPU time doesn't depend on how busy the
 * machine is. Real time is counted in polls, so that a sleeping laptop uses up none.
 */
export interface Usage {
  /** The CPU time of all of the process's threads. */
  readonly cpuMs: number
  /** The same, but at most one core's worth per poll, as an estimate for one worker. */
  readonly threadCpuMs: number
  /** Real time. */
  readonly elapsedMs: number
  /** How long the process has been idle. On an overloaded machine, it may be starved. */
  readonly idleMs: number
}

const NO_USAGE: Usage = { cpuMs: 0, threadCpuMs: 0, elapsedMs: 0, idleMs: 0 }

export interface Watchdog {
  noteProgress(): void
  stop(): void
}

/** Reports the usage several times a second. */
export function startWatchdog(onPoll: (usage: Usage) => void): Watchdog {
  let usage = NO_USAGE
  let cpuAtPoll = process.cpuUsage()
  // Windows charges CPU time in whole ticks, so even a waiting process is sometimes
  // charged a lot. This is what remains of such a charge, as idle polls pay it off.
  let excessMs = 0
  const timer = setInterval(() => {
    const usedMs = cpuMsSince(cpuAtPoll)
    cpuAtPoll = process.cpuUsage()
    excessMs += usedMs - IDLE_CPU_MS
    // User time and system time can each gain a tick.
    const isIdle = excessMs < 2 * cpuTickMs()
    excessMs = isIdle ? Math.max(0, excessMs) : 0
    usage = {
      cpuMs: usage.cpuMs + usedMs,
      threadCpuMs: usage.threadCpuMs + Math.min(usedMs, POLL_MS),
      elapsedMs: usage.elapsedMs + POLL_MS,
      idleMs: isIdle ? usage.idleMs + POLL_MS : 0,
    }
    onPoll(usage)
  }, POLL_MS)
  return {
    noteProgress() {
      usage = NO_USAGE
      cpuAtPoll = process.cpuUsage()
    },
    stop: () => clearInterval(timer),
  }
}

/** The CPU time of all of this process's threads, since a call of `process.cpuUsage`. */
export function cpuMsSince(start: NodeJS.CpuUsage): number {
  const { user, system } = process.cpuUsage()
  return (user + system - start.user - start.system) / 1000
}
