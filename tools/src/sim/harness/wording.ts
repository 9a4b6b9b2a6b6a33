import { isExercise } from './reference-only.ts'

/**
 * A pattern for a reason or error message. The part's own message must contain `text`,
 * but a reader's may say anything: exercises are graded on behavior.
 */
export function wording(text: string): RegExp {
  if (isExercise()) return /^/
  return new RegExp(text.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
}
