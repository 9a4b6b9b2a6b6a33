/** The thread of a search through every order. It can be ended at any time. */
import { Console } from 'node:console'
import { parentPort, workerData } from 'node:worker_threads'
import { type Progress, type Report, recheck, search, type Task } from '../every/task.ts'
import { loadPart } from './load.ts'

export interface Work {
  /** The part, compiled. */
  readonly code: string
  readonly task: Task
}

/** The messages of the thread. */
export type Said =
  | { readonly progress: Progress }
  | { readonly report: Report }
  | { readonly problem: string }

const say = (said: Said) => parentPort?.postMessage(said)

// Standard output is for results only, so a part's own output goes to standard error.
globalThis.console = new Console(process.stderr)
const { code, task } = workerData as Work
try {
  const report = search(
    await loadPart(code),
    task,
    (progress) => say({ progress }),
    code,
  )
  // The extra line bypasses the module cache.
  say({ report: recheck(await loadPart(`${code}\n`), report) })
} catch (error) {
  // Sent as text, since only the message of an error reaches the other thread.
  say({ problem: error instanceof Error ? error.message : String(error) })
}
