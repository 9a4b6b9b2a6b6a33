import { isKnownEvent } from 'tools/testlog/event'
import { button, h, listen, setText } from 'tools/web/dom'
import { isRoutine } from '../../sim/significance.ts'
import type { PlayEvent } from '../../sim/simulation/event-recorder.ts'
import type { Run } from '../../sim/simulation/simulation.ts'
import { describeEvent, formatTime } from '../format.ts'

const MAX_EVENTS_SHOWN = 30

/** Recent events, newest first. Selecting one shows why it happened. */
export class EventList {
  readonly element = h('section', { class: 'events', 'aria-label': 'Events' })
  private readonly title = h('h3')
  private readonly list = h('ol', { reversed: true })
  private readonly onSelect: (event: PlayEvent) => void
  private simulation: Run | null = null
  private processedCount = 0
  private showsRoutine = false
  private visibleEvents: PlayEvent[] = []

  constructor(onSelect: (event: PlayEvent) => void) {
    this.onSelect = onSelect
    const checkbox = listen(h('input', { type: 'checkbox' }), {
      onchange: () => {
        this.showsRoutine = checkbox.checked
        if (this.simulation) this.reset(this.simulation)
      },
    })
    const label = h('label', {}, checkbox, ' show heartbeats')
    this.list.tabIndex = 0
    this.list.setAttribute('aria-label', 'Events, latest first')
    this.element.append(h('div', { class: 'head' }, this.title, label), this.list)
  }

  /** @param cluster follows the title if there are two clusters. */
  render(simulation: Run, cluster = ''): void {
    setText(this.title, `Events${cluster}`)
    if (simulation !== this.simulation) this.reset(simulation)
    else this.addNewEvents(simulation)
  }

  private addNewEvents({ events }: Run): void {
    if (events.length === this.processedCount) return
    const newEvents = events
      .slice(this.processedCount)
      .filter((event) => this.isShown(event))
    this.processedCount = events.length
    if (newEvents.length === 0) return
    this.visibleEvents = [...this.visibleEvents, ...newEvents].slice(-MAX_EVENTS_SHOWN)
    this.list.replaceChildren(
      ...this.visibleEvents.toReversed().map((event) => this.renderItem(event)),
    )
  }

  private reset(simulation: Run): void {
    this.simulation = simulation
    this.processedCount = 0
    this.visibleEvents = []
    this.list.replaceChildren()
    this.addNewEvents(simulation)
  }

  private isShown(event: PlayEvent): boolean {
    return this.showsRoutine || !isRoutine(event)
  }

  private renderItem(event: PlayEvent): HTMLElement {
    const time = h('span', { class: 'time' }, formatTime(event.time))
    const eventButton = button('', () => this.onSelect(event), {
      'data-event': event.event,
    })
    eventButton.append(time, ' ')
    if (!isKnownEvent(event.event) && event.client === undefined)
      eventButton.append(h('span', { class: 'kind' }, event.event), ' ')
    eventButton.append(describeEvent(event))
    return h('li', {}, eventButton)
  }
}
