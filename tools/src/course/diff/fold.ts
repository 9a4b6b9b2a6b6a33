/** Renders rows as table bodies, with the unchanged lines folded. */
import { escapeCode } from './highlight.ts'
import type { Row } from './rows.ts'

/** Folding fewer lines than this would save no space. */
const MIN_FOLDED_LINES = 3

/** Consecutive rows: changes with the lines around them, or folded lines. */
interface RowRange {
  readonly from: number
  readonly to: number
  readonly isFolded: boolean
}

/** Text to show above some lines of the new file, if any of them changed. */
export interface Annotation {
  readonly firstLine: number
  readonly lastLine: number
  readonly html: string
}

interface FoldOptions {
  /** How many unchanged lines to show around a change, or null to show all. */
  readonly contextLines: number | null
  /** The definition that contains a line of the new file, to show on a fold. */
  readonly definitionAt?: (line: number) => string
  readonly annotations?: readonly Annotation[]
}

export function renderRows(
  rows: readonly Row[],
  { contextLines, definitionAt, annotations = [] }: FoldOptions,
): string {
  const isChange = rows.map(({ kind }) => kind !== '')
  const ranges =
    contextLines === null
      ? [{ from: 0, to: rows.length, isFolded: false }]
      : splitIntoRanges(isChange, contextLines)
  const lines = newLineNumbers(rows)
  const textAbove = new Map<number, Set<string>>()
  for (const { firstLine, lastLine, html } of annotations) {
    const isInside = (line: number) => firstLine <= line && line <= lastLine
    const change = lines.findIndex((line, i) => isChange[i] && isInside(line))
    const range = ranges.find(({ from, to }) => from <= change && change < to)
    if (!range) continue
    const at = Math.max(
      range.from,
      rows.findIndex(({ newLine = 0 }) => isInside(newLine)),
    )
    textAbove.set(at, (textAbove.get(at) ?? new Set<string>()).add(html))
  }
  return ranges
    .map(({ from, to, isFolded }) => {
      const html = rows
        .slice(from, to)
        .map((row, i) => infoRow(...(textAbove.get(from + i) ?? [])) + renderRow(row))
        .join('')
      if (!isFolded) return `<tbody>${html}</tbody>`
      // Name the next change's definition only if the fold hides its first line.
      const [hidden, next] = [to - 1, isChange.indexOf(true, to)].map((i) =>
        definitionAt?.(lines[i] ?? 0),
      )
      const definition = next && next === hidden ? escapeCode(next) : ''
      const button = `<button type="button">${to - from} lines unchanged</button>`
      return (
        `<tbody class="fold">${infoRow(`${button} ${definition}`)}</tbody>` +
        `<tbody hidden>${html}</tbody>`
      )
    })
    .join('')
}

/** Splits the rows into changes with their surroundings, and the lines between them. */
function splitIntoRanges(isChange: readonly boolean[], context: number): RowRange[] {
  const isNearChange = isChange.map((_, i) =>
    isChange.slice(Math.max(0, i - context), i + context + 1).includes(true),
  )
  const ranges: RowRange[] = []
  for (let from = 0; from < isNearChange.length; ) {
    const end = isNearChange.indexOf(!isNearChange[from], from)
    const to = end === -1 ? isNearChange.length : end
    const isFolded = !isNearChange[from] && to - from >= MIN_FOLDED_LINES
    const last = ranges.at(-1)
    if (last && !isFolded && !last.isFolded) ranges[ranges.length - 1] = { ...last, to }
    else ranges.push({ from, to, isFolded })
    from = to
  }
  return ranges
}

/** Each row's line in the new file. A deleted row counts as the line that follows it. */
function newLineNumbers(rows: readonly Row[]): number[] {
  let last = 0
  return rows.map(({ newLine }) => {
    last = newLine ?? last
    return newLine ?? last + 1
  })
}

function infoRow(...html: string[]): string {
  return html.length > 0 ? `<tr class="info"><td><td><td>${html.join(' · ')}` : ''
}

/** Omits the optional end tags, since a page has tens of thousands of rows. */
function renderRow({ kind, oldLine, newLine, html }: Row): string {
  const numbers = `<td>${oldLine ?? ''}<td>${newLine ?? ''}`
  // On a phone, a long call should wrap after its parenthesis rather than mid-word.
  const code = html.replace(/\((?!\))/g, '(<wbr>')
  return `<tr${kind && ` class="${kind}"`}>${numbers}<td>${code}`
}
