/** Runs a model-checking task and reports the result. Both are plain data. */

import { silentLogger } from '../../base/testlog/logger.ts'
import type { Part } from '../simulator/part.ts'
import { SetupError } from '../simulator/setup-error.ts'
import { buildServer, isCopySafe, tokenize } from './copy-safety.ts'
import { INCONCLUSIVE_REASONS, NondeterminismMonitor } from './monitor.ts'
import {
  addBounds,
  type Bounds,
  type ClusterState,
  ModelChecker,
  type SearchOptions,
  type SearchResult,
} from './search.ts'
import { parseStartState } from './start-states.ts'
import { buildTrace, type Trace } from './trace.ts'
import { type PlaybackResult, playTrace } from './trace-player.ts'

export interface ModelCheckTask {
  readonly servers: number
  readonly bounds: Bounds
  /** States to reach first, in order. The search starts from the last one. */
  readonly after: readonly string[]
  /** The time limit, in real time that the process isn't suspended. */
  readonly limitMs: number
}

/** The progress of a search. */
export interface ModelCheckProgress {
  readonly states: number
  readonly depth: number
}

export interface ModelCheckReport extends ModelCheckProgress {
  /** Whether the state space was exhausted. */
  readonly isAll: boolean
  /** The first state in `after` that was never reached. */
  readonly missing: string | null
  /** The counterexample, or null if none was found. */
  readonly story: Trace | null
  readonly violation: PlaybackResult['violation']
  /** Whether shorter counterexamples have been ruled out. */
  readonly isShortest: boolean
  /** Why there is no verdict; null after a violation or an exhaustive search. */
  readonly inconclusive: string | null
}

/** How often to report progress. */
const PROGRESS_INTERVAL_MS = 200
/** Any more time between two states is a pause, as when a laptop sleeps. */
const MAX_GAP_MS = 1_000

/** The size of the first replay pass, which finds shallow bugs and nondeterminism. */
const PROBE_STATES = 10_000
const PROBE_TIME_FRACTION = 0.2
/** The part of the time limit after which copying gives way to replay. */
const COPY_TIME_FRACTION = 0.75

/** Bound early, so that the monitor doesn't see the search's own clock reads. */
const now = performance.now.bind(performance)

type StopCondition = SearchOptions['isOver']

/**
 * For code that isn't known to be safe to copy, only replay can give a clean verdict.
 * Copying reaches deep bugs sooner, so it still proposes counterexamples to the simulator.
 *
 * @param source the server's code, including its helpers if available.
 */
export function search(
  part: Part,
  task: ModelCheckTask,
  onProgress: (progress: ModelCheckProgress) => void = () => {},
  source = `${buildServer(part).constructor}`,
): ModelCheckReport {
  const monitor = new NondeterminismMonitor()
  let checkedAt = now()
  let elapsedMs = 0
  let reportedAt = 0
  const stopAfter =
    (limitMs: number, maxStates = Number.POSITIVE_INFINITY): StopCondition =>
    (states, depth) => {
      const gapMs = now() - checkedAt
      checkedAt += gapMs
      elapsedMs += Math.min(gapMs, MAX_GAP_MS)
      if (elapsedMs >= reportedAt + PROGRESS_INTERVAL_MS) {
        reportedAt = elapsedMs
        monitor.unwatched(() => onProgress({ states, depth }))
      }
      return monitor.aborted || states >= maxStates || elapsedMs >= limitMs
    }
  // Both replay passes share one search, so that no transition is computed twice.
  let replayChecker: ModelChecker | undefined
  const runPass = (
    mode: 'copy' | 'replay',
    shouldStop: StopCondition,
  ): ModelCheckReport => {
    const result = monitor.watch(() => {
      if (mode === 'copy')
        return runStages(new ModelChecker(part, task.servers), task, shouldStop)
      replayChecker ??= new ModelChecker(part, task.servers, true, monitor)
      return runStages(replayChecker, task, shouldStop)
    })
    return toReport(part, result, monitor)
  }
  if (isCopySafe(part)) return runPass('copy', stopAfter(task.limitMs))

  // An async function may call nothing that the monitor could intercept.
  if (tokenize(source).includes('async')) monitor.note('async')
  const probeReport = runPass(
    'replay',
    stopAfter(task.limitMs * PROBE_TIME_FRACTION, PROBE_STATES),
  )
  if (probeReport.inconclusive === null || monitor.aborted) return probeReport
  try {
    const copyReport = runPass('copy', stopAfter(task.limitMs * COPY_TIME_FRACTION))
    const isShortest =
      copyReport.isShortest &&
      task.after.length === 0 &&
      copyReport.depth <= probeReport.depth + 1
    if (copyReport.violation) return { ...copyReport, isShortest }
  } catch (error) {
    if (error instanceof SetupError) throw error
    // Some objects cannot be copied, such as cyclic or frozen ones. Replay handles them.
  }
  const fullReport = runPass('replay', stopAfter(task.limitMs))
  return fullReport.inconclusive === INCONCLUSIVE_REASONS.time &&
    fullReport.states < probeReport.states
    ? probeReport
    : fullReport
}

/** Confirms a counterexample on newly loaded code, whose module state is untouched. */
export function recheck(freshPart: Part, report: ModelCheckReport): ModelCheckReport {
  if (!report.story) return report
  const { violation } = playTrace(freshPart, report.story, () => silentLogger)
  return violation
    ? { ...report, violation }
    : inconclusiveReport(report, INCONCLUSIVE_REASONS.shared)
}

export function inconclusiveReport(
  { states, depth }: ModelCheckProgress,
  reason: string,
): ModelCheckReport {
  return { ...NO_FINDINGS, states, depth, inconclusive: reason }
}

const NO_FINDINGS = {
  isAll: false,
  missing: null,
  story: null,
  violation: null,
  isShortest: false,
  inconclusive: null,
} as const

interface StageResult extends SearchResult {
  readonly missing: string | null
  readonly hasElectedLeader: boolean
}

function runStages(
  checker: ModelChecker,
  task: ModelCheckTask,
  shouldStop: StopCondition,
): StageResult {
  let startState: ClusterState = checker.start
  for (let stage = 0; ; stage += 1) {
    const goal = task.after[stage] ?? null
    const isGoal = goal === null ? null : parseStartState(goal)
    const result = checker.run(startState, {
      bounds: addBounds(startState.spent, task.bounds),
      isGoal,
      isOver: shouldStop,
    })
    if (result.violation || !result.end) {
      return { ...result, missing: goal, hasElectedLeader: checker.hasElectedLeader }
    }
    // Messages in flight are dropped: they would multiply the interleavings.
    startState = { ...result.end, messages: [] }
  }
}

function toReport(
  part: Part,
  result: StageResult,
  monitor: NondeterminismMonitor,
): ModelCheckReport {
  const { states, depth, end, missing } = result
  if (end && !monitor.aborted) {
    // A counterexample counts only if the simulator reproduces it.
    const trace = buildTrace(end)
    const { violation } = playTrace(part, trace, () => silentLogger)
    const isShortest = monitor.reason === null
    if (violation)
      return { ...NO_FINDINGS, states, depth, story: trace, violation, isShortest }
  }
  const inconclusive = monitor.reason ?? whyIncomplete(result)
  return { ...NO_FINDINGS, states, depth, missing, inconclusive, isAll: !inconclusive }
}

function whyIncomplete(result: StageResult): string | null {
  if (result.violation) return INCONCLUSIVE_REASONS.unconfirmed
  if (!result.isAll) return INCONCLUSIVE_REASONS.time
  if (result.missing !== null) return `the cluster never reaches "${result.missing}"`
  return result.hasElectedLeader ? null : INCONCLUSIVE_REASONS.noLeader
}
