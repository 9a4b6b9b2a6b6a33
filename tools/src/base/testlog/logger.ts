import { type DestinationStream, type Logger, type LoggerOptions, pino } from 'pino'

/** A disabled logger. Pino replaces its methods with no-ops, so calls are free. */
export const silentLogger: Logger = pino({ enabled: false }, { write() {} })

/**
 * Creates the logger for one test. Timestamps come from the test's own clock, so in
 * virtual time the same seed produces a byte-identical log.
 */
export function testLogger(
  destination: DestinationStream,
  test: string,
  clock: { now(): number },
  extraOptions: LoggerOptions = {},
): Logger {
  const options = {
    ...extraOptions,
    base: { test },
    timestamp: () => `,"time":${clock.now()}`,
  }
  return pino(options, destination)
}
