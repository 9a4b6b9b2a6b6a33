/** Turns the console off while a learner's code runs thousands of times. */
import nodeConsole from 'node:console'
import { syncBuiltinESMExports } from 'node:module'
import { format } from 'node:util'

/** The first line that the code tried to print, or its first failed `console.assert`. */
export type MutedCall =
  { readonly kind: 'output' } | { readonly kind: 'assertion'; readonly message: string }

const MAX_MESSAGE_CHARS = 200

let listener: ((call: MutedCall) => void) | null = null
const notedKinds = new Set<MutedCall['kind']>()

/**
 * The methods don't even format their arguments. That would be slow, and the model checker
 * would take the stream's callbacks for the learner's.
 *
 * @param onFirstCall called once for each kind of call.
 */
export function muteConsole(onFirstCall: (call: MutedCall) => void): void {
  listener = onFirstCall
  notedKinds.clear()
  for (const [name, method] of Object.entries(nodeConsole)) {
    if (typeof method !== 'function' || name === 'Console') continue
    Reflect.set(nodeConsole, name, (...args: unknown[]): void => {
      // After `const { log } = console`, the lines must still reach a timeline.
      if (console !== nodeConsole) Reflect.get(console, name)?.(...args)
      else if (name !== 'assert') noteMutedCall({ kind: 'output' })
      else if (!args[0] && !notedKinds.has('assertion')) {
        const message = format(...args.slice(1)).slice(0, MAX_MESSAGE_CHARS)
        noteMutedCall({ kind: 'assertion', message })
      }
    })
  }
  // Editors like to add `import { log } from 'console'`.
  syncBuiltinESMExports()
  globalThis.console = nodeConsole
}

/** Call this when a worker thread reports a call to its own muted console. */
export function noteMutedCall(call: MutedCall): void {
  if (notedKinds.has(call.kind)) return
  notedKinds.add(call.kind)
  listener?.(call)
}

export function describeMutedCall(call: MutedCall): string {
  const advice = "run a single test, or open a failure's timeline."
  if (call.kind === 'output')
    return `note: your code's console output is hidden while grading or searching. To see it, ${advice}`
  const message = call.message && `: ${call.message}`
  return `warning: a console.assert in your code failed${message}\nOnly the first is shown. To see when it fails, ${advice}`
}
