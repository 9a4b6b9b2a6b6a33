import { resolve } from 'node:path'
import { isFileInUse, quoteArgument } from './platform.ts'
import { ROOT } from './root.ts'
import { printError } from './terminal/print.ts'
import { unbroken } from './terminal/wrap.ts'

/** An error that the user can fix. The message says what went wrong and what to do. */
export class UsageError extends Error {
  override readonly name: string = 'UsageError'
}

/** The exit code for invalid arguments, including ones that name something missing. */
export const EXIT_USAGE = 2

/** False when our code runs as a library, in a program that handles its own signals. */
export let ownsProcess = false

/**
 * Runs a program's `main` and returns its exit code. Errors that the user can fix are
 * printed without a stack trace; anything else is a bug and is rethrown.
 */
export async function runMain(
  main: () => Promise<number>,
  failure = { prefix: 'error', exitCode: EXIT_USAGE },
): Promise<number> {
  ownsProcess = true
  handleOutputErrors(failure)
  try {
    return await main()
  } catch (error) {
    // Commander has already reported it, and its own exit code for bad usage is 1.
    if (isCommanderError(error)) return error.exitCode === 0 ? 0 : failure.exitCode
    if (!(error instanceof UsageError) && !isSystemError(error)) throw error
    const label = `${failure.prefix}: `
    printError(label + error.message + adviceFor(error), label.length)
    return failure.exitCode
  }
}

/** What to append to a system error's message, if we can tell how to fix it. */
export function adviceFor(error: NodeJS.ErrnoException): string {
  if (isFileInUse(error))
    return '; close any terminal, editor or program that has it open, and try again'
  const isInClone = resolve(error.path ?? '/').startsWith(`${ROOT}/`)
  if (error.code !== 'EACCES' || !isInClone) return ''
  const command = unbroken(`sudo chown -R "$USER" ${quoteArgument(ROOT)}`)
  return `\nIf you once used sudo in this clone, take its files back:\n  ${command}`
}

/**
 * Fails the program if its output cannot be written, as on a full disk. A closed pipe
 * (`| head`) is fine and leaves the exit code alone.
 */
function handleOutputErrors({
  prefix,
  exitCode,
}: {
  prefix: string
  exitCode: number
}): void {
  let hasFailed = false
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE' || hasFailed) return
    hasFailed = true
    printError(`${prefix}: cannot write the results: ${error.message}`)
    process.on('exit', () => {
      process.exitCode = exitCode
    })
  })
  // If stderr is broken too, there is nowhere left to report it.
  process.stderr.on('error', () => {})
}

/** Checks the error code instead of the class, because Commander is slow to import. */
function isCommanderError(error: unknown): error is Error & { exitCode: number } {
  return (
    error instanceof Error &&
    'exitCode' in error &&
    'code' in error &&
    String(error.code).startsWith('commander.')
  )
}

/** An operating system error, such as a full disk or a permission failure. */
export function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'syscall' in error
}
