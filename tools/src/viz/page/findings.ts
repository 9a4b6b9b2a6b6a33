/** The results of the invariant checks: violations, warnings and coverage. */
import type { Analysis, Evidence, Violation } from '../shared/analysis.ts'
import { shorten, visible } from '../shared/text.ts'
import { button, h, listen } from './dom.ts'
import { count, counted } from './words.ts'

const MAX_LINE_LENGTH = 600

type Select = (row: number) => void

/** The first violation in full, and the rest behind a disclosure. */
export function violationBox(analysis: Analysis, select: Select): HTMLElement | null {
  const [first, ...rest] = analysis.violations
  if (!first) return null
  const { omitted = 0 } = analysis
  return h(
    'div',
    { class: 'findings violations', role: 'alert' },
    finding(first, select),
    rest.length > 0
      ? disclosure(counted(rest.length, 'more violation'), rest, select, omitted)
      : null,
  )
}

export function warningBox({ warnings }: Analysis, select: Select): HTMLElement | null {
  if (warnings.length === 0) return null
  const invariants = [...new Set(warnings.map(({ invariant }) => invariant))]
  const title = `${counted(warnings.length, 'warning')}: ${invariants.join(', ')}`
  return h('div', { class: 'findings warnings' }, disclosure(title, warnings, select))
}

function disclosure(
  title: string,
  all: readonly Violation[],
  select: Select,
  omitted = 0,
): HTMLElement {
  const element = h('details', {}, h('summary', {}, title))
  return listen(element, {
    ontoggle: () => {
      if (element.childElementCount > 1) return
      element.append(...all.map((one) => finding(one, select)))
      if (omitted > 0)
        element.append(
          h('p', {}, `${count(omitted)} more violations or warnings are not shown.`),
        )
    },
  })
}

function finding(
  { invariant, message, evidence }: Violation,
  select: Select,
): HTMLElement {
  return h(
    'div',
    { class: 'finding' },
    h('p', {}, h('b', {}, `${visible(invariant)}: `), visible(message)),
    ...evidence.map((line) => evidenceLine(line, select)),
  )
}

function evidenceLine({ file, line, row, text }: Evidence, select: Select): HTMLElement {
  return h(
    'p',
    { class: 'evidence' },
    button(`${visible(file)}:${line}`, () => select(row), { title: 'Go to this line' }),
    ' ',
    h('code', {}, visible(shorten(text, MAX_LINE_LENGTH))),
  )
}

/** Which invariants were violated, which were not, and which the log cannot decide. */
export function coverage({
  violations,
  warnings,
  checked,
  unchecked,
}: Analysis): HTMLElement {
  const violated = new Set(violations.map(({ invariant }) => invariant))
  const suspect = new Set(warnings.map(({ invariant }) => invariant))
  const clean = checked.filter((name) => !violated.has(name) && !suspect.has(name))
  const group = (title: string, style: string, names: readonly string[]) =>
    names.length === 0
      ? []
      : [h('dt', { class: style }, title), h('dd', {}, visible(names.join(', ')))]
  return h(
    'dl',
    { class: 'coverage' },
    ...group('Violated', 'violated', [...violated]),
    ...group('Warning', 'suspect', [...suspect]),
    ...group('No violation found', 'clean', clean),
    ...group('Not checked: this log lacks the evidence', 'muted', unchecked),
  )
}
