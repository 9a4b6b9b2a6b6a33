/** How a test ended, what shows that, and where its page opens. */

import type { RunEvent } from '../../base/events/event.ts'
import type { LogLine } from '../../base/events/line.ts'
import type { RunFailure, RunStatus } from '../../base/events/run.ts'
import { isTestSource, stepOf, type TestSource } from '../../base/testlog/step.ts'
import { ReportedViolations } from '../analyze/reported.ts'
import {
  citedOperation,
  type OperationSpan,
  type StepRow,
  type TimelineHeader,
} from '../format/page-format.ts'
import { placeFailures } from './failures.ts'

export class TestResult {
  status: RunStatus = 'unfinished'
  durationMs: number | null = null
  failure: RunFailure | null = null
  evidence: TimelineHeader['evidence']
  readonly violations = new ReportedViolations()
  readonly steps: StepRow[] = []
  testSource: TestSource | undefined
  private failureRow: number | null = null
  private firstViolation: RunFailure | null = null

  add(line: LogLine, isFailure: boolean): void {
    const { event, row } = line
    const { event: kind, invariant } = event
    if (kind === 'test-start') this.violations.addChecked(event.checked)
    if (event.step) this.addStep(row, event)
    if (isFailure || kind === 'test-end') this.violations.add(line)
    if (kind === 'note') this.violations.addExpected(line)
    if (kind === 'test-end') this.end(row, event)
    if (isFailure) this.failureRow ??= row
    if (invariant !== undefined)
      this.firstViolation ??= { message: event.msg || invariant, stack: null, invariant }
    if (isFailure || kind === 'test-end') this.addEvidence(row, event)
  }

  set(status: RunStatus, durationMs: number | null, failure: RunFailure | null): void {
    this.status = status
    this.durationMs = durationMs
    this.failure = failure
  }

  /** A violation fails the test even if the log ends before the result. */
  finish(): void {
    if (this.status === 'unfinished' && this.firstViolation !== null)
      this.set('fail', null, this.firstViolation)
  }

  get shownFailure(): RunFailure | null {
    const { failure } = this
    const invariant = this.violations.failedInvariant
    // An older log doesn't say that its error is the violation, at which the page opens.
    return failure && { invariant, ...failure, ...(invariant && { row: undefined }) }
  }

  openingRow(operations: readonly OperationSpan[], rows: number): number | null {
    // A history is checked long after the response that is wrong.
    for (const citation of this.evidence?.citations ?? []) {
      const isWrong = citation.kind === 'operation' && citation.isWrong
      const operation = isWrong && citedOperation(operations, citation)
      if (operation && operation.toRow < rows) return operation.toRow
    }
    if (this.failureRow !== null) return this.failureRow
    if (this.status !== 'fail' || rows === 0) return null
    return this.failure?.row ?? rows - 1
  }

  private end(row: number, event: RunEvent): void {
    const { status, durationMs, error, checked, unchecked } = event
    this.violations.addChecked(checked, unchecked)
    const isAfterViolation = this.firstViolation !== null
    const failure = error
      ? placeFailures(error, this.steps, row, isAfterViolation)
      : null
    this.set(status ?? 'unfinished', durationMs ?? null, failure)
  }

  /** The end of a test repeats its violation's evidence, and may know more. */
  private addEvidence(row: number, { evidence: citations, error }: RunEvent): void {
    const isRepeat =
      error !== undefined && error.invariant === this.firstViolation?.invariant
    if (!citations?.length || (this.evidence && !isRepeat)) return
    this.evidence = { row: isRepeat ? (this.failureRow ?? row) : row, citations }
  }

  private addStep(row: number, event: RunEvent): void {
    const step = stepOf(event)
    if (!step) return
    const { line, lastLine, status, events } = step
    this.steps.push({ row, line, lastLine, status, events })
    if (isTestSource(event.testSource)) this.testSource = event.testSource
  }
}
