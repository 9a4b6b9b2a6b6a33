/** Where to go from the selected event: the next match or mark, its cause or effect. */

import { findCause, nextInChain } from '../../facts/turns.ts'
import type { MarkKind } from '../../model/indexes.ts'
import { floorIndex, NONE } from '../../model/timeline.ts'
import type { View } from './view-state.ts'

/** A row to select, something to tell the reader, or both. */
export interface Destination {
  readonly row?: number
  readonly notice?: string
}

export function nextMark(view: View, kind: MarkKind, direction: 1 | -1): Destination {
  const row = nextIn(view.timeline.marks[kind], view.selected, direction)
  if (row !== undefined) return { row }
  const side = direction === 1 ? 'after' : 'before'
  return { notice: `There is no ${kind} ${side} this event.` }
}

/** Past the last match, the search wraps around. */
export function nextMatch(view: View, direction: 1 | -1): Destination {
  if (!view.filters.text) return { notice: 'No active search. Press / to start one.' }
  const { found } = view.filtered
  const wrapped = found.at(direction === 1 ? 0 : -1)
  if (wrapped === undefined) return { notice: 'No visible event matches the search.' }
  const row = nextIn(found, view.selected, direction)
  if (row !== undefined) return { row }
  const end = direction === 1 ? 'top' : 'bottom'
  return { row: wrapped, notice: `The search continues from the ${end}.` }
}

/** Follows an event forward: from a send to its arrival, and then to its effects. */
export function nextEffect({ timeline, selected }: View): Destination {
  const row = nextInChain(timeline, selected)
  if (row !== NONE) return { row }
  return { notice: 'The log shows no further effects of this event.' }
}

export function previousCause({ timeline, selected }: View): Destination {
  const row = findCause(timeline, selected)
  if (row !== NONE) return { row }
  return { notice: 'The log does not show the cause of this event.' }
}

function nextIn(
  rows: ArrayLike<number>,
  from: number,
  step: 1 | -1,
): number | undefined {
  return rows[step === 1 ? floorIndex(rows, from) + 1 : floorIndex(rows, from - 1)]
}
