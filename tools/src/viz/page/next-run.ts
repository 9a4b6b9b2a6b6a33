/** Follows a test that is run again and again, as `dotest.sh --watch` does. */
import { nearestTo, placeOf } from './place.ts'
import type { Timeline } from './timeline.ts'

/** The key under which the tab stores the selected place. */
const PLACE = 'place'

/** The address's parameters with rows: selected, first in sight, pinned. */
const SELECTED = 'e'
const OTHERS = ['top', 'pin']

/**
 * Selects the event that was selected in the run before, and reloads the page when there
 * is a newer run.
 *
 * @param news the address where a server announces one.
 */
export function followRuns(timeline: Timeline, news: string): void {
  const given = selectAgain(timeline)
  new EventSource(news).onmessage = () => {
    const hash = readFields()
    const row = Number(hash.get(SELECTED)) - 1
    // Otherwise the selection is automatic: a run that lacks the event, as a failing one
    // does, must not make the next runs forget it.
    if (row >= 0 && row !== given) {
      sessionStorage.setItem(PLACE, JSON.stringify(placeOf(timeline, row)))
    }
    for (const name of [SELECTED, ...OTHERS]) hash.delete(name)
    history.replaceState(null, '', `#${hash}`)
    location.reload()
  }
}

/** @returns the automatically selected row, or null if the address names one. */
function selectAgain(timeline: Timeline): number | null {
  const hash = readFields()
  if (hash.has(SELECTED)) return null
  const place = sessionStorage.getItem(PLACE)
  if (place === null) return timeline.openingRow
  const row = nearestTo(timeline, JSON.parse(place))
  hash.set(SELECTED, String(row + 1))
  history.replaceState(null, '', `#${hash}`)
  return row
}

function readFields(): URLSearchParams {
  return new URLSearchParams(location.hash.slice(1))
}
