/** The results of the invariant checks: violations, warnings and coverage. */

import { escapeControlChars, shorten } from '../../../base/events/text.ts'
import { isCodeFailure } from '../../../base/testlog/invariants.ts'
import { pluralize } from '../../../base/testlog/plural.ts'
import { button, h, listen } from '../../../base/web/dom.ts'
import type { Analysis, Evidence, Violation } from '../../format/analysis.ts'
import type { TimelineHeader } from '../../format/page-format.ts'
import { interruption } from '../../format/verdict.ts'
import type { Timeline } from '../../model/timeline.ts'
import { authorName, formatCount, rowText } from '../../narrative/labels.ts'

const MAX_LINE_LENGTH = 600
/** Any more names would push the test's source down. */
const MAX_UNFOLDED = 3

type Select = (row: number) => void

/** The first violation in full, and the rest and any warnings behind disclosures. */
export function violationBox(
  timeline: Timeline,
  {
    violations: [first, ...rest],
    warnings,
    omitted = 0,
  }: Pick<Analysis, 'violations' | 'warnings' | 'omitted'>,
  select: Select,
): HTMLElement | null {
  if (!first) return null
  return h(
    'div',
    { class: 'findings violations', role: 'alert' },
    renderFinding(timeline, first, select),
    findingsList(timeline, 'more violation', rest, select, omitted),
    findingsList(timeline, 'warning', warnings, select),
  )
}

export function warningBox(
  timeline: Timeline,
  { warnings }: Analysis,
  select: Select,
): HTMLElement | null {
  const list = findingsList(timeline, 'warning', warnings, select)
  return list && h('div', { class: 'findings warnings' }, list)
}

/** A disclosure that counts the findings and names their invariants; null for none. */
export function findingsList(
  timeline: Timeline,
  noun: string,
  findings: readonly Violation[],
  select: Select,
  omitted = 0,
): HTMLElement | null {
  if (findings.length === 0) return null
  const invariants = [...new Set(findings.map(({ invariant }) => invariant))].join(', ')
  const title = `${pluralize(findings.length, noun)}: ${escapeControlChars(invariants)}`
  const element = h('details', {}, h('summary', {}, title))
  return listen(element, {
    ontoggle: () => {
      if (element.childElementCount > 1) return
      element.append(...findings.map((item) => renderFinding(timeline, item, select)))
      if (omitted > 0)
        element.append(
          h(
            'p',
            {},
            `${formatCount(omitted)} more violations or warnings are not shown.`,
          ),
        )
    },
  })
}

function renderFinding(
  timeline: Timeline,
  { invariant, message, evidence, expected }: Violation,
  select: Select,
): HTMLElement {
  return h(
    'div',
    { class: 'finding' },
    // A phone shows only the first lines of the box.
    expected
      ? h('p', {}, `The test expects this violation: ${escapeControlChars(expected)}.`)
      : null,
    h(
      'p',
      {},
      h('b', {}, `${escapeControlChars(invariant)}: `),
      escapeControlChars(message),
    ),
    definitionLine(timeline, invariant),
    ...evidence.map((line) => evidenceLine(timeline, line, select)),
  )
}

export function definitionLine(
  { header }: Timeline,
  invariant?: string,
): HTMLElement | null {
  const definition = header.definitions?.find(([name]) => name === invariant)
  return definition ? h('p', { class: 'definition' }, definition[1]) : null
}

function evidenceLine(
  timeline: Timeline,
  { file, line, row, text }: Evidence,
  select: Select,
): HTMLElement {
  // Our own lines are JSON, which nobody wrote to be read.
  const quote =
    timeline.header.source === 'raft'
      ? `${authorName(timeline, row)}: ${rowText(timeline, row)[2]}`
      : escapeControlChars(shorten(text, MAX_LINE_LENGTH))
  return h(
    'p',
    { class: 'evidence' },
    button(`${escapeControlChars(file)}:${line}`, () => select(row), {
      title: 'Go to this line',
    }),
    ' ',
    h('code', {}, quote),
  )
}

/** Which invariants were violated, which were not, and which the log cannot decide. */
export function coverage(
  { violations, warnings, checked, unchecked, unread }: Analysis,
  { status }: TimelineHeader,
): HTMLElement {
  const stopReason = interruption(status)
  const isClean = stopReason === null && violations.length === 0
  const violatedNames = new Set(violations.map(({ invariant }) => invariant))
  const warnedNames = new Set(warnings.map(({ invariant }) => invariant))
  const passedNames = checked.filter(
    (name) => !violatedNames.has(name) && !warnedNames.has(name),
  )
  const renderGroup = (title: string, style: string, names: readonly string[]) => {
    const list = escapeControlChars(names.join(', '))
    const count = h('summary', {}, pluralize(names.length, 'invariant'))
    const isFolded = names === passedNames && names.length > MAX_UNFOLDED
    const body = h('dd', {}, isFolded ? h('details', {}, count, list) : list)
    return names.length === 0 ? [] : [h('dt', { class: style }, title), body]
  }
  return h(
    'dl',
    { class: 'coverage' },
    ...renderGroup(
      'Violated',
      'violated',
      [...violatedNames].filter((name) => !isCodeFailure(name)),
    ),
    ...renderGroup('Warning', 'suspect', [...warnedNames]),
    ...renderGroup(
      stopReason === null ? 'No violation found' : `Checked until ${stopReason}`,
      isClean ? 'clean' : 'muted',
      passedNames,
    ),
    ...renderGroup(
      unread ? 'Not checked' : 'Not checked: this log lacks the evidence',
      'muted',
      unchecked,
    ),
  )
}
