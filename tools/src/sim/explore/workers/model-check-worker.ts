/** The model checker's worker thread. It can be terminated at any time. */

import { parentPort, workerData } from 'node:worker_threads'
import { type MutedCall, muteConsole } from '../../../base/cli/terminal/mute-console.ts'
import {
  type ModelCheckProgress,
  type ModelCheckReport,
  type ModelCheckTask,
  recheck,
  search,
} from '../../model-check/task.ts'
import type { Part } from '../../simulator/index.ts'
import { loadPart } from '../run/load.ts'
import { explainSetupError } from '../run/setup-error.ts'

export interface ModelCheckJob {
  /** The compiled part. */
  readonly code: string
  readonly task: ModelCheckTask
}

/** The messages that the worker posts. */
export type ModelCheckMessage =
  | { readonly progress: ModelCheckProgress }
  | { readonly report: ModelCheckReport }
  | { readonly problem: string }
  | { readonly mutedCall: MutedCall }

const post = (message: ModelCheckMessage) => parentPort?.postMessage(message)

muteConsole((mutedCall) => post({ mutedCall }))
const { code, task } = workerData as ModelCheckJob
let part: Part | undefined
try {
  part = await loadPart(code)
  const report = search(part, task, (progress) => post({ progress }), code)
  // The extra line bypasses the module cache.
  post({ report: recheck(await loadPart(`${code}\n`), report) })
} catch (thrown) {
  const error = part ? explainSetupError(part, thrown) : thrown
  // Send a string, because only an error's message survives the thread boundary.
  post({ problem: error instanceof Error ? error.message : String(error) })
}
