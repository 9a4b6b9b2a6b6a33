import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const steps = new Set<() => void>()

/**
 * Runs a step when the process ends, by itself or by a signal, to clean up the terminal
 * or the disk. @returns a function that cancels the step.
 */
export function atEnd(step: () => void): () => void {
  watchEnd()
  steps.add(step)
  return () => void steps.delete(step)
}

let isWatched = false

function watchEnd(): void {
  if (isWatched) return
  isWatched = true
  process.on('exit', () => {
    // The last step registered runs first.
    for (const step of [...steps].reverse()) step()
  })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(signal, (_name: string, number: number) => process.exit(128 + number))
  }
}

/** The real path of a new temporary folder that is removed when the process ends. */
export function temporaryFolder(prefix: string): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), prefix)))
  atEnd(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

/** Puts the temporary files of this process and its children into such a folder. */
export function keepTemporaryFilesIn(prefix: string): void {
  process.env.TMPDIR = temporaryFolder(prefix)
}
