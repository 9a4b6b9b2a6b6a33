/** Rewrites a test log, so that it shows a machine's commands and not how they travel. */
import { operationIn, parseOperation } from '../../base/testlog/command.ts'

type Fields = Record<string, unknown>

export interface Labels {
  /** Describes the command that a key/value operation stands for. */
  command(operation: Fields): string
  /** Describes the outcome of the entry at an index, for a log that has clients. */
  outcome?(index: number): string
}

export function translateLogLine(line: string, labels: Labels): string {
  const translated = JSON.parse(line, (_, value) =>
    typeof value === 'object' && value !== null ? translate(value, labels) : value,
  )
  return `${JSON.stringify(translated)}\n`
}

/** Takes any object in a line: the line itself, a log entry, an RPC or its arguments. */
function translate(fields: Fields, labels: Labels): Fields {
  const { event, index, command, args, data, version, outcome } = fields
  const logged = parseOperation(command)
  if (logged?.key !== undefined) {
    const text = labels.command(logged)
    const msg = `${event === 'apply' ? 'applies' : 'accepts'} entry ${index}: ${text}`
    return { ...fields, command: text, ...(event !== undefined && { msg }) }
  }
  const operation = operationIn(Object(args))
  if (operation?.key !== undefined) {
    const { session } = operation
    return {
      ...fields,
      args: { asked: { op: 'submit', key: labels.command(operation), session } },
    }
  }
  if (event === 'invoke' || event === 'return') {
    const key = labels.command(fields)
    const msg = event === 'invoke' ? `submits ${key}` : `submit ${key}: ${outcome}`
    return { ...fields, f: 'submit', key, value: undefined, msg }
  }
  if ('previous' in fields) return { result: labels.outcome?.(version as number) }
  // Timelines need only a snapshot chunk's length.
  return typeof data === 'string' ? { ...fields, data: '.'.repeat(data.length) } : fields
}
