import type { Analysis, Evidence, Violation } from '../shared/analysis.ts'
import { type LogLine, toEvidence } from './findings.ts'

/** Far more than the simulator has. */
const MAX_INVARIANTS = 20

/**
 * The violations that a log reports itself. The simulator sees each server's memory and
 * stops at once, so it often finds one before any two lines contradict each other.
 */
export class ReportedViolations {
  private readonly reported = new Map<string, Violation>()
  private failure: { message: string; evidence: Evidence } | null = null
  /** The invariant whose violation failed the test. Known after `combine`. */
  failedInvariant: string | undefined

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
    if (reported.size === 0) return analysis
    const unproven = new Map(reported)
    for (const { invariant } of analysis.violations) unproven.delete(invariant)
    const lastRow = ({ evidence }: Violation) => evidence.at(-1)?.row ?? 0
    return {
      ...analysis,
      violations: [...analysis.violations, ...unproven.values()].sort(
        (a, b) => lastRow(a) - lastRow(b),
      ),
      warnings: analysis.warnings.filter(({ invariant }) => !reported.has(invariant)),
      checked: [...new Set([...analysis.checked, ...reported.keys()])],
      unchecked: analysis.unchecked.filter((invariant) => !reported.has(invariant)),
    }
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

function toViolation(invariant: string, text: string, line: Evidence): Violation {
  const [message = ''] = withoutName(invariant, text).split('\n', 1)
  return { invariant, message, evidence: [line] }
}

/** The simulator starts each explanation with the invariant's name. */
export function withoutName(invariant: string, text: string): string {
  return text.startsWith(`${invariant}: `) ? text.slice(invariant.length + 2) : text
}
