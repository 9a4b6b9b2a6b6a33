/** One carry-over, upgrade or hint looks at the same few texts dozens of times. */
import {
  type Declaration,
  leafDeclarations,
  parseDeclarations,
} from '../../../base/source/declarations.ts'

/** Enough for several versions of a part. With --watch, every save adds one. */
const MAX_TEXTS = 300

/** @param parse its results are shared, so nothing may change them. */
export function memoize<T>(parse: (text: string, file: string) => T): typeof parse {
  const results = new Map<string, T>()
  return (text, file) => {
    const key = `${file}\n${text}`
    if (results.size > MAX_TEXTS) results.clear()
    if (!results.has(key)) results.set(key, parse(text, file))
    return results.get(key) as T
  }
}

export const blockOf = memoize(parseDeclarations)

export function leavesOf(text: string, file: string): Declaration[] {
  return leafDeclarations(blockOf(text, file))
}
