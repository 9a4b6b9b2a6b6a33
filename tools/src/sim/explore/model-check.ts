/** Runs the model checker on a small cluster, in a worker thread. */

import { Worker } from 'node:worker_threads'
import { UsageError } from '../../base/cli/exit.ts'
import { noteMutedCall } from '../../base/cli/terminal/mute-console.ts'
import { showProgress } from '../../base/cli/terminal/progress.ts'
import { memoryBytes } from '../../base/cli/workers.ts'
import { startWatchdog, type Watchdog } from '../diagnose/watchdog.ts'
import { INCONCLUSIVE_REASONS } from '../model-check/monitor.ts'
import {
  parseStartState,
  START_SEQUENCES,
  START_STATES,
} from '../model-check/start-states.ts'
import {
  inconclusiveReport,
  type ModelCheckProgress,
  type ModelCheckReport,
  type ModelCheckTask,
} from '../model-check/task.ts'
import type { Part } from '../simulator/index.ts'
import type { FailingCase } from './case.ts'
import type { ModelCheckOptions } from './options.ts'
import type { ModelCheckJob, ModelCheckMessage } from './workers/model-check-worker.ts'
import { workerUrl } from './workers/worker-url.ts'

/** An event that takes longer than this is treated as an infinite loop. */
const EVENT_TIMEOUT_MS = 60_000
/** Enough for about five million states. */
const MAX_HEAP_MB = 4096

/** Builds a part's task. The defaults take a few seconds. @throws UsageError */
export function createModelCheckTask(
  part: Part,
  name: string,
  options: ModelCheckOptions,
): ModelCheckTask {
  const { servers = 3, limit } = options
  const startStates = (options.after ?? []).flatMap(
    (name) => START_SEQUENCES[name] ?? [name],
  )
  if (part.clients) {
    throw new UsageError(
      `${name} serves clients with async code; ` +
        '--model-check supports only part1, part2 and part3',
    )
  }
  const { timeouts = 2, heartbeats = 0 } = options
  const duplicates = options.duplicates ?? 0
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
  const unknownState = startStates.find((description) => !parseStartState(description))
  if (unknownState !== undefined) {
    const knownStates = [...Object.keys(START_SEQUENCES), ...Object.keys(START_STATES)]
    throw new UsageError(
      `unknown --after state "${unknownState}"; use one of these (you can change the ` +
        `numbers): ${knownStates.map((description) => `"${description}"`).join(', ')}`,
    )
  }
  const bounds = { timeouts, heartbeats, commands, crashes, doubled: duplicates }
  return { servers, bounds, after: startStates, limitMs: limit * 1000 }
}

/**
 * Runs the search in a worker, so that it can be terminated.
 *
 * @returns the report. If the search runs out of memory, it covers the progress so far.
 */
export async function runModelCheck(
  name: string,
  code: string,
  task: ModelCheckTask,
): Promise<ModelCheckReport> {
  const workerData: ModelCheckJob = { code, task }
  const worker = new Worker(await workerUrl('model-check-worker'), {
    workerData,
    execArgv: [],
    resourceLimits: {
      maxOldGenerationSizeMb: Math.min(MAX_HEAP_MB, memoryBytes() / 2 ** 21),
    },
  })
  let lastProgress: ModelCheckProgress = { states: 0, depth: 0 }
  const progress = await showProgress(
    null,
    ({ done, rate }) =>
      `${name}: ${done} states, ${rate}/s, depth ${lastProgress.depth}`,
  )
  let watchdog: Watchdog | undefined
  try {
    return await new Promise((resolve, reject) => {
      watchdog = startWatchdog(({ elapsedMs }) => {
        if (elapsedMs > EVENT_TIMEOUT_MS) reject(new UsageError(HANG_MESSAGE))
      })
      worker.on('message', (message: ModelCheckMessage) => {
        watchdog?.noteProgress()
        if ('report' in message) resolve(message.report)
        else if ('problem' in message) reject(new UsageError(message.problem))
        else if ('mutedCall' in message) noteMutedCall(message.mutedCall)
        else {
          lastProgress = message.progress
          progress.update(lastProgress.states)
        }
      })
      worker.on('error', (error: NodeJS.ErrnoException) => {
        if (error.code !== 'ERR_WORKER_OUT_OF_MEMORY') reject(error)
        resolve(inconclusiveReport(lastProgress, INCONCLUSIVE_REASONS.memory))
      })
    })
  } finally {
    watchdog?.stop()
    progress.stop()
    await worker.terminate()
  }
}

const HANG_MESSAGE =
  `a server has spent over ${EVENT_TIMEOUT_MS / 1000} s on a single event; ` +
  'its code may have an infinite loop'

/** Converts a counterexample into a replayable case; null if there is no violation. */
export function caseFromReport(
  part: string,
  { servers }: ModelCheckTask,
  report: ModelCheckReport,
): FailingCase | null {
  const { story: trace, violation } = report
  if (!trace || !violation) return null
  return {
    part,
    foundWithSeed: 0,
    violation,
    schedule: {
      seed: 1,
      servers,
      durationMs: Math.ceil(violation.atMs),
      timeouts: 0,
      faults: [],
      commandsAtMs: [],
      file: null,
      story: trace.scenes,
    },
  }
}

/** The flags that reproduce this search, including the part's defaults. */
export function formatTaskFlags({ servers, bounds }: ModelCheckTask): string {
  const { doubled: duplicates, ...others } = bounds
  const flags = Object.entries({ servers, ...others, duplicates })
  return flags.map(([name, value]) => `--${name} ${value}`).join(' ')
}
