/**
 * Post-processes diff2html's two side-by-side tables: collapses unchanged lines, and
 * gives each change an anchor.
 */
import Handlebars from 'handlebars'
import { type ColouredLine, paint } from './colour.ts'

/** How many unchanged lines to show around a change. */
const CONTEXT_LINES = 5
/** Folding fewer lines than this would save no space. */
const LEAST_FOLDED = 3

interface Row {
  readonly html: string
  /** The line's number in its file; null for a gap beside a line of the other side. */
  readonly line: number | null
  readonly isChange: boolean
}

/** Consecutive rows: changes with the lines around them, or folded lines. */
interface Stretch {
  readonly from: number
  readonly to: number
  readonly isFolded: boolean
}

/** One side of a diff: its HTML table and syntax highlighting. */
export interface Side {
  readonly table: string
  readonly colours: readonly ColouredLine[]
}

/** Information about lines of the new side. */
export interface About {
  /** The definition that contains a line, to show above it. */
  readonly placeOf: (line: number) => string
  /** Links to the passages about changed lines, as HTML; empty if there are none. */
  readonly chaptersOn: (lines: readonly number[]) => string
}

/** Adds highlighting, folds and definition labels to both sides. */
export function foldSides(
  [before, after]: readonly [Side, Side],
  id: string,
  { placeOf, chaptersOn }: About,
): [string, string] {
  const rows = [rowsOf(before), rowsOf(after)] as const
  const isChange = rows[1].map((row, i) => row.isChange || rows[0][i]?.isChange === true)
  const stretches = stretchesOf(isChange)
  const write = (side: 0 | 1) =>
    stretches
      .map(({ from, to, isFolded }, i) => {
        const part = rows[side].slice(from, to)
        const target = side === 1 ? `${id}-change-${i}` : null
        if (!isFolded) {
          const changed = part.flatMap((_, at) =>
            isChange[from + at] ? [lineAt(rows[1], from + at)] : [],
          )
          const chapters = chaptersOn(changed)
          const above = chapters && infoRow(side === 1 ? chapters : '&nbsp;')
          return shown(above, part, isChange.indexOf(true, from) - from, target)
        }
        const next = isChange.indexOf(true, to)
        const place = side === 0 || next === -1 ? '' : placeOf(lineAt(rows[1], next))
        return folded(part, `${id}-fold-${i}`, place)
      })
      .join('')
  return [
    before.table.replace(BODY, () => write(0)),
    after.table.replace(BODY, () => write(1)),
  ]
}

const BODY = /<tbody[\s\S]*<\/tbody>/

function rowsOf({ table, colours }: Side): Row[] {
  const rows = table.match(/<tr>[\s\S]*?<\/tr>/g) ?? []
  return rows
    .filter((html) => !html.includes('d2h-info'))
    .map((html) => {
      const number = /^\s+(\d+)$/m.exec(html)?.[1]
      const line = number === undefined ? null : Number(number)
      const colour = line === null ? undefined : colours[line - 1]
      return {
        html: colour
          ? html.replace(CODE, (_, code) => CODE_OPEN + paint(code, colour))
          : html,
        line,
        isChange: !html.includes('d2h-cntx'),
      }
    })
}

const CODE_OPEN = '<span class="d2h-code-line-ctn">'
const CODE = new RegExp(`${CODE_OPEN}(.*)(?=</span>\\n)`)

/** Splits the rows into changes with their surroundings, and the lines between them. */
function stretchesOf(isChange: readonly boolean[]): Stretch[] {
  const isNear = isChange.map((_, i) =>
    isChange.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).includes(true),
  )
  const stretches: Stretch[] = []
  for (let from = 0; from < isNear.length; ) {
    const end = isNear.indexOf(!isNear[from], from)
    const to = end === -1 ? isNear.length : end
    const isFolded = !isNear[from] && to - from >= LEAST_FOLDED
    const last = stretches.at(-1)
    if (last && !isFolded && !last.isFolded)
      stretches[stretches.length - 1] = { ...last, to }
    else stretches.push({ from, to, isFolded })
    from = to
  }
  return stretches
}

/** A row's line number. For a gap, this is the nearest line above it. */
function lineAt(rows: readonly Row[], at: number): number {
  for (let i = at; i >= 0; i -= 1) {
    const line = rows[i]?.line ?? null
    if (line !== null) return line
  }
  return 1
}

function folded(rows: readonly Row[], id: string, place: string): string {
  const button = `<button type="button" data-fold="${id}">${rows.length} lines unchanged</button>`
  const text = `${button} ${Handlebars.escapeExpression(place)}`
  return (
    `<tbody class="d2h-diff-tbody fold">${infoRow(text)}</tbody>` +
    `<tbody class="d2h-diff-tbody" data-folded="${id}" hidden>${htmlOf(rows)}</tbody>`
  )
}

function infoRow(html: string): string {
  return (
    '<tr><td class="d2h-code-side-linenumber d2h-info"></td>' +
    `<td class="d2h-info"><div class="d2h-code-side-line">${html}</div></td></tr>`
  )
}

function shown(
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

function htmlOf(rows: readonly Row[]): string {
  return rows.map(({ html }) => html).join('')
}
