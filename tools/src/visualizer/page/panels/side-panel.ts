import { escapeControlChars } from '../../../base/events/text.ts'
import { pluralize } from '../../../base/testlog/plural.ts'
import { button, h } from '../../../base/web/dom.ts'
import type { Timeline } from '../../model/timeline.ts'
import { findConflict } from '../../narrative/conflict.ts'
import { keyMoments } from '../../narrative/key-moments.ts'
import { coverage } from '../summary/findings.ts'
import { MomentLinks, momentLink } from '../summary/moment-links.ts'
import { TermList } from '../summary/term-list.ts'
import { type DetailActions, renderDetails } from './details.ts'
import { renderExplanation } from './explanation-panel.ts'
import { SourcePanel } from './source-panel.ts'
import { renderStatePanel } from './state-panel.ts'

/** Any smaller, and the panel is too short for the source and an explanation. */
const ROOMY_WINDOW = '(min-width: 1050px) and (min-height: 640px)'

interface SideActions extends DetailActions {
  readonly selectTerm: (row: number) => void
}

/** The collapsible summary of the run, above the test's source and the selected event. */
export class SidePanel {
  readonly element = h('aside', { 'aria-label': 'State and details', tabindex: 0 })
  private readonly actions: SideActions
  private readonly summary = h('section', {
    class: 'run-summary',
    'aria-label': 'Summary',
  })
  private readonly eventPanel = h('div', { class: 'selected-event' })
  private readonly lowerPanel = h('div', { class: 'below-summary' }, this.eventPanel)
  private readonly toggle = button('', () => this.setExpanded(!this.isExpanded), {
    class: 'summary-toggle',
  })
  private timeline: Timeline | null = null
  private termList: TermList | null = null
  private momentLinks: MomentLinks | null = null
  private source: SourcePanel | null = null
  private row = 0
  private isExpanded = false

  constructor(actions: SideActions) {
    this.actions = actions
    this.element.append(this.toggle, this.summary, this.lowerPanel)
  }

  show(timeline: Timeline, row: number, withSummary: boolean): void {
    if (timeline !== this.timeline) this.renderSummary(timeline)
    const isNewRow = row !== this.row
    this.row = row
    this.toggle.hidden = false
    this.eventPanel.replaceChildren(
      renderExplanation(timeline, row, this.actions),
      renderStatePanel(timeline, row),
      renderDetails(timeline, row, this.actions),
    )
    // A page opens on its summary. After that, the summary leaves room for the event.
    const isShared = withSummary && row !== timeline.openingRow
    this.summary.classList.toggle('shared', isShared)
    this.setExpanded(withSummary)
    if (!isNewRow) return
    const current =
      this.summary.querySelector(':focus') ??
      this.summary.querySelector('[aria-current=true]')
    if (isShared) current?.scrollIntoView({ block: 'nearest' })
    this.element.scrollTop = 0
    this.lowerPanel.scrollTop = 0
    // A phone has room for only one of them.
    const top =
      this.lowerPanel.getBoundingClientRect().top -
      this.toggle.getBoundingClientRect().bottom
    if (isShared && top > this.element.clientHeight / 2) this.element.scrollTop = top
  }

  /** While a live run scrolls by, only the state of the servers is readable. */
  showLive(timeline: Timeline, row: number): void {
    this.toggle.hidden = true
    this.setExpanded(false)
    this.eventPanel.replaceChildren(renderStatePanel(timeline, row))
  }

  focusSummary(): void {
    this.setExpanded(true)
    this.element.scrollIntoView({ block: 'nearest' })
    const list = this.momentLinks ?? this.termList
    list?.focus()
  }

  /** @returns false if it has folded instead, or if the log has no source. */
  focusSource(): boolean {
    return this.source?.toggleFocus() ?? false
  }

  private setExpanded(isExpanded: boolean): void {
    if (isExpanded !== this.isExpanded) this.element.scrollTop = 0
    this.isExpanded = isExpanded
    this.toggle.setAttribute('aria-expanded', String(isExpanded))
    this.summary.hidden = !isExpanded
    // At the first row, nothing is known about the servers yet.
    this.eventPanel.hidden =
      isExpanded && this.row === 0 && this.timeline?.header.openAt !== 0
    this.lowerPanel.hidden = this.eventPanel.hidden && !this.source
    const hasRoom = !isExpanded && matchMedia(ROOMY_WINDOW).matches
    this.source?.show(this.row, hasRoom || this.eventPanel.hidden)
    if (!isExpanded) return
    this.momentLinks?.highlight(this.row)
    this.termList?.highlight(this.row)
  }

  private renderSummary(timeline: Timeline): void {
    const { analysis, testSource, isScripted } = timeline.header
    // A scripted test makes up its terms and their leaders.
    const terms = isScripted ? [] : (analysis?.terms ?? [])
    const electedCount = terms.filter(({ leader }) => leader !== null).length
    this.timeline = timeline
    this.source?.element.remove()
    this.source = testSource
      ? new SourcePanel(timeline, testSource, this.actions.select)
      : null
    if (this.source) this.lowerPanel.prepend(this.source.element)
    this.termList =
      terms.length > 0 ? new TermList(timeline, this.actions.selectTerm) : null
    const moments = keyMoments(timeline)
    this.momentLinks =
      moments.length > 0
        ? new MomentLinks(timeline, moments, this.actions.selectTerm)
        : null
    const elected = pluralize(electedCount, 'election won', 'elections won')
    const hasSubtitle = terms.length > 0 && !this.momentLinks
    this.toggle.replaceChildren(
      h('b', {}, 'Summary'),
      h('small', {}, hasSubtitle ? ` ${elected} ` : ' '),
      h('kbd', { 'aria-hidden': 'true' }, 's'),
    )
    const termDetails =
      this.termList?.element ??
      h(
        'p',
        { class: 'muted', hidden: isScripted === true },
        'No elections were found in this log.',
      )
    // Our tests log everything, so what went unchecked had nothing to check.
    const isSimulated = timeline.header.part !== null && timeline.header.network !== null
    const title = h('summary', {}, `Each term in detail (${elected})`)
    this.summary.replaceChildren(
      ...this.renderConflict(timeline),
      ...(this.momentLinks
        ? [
            this.momentLinks.element,
            h(
              'details',
              { class: 'terms', hidden: terms.length === 0 },
              title,
              termDetails,
            ),
          ]
        : [termDetails]),
      ...(analysis
        ? [
            coverage(
              isSimulated && !analysis.unread
                ? { ...analysis, unchecked: analysis.undecided ?? [] }
                : analysis,
              timeline.header,
            ),
          ]
        : []),
    )
  }

  private renderConflict(timeline: Timeline): HTMLElement[] {
    const { events, notes } = findConflict(timeline)
    if (events.length + notes.length === 0) {
      const isUnexplained = timeline.header.failure && timeline.evidenceRows.size === 0
      const note = 'The log does not say which events led to this failure.'
      return isUnexplained ? [h('p', { class: 'muted' }, note)] : []
    }
    const links = events.map((event) =>
      h(
        'li',
        {},
        momentLink(timeline, { ...event, kind: 'failure' }, this.actions.selectTerm),
      ),
    )
    // The banner's failure may have come later than the violation that has the evidence.
    const { failure, evidence } = timeline.header
    const isOther =
      evidence && failure?.row !== undefined && failure.row !== evidence.row
    const title = `${events.length > 0 ? 'The events' : 'What is'} behind the ${isOther ? 'violation' : 'failure'}`
    return [
      h(
        'div',
        { class: 'conflict' },
        h('h2', {}, title),
        ...notes.map((note) => h('p', {}, escapeControlChars(note))),
        links.length > 0 ? h('ol', {}, ...links) : null,
      ),
    ]
  }
}
