/**
 * The checks that `instrument.ts` compiles into a learner's code. They limit a single
 * run of a single loop, never a whole test, so a slow test doesn't look like a hang.
 */
import { getHeapStatistics } from 'node:v8'
import type { Site } from '../../base/source/syntax-tree.ts'
import { discardFlood } from './flood.ts'
import { type Runaway, RunawayError, writeRunaway } from './runaway.ts'
import { noteRpc, watchTimer } from './stale-timers.ts'
import { cpuMsSince } from './watchdog.ts'

/** Several times what a loop over every byte of the largest snapshot needs. */
const MAX_ITERATIONS = 200_000_000
/** For loops with `await` or `yield`. Other code runs meanwhile, so time says nothing. */
const MAX_SUSPENDING_ITERATIONS = 2_000_000
/** For loops with slow iterations. The longest loop of any part takes about 300 ms. */
const LOOP_CPU_LIMIT_MS = 3_000
/** Replaying a failure runs into the same loop again, and there is no doubt left. */
const KNOWN_LOOP_CPU_LIMIT_MS = 300
/** Measuring costs more than a short loop does, so it starts only after this. */
const UNMEASURED_MS = 5
/** A gap between two checks counts for at most this, since it may be a breakpoint. */
const MAX_GAP_MS = 1_000
/** A loop that grows the heap this much is named if memory then runs out. */
const SUSPICIOUS_BYTES = 64 * 2 ** 20
const MAX_LOOP_BYTES = 256 * 2 ** 20
/** How many timers or RPCs one line may start within `BURST_MS` of virtual time. */
const MAX_BURST = 150_000 // Correct code may set a timer for each of 100,001 reads.
const BURST_MS = 100
/** A loop this long, in the event that reaches `MAX_BURST`, is what caused the burst. */
const LONG_LOOP_ITERATIONS = 5_000

const STUCK_MESSAGE = 'is stuck in an infinite loop'
const ALLOCATING_MESSAGE = `${STUCK_MESSAGE} that keeps allocating memory`

/** A `Site` as JSON. */
type SiteKey = string

/** The loops that were stopped in this thread. */
const knownLoops = new Set<SiteKey>()
let abortCount = 0
let isCounting = true

/** Tracks one run of one loop. */
class LoopGuard {
  private readonly site: SiteKey
  private readonly suspends: boolean
  private readonly startMs = performance.now()
  private baseline: { cpu: NodeJS.CpuUsage; heap: number } | null = null
  private isReported = false
  /** The time at the last check, and how much of it the loop may have spent paused. */
  private checkedAtMs = 0
  private pausedMs = 0

  constructor(site: SiteKey, suspends: boolean) {
    this.site = site
    this.suspends = suspends
  }

  /** @returns the iteration at which to check again. @throws RunawayError */
  check(iterations: number): number {
    // The code may have caught the error, only to start the loop over.
    if (testState?.error) throw testState.error
    if (testState && iterations > LONG_LOOP_ITERATIONS && !this.suspends)
      testState.longLoop = this.site
    const limit = this.suspends ? MAX_SUSPENDING_ITERATIONS : MAX_ITERATIONS
    if (iterations > limit) abort(this.site, STUCK_MESSAGE)
    if (!this.suspends) this.checkResources()
    return iterations + Math.min(Math.ceil(iterations / 8), 10_000)
  }

  private checkResources(): void {
    const elapsedMs = performance.now() - this.startMs
    this.pausedMs += Math.max(0, elapsedMs - this.checkedAtMs - MAX_GAP_MS)
    this.checkedAtMs = elapsedMs
    if (elapsedMs < UNMEASURED_MS) return
    const heap = getHeapStatistics().used_heap_size
    this.baseline ??= { cpu: process.cpuUsage(), heap }
    const grownBytes = heap - this.baseline.heap
    if (grownBytes > MAX_LOOP_BYTES) abort(this.site, ALLOCATING_MESSAGE)
    if (grownBytes > SUSPICIOUS_BYTES && !this.isReported) {
      writeRunaway(toRunaway(this.site, ALLOCATING_MESSAGE, 'loop'))
      this.isReported = true
    }
    // CPU time includes other threads. Elapsed time includes other processes, and any
    // time spent at a breakpoint.
    const usedMs = Math.min(elapsedMs - this.pausedMs, cpuMsSince(this.baseline.cpu))
    const limitMs = knownLoops.has(this.site)
      ? KNOWN_LOOP_CPU_LIMIT_MS
      : LOOP_CPU_LIMIT_MS
    if (usedMs > limitMs) abort(this.site, STUCK_MESSAGE)
  }
}

/** Null in the explorer, where the Bounded Work invariant limits timers and RPCs. */
let testState: {
  burstStartMs: number
  readonly counts: Map<SiteKey, number>
  longLoop: SiteKey | null
  error: RunawayError | null
} | null = null

/** Makes instrumented code work in this thread. */
export function installGuard(): void {
  const loop = (site: SiteKey, suspends: boolean) => new LoopGuard(site, suspends)
  const watchInTests: typeof watchTimer = (site, owner, callback, ms) =>
    testState ? watchTimer(site, owner, callback, ms) : [callback, ms]
  Object.assign(globalThis, {
    __raftGuard: { loop, countEvent, watchTimer: watchInTests },
  })
}

/** Runs code on the side, whose timers and RPCs are no part of any chain in the test. */
export function withoutCounting<T>(run: () => T): T {
  const wasCounting = isCounting
  isCounting = false
  try {
    return run()
  } finally {
    isCounting = wasCounting
  }
}

/** Call this before each test. */
export function resetBurst(startMs = 0): void {
  testState ??= { burstStartMs: 0, counts: new Map(), longLoop: null, error: null }
  testState.burstStartMs = startMs
  testState.counts.clear()
  testState.longLoop = null
}

/** Call this before each event. */
export function noteVirtualTime(nowMs: number): void {
  if (!testState) return
  const startMs = testState.burstStartMs
  testState.longLoop = null
  // Time goes back when a scenario starts over with its next seed.
  if (nowMs < startMs || nowMs > startMs + BURST_MS) resetBurst(nowMs)
}

/** The error that stopped a test in this thread, if any. */
export function runawayInTests(): RunawayError | null {
  return testState?.error ?? null
}

/** Lets the next test run, although one was stopped. */
export function forgetRunaway(): void {
  if (testState) testState.error = null
}

/** How often code was stopped in this thread, even if it caught or wrapped the error. */
export function countAborts(): number {
  return abortCount
}

/** Counts a timer or an RPC. @returns the call's first argument, which it wraps. */
function countEvent<T>(site: SiteKey, kind: 'timers' | 'RPCs', argument: T): T {
  if (!testState || !isCounting) return argument
  if (kind === 'RPCs') noteRpc()
  const count = (testState.counts.get(site) ?? 0) + 1
  testState.counts.set(site, count)
  if (count > MAX_BURST) {
    if (testState.longLoop) abort(testState.longLoop, STUCK_MESSAGE)
    const rate = `${MAX_BURST.toLocaleString('en')} within ${BURST_MS} ms of virtual time`
    abort(site, `is part of an endless chain of ${kind}: it started over ${rate}`, kind)
  }
  return argument
}

function abort(site: SiteKey, problem: string, kind: Runaway['kind'] = 'loop'): never {
  const runaway = toRunaway(site, problem, kind)
  const isGraded = writeRunaway(runaway)
  // The grader needs no timeline, and would run into the loop in every further request.
  if (testState && isGraded) process.kill(process.pid, 'SIGKILL')
  knownLoops.add(site)
  abortCount += 1
  discardFlood()
  const error = new RunawayError(runaway)
  if (testState) testState.error ??= error
  throw error
}

function toRunaway(key: SiteKey, problem: string, kind: Runaway['kind']): Runaway {
  const site: Site = JSON.parse(key)
  const stack = (new Error().stack ?? '')
    .split('\n')
    .filter((frame) => frame.replaceAll('\\', '/').includes(`/${site.file}:`))
    .flatMap((frame) => /^ +at (?:async )?(?:\w+\.)?(#?\w+) \(/.exec(frame)?.[1] ?? [])
  return { ...site, kind, problem, stack: stack.toReversed() }
}
