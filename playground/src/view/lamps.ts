import { RULES } from 'tools/lab/rules/index'
import { h } from 'tools/viz/page/dom'
import type { Run } from '../sim/simulation.ts'

/** Shows the invariants checked after every event: Figure 3's and the part's own. */
export class Lamps {
  readonly element = h('details', { class: 'lamps' })
  private shown = ''

  render({ part, violation }: Run): void {
    const key = `${part.number} ${violation?.message ?? ''}`
    if (key === this.shown) return
    this.shown = key
    const all = [...RULES, ...(part.lab.rules ?? [])]
    const rules = all.filter(({ ofLogs }) => !ofLogs || part.hasLog)
    const items = rules.map(({ name, text }) => {
      const isBroken = violation?.invariant === name
      return h(
        'li',
        { class: isBroken ? 'broken' : 'holds' },
        h('span', { class: 'lamp', 'aria-hidden': 'true' }, isBroken ? '✗' : '✓'),
        h('strong', {}, name),
        h('span', { class: 'unseen' }, isBroken ? ' is violated: ' : ' holds: '),
        h('span', { class: 'text' }, text),
      )
    })
    const sign = h(
      'span',
      { class: 'lamp', 'aria-hidden': 'true' },
      violation ? '✗' : '✓',
    )
    const word = violation
      ? `${violation.invariant} is violated`
      : `All ${rules.length} invariants hold`
    this.element.classList.toggle('broken', violation !== null)
    this.element.replaceChildren(
      h('summary', {}, sign, ` ${word}`),
      h('ul', {}, ...items),
    )
  }
}
