import { availableParallelism } from 'node:os'
import { Tinypool } from 'tinypool'
import { UsageError } from '../../../base/cli/exit.ts'
import { noteMutedCall } from '../../../base/cli/terminal/mute-console.ts'
import { TERMINATION_INVARIANT } from '../../../base/testlog/invariants.ts'
import type { GeneratorOptions, Schedule } from '../schedules/schedule.ts'
import { NOT_STARTED, watchForStall } from './stall.ts'
import type { Batch, FailingSeed, SystemFailure, Tally, Task } from './worker.ts'
import { workerUrl } from './worker-url.ts'

export interface SeedSearch {
  /** The compiled part. */
  readonly code: string
  readonly from: number
  readonly seeds: number
  readonly generatorOptions: GeneratorOptions
  /** Whether to continue after a violation. */
  readonly keepGoing: boolean
  /** No more seeds are started after this many simulated events. */
  readonly maxEvents?: number
  /** A replay prints the part's console output, which a search hides. */
  readonly isReplay?: boolean
}

/** Seeds per batch, which is a few tens of ms of work. */
const BATCH_SEEDS = 20

/** More threads would only use more memory. */
const MAX_JOBS = 2 * availableParallelism()

/** The resource limits for one seed. */
interface Limits {
  /** CPU time, or real time in which the run uses none. */
  readonly seconds: number
  readonly megabytes: number
}

/** A seed normally needs a few ms and MB, or a few seconds for a simulated hour. */
const DEFAULT_LIMITS: Limits = { seconds: 60, megabytes: 1024 }
/**
 * Almost nothing outlives a run, so a large young generation makes GC rare and cheap.
 * But if a part retains everything, a worker that far overshoots its heap limit kills
 * the whole process (Node 22).
 */
const YOUNG_GENERATION_FRACTION = 1 / 16

export { TERMINATION_INVARIANT }

/** Whether a run hangs where no loop guard stops it, so that rerunning it would too. */
export function hadToBeKilled({
  violation,
  hasInfiniteLoop,
}: Omit<FailingSeed, 'seed'>): boolean {
  return violation.invariant === TERMINATION_INVARIANT && !hasInfiniteLoop
}

interface SeedRange {
  readonly from: number
  readonly end: number
}

/** Runs seeds on several cores. The results don't depend on the number of cores. */
export class Explorer {
  private readonly jobs: number
  private readonly limits: Limits
  private readonly pool: Tinypool

  static async create(jobs: number, limits = DEFAULT_LIMITS): Promise<Explorer> {
    return new Explorer(Math.min(jobs, MAX_JOBS), limits, await workerUrl('worker'))
  }

  private constructor(jobs: number, limits: Limits, worker: URL) {
    this.jobs = jobs
    this.limits = limits
    this.pool = new Tinypool({
      filename: worker.href,
      // The worker is plain JavaScript, so skip the slow-starting TypeScript loader.
      execArgv: [],
      minThreads: jobs,
      maxThreads: jobs,
      resourceLimits: {
        maxOldGenerationSizeMb: limits.megabytes,
        maxYoungGenerationSizeMb: limits.megabytes * YOUNG_GENERATION_FRACTION,
      },
    })
  }

  /**
   * Runs the seeds, stopping at the first failure unless `keepGoing` is set. `found` is
   * sorted by seed.
   */
  async search(search: SeedSearch, onProgress?: (tally: Tally) => void): Promise<Tally> {
    const { keepGoing, maxEvents = Infinity } = search
    const end = search.from + search.seeds
    let nextSeed = search.from
    let stopAt = end
    let tally = EMPTY_TALLY
    const retries: SeedRange[] = []
    // Batches finish in any order, but are counted in the order in which they started.
    const uncounted: { result?: Tally }[] = []
    const nextRange = (): SeedRange | null => {
      const retry = retries.pop()
      if (retry || nextSeed >= stopAt || tally.events >= maxEvents) return retry ?? null
      const from = nextSeed
      nextSeed = Math.min(from + BATCH_SEEDS, end)
      return { from, end: nextSeed }
    }
    const runBatches = async () => {
      for (let range = nextRange(); range; range = nextRange()) {
        const batch: { result?: Tally } = {}
        uncounted.push(batch)
        const { result, stuckAt } = await this.runRange(search, range)
        batch.result = result
        for (; uncounted[0]?.result; uncounted.shift()) {
          const isOver = tally.events >= maxEvents || (tally.found[0] && !keepGoing)
          if (!isOver) tally = addTallies(tally, uncounted[0].result)
        }
        if (stuckAt !== null && keepGoing) {
          // The killed worker's results for this batch are lost, so rerun the rest.
          retries.push(
            { from: range.from, end: stuckAt },
            { from: stuckAt + 1, end: range.end },
          )
        }
        // Lower seeds must still finish, because one of them may fail too.
        const firstFailure = result.found[0]
        if (firstFailure && !keepGoing) stopAt = Math.min(stopAt, firstFailure.seed)
        onProgress?.(tally)
      }
    }
    await Promise.all(Array.from({ length: this.jobs }, runBatches))
    return tally
  }

  /** Runs one schedule. @returns null if it violates no invariant. */
  async runSchedule(code: string, schedule: Schedule): Promise<FailingSeed | null> {
    const { seed } = schedule
    const search = { code, schedule, keepGoing: false, isReplay: true }
    const { result } = await this.runRange(search, { from: seed, end: seed + 1 })
    return result.found[0] ?? null
  }

  /** Runs a range of seeds in a worker, stopping if one hangs. */
  private async runRange(
    search: Task,
    { from, end }: SeedRange,
  ): Promise<{ result: Tally; stuckAt: number | null }> {
    if (from >= end) return { result: EMPTY_TALLY, stuckAt: null }
    const currentSeed = new Float64Array(
      new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT),
    )
    currentSeed[0] = NOT_STARTED
    const batch: Batch = { ...search, from, count: end - from, at: currentSeed }
    const controller = new AbortController()
    const { seconds, megabytes } = this.limits
    const stopWatching = watchForStall(currentSeed, seconds * 1000, (stall) =>
      controller.abort(stall),
    )
    try {
      const result: Tally | SystemFailure = await this.pool.run(batch, {
        signal: controller.signal,
      })
      if ('problem' in result) throw new UsageError(result.problem)
      result.mutedCalls?.forEach(noteMutedCall)
      return { result, stuckAt: null }
    } catch (error) {
      const isOutOfMemory =
        (error as NodeJS.ErrnoException).code === 'ERR_WORKER_OUT_OF_MEMORY'
      if (!controller.signal.aborted && !isOutOfMemory) throw error
      const stuckAt = Math.max(currentSeed[0] ?? from, from)
      const wasIdle = controller.signal.reason === 'idle'
      const reason = isOutOfMemory
        ? `the run used more than ${megabytes} MB of memory`
        : `the run had not finished after ${seconds} s of ${wasIdle ? 'waiting' : 'CPU time'}`
      const message = `${TERMINATION_INVARIANT}: ${reason}`
      const violation = { invariant: TERMINATION_INVARIANT, message, atMs: 0 }
      const found = [{ seed: stuckAt, violation, ...(wasIdle && { wasIdle }) }]
      // With `keepGoing`, the batch's earlier seeds are rerun and counted then.
      const seeds = search.keepGoing ? 1 : stuckAt - from + 1
      return { result: { ...EMPTY_TALLY, seeds, found }, stuckAt }
    } finally {
      stopWatching()
    }
  }

  async close(): Promise<void> {
    await this.pool.destroy()
  }
}

const EMPTY_TALLY: Tally = {
  seeds: 0,
  simulatedMs: 0,
  events: 0,
  found: [],
  reached: {},
  unchecked: {},
}

/** Merges the results of several shards. */
export function mergeTallies(tallies: readonly Tally[], keepGoing: boolean): Tally {
  const tally = tallies.reduce(addTallies, EMPTY_TALLY)
  return keepGoing ? tally : { ...tally, found: tally.found.slice(0, 1) }
}

function addTallies(a: Tally, b: Tally): Tally {
  return {
    seeds: a.seeds + b.seeds,
    simulatedMs: a.simulatedMs + b.simulatedMs,
    events: a.events + b.events,
    found: [...a.found, ...b.found].sort((x, y) => x.seed - y.seed),
    reached: addCounts(a.reached, b.reached),
    unchecked: addCounts(a.unchecked, b.unchecked),
  }
}

function addCounts(a: Tally['reached'], b: Tally['reached']): Record<string, number> {
  const total: Record<string, number> = { ...a }
  for (const name in b) total[name] = (total[name] ?? 0) + (b[name] ?? 0)
  return total
}
