/** The results of the invariant checks: violations, warnings and coverage. */
import { defineInvariant } from '../../testlog/invariants.ts'
import type { Analysis, Evidence, Violation } from '../shared/analysis.ts'
import type { TimelineHeader } from '../shared/page-format.ts'
import { escapeControlChars, shorten } from '../shared/text.ts'
import { interruption } from '../shared/verdict.ts'
import { button, h, listen } from './dom.ts'
import { countWithNoun, formatCount } from './labels.ts'

const MAX_LINE_LENGTH = 600

type Select = (row: number) => void

/** The first violation in full, and the rest behind a disclosure. */
export function violationBox(
  {
    violations: [first, ...rest],
    omitted = 0,
  }: Pick<Analysis, 'violations' | 'omitted'>,
  select: Select,
): HTMLElement | null {
  if (!first) return null
  return h(
    'div',
    { class: 'findings violations', role: 'alert' },
    renderFinding(first, select),
    rest.length > 0
      ? disclosure(countWithNoun(rest.length, 'more violation'), rest, select, omitted)
      : null,
  )
}

export function warningBox({ warnings }: Analysis, select: Select): HTMLElement | null {
  if (warnings.length === 0) return null
  const invariants = [...new Set(warnings.map(({ invariant }) => invariant))]
  const title = `${countWithNoun(warnings.length, 'warning')}: ${invariants.join(', ')}`
  return h('div', { class: 'findings warnings' }, disclosure(title, warnings, select))
}

function disclosure(
  title: string,
  findings: readonly Violation[],
  select: Select,
  omitted = 0,
): HTMLElement {
  const element = h('details', {}, h('summary', {}, title))
  return listen(element, {
    ontoggle: () => {
      if (element.childElementCount > 1) return
      element.append(...findings.map((item) => renderFinding(item, select)))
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
  { invariant, message, evidence }: Violation,
  select: Select,
): HTMLElement {
  return h(
    'div',
    { class: 'finding' },
    h(
      'p',
      {},
      h('b', {}, `${escapeControlChars(invariant)}: `),
      escapeControlChars(message),
    ),
    definitionLine(invariant),
    ...evidence.map((line) => evidenceLine(line, select)),
  )
}

export function definitionLine(invariant: string): HTMLElement | null {
  const definition = defineInvariant(invariant, 'This invariant')
  return definition === null ? null : h('p', { class: 'definition' }, definition)
}

function evidenceLine({ file, line, row, text }: Evidence, select: Select): HTMLElement {
  return h(
    'p',
    { class: 'evidence' },
    button(`${escapeControlChars(file)}:${line}`, () => select(row), {
      title: 'Go to this line',
    }),
    ' ',
    h('code', {}, escapeControlChars(shorten(text, MAX_LINE_LENGTH))),
  )
}

/** Which invariants were violated, which were not, and which the log cannot decide. */
export function coverage(
  { violations, warnings, checked, unchecked }: Analysis,
  { status, failure }: Pick<TimelineHeader, 'status' | 'failure'> = {
    status: 'log',
    failure: null,
  },
): HTMLElement {
  const stopReason = interruption(status)
  const isClean = stopReason === null && violations.length === 0
  const [reason] =
    violations.length === 0 && failure ? failure.message.split('\n', 1) : []
  const violatedNames = new Set(violations.map(({ invariant }) => invariant))
  const warnedNames = new Set(warnings.map(({ invariant }) => invariant))
  const passedNames = checked.filter(
    (name) => !violatedNames.has(name) && !warnedNames.has(name),
  )
  const renderGroup = (title: string, style: string, names: readonly string[]) =>
    names.length === 0
      ? []
      : [
          h('dt', { class: style }, title),
          h('dd', {}, escapeControlChars(names.join(', '))),
        ]
  return h(
    'dl',
    { class: 'coverage' },
    ...renderGroup(
      'The test failed',
      'violated',
      reason ? [shorten(reason, MAX_LINE_LENGTH)] : [],
    ),
    ...renderGroup('Violated', 'violated', [...violatedNames]),
    ...renderGroup('Warning', 'suspect', [...warnedNames]),
    ...renderGroup(
      stopReason === null ? 'No violation found' : `Checked until ${stopReason}`,
      isClean ? 'clean' : 'muted',
      passedNames,
    ),
    ...renderGroup('Not checked: this log lacks the evidence', 'muted', unchecked),
  )
}
