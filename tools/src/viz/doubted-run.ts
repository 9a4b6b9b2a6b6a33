import type { OrderDoubts } from './read/order/collector.ts'
import type { Analysis, Violation } from './shared/analysis.ts'
import { RunBuilder } from './write/run.ts'

export type UnreadLocation = NonNullable<Analysis['unread']>

/** A run whose verdict takes into account what its input leaves in doubt. */
export class DoubtedRun extends RunBuilder {
  doubts: OrderDoubts = new Map()
  unread: UnreadLocation | undefined

  override analyze(): Analysis {
    const analysis = this.withOrderDoubts(super.analyze())
    if (!this.unread) return analysis
    const { file, line } = this.unread
    const { checked, unchecked, violations } = analysis
    const isViolated = (name: string) =>
      violations.some(({ invariant }) => invariant === name)
    return {
      ...analysis,
      checked: checked.filter(isViolated),
      unchecked: [...checked.filter((name) => !isViolated(name)), ...unchecked],
      unread: { file, line },
    }
  }

  /** A falling term is only a warning if the order of the lines is unknown. */
  private withOrderDoubts(analysis: Analysis): Analysis {
    const violations: Violation[] = []
    const warnings = [...analysis.warnings]
    for (const violation of analysis.violations) {
      const { file = '', line = 0 } = violation.evidence[1] ?? {}
      const cause =
        violation.invariant === 'Monotonic Term' && this.doubts.get(file)?.get(line)
      const message = `${violation.message}, unless the lines are out of order: ${cause}`
      if (cause) warnings.push({ ...violation, message })
      else violations.push(violation)
    }
    return { ...analysis, violations, warnings }
  }
}
