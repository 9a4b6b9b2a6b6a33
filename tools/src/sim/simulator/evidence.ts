/** Keeps a failure's evidence beside its error, where test reporters don't print it. */
import type { Citation, ExceptionCitation } from '../../base/testlog/evidence.ts'

const evidenceByError = new WeakMap<object, readonly Citation[]>()

export function withEvidence<E>(error: E, ...evidence: readonly Citation[]): E {
  if (error instanceof Object) evidenceByError.set(error, evidence)
  return error
}

/** Says where an error was thrown, unless it has evidence from closer to the failure. */
export function asException<E>(
  error: E,
  place: Omit<ExceptionCitation, 'kind'> = {},
): E {
  if (error instanceof Object && evidenceByError.has(error)) return error
  return withEvidence(error, { kind: 'exception', ...place })
}

/** @param stack the error's stack, if its own doesn't name the source files. */
export function evidenceOf(error: unknown, stack?: string): readonly Citation[] {
  if (!(error instanceof Object)) return []
  return (evidenceByError.get(error) ?? []).map((citation) => {
    if (citation.kind !== 'exception') return citation
    const at = placeInPart(stack ?? String((error as Error).stack))
    return at === null ? citation : { ...citation, at }
  })
}

/** A V8 stack frame in a `src` directory other than that of the tools. */
const PART_FRAME =
  /^ +at (?:async )?(?:(?:new |\w+\.)?(#?\w+)\S* \()?.*?(?<!tools)\/(src\/[\w./-]+\.ts:\d+):\d+\)?$/

function placeInPart(stack: string): string | null {
  for (const frame of stack.replaceAll('\\', '/').split('\n')) {
    const [, method, line] = PART_FRAME.exec(frame) ?? []
    if (line && !frame.includes('/node_modules/'))
      return method ? `${method} (${line})` : line
  }
  return null
}
