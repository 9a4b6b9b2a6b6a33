/** Runs the model checker on a small cluster, in a worker thread. */
import { totalmem } from 'node:os'
import { Worker } from 'node:worker_threads'
import { UsageError } from '../cli/exit.ts'
import { showProgress } from '../cli/progress.ts'
import { REASONS } from '../every/monitor.ts'
import { SITUATIONS, STORIES, situationNamed } from '../every/situations.ts'
import {
  inconclusiveReport,
  type Progress,
  type Report,
  type Task,
} from '../every/task.ts'
import type { Part } from '../lab/index.ts'
import { compileWorker } from './bundle.ts'
import type { Case } from './case.ts'
import type { ModelCheckJob, ModelCheckMessage } from './model-check-worker.ts'
import type { EveryOptions } from './options.ts'

/** An event that takes longer than this is treated as an infinite loop. */
const PATIENCE_MS = 60_000
/** Enough for about five million states. */
const MOST_MEGABYTES = 4096

/** Builds a part's task. The defaults take a few seconds. @throws UsageError */
export function taskFor(part: Part, name: string, options: EveryOptions): Task {
  const { servers = 3, limit } = options
  const after = (options.after ?? []).flatMap((name) => STORIES[name] ?? [name])
  if (part.clients) {
    throw new UsageError(
      `${name} serves clients with async code; ` +
        '--model-check supports only part1, part2 and part3',
    )
  }
  const { timeouts = 2, heartbeats = 0 } = options
  const doubled = options.duplicates ?? options.doubled ?? 0
  const crashes = options.crashes ?? (part.storage ? 1 : 0)
  const commands = options.commands ?? (part.submit && crashes === 0 ? 1 : 0)
  if (commands > 0 && !part.submit) {
    throw new UsageError(`${name} accepts no commands; omit --commands, or use part2`)
  }
  if (crashes > 0 && !part.storage) {
    throw new UsageError(
      `${name} has no storage, so it cannot survive crashes; ` +
        'omit --crashes, or use part3',
    )
  }
  const unknown = after.find((sentence) => !situationNamed(sentence))
  if (unknown !== undefined) {
    const known = [...Object.keys(STORIES), ...Object.keys(SITUATIONS)]
    throw new UsageError(
      `unknown --after state "${unknown}"; use one of these (you can change the ` +
        `numbers): ${known.map((sentence) => `"${sentence}"`).join(', ')}`,
    )
  }
  const bounds = { timeouts, heartbeats, commands, crashes, doubled }
  return { servers, bounds, after, limitMs: limit * 1000 }
}

/**
 * Runs the search in a worker, so that it can be terminated.
 *
 * @returns the report. If the search runs out of memory, it covers the progress so far.
 */
export async function tryEvery(name: string, code: string, task: Task): Promise<Report> {
  const workerData: ModelCheckJob = { code, task }
  const worker = new Worker(new URL(await compileWorker('model-check-worker')), {
    workerData,
    execArgv: [],
    resourceLimits: {
      maxOldGenerationSizeMb: Math.min(MOST_MEGABYTES, totalmem() / 2 ** 21),
    },
  })
  const format = `${name}: {value} states, {rate}/s, depth {depth}`
  const progress = await showProgress(format, Number.MAX_SAFE_INTEGER)
  let last: Progress = { states: 0, depth: 0 }
  let timer: NodeJS.Timeout | undefined
  try {
    return await new Promise((resolve, reject) => {
      const wait = () => {
        clearTimeout(timer)
        timer = setTimeout(() => reject(new UsageError(ENDLESS)), PATIENCE_MS)
      }
      wait()
      worker.on('message', (said: ModelCheckMessage) => {
        wait()
        if ('report' in said) resolve(said.report)
        else if ('problem' in said) reject(new UsageError(said.problem))
        else {
          last = said.progress
          progress.update(last.states, { depth: last.depth })
        }
      })
      worker.on('error', (error: NodeJS.ErrnoException) => {
        if (error.code !== 'ERR_WORKER_OUT_OF_MEMORY') reject(error)
        resolve(inconclusiveReport(last, REASONS.memory))
      })
    })
  } finally {
    clearTimeout(timer)
    progress.stop()
    await worker.terminate()
  }
}

const ENDLESS =
  `a server has spent over ${PATIENCE_MS / 1000} s on a single event; ` +
  'its code may have an infinite loop'

/** Converts a counterexample into a replayable case; null if there is no violation. */
export function caseOf(part: string, { servers }: Task, report: Report): Case | null {
  const { story, violation } = report
  if (!story || !violation) return null
  return {
    part,
    foundWithSeed: 0,
    violation,
    schedule: {
      ...{ seed: 1, servers, durationMs: Math.ceil(violation.atMs), timeouts: 0 },
      ...{ faults: [], commandsAtMs: [], file: null, story: story.scenes },
    },
  }
}

/** The flags that reproduce this search, including the part's defaults. */
export function optionsOfTask({ servers, bounds }: Task): string {
  const { doubled: duplicates, ...others } = bounds
  const flags = Object.entries({ servers, ...others, duplicates })
  return flags.map(([name, value]) => `--${name} ${value}`).join(' ')
}
