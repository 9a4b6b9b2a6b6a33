/** Turns errors into a one-line message and an exit code, with no stack trace. */
import { OutputError, printError } from './print.ts'

/** The command line is invalid. */
export class UsageError extends Error {}

/** A server can't acquire something it needs, such as its port or data directory. */
export class StartError extends Error {}

export const EXIT_NOT_DONE = 1
export const EXIT_USAGE = 2
const EXIT_UNKNOWN = 3

/** Goes by the name, because each part has its own classes. */
export function isPartError(
  error: unknown,
  name: 'NotDone' | 'UnknownOutcome' | 'StorageError',
): boolean {
  return error instanceof Error && error.name === name
}

/** Prints an error and returns its exit code. Rethrows unexpected errors (bugs). */
export function reportCliError(error: unknown): number {
  if (error instanceof UsageError) {
    printError(`error: ${error.message}`)
    return EXIT_USAGE
  }
  if (isPartError(error, 'UnknownOutcome')) {
    printError((error as Error).message)
    return EXIT_UNKNOWN
  }
  if (isPartError(error, 'NotDone')) printError((error as Error).message)
  else if (error instanceof StartError) printError(`error: ${error.message}`)
  else if (error instanceof OutputError)
    printError(`error: ${error.message}; make room for it, or redirect it elsewhere`)
  else throw error
  return EXIT_NOT_DONE
}
