import { hasInOrder } from '../select.ts'
import type { ListedTest } from '../vitest/test-list-cache.ts'
import { callsIn, outline, type Statement } from './outline.ts'

/** What `test.each` fills in, such as `%s` or `$size`. */
const EACH_PLACEHOLDER = /%.|\$[\w.]+/

/**
 * The tests of the innermost statement at a line that defines any: a test, or else a loop
 * or a `describe`. A comment belongs to the statement below it, and a blank line to the
 * one above.
 *
 * @param tests all those of the file with this text.
 */
export function testsAtLine(
  text: string,
  line: number,
  tests: readonly ListedTest[],
): ListedTest[] {
  const topLevel = outline(text)
  const located = tests.map((test) => ({ test, lines: linesOf(test, topLevel) }))
  const search = (statements: readonly Statement[]): ListedTest[] => {
    const statement = statements.findLast(({ firstLine }) => firstLine <= line)
    if (!statement) return []
    const inner = line < statement.lastLine ? search(statement.children) : []
    if (inner.length > 0) return inner
    return located
      .filter(({ lines }) => lines.some((at) => contains(statement, at)))
      .map(({ test }) => test)
  }
  return search(topLevel)
}

function contains({ firstLine, lastLine }: Statement, line: number): boolean {
  return firstLine <= line && line <= lastLine
}

/**
 * If a helper in the same file defines a test, Vitest gives a line in that helper. The
 * test then belongs to the helper's calls that have the most of its name.
 */
function linesOf(test: ListedTest, statements: readonly Statement[]): number[] {
  const definer = statements.find((statement) => contains(statement, test.line))
  if (!definer) return [test.line]
  if (!definer.declares) return linesOf(test, definer.children)
  // One helper may call another.
  const helpers = statements.map(({ declares }) => declares)
  const calls = callsIn(statements).filter(
    ({ callee, isTest }) =>
      callee === definer.declares || (isTest && helpers.includes(callee)),
  )
  const scores = calls.map(({ name }) => {
    const pieces = name.flatMap((piece) => piece.split(EACH_PLACEHOLDER))
    return hasInOrder(test.name, pieces) ? pieces.join('').length : -1
  })
  const best = Math.max(...scores)
  return calls.filter((_, i) => scores[i] === best).map(({ line }) => line)
}
