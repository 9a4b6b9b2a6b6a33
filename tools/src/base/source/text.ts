/** Finds lines in a source text, and edits it by offsets. */

/** Replaces the text from `start` up to `end`. Without an `end`, it inserts. */
export interface TextEdit {
  readonly start: number
  readonly end?: number
  readonly text: string
}

/** Offsets refer to the unedited text. Insertions at the same one keep their order. */
export function withEdits(text: string, edits: readonly TextEdit[]): string {
  return edits
    .toSorted((a, b) => a.start - b.start)
    .reduceRight(
      (result, { start, end = start, text }) =>
        result.slice(0, start) + text + result.slice(end),
      text,
    )
}

/** Lines count from 1. */
export function lineAt(text: string, offset: number): number {
  let line = 1
  for (let at = text.indexOf('\n'); at !== -1 && at < offset; line += 1)
    at = text.indexOf('\n', at + 1)
  return line
}

/** Joins the lines, with a single space in place of any whitespace. */
export function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ')
}
