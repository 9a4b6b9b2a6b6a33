import { capitalize } from 'tools/testlog/text'
import { h } from 'tools/web/dom'
import type { Part } from '../../sim/part.ts'
import { legendItems } from './messages.ts'

/** The elements that display a run. */
export interface BoardElements {
  readonly news: HTMLElement
  readonly caption: HTMLElement
  readonly waitingChanges: HTMLElement
  readonly stage: Element
  readonly modifiedStage: Element
  readonly faultButtons: HTMLElement
  readonly server: HTMLElement
  readonly message: HTMLElement
  readonly console: HTMLElement
  readonly logs: HTMLElement
  readonly modifiedLogs: HTMLElement
  readonly variantCard: HTMLElement
  readonly violationAlert: HTMLElement
  readonly explanation: HTMLElement
  readonly events: HTMLElement
}

/** The page layout. The cluster stays in view while the column beside it scrolls. */
export class Board {
  readonly element = h('div', { class: 'board' })
  private readonly left = h('div', { class: 'pane left' })
  private readonly right = h('div', { class: 'pane right' })
  private readonly tips = h('ol', { class: 'tips', 'aria-label': 'Things to try' })
  private readonly elements: BoardElements
  private layoutKey = ''

  constructor(elements: BoardElements) {
    this.elements = elements
    this.element.append(this.left, this.right)
  }

  /** @param isTwin shows two clusters side by side, with their logs below. */
  layOut(part: Part, isTwin: boolean): void {
    const { number } = part
    const variantLabel = isTwin ? part.variantLabel : null
    const { elements, tips } = this
    // A status message or a client needs the room.
    tips.hidden = !elements.caption.hidden || part.adapter.clients !== undefined
    if (this.layoutKey === `${number} ${variantLabel}`) return
    this.layoutKey = `${number} ${variantLabel}`
    this.element.classList.toggle('twin', variantLabel !== null)
    this.element.classList.toggle('service', part.adapter.clients !== undefined)
    this.element.classList.toggle('changing', part.adapter.members !== undefined)
    const legend = h(
      'ul',
      { class: 'legend', 'aria-label': 'Legend' },
      ...legendItems(part),
    )
    const { news, stage, logs, caption, violationAlert, faultButtons } = elements
    const { console, server, message, explanation, events, waitingChanges } = elements
    if (variantLabel === null) {
      tips.replaceChildren(...tipsFor(part).map((tip) => h('li', {}, tip)))
      this.left.replaceChildren(
        news,
        h('div', { class: 'clusters' }, figure('', stage)),
        legend,
        h('div', { class: 'selection' }, server, message),
      )
      const controls = h('div', { class: 'controls' }, faultButtons, console)
      this.right.replaceChildren(
        h(
          'div',
          { class: 'first-screen' },
          controls,
          violationAlert,
          caption,
          waitingChanges,
          tips,
          logs,
          explanation,
        ),
        events,
      )
      return
    }
    const name = capitalize(variantLabel)
    const modified = figure(name, elements.modifiedStage)
    this.left.replaceChildren(
      h('div', { class: 'clusters' }, figure('Original', stage), modified),
      legend,
      h(
        'div',
        { class: 'pair', hidden: !part.hasLog },
        h('div', {}, h('h3', {}, 'Original'), logs),
        h('div', {}, h('h3', {}, name), elements.modifiedLogs),
      ),
    )
    this.right.replaceChildren(
      violationAlert,
      caption,
      elements.variantCard,
      faultButtons,
      ...[console, server, message, waitingChanges, explanation, events],
    )
  }
}

function tipsFor({ hasLog, adapter }: Part): string[] {
  return [
    `${adapter.storage ? 'Crash' : 'Disconnect'} the leader, and watch the others elect a new one.`,
    'Pause, and Step through an election. Click a vote in flight to drop or delay it.',
    hasLog
      ? 'Disconnect the leader. Submit a command to both leaders, then reconnect it.'
      : 'Click a server to make it time out, or a link to cut it.',
  ]
}

function figure(caption: string, stage: Element): HTMLElement {
  const captions = caption === '' ? [] : [h('figcaption', {}, caption)]
  return h('figure', {}, ...captions, stage as HTMLElement)
}
