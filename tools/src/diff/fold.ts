/**
 * Renders the two sides of a file's diff: collapses unchanged lines, and gives each
 * change an anchor.
 */
import { html } from 'diff2html'
import type { DiffFile } from 'diff2html/lib/types.js'
import Handlebars from 'handlebars'
import { type HighlightedLine, highlightHtml } from './highlight.ts'

/** How many unchanged lines to show around a change. */
const CONTEXT_LINES = 5
/** Folding fewer lines than this would save no space. */
const MIN_FOLDED_LINES = 3

/** diff2html pairs the lines and marks changed words. We only want its rows, as data. */
const ROW_TEMPLATES = {
  'generic-wrapper': '{{{content}}}',
  'generic-block-header': '',
  'generic-line': '{{type}}|{{lineNumber}}|{{{content}}}\n',
  'side-by-side-file-diff': '{{{diffs.left}}}\n{{{diffs.right}}}',
}
const ROW_PATTERN = /^(?:d2h-(ins|del))?[^|]*\|(\d*)\|(.*)$/s

interface Row {
  readonly cells: string
  /** The row's CSS class; empty for an unchanged line. */
  readonly kind: string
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

/** Information about lines of the new side. */
export interface LineAnnotations {
  /** The definition that contains a line, to show above it. */
  readonly definitionAt: (line: number) => string
  /** Links to the passages about changed lines, as HTML; empty if there are none. */
  readonly chapterLinks: (lines: readonly number[]) => string
}

/** Returns the table bodies of both sides, highlighted, folded and labeled. */
export function foldSides(
  diff: DiffFile,
  highlighted: readonly [before: HighlightedLine[], after: HighlightedLine[]],
  id: string,
  { definitionAt, chapterLinks }: LineAnnotations,
): [string, string] {
  const [before = '', after = ''] = html([diff], {
    outputFormat: 'side-by-side',
    drawFileList: false,
    matching: 'lines',
    diffStyle: 'word',
    rawTemplates: ROW_TEMPLATES,
  }).split('\n\n')
  const rows = [
    parseRows(before, highlighted[0]),
    parseRows(after, highlighted[1]),
  ] as const
  const isChange = rows[1].map((row, i) => row.isChange || rows[0][i]?.isChange === true)
  const ranges = splitIntoRanges(isChange)
  const renderSide = (side: 0 | 1) =>
    ranges
      .map(({ from, to, isFolded }, i) => {
        const rangeRows = rows[side].slice(from, to)
        const changeId = side === 1 ? `${id}-change-${i}` : null
        if (!isFolded) {
          const changedLines = rangeRows.flatMap((_, offset) =>
            isChange[from + offset] ? [lineAt(rows[1], from + offset)] : [],
          )
          const linksHtml = chapterLinks(changedLines)
          const headerRow = linksHtml && infoRow(side === 1 ? linksHtml : '&nbsp;')
          return renderVisible(
            headerRow,
            rangeRows,
            isChange.indexOf(true, from) - from,
            changeId,
          )
        }
        const nextChange = isChange.indexOf(true, to)
        const definition =
          side === 0 || nextChange === -1
            ? ''
            : definitionAt(lineAt(rows[1], nextChange))
        return renderFolded(rangeRows, `${id}-fold-${i}`, definition)
      })
      .join('')
  return [renderSide(0), renderSide(1)]
}

function parseRows(side: string, highlighted: readonly HighlightedLine[]): Row[] {
  return side
    .split('\n')
    .filter((row) => row !== '')
    .map((row) => {
      const [, kind = '', lineText = '', code = ''] = ROW_PATTERN.exec(row) ?? []
      const line = lineText === '' ? null : Number(lineText)
      const text = line === null ? '' : highlightHtml(code, highlighted[line - 1] ?? [])
      return {
        cells: `<td>${lineText}<td>${text}`,
        kind: line === null ? 'gap' : kind,
        line,
        isChange: kind !== '',
      }
    })
}

/** Splits the rows into changes with their surroundings, and the lines between them. */
function splitIntoRanges(isChange: readonly boolean[]): RowRange[] {
  const isNearChange = isChange.map((_, i) =>
    isChange.slice(Math.max(0, i - CONTEXT_LINES), i + CONTEXT_LINES + 1).includes(true),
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

/** A row's line number. For a gap, this is the nearest line above it. */
function lineAt(rows: readonly Row[], rowIndex: number): number {
  for (let i = rowIndex; i >= 0; i -= 1) {
    const line = rows[i]?.line ?? null
    if (line !== null) return line
  }
  return 1
}

function renderFolded(rows: readonly Row[], id: string, definition: string): string {
  const button = `<button type="button" data-fold="${id}">${rows.length} lines unchanged</button>`
  const text = `${button} ${Handlebars.escapeExpression(definition)}`
  return (
    `<tbody class="fold">${infoRow(text)}</tbody>` +
    `<tbody data-folded="${id}" hidden>${rows.map((row) => renderRow(row)).join('')}</tbody>`
  )
}

function infoRow(html: string): string {
  return `<tr class="info"><td><td>${html}`
}

function renderVisible(
  headerRow: string,
  rows: readonly Row[],
  firstChange: number,
  id: string | null,
): string {
  const rowsHtml = rows.map((row, i) => renderRow(row, i === firstChange ? id : null))
  return `<tbody>${headerRow}${rowsHtml.join('')}</tbody>`
}

/** Omits the optional end tags, since a page has tens of thousands of rows. */
function renderRow({ cells, kind }: Row, changeId: string | null = null): string {
  if (changeId === null) return `<tr${kind && ` class="${kind}"`}>${cells}`
  return `<tr id="${changeId}" class="${`change ${kind}`.trim()}" tabindex="-1">${cells}`
}
