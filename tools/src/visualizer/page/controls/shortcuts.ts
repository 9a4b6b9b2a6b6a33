/** The timeline's keyboard shortcuts, in the order that the `?` dialog lists them. */
import type { MarkKind } from '../../model/indexes.ts'
import {
  type Destination,
  nextEffect,
  nextMark,
  previousCause,
} from '../view/navigation.ts'
import type { View } from '../view/view-state.ts'
import type { KeyCommand } from './keys.ts'
import type { ToolbarActions } from './toolbar.ts'

interface ShortcutActions extends Omit<ToolbarActions, 'go'> {
  /** Moves the selection by this many visible rows. */
  readonly move: (offset: number) => void
  readonly turnPage: (direction: 1 | -1) => void
  readonly visit: (destination: Destination) => void
  readonly togglePin: (row: number) => void
  readonly copy: () => void
  readonly showSummary: () => void
  readonly showSource: () => void
  readonly search: () => void
  readonly backToTable: () => void
}

export function shortcuts(view: View, actions: ShortcutActions): KeyCommand[] {
  const { move, turnPage, visit } = actions
  const jump = (kind: MarkKind, direction: 1 | -1) => () =>
    visit(nextMark(view, kind, direction))
  return [
    command(['ArrowDown', 'j'], 'next event', () => move(1)),
    command(['ArrowUp', 'k'], 'previous event', () => move(-1)),
    command('PageDown', 'next page', () => turnPage(1)),
    command('PageUp', 'previous page', () => turnPage(-1)),
    command(['Home', 'g'], 'first event', () => move(-view.timeline.rows)),
    command(['End', 'G'], 'last event', () => move(view.timeline.rows)),
    command('s', 'summary', actions.showSummary),
    command('o', 'open or fold the test’s source', actions.showSource),
    command('l', 'next leader', jump('leader', 1)),
    command('L', 'previous leader', jump('leader', -1)),
    command('f', 'next fault or repair', jump('fault', 1)),
    command('F', 'previous fault or repair', jump('fault', -1)),
    command('c', 'next commit', jump('commit', 1)),
    command('C', 'previous commit', jump('commit', -1)),
    command('x', 'next failure', jump('failure', 1)),
    command('X', 'previous failure', jump('failure', -1)),
    command('m', 'follow a message to its arrival, then to its effects', () => {
      visit(nextEffect(view))
    }),
    command('M', 'go to the cause of this event', () => visit(previousCause(view))),
    command('/', 'search', actions.search),
    command('n', 'next match', () => actions.step(1)),
    command('N', 'previous match', () => actions.step(-1)),
    command('b', 'show or hide heartbeats', () => {
      actions.setFilters({ hideHeartbeats: !view.filters.hideHeartbeats })
    }),
    command('t', 'draw time to scale, or compress idle time', () => {
      actions.setSpacing(view.spacing === 'even' ? 'time' : 'even')
    }),
    command('v', 'switch between columns and lanes', () => {
      actions.setLook(view.viewMode === 'lanes' ? 'columns' : 'lanes')
    }),
    command('p', 'pin or unpin this event', () => actions.togglePin(view.selected)),
    command('y', 'copy the raw lines of the pinned or selected events', actions.copy),
    command('?', 'show keyboard shortcuts', actions.help),
    command('Escape', 'back to the table', actions.backToTable),
  ]
}

function command(keys: string | string[], does: string, run: () => void): KeyCommand {
  return { keys: [keys].flat(), does, run }
}
