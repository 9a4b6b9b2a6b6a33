/** Runs a model-checking task and reports the result. Both are plain data. */
import type { Part } from '../lab/part.ts'
import { silentLogger } from '../testlog/logger.ts'
import { buildServer, isCopySafe, tokenize } from './copy-safety.ts'
import { Monitor, REASONS } from './monitor.ts'
import { type Ending, play } from './play.ts'
import {
  type Bounds,
  type Found,
  Search,
  type SearchOptions,
  type Situation,
  sumOf,
} from './search.ts'
import { situationNamed } from './situations.ts'
import { type Story, storyOf } from './story.ts'

export interface Task {
  readonly servers: number
  readonly bounds: Bounds
  /** States to reach first, in order. The search starts from the last one. */
  readonly after: readonly string[]
  /** The time limit, in real time. */
  readonly limitMs: number
}

/** The progress of a search. */
export interface Progress {
  readonly states: number
  readonly depth: number
}

export interface Report extends Progress {
  /** Whether the state space was exhausted. */
  readonly isAll: boolean
  /** The first state in `after` that was never reached. */
  readonly missing: string | null
  /** The counterexample, or null if none was found. */
  readonly story: Story | null
  readonly violation: Ending['violation']
  /** Whether shorter counterexamples have been ruled out. */
  readonly isShortest: boolean
  /** Why there is no verdict; null after a violation or an exhaustive search. */
  readonly inconclusive: string | null
}

/** How often to report progress. */
const TELL_MS = 200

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
  task: Task,
  onProgress: (progress: Progress) => void = () => {},
  source = `${buildServer(part).constructor}`,
): Report {
  const monitor = new Monitor()
  const startedAt = now()
  let reportedAt = 0
  const until =
    (limitMs: number, maxStates = Number.POSITIVE_INFINITY): StopCondition =>
    (states, depth) => {
      if (now() >= reportedAt + TELL_MS) {
        reportedAt = now()
        monitor.unwatched(() => onProgress({ states, depth }))
      }
      return monitor.aborted || states >= maxStates || now() >= startedAt + limitMs
    }
  // Both replay passes share one search, so that no transition is computed twice.
  let replay: Search | undefined
  const pass = (mode: 'copy' | 'replay', isOver: StopCondition): Report => {
    const result = monitor.watch(() => {
      if (mode === 'copy') return runStages(new Search(part, task.servers), task, isOver)
      replay ??= new Search(part, task.servers, true, monitor)
      return runStages(replay, task, isOver)
    })
    return toReport(part, result, monitor)
  }
  if (isCopySafe(part)) return pass('copy', until(task.limitMs))

  // An async function may call nothing that the monitor could intercept.
  if (tokenize(source).includes('async')) monitor.note('async')
  const probe = pass('replay', until(task.limitMs * PROBE_TIME_FRACTION, PROBE_STATES))
  if (probe.inconclusive === null || monitor.aborted) return probe
  try {
    const guess = pass('copy', until(task.limitMs * COPY_TIME_FRACTION))
    const isShortest =
      guess.isShortest && task.after.length === 0 && guess.depth <= probe.depth + 1
    if (guess.violation) return { ...guess, isShortest }
  } catch {
    // Some objects cannot be copied, such as cyclic or frozen ones. Replay handles them.
  }
  const full = pass('replay', until(task.limitMs))
  return full.inconclusive === REASONS.time && full.states < probe.states ? probe : full
}

/** Confirms a counterexample on newly loaded code, whose module state is untouched. */
export function recheck(freshPart: Part, report: Report): Report {
  if (!report.story) return report
  const { violation } = play(freshPart, report.story, () => silentLogger)
  return violation
    ? { ...report, violation }
    : inconclusiveReport(report, REASONS.shared)
}

export function inconclusiveReport({ states, depth }: Progress, reason: string): Report {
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

interface StageResult extends Found {
  readonly missing: string | null
  readonly hasElectedLeader: boolean
}

function runStages(search: Search, task: Task, isOver: StopCondition): StageResult {
  let from: Situation = search.start
  for (let stage = 0; ; stage += 1) {
    const goal = task.after[stage] ?? null
    const isGoal = goal === null ? null : situationNamed(goal)
    const found = search.run(from, {
      bounds: sumOf(from.spent, task.bounds),
      isGoal,
      isOver,
    })
    if (found.violation || !found.end) {
      return { ...found, missing: goal, hasElectedLeader: search.hasElectedLeader }
    }
    // Messages in flight are dropped: they would multiply the interleavings.
    from = { ...found.end, messages: [] }
  }
}

function toReport(part: Part, result: StageResult, monitor: Monitor): Report {
  const { states, depth, end, missing } = result
  if (end && !monitor.aborted) {
    // A counterexample counts only if the simulator reproduces it.
    const story = storyOf(end)
    const { violation } = play(part, story, () => silentLogger)
    const isShortest = monitor.reason === null
    if (violation) return { ...NO_FINDINGS, states, depth, story, violation, isShortest }
  }
  const inconclusive = monitor.reason ?? whyIncomplete(result)
  return { ...NO_FINDINGS, states, depth, missing, inconclusive, isAll: !inconclusive }
}

function whyIncomplete(result: StageResult): string | null {
  if (result.violation) return REASONS.unconfirmed
  if (!result.isAll) return REASONS.time
  if (result.missing !== null) return `the cluster never reaches "${result.missing}"`
  return result.hasElectedLeader ? null : REASONS.noLeader
}

/** @deprecated Check `Report.inconclusive`: `search` does not throw this error. */
export class Unconfirmed extends Error {
  override readonly name = 'Unconfirmed'

  constructor(violation: string) {
    super(`the search found "${violation}", but the simulator does not reproduce it`)
  }
}
