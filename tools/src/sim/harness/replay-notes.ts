/** The replay command goes into an error's message, so that every reporter shows it. */
import type { TaskMeta } from 'vitest'

declare module 'vitest' {
  interface TaskMeta {
    /** The lines that were appended to the messages of the test's errors. */
    replayNotes?: string[]
  }
}

export function attachReplayNote(
  failure: unknown,
  replay: string,
  meta: TaskMeta,
): void {
  if (typeof failure !== 'object' || failure === null || !('message' in failure)) return
  const note = `\n  replay: ${replay}`
  failure.message += note
  // Vitest's reporters would print a field of the error a second time.
  meta.replayNotes = [...(meta.replayNotes ?? []), note]
}

/** A message has a note for each harness of its attempt. */
export function withoutReplayNotes(message: string, meta: TaskMeta): string {
  const note = meta.replayNotes?.find((each) => message.endsWith(each))
  return note ? withoutReplayNotes(message.slice(0, -note.length), meta) : message
}
