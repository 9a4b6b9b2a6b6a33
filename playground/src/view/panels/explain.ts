import { h } from 'tools/web/dom'
import type { Excerpt } from '../../sim/excerpt.ts'
import { explain } from '../../sim/explain.ts'
import { isRoutine, mostSignificantEvent } from '../../sim/significance.ts'
import type { PlayEvent } from '../../sim/simulation/event-recorder.ts'
import type { Run } from '../../sim/simulation/simulation.ts'
import { describeEvent, formatTime } from '../format.ts'

/**
 * Explains an event: the Raft rule behind it and the line of code that implements it.
 */
export class ExplanationPanel {
  readonly element = h('section', {
    class: 'explanation',
    'aria-label': 'What happened, and why',
  })
  private shownEvent: PlayEvent | null = null
  private readonly sourceHref: (file: string, line: number) => string

  constructor(sourceHref: (file: string, line: number) => string) {
    this.sourceHref = sourceHref
  }

  /**
   * Explains the selected event, or else the latest. Playback skips routine events.
   *
   * @param cluster follows the title if there are two clusters.
   */
  render(
    { events, part }: Run,
    isPlaying: boolean,
    selected: PlayEvent | null,
    cluster = '',
  ): void {
    const latest = isPlaying
      ? events.findLast((event) => !isRoutine(event))
      : mostSignificantEvent(events)
    const event = selected ?? latest ?? null
    // A banner already describes the violation.
    this.element.hidden = !selected && event?.event === 'check'
    if (event !== null && event === this.shownEvent) return
    this.shownEvent = event
    if (!event) {
      const hint = 'Press Play or Step to see the rule behind each event.'
      this.element.replaceChildren(h('h3', {}, 'Why'), h('p', { class: 'note' }, hint))
      return
    }
    const { title, text, paper, excerpt } = explain(event, part)
    const time = h('span', { class: 'time' }, formatTime(event.time))
    this.element.replaceChildren(
      h(
        'div',
        { class: 'head' },
        h('h3', {}, title + cluster),
        paper && h('span', { class: 'note' }, `In the paper: ${paper}`),
      ),
      h('p', { class: 'what' }, time, ` ${describeEvent(event)}`),
      h('p', {}, paper && h('b', {}, 'The rule: '), text),
      ...(excerpt === null ? [] : this.renderCode(excerpt, part.variantLabel)),
    )
  }

  private renderCode(excerpt: Excerpt, changeNote: string | null): HTMLElement[] {
    const { file, symbol, lines, firstLine, markedLine } = excerpt
    const line = markedLine ?? firstLine
    const sourceLabel = `${file}, line ${line}`
    // Modified code isn't in the repository, so there is nothing to link to. Other code
    // opens in a new tab, which leaves the run as it is.
    const link =
      changeNote === null
        ? h('a', { href: this.sourceHref(file, line), target: '_blank' }, sourceLabel)
        : `${sourceLabel}, ${changeNote}`
    const rows = lines.map((text, i) => {
      const lineNumber = firstLine + i
      const row = h(
        'span',
        { class: lineNumber === markedLine ? 'line marked' : 'line' },
        h('span', { class: 'number', 'aria-hidden': 'true' }, String(lineNumber)),
        `${text}\n`,
      )
      return row
    })
    const codeBlock = h('pre', { tabindex: 0 }, h('code', {}, ...rows))
    codeBlock.setAttribute('role', 'group')
    codeBlock.setAttribute('aria-label', `${symbol} in ${file}`)
    queueMicrotask(() => scrollToMarkedLine(codeBlock))
    return [h('p', { class: 'where' }, h('code', {}, symbol), ' in ', link), codeBlock]
  }
}

/** Scrolls the marked line into view without moving the page. */
function scrollToMarkedLine(codeBlock: HTMLElement): void {
  const marked = codeBlock.querySelector<HTMLElement>('.marked')
  if (marked)
    codeBlock.scrollTop =
      marked.offsetTop - Math.max(0, codeBlock.clientHeight - marked.offsetHeight) / 2
}
