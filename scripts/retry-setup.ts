/** Vitest configures retries per project; this setup file enables them per test file. */
import { beforeAll, inject, type RunnerTask } from 'vitest'

declare module 'vitest' {
  interface ProvidedContext {
    /** Paths relative to the project. */
    retriedFiles: string[]
  }
}

function allowRetry(task: RunnerTask): void {
  if (task.type === 'suite') task.tasks.forEach(allowRetry)
  else task.retry ??= 1
}

// biome-ignore lint/correctness/noEmptyPattern: vitest requires a destructured context
beforeAll(({}, { file }) => {
  if (inject('retriedFiles').includes(file.name)) allowRetry(file)
})
