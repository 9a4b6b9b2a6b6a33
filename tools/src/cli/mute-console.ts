/** Turns the console off while a learner's code runs thousands of times. */
import nodeConsole from 'node:console'
import { syncBuiltinESMExports } from 'node:module'

export const MUTED_CONSOLE_NOTE =
  "note: your code's console output is hidden while grading or searching. To see it, " +
  "run a single test, or open a failure's timeline."

let listener: (() => void) | null = null

/**
 * The methods don't even format their arguments. That would be slow, and the model checker
 * would take the stream's callbacks for the learner's.
 */
export function muteConsole(onFirstCall: () => void): void {
  listener = onFirstCall
  for (const [name, method] of Object.entries(nodeConsole)) {
    if (typeof method !== 'function' || name === 'Console') continue
    Reflect.set(nodeConsole, name, (...args: unknown[]): void => {
      if (console === nodeConsole) noteMutedCall()
      // After `const { log } = console`, the lines must still reach a timeline.
      else Reflect.get(console, name)?.(...args)
    })
  }
  // Editors like to add `import { log } from 'console'`.
  syncBuiltinESMExports()
  globalThis.console = nodeConsole
}

/** Call this when a worker thread reports a call to its own muted console. */
export function noteMutedCall(): void {
  const notify = listener
  listener = null
  notify?.()
}
