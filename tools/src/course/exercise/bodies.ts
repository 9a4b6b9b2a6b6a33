/** Extracts, replaces and stubs out the bodies of functions and methods. */

import { type FunctionBody, findFunctionBodies } from '../../base/source/definitions.ts'
import { STUB_PREFIX } from '../../sim/diagnose/stub.ts'
import { parseSymbol, type SymbolToWrite, shortName } from './plan.ts'

/** The width of a comment, including its indentation. */
const MAX_COLUMNS = 89

/** Maps each function's name to its body, braces included. */
export function bodyTexts(text: string, file: string): Map<string, string> {
  return new Map(
    findFunctionBodies(text, file).map(({ name, start, end }) => [
      name,
      text.slice(start, end),
    ]),
  )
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
  const targets = findFunctionBodies(text, file).filter(({ name }) => bodies.has(name))
  // From the end, so that the positions of earlier bodies stay valid.
  return targets.toReversed().reduce((result, { name, start, end }) => {
    return result.slice(0, start) + bodies.get(name) + result.slice(end)
  }, text)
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
  const bodies = new Map(findFunctionBodies(text, file).map((body) => [body.name, body]))
  const stubs = symbols.map((symbol): [string, string] => {
    const { name } = parseSymbol(symbol.symbol)
    const body = bodies.get(name)
    if (!body) throw new Error(`${file} has no function or method ${name}`)
    return [
      name,
      stubFor(symbol, text.slice(body.start, body.end), indentationAt(text, body)),
    ]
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
function indentationAt(text: string, { end }: FunctionBody): string {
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
