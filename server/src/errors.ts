/** Turns errors into a one-line message and an exit code, with no stack trace. */
import { NotDone, UnknownOutcome } from '../../part7/src/client.ts'
import { OutputError, printError } from './print.ts'

/** The command line is invalid. */
export class UsageError extends Error {}

/** A server can't acquire something it needs, such as its port or data directory. */
export class StartError extends Error {}

export const EXIT_NOT_DONE = 1
export const EXIT_USAGE = 2
const EXIT_UNKNOWN = 3

/** Prints an error and returns its exit code. Rethrows unexpected errors (bugs). */
export function reportCliError(error: unknown): number {
  if (error instanceof UsageError) {
    printError(`error: ${error.message}`)
    return EXIT_USAGE
  }
  if (error instanceof UnknownOutcome) {
    printError(error.message)
    return EXIT_UNKNOWN
  }
  if (error instanceof NotDone) printError(error.message)
  else if (error instanceof StartError) printError(`error: ${error.message}`)
  else if (error instanceof OutputError)
    printError(`error: ${error.message}; make room for it, or redirect it elsewhere`)
  else throw error
  return EXIT_NOT_DONE
}
