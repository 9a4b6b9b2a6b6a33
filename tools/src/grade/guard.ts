/**
 * The checks that `instrument.ts` compiles into the student's code. They limit a single
 * run of a single loop, never a whole test, so a slow test doesn't look like a hang.
 */
import { getHeapStatistics } from 'node:v8'
import { INFINITE_LOOP, type Site, writeRunaway } from './runaway.ts'

/** Several times what a loop over every byte of the largest snapshot needs. */
const MAX_ITERATIONS = 200_000_000
/** For loops with `await` or `yield`. Other code runs meanwhile, so time says nothing. */
const MAX_SUSPENDING_ITERATIONS = 2_000_000
/** For loops with slow iterations. The longest loop of any part takes about 300 ms. */
const LOOP_CPU_LIMIT_MS = 4_000
/** Measuring costs more than a short loop does, so it starts only after these. */
const UNMEASURED_ITERATIONS = 16
const UNMEASURED_MS = 5
/** A loop that grows the heap this much is named if memory then runs out. */
const SUSPICIOUS_BYTES = 64 * 2 ** 20
/** How many timers or RPCs one line may start within `BURST_MS` of virtual time. */
const MAX_BURST = 150_000 // Correct code may set a timer for each of 100,001 reads.
const BURST_MS = 100

/** Tracks one run of one loop. */
export class LoopGuard {
  private readonly site: Site
  private readonly suspends: boolean
  private iterations = 0
  private nextCheck = UNMEASURED_ITERATIONS
  private startMs: number | null = null
  private baseline: { cpu: NodeJS.CpuUsage; heap: number } | null = null

  constructor(site: Site, suspends: boolean) {
    this.site = site
    this.suspends = suspends
  }

  tick(): void {
    this.iterations += 1
    if (this.iterations >= this.nextCheck) this.check()
  }

  private check(): void {
    this.nextCheck += Math.min(Math.ceil(this.iterations / 8), 10_000)
    const limit = this.suspends ? MAX_SUSPENDING_ITERATIONS : MAX_ITERATIONS
    if (this.iterations > limit || (!this.suspends && this.isOutOfTime())) {
      abort(this.site, 'is stuck in an infinite loop')
    }
  }

  private isOutOfTime(): boolean {
    this.startMs ??= performance.now()
    const elapsedMs = performance.now() - this.startMs
    if (elapsedMs < UNMEASURED_MS) return false
    const heap = getHeapStatistics().used_heap_size
    this.baseline ??= { cpu: process.cpuUsage(), heap }
    if (heap - this.baseline.heap > SUSPICIOUS_BYTES) {
      report(this.site, 'is stuck in a loop that keeps allocating memory')
      this.baseline.heap = heap
    }
    // CPU time includes other threads, and elapsed time includes other processes.
    const { user, system } = process.cpuUsage(this.baseline.cpu)
    return Math.min(elapsedMs, (user + system) / 1000) > LOOP_CPU_LIMIT_MS
  }
}

/** Null in the explorer, where the Bounded Work invariant limits timers and RPCs. */
let burst: { startMs: number; counts: Map<Site, number> } | null = null

/** Call this before each test. */
export function resetBurst(startMs = 0): void {
  burst = { startMs, counts: new Map() }
}

export function noteVirtualTime(nowMs: number): void {
  if (!burst) return
  // Time goes back when a scenario starts over with its next seed.
  if (nowMs < burst.startMs || nowMs > burst.startMs + BURST_MS) resetBurst(nowMs)
}

/** Counts a timer or an RPC. @returns the call's first argument, which it wraps. */
export function countEvent<T>(site: Site, kind: 'timers' | 'RPCs', argument: T): T {
  if (!burst) return argument
  const count = (burst.counts.get(site) ?? 0) + 1
  burst.counts.set(site, count)
  if (count > MAX_BURST) {
    const rate = `${MAX_BURST.toLocaleString('en')} within ${BURST_MS} ms of virtual time`
    abort(site, `is part of an endless chain of ${kind}: it started over ${rate}`)
  }
  return argument
}

function abort(site: Site, problem: string): never {
  report(site, problem)
  // After an exception, every remaining test would run into the same loop. The explorer
  // stops by itself, and needs the exception to tell which seed failed first.
  if (burst) process.kill(process.pid, 'SIGKILL')
  throw new Error(`${INFINITE_LOOP} in ${site.method}`)
}

function report(site: Site, problem: string): void {
  const stack = (new Error().stack ?? '')
    .split('\n')
    .filter((frame) => frame.replaceAll('\\', '/').includes(`/${site.file}:`))
    .flatMap((frame) => /^ +at (?:async )?(?:\w+\.)?(#?\w+) \(/.exec(frame)?.[1] ?? [])
  writeRunaway({ ...site, problem, stack: stack.toReversed() })
}
