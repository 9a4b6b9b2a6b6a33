import { causeOf, effectsOf } from './causes.ts'
import { subjectOf } from './cells.ts'
import { button, h } from './dom.ts'
import { EVENT, NONE, type Timeline } from './timeline.ts'
import { fieldsOf, type Told, tell } from './told.ts'
import { count, laneName, rowText, timeText } from './words.ts'

/** How many effects to list. One turn of a leader can have hundreds. */
const MOST_EFFECTS = 12

export interface TellingActions {
  readonly select: (row: number) => void
  readonly line: (row: number) => Promise<string>
}

/** Explains an event: what happened, why it matters, its causes and its effects. */
export function telling(
  timeline: Timeline,
  row: number,
  actions: TellingActions,
): HTMLElement {
  const [, gist, message] = rowText(timeline, row)
  const time = timeline.clock.label(row)
  const rest = gist && !message.includes(gist) ? `: ${gist}` : ''
  const why = h('div', { class: 'why' })
  void toldOf(timeline, row, actions).then((told) => {
    why.replaceChildren(...whyItMatters(told))
  })
  return h(
    'section',
    { class: 'telling', 'aria-label': 'What happened' },
    h('h2', {}, ...subjectOf(timeline, row), `${message}${rest}`),
    h(
      'p',
      { class: 'muted' },
      `${timeline.eventName(row)}, event ${count(row + 1)} at ${time}`,
    ),
    why,
    ...chain(timeline, row, actions),
  )
}

async function toldOf(
  timeline: Timeline,
  row: number,
  { line }: TellingActions,
): Promise<Told> {
  const cause = causeOf(timeline, row)
  // Explaining a reply requires the arguments of its request.
  const isAnswer = timeline.event[row] === EVENT.send && cause !== NONE
  const request = isAnswer ? fieldsOf(await line(cause)).args : null
  return tell(timeline, row, fieldsOf(await line(row)), request)
}

function whyItMatters({ rule, knew, counted }: Told): HTMLElement[] {
  const paragraphs: HTMLElement[] = []
  if (rule) {
    const { text, paper } = rule
    paragraphs.push(h('p', { class: 'rule' }, `${text} `, h('small', {}, `(${paper})`)))
  }
  if (knew.length > 0) paragraphs.push(h('p', { class: 'knew' }, knew.join(' ')))
  if (counted.length > 0) paragraphs.push(majority(counted))
  return paragraphs
}

/** Draws the members, filling in those that make up the quorum. */
function majority(counted: Told['counted']): HTMLElement {
  const number = counted.filter(({ isIn }) => isIn).length
  const text = `${number} of ${counted.length}`
  const signs = counted.map(({ id, isIn }) =>
    h('span', { class: isIn ? 'in' : 'out' }, String(id)),
  )
  return h('p', { class: 'majority', role: 'img', 'aria-label': text }, ...signs)
}

/** Links to the event's cause and effects. */
function chain(
  timeline: Timeline,
  row: number,
  { select }: TellingActions,
): HTMLElement[] {
  const go = (to: number) => {
    const [, , message] = rowText(timeline, to)
    const later = (timeline.times[to] ?? 0) - (timeline.times[row] ?? 0)
    const sign = later < 0 ? '−' : '+'
    const name = laneName(timeline, timeline.lane[to] ?? 0)
    return h(
      'li',
      {},
      button(`${name}: ${message}`, () => select(to)),
      h('small', {}, ` ${sign}${timeText(Math.abs(later))} ms`),
    )
  }
  const cause = causeOf(timeline, row)
  const effects = effectsOf(timeline, row)
  const shown = effects.slice(0, MOST_EFFECTS).map(go)
  const more = effects.length - shown.length
  if (more > 0) shown.push(h('li', {}, `and ${count(more)} more`))
  return [
    ...(cause === NONE ? [] : [list('Cause (M)', [go(cause)])]),
    ...(shown.length === 0 ? [] : [list('Effects (m)', shown)]),
  ]
}

function list(title: string, items: HTMLElement[]): HTMLElement {
  return h('div', { class: 'chain' }, h('h3', {}, title), h('ul', {}, ...items))
}
