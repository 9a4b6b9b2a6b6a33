import { inspect } from 'node:util'
import type { Logger } from 'pino'
import type { TestLogLine } from './event.ts'

type StartFields = Pick<TestLogLine, 'part' | 'seed' | 'network' | 'servers' | 'replay'>

/** Logs the first line of a run. */
export function logTestStart(logger: Logger, fields: Required<StartFields>): void {
  const { servers, seed } = fields
  const size = servers === 1 ? '1 server' : `${servers} servers`
  logger.info({ event: 'test-start', ...fields }, `${size}, seed ${seed}`)
}

/** Logs the last line of a run. `error` is null if the test passed. */
export function logTestEnd(logger: Logger, ms: number, error: unknown): void {
  const durationMs = Math.round(ms * 1000) / 1000
  if (error === null) {
    const fields = { event: 'test-end', status: 'pass', durationMs }
    logger.info(fields, `passes after ${durationMs} ms`)
    return
  }
  const { message, stack } = toErrorFields(error)
  const fields = {
    event: 'test-end',
    status: 'fail',
    durationMs,
    error: { message, stack },
  }
  logger.info(fields, `fails: ${message}`)
}

/** Vitest's serialized errors have the usual fields but aren't Error instances. */
function toErrorFields(error: unknown): Pick<Error, 'message' | 'stack'> {
  const { message } = Object(error) as Partial<Error>
  return typeof message === 'string' ? (error as Error) : { message: inspect(error) }
}
