/** Reloads the page whenever `dotest.sh --watch` reruns the test. */
import { nearestTo, placeOf } from './place.ts'
import type { Timeline } from './timeline.ts'

/** The sessionStorage key for the selected event's anchor. */
const PLACE = 'place'

/** URL parameters that refer to rows: selected, first visible and pinned. */
const SELECTED = 'e'
const OTHERS = ['top', 'pin']

/**
 * Restores the selection from the previous run, and reloads when there is a newer one.
 *
 * @param eventsUrl where the server announces new runs.
 */
export function followRuns(timeline: Timeline, news: string): void {
  const given = selectAgain(timeline)
  new EventSource(news).onmessage = () => {
    const hash = readFields()
    const row = Number(hash.get(SELECTED)) - 1
    // Save only a selection the user made. Otherwise one run that lacks the event, such
    // as a failing one, would make later runs forget it.
    if (row >= 0 && row !== given) {
      sessionStorage.setItem(PLACE, JSON.stringify(placeOf(timeline, row)))
    }
    for (const name of [SELECTED, ...OTHERS]) hash.delete(name)
    history.replaceState(null, '', `#${hash}`)
    location.reload()
  }
}

/** @returns the automatically selected row, or null if the URL names one. */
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
