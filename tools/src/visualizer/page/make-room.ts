/** Folds the panes around the table when too few events fit in it. */
import type { Fold } from './controls/fold.ts'
import type { EventTable } from './table/table.ts'
import type { View } from './view/view-state.ts'

/** With room for fewer events, the overview folds, and then even a chosen event's logs. */
const WANTED_EVENTS_IN_VIEW = 12
const MIN_EVENTS_IN_VIEW = 7

/** The events get the room first. A chosen event keeps its logs the longest. */
export function makeRoom(
  view: View,
  table: EventTable,
  overview: Fold,
  logs: Fold,
): void {
  const { layout, selected } = view
  const lacksRoomFor = (count: number) =>
    table.viewportHeight < layout.top(Math.min(count, layout.count))
  overview.suggest(false)
  logs.suggest(false)
  if (selected === 0) logs.suggest(lacksRoomFor(WANTED_EVENTS_IN_VIEW))
  overview.suggest(
    lacksRoomFor(WANTED_EVENTS_IN_VIEW) || isSqueezed(table.element, layout.height),
  )
  if (lacksRoomFor(MIN_EVENTS_IN_VIEW)) logs.suggest(true)
}

/** Whether the panels below the table leave it less than half of the window. */
function isSqueezed(table: HTMLElement, rowsHeight: number): boolean {
  const isAbove = table.offsetWidth === table.parentElement?.clientWidth
  return isAbove && table.offsetHeight < Math.min(innerHeight / 2, rowsHeight)
}
