/** Measures how long a learner's code has run or waited, so that a caller can stop it. */
import { cpuTickMs } from '../../base/cli/platform.ts'

const POLL_MS = 250
/** Less CPU time than this between polls is idle. Even a busy machine grants more. */
const IDLE_CPU_MS = 4

/**
 * The time since the last progress. Limits on CPU time give a busy machine the same
 * result. Real time is counted in polls, so that a sleeping laptop uses up none.
 */
export interface Usage {
  /** Of all of the process's threads. */
  readonly cpuMs: number
  /** The most that any one thread can have used. */
  readonly threadCpuMs: number
  readonly waitedMs: number
  /** How long the process has used next to no CPU time. A starved one can look idle. */
  readonly idleMs: number
}

const NO_USAGE: Usage = { cpuMs: 0, threadCpuMs: 0, waitedMs: 0, idleMs: 0 }

export interface Watchdog {
  noteProgress(): void
  stop(): void
}

/** Reports the usage several times a second. */
export function startWatchdog(onPoll: (usage: Usage) => void): Watchdog {
  let usage = NO_USAGE
  let cpuAtPoll = process.cpuUsage()
  // Windows charges CPU time in whole ticks, so even a waiting process is sometimes
  // charged a lot. This spreads such a charge over later polls.
  let excessMs = 0
  const timer = setInterval(() => {
    const usedMs = cpuMsSince(cpuAtPoll)
    cpuAtPoll = process.cpuUsage()
    excessMs += usedMs - IDLE_CPU_MS
    // User time and system time can each gain a tick.
    const isIdle = excessMs < 2 * cpuTickMs()
    if (!isIdle || excessMs < 0) excessMs = 0
    usage = {
      cpuMs: usage.cpuMs + usedMs,
      threadCpuMs: usage.threadCpuMs + Math.min(usedMs, POLL_MS),
      waitedMs: usage.waitedMs + POLL_MS,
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
