import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const steps = new Set<() => void>()

/**
 * Runs a cleanup hook when the process exits, normally or on a signal.
 *
 * @returns a function that unregisters the hook.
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
    // Hooks run in reverse order of registration.
    for (const step of [...steps].reverse()) step()
  })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(signal, (_name: string, number: number) => process.exit(128 + number))
  }
}

/** Creates a temporary directory that is removed on exit, and returns its real path. */
export function temporaryFolder(prefix: string): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), prefix)))
  atEnd(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

/** Points TMPDIR, for this process and its children, at a directory removed on exit. */
export function keepTemporaryFilesIn(prefix: string): void {
  process.env.TMPDIR = temporaryFolder(prefix)
}
