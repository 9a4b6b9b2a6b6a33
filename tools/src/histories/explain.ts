import type { Finding } from './check.ts'
import type { Fault } from './fault.ts'
import type { Operation } from './history.ts'

const SHOWN_OPERATIONS = 8

/** Explains why a history is not linearizable, using its longest valid prefix. */
export function explain(found: Finding): string[] {
  if (found.fault) return explainFault(found.fault)
  const ofKey = found.key === null ? '' : ` for key ${JSON.stringify(found.key)}`
  const last = found.longest.slice(-SHOWN_OPERATIONS)
  return [
    `the longest valid order${ofKey} has ${found.longest.length} operations, ending with`,
    ...last.map((at) => `  ${tellAt(found, at)}`),
    'and cannot be extended with',
    ...found.stuckAt.slice(0, SHOWN_OPERATIONS).map((at) => `  ${tellAt(found, at)}`),
  ]
}

function explainFault({ reason, operation, before }: Fault): string[] {
  const all = before ? [before, operation] : [operation]
  return [reason, ...all.map((told) => `  ${tell(told)}`)]
}

function tellAt({ operations }: Finding, at: number): string {
  const operation = operations[at]
  return operation ? tell(operation) : ''
}

function tell(operation: Operation): string {
  const { process, f, key, value, condition, answer } = operation
  const parts = [`process ${process}: ${f} ${key}`]
  if (value != null && f !== 'get' && f !== 'read') parts.push(JSON.stringify(value))
  if (condition) parts.push(`if ${JSON.stringify(condition)}`)
  parts.push(answer === null ? '→ unknown' : `→ ${JSON.stringify(answer)}`)
  return parts.join(' ')
}
