/** Describes what a user's code threw, which may be any value. */
import { kindOf, show } from './plain-data.ts'

/** Marks where the user's frames end in a stack. */
export function callUserCode<T>(work: () => T): T {
  return work()
}

/** Leaves out the stack, which differs between servers. */
export function describeThrown(error: unknown): string {
  if (typeof error === 'string') return error
  const isError = error instanceof Error || kindOf(error) === 'Error'
  return isError ? String((error as Error).message) : show(error)
}

/** The user's frames, each as `at NAME (FILE:LINE:COLUMN)`. */
export function framesOf(error: unknown): string[] {
  const { stack } = Object(error)
  const frames = (typeof stack === 'string' && stack.match(/(?<=^ {4})at .*/gm)) || []
  const ours = frames.findIndex((frame) => frame.startsWith(`at ${callUserCode.name} `))
  // The frame above the marker is the callback that we passed to it.
  return ours > 1 ? frames.slice(0, ours - 1) : frames
}
