/** Builds the table's rows: the header, and one for each event. */
import { pluralize } from '../../../base/testlog/plural.ts'
import { h } from '../../../base/web/dom.ts'
import { floorIndex } from '../../model/timeline.ts'
import { citedRows } from '../../narrative/conflict.ts'
import { durationText, isFailureRow } from '../../narrative/labels.ts'
import { NO_LOSSES } from '../view/fold-losses.ts'
import type { View } from '../view/view-state.ts'
import { type CellOptions, headCells, rowCells } from './cells.ts'

const MAX_FAILURE_LINES = 200
const FAILURE_PADDING = 8

function cellOptions(view: View): CellOptions {
  const { lanes, viewMode: look, shownFilters, filtered } = view
  const { losses = NO_LOSSES } = filtered
  return { lanes, look, searched: shownFilters.text, losses }
}

/** Fills the header row, and gives the CSS the numbers that size the columns. */
export function renderHead(table: HTMLElement, head: HTMLElement, view: View): void {
  const { lanes, timeline } = view
  const time = h(
    'div',
    { role: 'columnheader', class: 'cell time' },
    timeline.clock.heading,
  )
  const cells = headCells(timeline, cellOptions(view))
  head.replaceChildren(time, ...cells)
  table.setAttribute('aria-colcount', String(cells.length + 1))
  const serverCount = lanes.filter((lane) => timeline.isServer(lane)).length
  const otherLaneCount = lanes.length - serverCount
  table.classList.toggle('servers-only', otherLaneCount === 0)
  const { length } = timeline.clock.time(timeline.rows - 1)
  table.style.setProperty('--digits', String(length))
  const lastTerm = String(timeline.header.analysis?.terms.at(-1)?.term ?? 0)
  table.style.setProperty(
    '--extra-term-digits',
    String(Math.max(0, lastTerm.length - 2)),
  )
  table.style.setProperty('--others', String(otherLaneCount))
  table.style.setProperty('--servers', String(Math.max(serverCount, 1)))
  table.style.setProperty('--lanes', String(lanes.length))
}

export function rowElement(view: View, position: number): HTMLElement {
  const { timeline, layout } = view
  const row = layout.rows[position] ?? 0
  const { found } = view.filtered
  const idleMs = layout.breakBefore(position)
  const element = h(
    'div',
    {
      id: `row-${row}`,
      class: 'row',
      role: 'row',
      'aria-rowindex': position + 2,
      'data-row': row,
      'data-event': timeline.eventName(row),
      ...(idleMs > 0 && { 'data-break': breakText(view, position, idleMs) }),
      ...(found[floorIndex(found, row)] === row && { 'data-found': true }),
      ...((timeline.evidenceRows.has(row) ||
        timeline.marks.failure.includes(row) ||
        citedRows(timeline).includes(row)) && {
        'data-failure': true,
      }),
    },
    h('div', { role: 'gridcell', class: 'cell time' }, timeline.clock.time(row)),
  )
  if (isFailureRow(timeline, row)) {
    element.style.setProperty('--row', `${layout.heightAt(position)}px`)
    element.style.setProperty('--lines', String(MAX_FAILURE_LINES))
  }
  markChoice(element, view)
  element.append(...rowCells(timeline, row, cellOptions(view)))
  return element
}

/** Labels a gap in which nothing happened, or in which every event is filtered out. */
function breakText(view: View, position: number, idleMs: number): string {
  const { rows } = view.layout
  const hiddenCount = (rows[position] ?? 0) - (rows[position - 1] ?? 0) - 1
  const time = durationText(idleMs)
  const { clock, isPartial } = view.timeline
  const idleText = `${time} ${isPartial ? 'later' : 'idle'}`
  const text =
    hiddenCount > 0 ? `${time}, ${pluralize(hiddenCount, 'event')} hidden` : idleText
  const date = clock.date(rows[position] ?? 0)
  return date === clock.date(rows[position - 1] ?? 0) ? text : `${text} · ${date}`
}

/** Marks a row as selected or pinned. */
export function markChoice(element: HTMLElement, view: View): void {
  const row = Number(element.dataset.row)
  element.setAttribute('aria-selected', String(row === view.selected))
  element.toggleAttribute('data-pinned', view.pinned.has(row))
}

/** Gives a failure's row the height of its text, measured by trying it in `body`. */
export function fitFailureRows(body: HTMLElement, view: View): void {
  const { timeline, layout } = view
  for (const row of [timeline.openingRow, timeline.rows - 1]) {
    const position = layout.positionOf(row)
    if (!layout.has(row) || !isFailureRow(timeline, row)) continue
    const probe = body.appendChild(rowElement(view, position))
    const textHeight = probe.querySelector('.lines')?.scrollHeight ?? 0
    layout.resize(position, Math.max(layout.rowHeight, textHeight + FAILURE_PADDING))
    probe.remove()
  }
}
