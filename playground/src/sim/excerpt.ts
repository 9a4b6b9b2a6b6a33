/** One of a part's source files. `file` is relative to the repository. */
export interface PartSourceFile {
  readonly file: string
  readonly text: string
}

/** The source of one method. */
export interface Excerpt {
  readonly file: string
  readonly symbol: string
  readonly lines: readonly string[]
  /** The 1-based line number where the method starts. */
  readonly firstLine: number
  /** The line to highlight, if any. */
  readonly markedLine: number | null
}

/** Identifies a line in a part's source. `file` defaults to raft.ts. */
export interface CodeAnchor {
  readonly file?: string
  /** A method of the file's only class. */
  readonly symbol: string
  /** A substring of the line. Leave out local names, which may differ between parts. */
  readonly line: string
  /** The fallback for earlier parts that lack this method. */
  readonly fallback?: CodeAnchor
}

const INDENT = '  '
const CLASS_PATTERN = /^(export )?class /
const METHOD_PATTERN = /^ {2}(?:(?:private|async) )*(\w+)(?:<.*>)?\(/

/** If the anchor's line is in a helper method, this marks the call of that helper. */
export function excerptAtAnchor(
  anchor: CodeAnchor | null,
  sources: readonly PartSourceFile[],
): Excerpt | null {
  if (!anchor) return null
  const { file = 'raft.ts', symbol, line, fallback = null } = anchor
  const source = sources.find((each) => each.file.endsWith(`/${file}`))
  const found = source && methodExcerpt(source, symbol, line)
  if (!found) return excerptAtAnchor(fallback, sources)
  if (found.markedLine) return found
  const calls = found.lines.join().matchAll(/this\.(\w+)\(/g)
  const call = [...calls].find(
    ([, name = '']) => methodExcerpt(source, name, line)?.markedLine,
  )
  return methodExcerpt(source, symbol, call?.[0])
}

/** Extracts a method from the file's only class. @returns null if there is none. */
export function methodExcerpt(
  { file, text }: PartSourceFile,
  symbol: string,
  markedText?: string,
): Excerpt | null {
  const lines = text.split('\n')
  const start = methodStartLines(lines).find(
    (start) => methodNameAt(lines, start) === symbol,
  )
  return start === undefined ? null : { file, ...excerptFrom(lines, start, markedText) }
}

/** Extracts the method containing `text`. @returns null unless the match is unique. */
export function excerptContaining(source: PartSourceFile, text: string): Excerpt | null {
  const lines = source.text.split('\n')
  const [lineIndex, second] = lines.flatMap((line, i) =>
    line.includes(text) ? [i] : [],
  )
  if (lineIndex === undefined || second !== undefined) return null
  const start = methodStartLines(lines).findLast((start) => start <= lineIndex)
  if (start === undefined) return null
  return { file: source.file, ...excerptFrom(lines, start, text) }
}

/** The indexes of the lines where the class's methods start. */
function methodStartLines(lines: readonly string[]): number[] {
  const classLine = lines.findIndex((line) => CLASS_PATTERN.test(line))
  return lines.flatMap((line, i) =>
    i > classLine && METHOD_PATTERN.test(line) ? [i] : [],
  )
}

function methodNameAt(lines: readonly string[], start: number): string {
  return METHOD_PATTERN.exec(lines[start] ?? '')?.[1] ?? ''
}

function excerptFrom(
  lines: readonly string[],
  start: number,
  markedText: string | undefined,
): Omit<Excerpt, 'file'> {
  const length = lines.slice(start).indexOf(`${INDENT}}`) + 1
  const body = lines.slice(start, start + length)
  const markedOffset =
    markedText === undefined ? -1 : body.findIndex((line) => line.includes(markedText))
  return {
    symbol: methodNameAt(lines, start),
    lines: body.map((line) => line.slice(INDENT.length)),
    firstLine: start + 1,
    markedLine: markedOffset === -1 ? null : start + 1 + markedOffset,
  }
}
