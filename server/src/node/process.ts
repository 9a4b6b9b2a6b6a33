/** Runs a server as a process: logging, signals and shutdown. */
import * as grpc from '@grpc/grpc-js'
import { type Logger, pino } from 'pino'
import pretty from 'pino-pretty'
import { StorageError } from '../../../part7/src/storage.ts'
import {
  type KeyValueServer,
  type ServeOptions,
  startServer,
} from '../part7/node/serve.ts'
import { escapeControls, flushErrors } from '../print.ts'

const EXIT_FAILED = 1
/** How long a clean exit waits for a reader of the log that has fallen behind. */
const LOG_FLUSH_TIMEOUT_MS = 200

/** Runs a server until a signal or a failure ends the process. @throws StartError */
export async function runServer(
  options: Omit<ServeOptions, 'logger' | 'onRemoved'>,
  isJson: boolean,
): Promise<void> {
  // We report failures ourselves. The setting is global, so an embedded server leaves it.
  grpc.setLogVerbosity(grpc.logVerbosity.NONE)
  const logger = createLogger(isJson)
  let server: KeyValueServer | null = null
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
    if (error instanceof StorageError) logger.fatal(`${error.message}; shutting down`)
    else logger.fatal(error)
    shutDown(EXIT_FAILED)
  })
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => {
      logger.info({ signal }, `received ${signal}; shutting down`)
      // Transfer leadership, or clients would have to wait for an election timeout.
      shutDown(0, () => server?.handOver() ?? Promise.resolve())
    })
  }
  // One reload at a time, so that older files can't replace newer ones.
  let reloading = Promise.resolve()
  if (options.tls) {
    process.on('SIGHUP', () => {
      reloading = reloading.then(() => server?.renewSecrets())
    })
  }
  const onRemoved = () => {
    logger.info('removed from the cluster; shutting down')
    shutDown(0)
  }
  const onRejected = (error: Error) => {
    logger.fatal(error.message)
    shutDown(EXIT_FAILED)
  }
  server = await startServer({ ...options, logger, onRemoved, onRejected })
  server.join().catch(() => {}) // `onRejected` has reported it.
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
