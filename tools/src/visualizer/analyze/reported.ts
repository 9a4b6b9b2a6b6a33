import type { LogLine } from '../../base/events/line.ts'
import type { Analysis, Evidence, Violation } from '../format/analysis.ts'
import { withoutName } from '../format/verdict.ts'
import { toEvidence } from './findings.ts'

/** Far more than the simulator has. */
const MAX_INVARIANTS = 100

/**
 * What a log itself reports about invariants: those that the test checked, those that it
 * violates on purpose, and their violations. The simulator sees each server's memory and
 * stops at once, so it often finds one before any two lines contradict each other.
 */
export class ReportedViolations {
  private readonly reported = new Map<string, Violation>()
  private readonly checked = new Set<string>()
  private undecided: readonly string[] = []
  /** By invariant: from which row on the test expects a violation, and why. */
  private readonly expected = new Map<string, { row: number; reason: string }>()
  private failure: { message: string; evidence: Evidence } | null = null
  /** The invariant whose violation failed the test. Known after `combine`. */
  failedInvariant: string | undefined

  /** Takes the first or last line of a test. */
  addChecked(names: readonly string[] = [], undecided: readonly string[] = []): void {
    this.undecided = undecided.slice(0, MAX_INVARIANTS)
    for (const name of names.slice(0, MAX_INVARIANTS)) this.checked.add(name)
  }

  addExpected({ event: { expects = [], msg }, row }: LogLine): void {
    for (const name of expects) {
      if (!this.expected.has(name) && this.expected.size < MAX_INVARIANTS)
        this.expected.set(name, { row, reason: msg || 'it gives no reason' })
    }
  }

  /** Takes a line that names a violated invariant, or one that ends the test. */
  add(line: LogLine): void {
    const { invariant, msg, error } = line.event
    this.failedInvariant ??= error?.invariant
    if (error) this.failure ??= { message: error.message, evidence: toEvidence(line) }
    if (invariant === undefined || this.reported.size >= MAX_INVARIANTS) return
    if (this.reported.has(invariant)) return
    this.reported.set(invariant, toViolation(invariant, msg, toEvidence(line)))
  }

  /** Adds them to what the log's lines prove. Each invariant ends up with one result. */
  combine(analysis: Analysis): Analysis {
    const reported = this.withFailure([...analysis.checked, ...analysis.unchecked])
    const unproven = new Map(reported)
    for (const { invariant } of analysis.violations) unproven.delete(invariant)
    const violations = [...analysis.violations, ...unproven.values()]
      .sort((a, b) => lastRow(a) - lastRow(b))
      .map((violation) => this.withExpectation(violation))
    const checked = new Set([...this.checked, ...analysis.checked, ...reported.keys()])
    const undecided = this.undecided.filter((invariant) => !checked.has(invariant))
    const unchecked = analysis.unchecked.filter((invariant) => !checked.has(invariant))
    return {
      ...analysis,
      // The page shows only the first in full, so an expected one must not hide another.
      violations: violations.sort((a, b) => Number(!b.expected) - Number(!a.expected)),
      warnings: analysis.warnings.filter(({ invariant }) => !reported.has(invariant)),
      checked: [...checked],
      unchecked: [...unchecked, ...undecided],
      ...(undecided.length > 0 && { undecided }),
    }
  }

  private withExpectation(violation: Violation): Violation {
    const { invariant } = violation
    const { row = Infinity, reason = '' } = this.expected.get(invariant) ?? {}
    const isExpected = row < lastRow(violation) && invariant !== this.failedInvariant
    return isExpected ? { ...violation, expected: reason } : violation
  }

  /** A check that runs as the test ends leaves no line but the failure. */
  private withFailure(names: readonly string[]): Map<string, Violation> {
    const byInvariant = new Map(this.reported)
    if (!this.failure) return byInvariant
    const { message, evidence } = this.failure
    // Older logs have the name only at the start of the message.
    this.failedInvariant ??= [...names, ...this.reported.keys()].find((invariant) =>
      message.startsWith(`${invariant}: `),
    )
    const name = this.failedInvariant
    if (name && !byInvariant.has(name))
      byInvariant.set(name, toViolation(name, message, evidence))
    return byInvariant
  }
}

function lastRow({ evidence }: Violation): number {
  return evidence.at(-1)?.row ?? 0
}

function toViolation(invariant: string, text: string, line: Evidence): Violation {
  const [message = ''] = withoutName(invariant, text).split('\n', 1)
  return { invariant, message, evidence: [line] }
}
