/** Runs a server as a process: logging, signals and shutdown. */
import { type Logger, pino } from 'pino'
import pretty from 'pino-pretty'
import { isPartError } from '../errors.ts'
import { escapeControls, flushErrors } from '../print.ts'

export const EXIT_FAILED = 1
/** How long a clean exit waits for a reader of the log that has fallen behind. */
const LOG_FLUSH_TIMEOUT_MS = 200

interface RunningServer {
  stop(): Promise<void>
  /** Transfers leadership, if the part can. */
  handOver?(): Promise<void>
}

/**
 * Runs a server until a signal, a failure or a call of `shutDown` ends the process.
 *
 * @throws StartError
 */
export async function runProcess<Server extends RunningServer>(
  isJson: boolean,
  start: (logger: Logger, shutDown: (exitCode: number) => void) => Promise<Server>,
): Promise<Server> {
  const logger = createLogger(isJson)
  let server: Server | null = null
  let isShuttingDown = false
  const shutDown = async (exitCode: number, beforeStop?: () => Promise<void>) => {
    process.exitCode ||= exitCode
    if (isShuttingDown) return
    isShuttingDown = true
    await beforeStop?.()
    await server?.stop()
    await flushErrors(LOG_FLUSH_TIMEOUT_MS)
    // The reason for a failure is worth a longer wait.
    if (process.exitCode) await flushErrors()
    process.exit()
  }
  process.once('uncaughtException', (error) => {
    // Shut down cleanly on a disk failure, so waiting clients still get "unknown".
    if (isPartError(error, 'StorageError'))
      logger.fatal(`${error.message}; shutting down`)
    else logger.fatal(error)
    shutDown(EXIT_FAILED)
  })
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => {
      logger.info({ signal }, `received ${signal}; shutting down`)
      // Transfer leadership, or clients would have to wait for an election timeout.
      shutDown(0, () => server?.handOver?.() ?? Promise.resolve())
    })
  }
  server = await start(logger, shutDown)
  return server
}

/** Logs to stderr: readable text in a terminal, otherwise one JSON object per line. */
function createLogger(isJson: boolean): Logger {
  if (isJson || !process.stderr.isTTY) return pino(process.stderr)
  const stream = pretty({
    destination: 2,
    ignore: 'pid,hostname,id,raft,http,role,term,signal,isBlocked',
    translateTime: 'SYS:HH:MM:ss.l',
    // The text can come from another server.
    messageFormat: (line, messageKey) => escapeControls(String(line[messageKey])),
    sync: true,
  })
  return pino(stream)
}
