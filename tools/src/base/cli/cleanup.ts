import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTempDir } from './platform.ts'

const exitHooks = new Set<() => void>()

/**
 * Runs a cleanup hook when the process exits, normally or on a signal.
 *
 * @returns a function that unregisters the hook.
 */
export function onExit(hook: () => void): () => void {
  installExitHandlers()
  exitHooks.add(hook)
  return () => void exitHooks.delete(hook)
}

let isInstalled = false

function installExitHandlers(): void {
  if (isInstalled) return
  isInstalled = true
  process.on('exit', () => {
    // Hooks run in reverse order of registration.
    for (const hook of [...exitHooks].reverse()) hook()
  })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(signal, (_name: string, signalNumber: number) =>
      process.exit(128 + signalNumber),
    )
  }
}

/** Never fails: a virus scanner may hold a file, or a dying process add one meanwhile. */
export function removeIfPossible(path: string, attempts = 3): void {
  try {
    rmSync(path, { recursive: true, force: true })
  } catch {
    if (attempts > 1) removeIfPossible(path, attempts - 1)
  }
}

/** Creates a temporary directory that is removed on exit, and returns its real path. */
export function createTempDir(prefix: string): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), prefix)))
  onExit(() => removeIfPossible(folder))
  return folder
}

/** Points TMPDIR, for this process and its children, at a directory removed on exit. */
export function redirectTempDir(prefix: string): void {
  setTempDir(createTempDir(prefix))
}
