/** Extracts, replaces and stubs out the bodies of functions and methods. */

import { isUnnamed } from '../../../base/source/declarations.ts'
import { withEdits } from '../../../base/source/text.ts'
import { STUB_PREFIX } from '../../../sim/diagnose/stub.ts'
import { parseSymbol, type SymbolToWrite, shortName } from '../plan.ts'
import { leavesOf } from './parse.ts'

/** The width of a comment, including its indentation. */
const MAX_COLUMNS = 89

/** The body of a function or method, braces included. */
export interface Body {
  /** Like `ConsensusModule.submit`. */
  readonly name: string
  readonly text: string
  readonly start: number
  readonly end: number
}

export function findBodies(text: string, file: string): Body[] {
  return leavesOf(text, file).flatMap((leaf) => {
    if (leaf.bodyStart === null || isUnnamed(leaf)) return []
    const [start, end] = [leaf.start + leaf.bodyStart, leaf.node.end]
    return { name: leaf.name, text: text.slice(start, end), start, end }
  })
}

/** Maps each function's name to its body. */
export function bodyTexts(text: string, file: string): Map<string, string> {
  return new Map(findBodies(text, file).map((body) => [body.name, body.text]))
}

/** The statement that a stub throws with. */
export function notYetStatement(name: string, note: string): string {
  return `throw new Error('${STUB_PREFIX}${name} (${note})')`
}

export function isWritten(body: string): boolean {
  // A student's formatter may have changed the quotes.
  return !body.includes(`'${STUB_PREFIX}`) && !body.includes(`"${STUB_PREFIX}`)
}

/** Replaces bodies in the text of a file, by their names. */
export function replaceBodies(
  text: string,
  file: string,
  bodies: ReadonlyMap<string, string>,
): string {
  const edits = findBodies(text, file).map((body) => ({
    ...body,
    text: bodies.get(body.name) ?? body.text,
  }))
  return withEdits(text, edits)
}

/**
 * Replaces the given bodies with stubs, keeping signatures and doc comments.
 * @throws if the file has no such symbol.
 */
export function stubOutBodies(
  text: string,
  file: string,
  symbols: readonly SymbolToWrite[],
): string {
  const bodies = findBodies(text, file)
  const stubs = symbols.map((symbol) => {
    const { name } = parseSymbol(symbol.symbol)
    const body = bodies.findLast((each) => each.name === name)
    if (!body) throw new Error(`${file} has no function or method ${name}`)
    return [name, stubFor(symbol, body.text, indentationAt(text, body))] as const
  })
  return replaceBodies(text, file, new Map(stubs))
}

function stubFor(
  { symbol, sections, rule, given }: SymbolToWrite,
  body: string,
  indentation: string,
): string {
  const innerIndent = `${indentation}  `
  const comments = rule ? commentLines(rule, innerIndent) : []
  const lines = body.split('\n').slice(1, -1)
  const lineIndexOf = (text: string) => {
    const index = lines.findIndex((line) => line.trim().startsWith(text))
    if (index === -1) throw new Error(`${symbol} has no line that begins with ${text}`)
    return index
  }
  const from = given ? lineIndexOf(given.from) : lines.length
  const to = given?.to === undefined ? lines.length : lineIndexOf(given.to)
  const givenLines = lines.slice(from, to)
  const placeholder = [
    ...comments.map((line) => innerIndent + line),
    innerIndent + notYetStatement(shortName(symbol), sections),
  ]
  // Provided lines keep their position, before or after the stub.
  const stubLines =
    to < lines.length ? [...givenLines, ...placeholder] : [...placeholder, ...givenLines]
  return ['{', ...stubLines, `${indentation}}`].join('\n')
}

/** The indentation of the line on which a body ends, which is the definition's. */
function indentationAt(text: string, { end }: Body): string {
  const line = text.slice(text.lastIndexOf('\n', end - 1) + 1, end)
  return /^ */.exec(line)?.[0] ?? ''
}

/** Wraps text into comments that fit after this indentation, which they don't include. */
export function commentLines(text: string, indentation: string): string[] {
  return wrap(text, MAX_COLUMNS - indentation.length - '// '.length).map(
    (line) => `// ${line}`,
  )
}

function wrap(text: string, columns: number): string[] {
  return text.split(' ').reduce<string[]>((lines, word) => {
    const last = lines.at(-1)
    if (last !== undefined && last.length + 1 + word.length <= columns) {
      lines[lines.length - 1] = `${last} ${word}`
    } else lines.push(word)
    return lines
  }, [])
}
