import { INVARIANTS } from 'tools/simulator/invariants/index'
import { SETUP_ERROR } from 'tools/simulator/setup-error'
import { describeViolation } from 'tools/testlog/invariants'
import { h } from 'tools/web/dom'
import { uncheckedInvariants } from '../../sim/action.ts'
import type { Run } from '../../sim/simulation/simulation.ts'

/** Shows the invariants checked after every event: Figure 3's and the part's own. */
export class InvariantStatus {
  readonly element = h('details', { class: 'lamps' })
  private renderKey = ''

  /** @param cluster follows the summary if there are two clusters. */
  render({ part, setup, violation }: Run, cluster: string): void {
    const unchecked = uncheckedInvariants(setup)
    const key = `${part.number} ${unchecked} ${violation?.message ?? ''}${cluster}`
    if (key === this.renderKey) return
    this.renderKey = key
    const all = [...INVARIANTS, ...(part.adapter.rules ?? [])]
    const invariants = all.filter(
      ({ name, ofLogs, isCoverage }) =>
        !isCoverage && (!ofLogs || part.hasLog) && !unchecked.includes(name),
    )
    const items = invariants.map(({ name, text }) => {
      const isViolated = violation?.invariant === name
      return h(
        'li',
        { class: isViolated ? 'broken' : 'holds' },
        h('span', { class: 'lamp', 'aria-hidden': 'true' }, isViolated ? '✗' : '✓'),
        h('strong', {}, name),
        h('span', { class: 'unseen' }, isViolated ? ' is violated: ' : ' holds: '),
        h('span', { class: 'text' }, text),
      )
    })
    const icon = h(
      'span',
      { class: 'lamp', 'aria-hidden': 'true' },
      violation ? '✗' : '✓',
    )
    const summary = violation
      ? describeFailure(violation.invariant)
      : unchecked.length > 0
        ? `Not checked: ${unchecked.join(', ')}`
        : `All ${invariants.length} invariants hold`
    this.element.classList.toggle('broken', violation !== null)
    this.element.replaceChildren(
      h('summary', {}, icon, ` ${summary}${cluster}`),
      h('ul', {}, ...items),
    )
  }
}

function describeFailure(name: string): string {
  return name === SETUP_ERROR ? 'The test setup has a bug' : describeViolation(name)
}
