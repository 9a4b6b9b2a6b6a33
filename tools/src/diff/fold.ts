/**
 * Post-processes diff2html's two side-by-side tables: collapses unchanged lines, and
 * gives each change an anchor.
 */
import Handlebars from 'handlebars'
import { type HighlightedLine, highlightHtml } from './highlight.ts'

/** How many unchanged lines to show around a change. */
const CONTEXT_LINES = 5
/** Folding fewer lines than this would save no space. */
const MIN_FOLDED_LINES = 3

interface Row {
  readonly html: string
  /** The line's number in its file; null for a gap beside a line of the other side. */
  readonly line: number | null
  readonly isChange: boolean
}

/** Consecutive rows: changes with the lines around them, or folded lines. */
interface RowRange {
  readonly from: number
  readonly to: number
  readonly isFolded: boolean
}

/** One side of a diff: its HTML table and syntax highlighting. */
export interface DiffSide {
  readonly table: string
  readonly colors: readonly HighlightedLine[]
}

/** Information about lines of the new side. */
export interface LineAnnotations {
  /** The definition that contains a line, to show above it. */
  readonly definitionAt: (line: number) => string
  /** Links to the passages about changed lines, as HTML; empty if there are none. */
  readonly chapterLinks: (lines: readonly number[]) => string
}

/** Adds highlighting, folds and definition labels to both sides. */
export function foldSides(
  [before, after]: readonly [DiffSide, DiffSide],
  id: string,
  { definitionAt: placeOf, chapterLinks: chaptersOn }: LineAnnotations,
): [string, string] {
  const rows = [parseRows(before), parseRows(after)] as const
  const isChange = rows[1].map((row, i) => row.isChange || rows[0][i]?.isChange === true)
  const ranges = splitIntoRanges(isChange)
  const write = (side: 0 | 1) =>
    ranges
      .map(({ from, to, isFolded }, i) => {
        const part = rows[side].slice(from, to)
        const target = side === 1 ? `${id}-change-${i}` : null
        if (!isFolded) {
          const changed = part.flatMap((_, at) =>
            isChange[from + at] ? [lineAt(rows[1], from + at)] : [],
          )
          const chapters = chaptersOn(changed)
          const above = chapters && infoRow(side === 1 ? chapters : '&nbsp;')
          return renderVisible(above, part, isChange.indexOf(true, from) - from, target)
        }
        const next = isChange.indexOf(true, to)
        const place = side === 0 || next === -1 ? '' : placeOf(lineAt(rows[1], next))
        return renderFolded(part, `${id}-fold-${i}`, place)
      })
      .join('')
  return [
    before.table.replace(BODY, () => write(0)),
    after.table.replace(BODY, () => write(1)),
  ]
}

const BODY = /<tbody[\s\S]*<\/tbody>/

function parseRows({ table, colors: colours }: DiffSide): Row[] {
  const rows = table.match(/<tr>[\s\S]*?<\/tr>/g) ?? []
  return rows
    .filter((html) => !html.includes('d2h-info'))
    .map((html) => {
      const number = /^\s+(\d+)$/m.exec(html)?.[1]
      const line = number === undefined ? null : Number(number)
      const highlighting = line === null ? undefined : colours[line - 1]
      return {
        html: highlighting
          ? html.replace(
              CODE,
              (_, code) => CODE_OPEN + highlightHtml(code, highlighting),
            )
          : html,
        line,
        isChange: !html.includes('d2h-cntx'),
      }
    })
}

const CODE_OPEN = '<span class="d2h-code-line-ctn">'
const CODE = new RegExp(`${CODE_OPEN}(.*)(?=</span>\\n)`)

/** Splits the rows into changes with their surroundings, and the lines between them. */
function splitIntoRanges(isChange: readonly boolean[]): RowRange[] {
  const isNear = isChange.map((_, i) =>
    isChange.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).includes(true),
  )
  const ranges: RowRange[] = []
  for (let from = 0; from < isNear.length; ) {
    const end = isNear.indexOf(!isNear[from], from)
    const to = end === -1 ? isNear.length : end
    const isFolded = !isNear[from] && to - from >= MIN_FOLDED_LINES
    const last = ranges.at(-1)
    if (last && !isFolded && !last.isFolded) ranges[ranges.length - 1] = { ...last, to }
    else ranges.push({ from, to, isFolded })
    from = to
  }
  return ranges
}

/** A row's line number. For a gap, this is the nearest line above it. */
function lineAt(rows: readonly Row[], at: number): number {
  for (let i = at; i >= 0; i -= 1) {
    const line = rows[i]?.line ?? null
    if (line !== null) return line
  }
  return 1
}

function renderFolded(rows: readonly Row[], id: string, place: string): string {
  const button = `<button type="button" data-fold="${id}">${rows.length} lines unchanged</button>`
  const text = `${button} ${Handlebars.escapeExpression(place)}`
  return (
    `<tbody class="d2h-diff-tbody fold">${infoRow(text)}</tbody>` +
    `<tbody class="d2h-diff-tbody" data-folded="${id}" hidden>${joinRows(rows)}</tbody>`
  )
}

function infoRow(html: string): string {
  return (
    '<tr><td class="d2h-code-side-linenumber d2h-info"></td>' +
    `<td class="d2h-info"><div class="d2h-code-side-line">${html}</div></td></tr>`
  )
}

function renderVisible(
  above: string,
  rows: readonly Row[],
  firstChange: number,
  id: string | null,
): string {
  const target = id === null ? '' : ` id="${id}" class="change" tabindex="-1"`
  const marked = rows.map(({ html }, i) =>
    i === firstChange ? html.replace('<tr>', `<tr${target}>`) : html,
  )
  return `<tbody class="d2h-diff-tbody">${above}${marked.join('')}</tbody>`
}

function joinRows(rows: readonly Row[]): string {
  return rows.map(({ html }) => html).join('')
}
