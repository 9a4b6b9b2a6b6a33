import type { Anomaly } from '../model/anomaly.ts'
import { callerName, type Operation } from '../model/history.ts'
import { isSpecified, replayOrder } from '../model/specified.ts'
import type { HistoryCheckResult } from './check.ts'

const MAX_SHOWN_OPERATIONS = 8

/**
 * Explains why a history is not linearizable, using its longest valid prefix.
 *
 * @param initial the history's initial value.
 */
export function explainCheckResult(
  result: HistoryCheckResult,
  initial: unknown = null,
): string[] {
  if (result.fault) return explainAnomaly(result.fault)
  const { key, operations, longest, stuckAt } = result
  const keySuffix = key ? ` for key ${JSON.stringify(key)}` : ''
  const toLine = (index: number) =>
    `  ${formatOperation(operations[index] as Operation)}`
  const order = longest.map((index) => operations[index] as Operation)
  const after = operations.some(isSpecified) ? replayOrder(order) : null
  const stuckLines = stuckAt.slice(0, MAX_SHOWN_OPERATIONS).flatMap((index) => {
    const correct = after?.correctResult(operations[index] as Operation)
    const note = correct ? [`    its specification returns ${correct}`] : []
    return [toLine(index), ...note]
  })
  if (longest.length === 0) {
    return [
      `the initial value${keySuffix} is ${JSON.stringify(initial)}, so no valid order can begin with`,
      ...stuckLines,
    ]
  }
  const count = longest.length === 1 ? '1 operation' : `${longest.length} operations`
  return [
    `the longest valid order${keySuffix} has ${count}, ending with`,
    ...longest.slice(-MAX_SHOWN_OPERATIONS).map(toLine),
    `${after ? `which leaves ${after.text}, ` : ''}and cannot be extended with`,
    ...stuckLines,
  ]
}

/** Why the verdict is unknown. */
export function explainUnknown({
  reason,
  linearizableOnlyIn,
}: HistoryCheckResult): string {
  if (!linearizableOnlyIn) return `not enough ${reason}`
  return (
    'the history looks like several files joined together, and is linearizable only in ' +
    `${linearizableOnlyIn}. If the clients share a clock, sort the events by "time". ` +
    'If the events are already in their true order, remove "time"'
  )
}

function explainAnomaly({ reason, operation, before }: Anomaly): string[] {
  const operations = before ? [before, operation] : [operation]
  return [reason, ...operations.map((involved) => `  ${formatOperation(involved)}`)]
}

function formatOperation(operation: Operation): string {
  const { response } = operation
  return `${formatRequest(operation)} → ${response ? JSON.stringify(response.result ?? response) : 'unknown'}`
}

export function formatRequest(operation: Operation): string {
  const { f, key, value, args, condition } = operation
  const parts = [`${callerName(operation)}: ${f}`]
  if (key) parts.push(key)
  if (value != null && f !== 'get' && f !== 'read') parts.push(JSON.stringify(value))
  if (args) parts.push(JSON.stringify(args))
  if (condition) parts.push(`if ${JSON.stringify(condition)}`)
  return parts.join(' ')
}
