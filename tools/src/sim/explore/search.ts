import { UsageError } from '../../base/cli/exit.ts'
import { type Progress, showProgress } from '../../base/cli/terminal/progress.ts'
import { cpuMsSince } from '../diagnose/watchdog.ts'
import { FAULTS } from '../simulator/faults/index.ts'
import type { Part } from '../simulator/index.ts'
import type { ExploreOptions } from './options.ts'
import type {
  ExplorerFaultName,
  GeneratorOptions,
  Schedule,
} from './schedules/schedule.ts'
import { FAULT_KINDS, INDEPENDENT_KINDS } from './schedules/schedule.ts'
import type { Tally } from './workers/worker.ts'

/** The independently generated kinds are all membership operations. */
const MEMBERSHIP_KINDS: readonly ExplorerFaultName[] = INDEPENDENT_KINDS

/** Builds options that generate only faults the part supports. @throws UsageError */
export function generatorOptionsFor(
  part: Part,
  options: Pick<ExploreOptions, 'duration' | 'servers' | 'faults' | 'lease'>,
): GeneratorOptions {
  const supported = FAULT_KINDS.filter((kind) =>
    kind === 'file' ? part.storage : (FAULTS[kind].appliesTo?.(part) ?? true),
  )
  const unsupported = options.faults?.filter((kind) => !supported.includes(kind)) ?? []
  const membershipKinds = unsupported.filter((kind) => MEMBERSHIP_KINDS.includes(kind))
  if (membershipKinds.length > 0) {
    throw new UsageError(
      `this part has no membership changes; remove ${membershipKinds.join(',')} from ` +
        '--faults, or use part7',
    )
  }
  if (unsupported.length > 0) {
    throw new UsageError(
      'this part has no storage, so it cannot survive crash, file or disk faults; ' +
        'remove them from --faults, or use part3',
    )
  }
  if (options.lease && !part.leases) throw new UsageError(NO_LEASES)
  return {
    durationMs: Math.round(options.duration * 1000),
    servers: options.servers ?? null,
    kinds: options.faults ?? supported,
    hasCommands: part.submit !== undefined,
    toleratesSlowness: part.transport === 'stream',
    ...(options.lease && part.leases && { leases: part.leases }),
  }
}

const NO_LEASES = 'this part has no lease reads; omit --lease, or use part5 or later'

/** Rejects a schedule that uses features the part lacks. @throws UsageError */
export function assertScheduleSupported(
  part: Part,
  name: string,
  schedule: Schedule,
): void {
  const { faults, file, folder, lease } = schedule
  if (lease && !part.leases) throw new UsageError(NO_LEASES)
  const unsupportedFaults = faults.filter(
    ({ kind }) => FAULTS[kind].appliesTo?.(part) === false,
  )
  const lacksStorage = (file && !part.storage) || (folder && !part.storage?.openFolder)
  const [unsupportedKind = lacksStorage ? 'files' : null] = unsupportedFaults.map(
    ({ kind }) => kind,
  )
  if (unsupportedKind === null) return
  throw new UsageError(
    `${name} does not support a fault in this schedule: ${unsupportedKind}`,
  )
}

/** Shows the progress of a search. */
export function showSearchProgress(label: string, seeds: number): Promise<Progress> {
  return showProgress(
    seeds,
    ({ done, rate, timeLeft }) =>
      `${label}: ${done} of ${seeds} seeds, ${rate}/s, ${timeLeft} left`,
  )
}

/** A search's throughput, in wall-clock time and CPU time. */
export interface SearchSpeed extends Omit<SearchTimes, 'beganAt'> {
  readonly seedsPerSecond: number
  readonly simulatedSeconds: number
  readonly simulatedSecondsPerCoreSecond: number
  readonly eventsPerCoreSecond: number
}

/** A search's duration, in wall-clock time and CPU time. */
export interface SearchTimes {
  /** In ms since the epoch. */
  readonly beganAt: number
  readonly seconds: number
  readonly coreSeconds: number
}

/** Starts timing. @returns a function that stops it. */
export function stopwatch(): () => SearchTimes {
  const beganAt = Date.now()
  const startedAt = performance.now()
  const cpuBefore = process.cpuUsage()
  return () => {
    const seconds = (performance.now() - startedAt) / 1000
    // This includes compilation and garbage collection.
    return { beganAt, seconds, coreSeconds: cpuMsSince(cpuBefore) / 1000 }
  }
}

/** Combines the times of several shards, from the earliest start to the latest end. */
export function mergeTimes(shardTimes: readonly SearchTimes[]): SearchTimes {
  const beganAt = Math.min(...shardTimes.map((times) => times.beganAt))
  const endedAt = Math.max(
    ...shardTimes.map((times) => times.beganAt + 1000 * times.seconds),
  )
  const coreSeconds = shardTimes.reduce((sum, times) => sum + times.coreSeconds, 0)
  return { beganAt, seconds: (endedAt - beganAt) / 1000, coreSeconds }
}

export function computeSpeed(
  { seeds, events, simulatedMs }: Tally,
  { seconds, coreSeconds }: SearchTimes,
): SearchSpeed {
  const simulatedSeconds = simulatedMs / 1000
  return {
    seconds,
    coreSeconds,
    seedsPerSecond: seeds / seconds,
    simulatedSeconds,
    simulatedSecondsPerCoreSecond: simulatedSeconds / coreSeconds,
    eventsPerCoreSecond: events / coreSeconds,
  }
}
