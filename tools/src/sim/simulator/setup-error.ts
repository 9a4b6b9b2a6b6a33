import { withEvidence } from './evidence.ts'

/** Stands in for an invariant's name where a run's result must have one. */
export const SETUP_ERROR = 'Setup error'

/**
 * A bug in what surrounds the servers, such as an invariant's check or an RPC that
 * test/lab.ts doesn't list. It says nothing about Raft, so it is never a violation.
 */
export class SetupError extends Error {
  override readonly name = 'SetupError'

  /** @param frames the stack frames of the code at fault. Ours would only mislead. */
  constructor(message: string, frames: readonly string[] = []) {
    super(message)
    this.stack = [`${this.name}: ${message}`, ...frames].join('\n')
    // With no evidence, a machine would record it as its server's exception.
    withEvidence(this)
  }
}

/** The lines of an error's stack that are frames, innermost first. */
export function framesOf(error: unknown): string[] {
  return String(Object(error).stack).match(/^ +at .*/gm) ?? []
}
