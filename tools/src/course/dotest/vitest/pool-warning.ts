import type { Vitest } from 'vitest/node'

/** A busy machine is slow to stop a finished worker, which says nothing about the code. */
export function hideSlowShutdownWarning({ logger }: Pick<Vitest, 'logger'>): void {
  const printError = logger.error.bind(logger)
  logger.error = (...args) => {
    if (!String(args[0]).startsWith('[vitest-pool]: Timeout terminating'))
      printError(...args)
  }
}
