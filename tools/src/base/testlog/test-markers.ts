import { inspect } from 'node:util'
import type { Logger } from 'pino'
import type { TestLogLine } from './event.ts'
import type { FailureFields } from './evidence.ts'
import { pluralize } from './plural.ts'

type StartFields = Pick<TestLogLine, 'part' | 'network' | 'servers' | 'replay'>

type EndFields = FailureFields & {
  readonly isSkipped?: boolean
  readonly checked?: readonly string[] | undefined
  readonly unchecked?: readonly string[]
}

/** Logs the first line of a run. A model checker's counterexample has no seed. */
export function logTestStart(
  logger: Logger,
  fields: Required<StartFields> & {
    readonly seed?: number | undefined
    readonly scripted?: true | undefined
    readonly machines?: true | undefined
    readonly checked?: readonly string[] | undefined
  },
): void {
  const { servers, seed, scripted, machines } = fields
  const size = pluralize(servers, machines ? 'machine' : 'server')
  const message = seed === undefined ? size : `${size}, seed ${seed}`
  logger.info(
    { event: 'test-start', ...fields },
    scripted ? 'plays the other servers itself' : message,
  )
}

/** Logs the last line of a run. `error` is null if the test passed. */
export function logTestEnd(
  logger: Logger,
  ms: number,
  error: unknown,
  {
    invariant,
    evidence,
    history,
    diff,
    line,
    others,
    isSkipped,
    checked,
    unchecked = [],
  }: EndFields = {},
): void {
  const durationMs = Math.round(ms * 1000) / 1000
  const coverage = { checked, ...(unchecked.length > 0 && { unchecked }) }
  if (error === null) {
    const fields = {
      event: 'test-end',
      status: isSkipped ? 'skip' : 'pass',
      durationMs,
      ...coverage,
    }
    const but = unchecked.length > 0 ? `; not checked: ${unchecked.join(', ')}` : ''
    const verb = isSkipped ? 'is skipped' : 'passes'
    logger.info(fields, `${verb} after ${durationMs} ms${but}`)
    return
  }
  const { message, stack } = toErrorFields(error)
  const fields = {
    event: 'test-end',
    status: 'fail',
    durationMs,
    ...coverage,
    error: { message, stack, invariant, history, diff, line, others },
    ...(evidence?.length && { evidence }),
  }
  logger.info(fields, `fails: ${message}`)
}

/** Vitest's serialized errors have the usual fields but aren't Error instances. */
export function toErrorFields(error: unknown): Pick<Error, 'message' | 'stack'> {
  const { message } = Object(error) as Partial<Error>
  return typeof message === 'string' ? (error as Error) : { message: inspect(error) }
}
