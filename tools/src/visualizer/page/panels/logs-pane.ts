/** The folding pane below the table, with the servers' logs as of the selected event. */
import { h } from '../../../base/web/dom.ts'
import { findConflict } from '../../narrative/conflict.ts'
import { formatCount } from '../../narrative/labels.ts'
import { Fold } from '../controls/fold.ts'
import type { View } from '../view/view-state.ts'
import { renderLogs } from './log-panel.ts'

export class LogsPane {
  readonly element = h('section', {
    class: 'logs',
    tabindex: 0,
    'aria-label': 'Logs',
    hidden: true,
  })
  readonly fold = new Fold('Logs', this.element)
  private readonly body = h('div')
  private readonly view: View
  private readonly isLive: boolean

  constructor(view: View, isLive: boolean) {
    this.view = view
    this.isLive = isLive
    this.element.append(this.fold.button, this.body)
    // Beside the details, the logs are narrower than their folded strip.
    this.fold.button.addEventListener('click', () => this.render())
  }

  render(): void {
    const { timeline, selected } = this.view
    this.element.hidden = !timeline.logs.hasEntries || selected < 0
    if (this.element.hidden) return
    // At the first row every log is empty, so show how they end up.
    const isOverview = selected === 0 && !this.isLive
    const isFailure = selected > 0 && selected === timeline.openingRow
    const row =
      isOverview || isFailure
        ? timeline.beforeShutdown(isOverview ? timeline.rows - 1 : selected)
        : selected
    const caption = isOverview
      ? 'at the end of the run'
      : isFailure
        ? 'at the failure'
        : `after event ${formatCount(row + 1)}, at ${timeline.clock.label(row)}`
    const focus = isFailure ? findConflict(timeline).index : undefined
    const width = this.element.clientWidth
    this.body.replaceChildren(...renderLogs(timeline, row, { width, caption, focus }))
  }
}
