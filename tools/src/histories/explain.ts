import type { Anomaly } from './anomaly.ts'
import type { HistoryCheckResult } from './check.ts'
import type { Operation } from './history.ts'

const MAX_SHOWN_OPERATIONS = 8

/** Explains why a history is not linearizable, using its longest valid prefix. */
export function explainCheckResult(result: HistoryCheckResult): string[] {
  if (result.fault) return explainAnomaly(result.fault)
  const keySuffix = result.key === null ? '' : ` for key ${JSON.stringify(result.key)}`
  const lastIndexes = result.longest.slice(-MAX_SHOWN_OPERATIONS)
  return [
    `the longest valid order${keySuffix} has ${result.longest.length} operations, ending with`,
    ...lastIndexes.map((index) => `  ${formatOperationAt(result, index)}`),
    'and cannot be extended with',
    ...result.stuckAt
      .slice(0, MAX_SHOWN_OPERATIONS)
      .map((index) => `  ${formatOperationAt(result, index)}`),
  ]
}

function explainAnomaly({ reason, operation, before }: Anomaly): string[] {
  const operations = before ? [before, operation] : [operation]
  return [reason, ...operations.map((involved) => `  ${formatOperation(involved)}`)]
}

function formatOperationAt({ operations }: HistoryCheckResult, index: number): string {
  const operation = operations[index]
  return operation ? formatOperation(operation) : ''
}

function formatOperation(operation: Operation): string {
  const { process, f, key, value, condition, answer } = operation
  const parts = [`process ${process}: ${f} ${key}`]
  if (value != null && f !== 'get' && f !== 'read') parts.push(JSON.stringify(value))
  if (condition) parts.push(`if ${JSON.stringify(condition)}`)
  parts.push(answer === null ? '→ unknown' : `→ ${JSON.stringify(answer)}`)
  return parts.join(' ')
}
