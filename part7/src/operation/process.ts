/** Runs a server as a process: logging, signals and shutdown. */
import { createWriteStream } from 'node:fs'
import type { Writable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Logger, pino } from 'pino'
import pretty from 'pino-pretty'
import { StorageError } from '../storage.ts'
import { escapeControls } from './print.ts'
import { type KeyValueServer, type ServeOptions, startServer } from './serve.ts'

const EXIT_FAILED = 1
/** How long to wait for the log to flush before exiting. */
const LOG_FLUSH_TIMEOUT_MS = 200

/** Runs a server until a signal or a failure ends the process. @throws StartError */
export async function runServer(
  options: Omit<ServeOptions, 'logger' | 'onRemoved'>,
  isJson: boolean,
): Promise<void> {
  const logStream = createWriteStream('', { fd: 2 }).on('error', () => {})
  const logger = createLogger(isJson, logStream)
  let server: KeyValueServer | null = null
  let isShuttingDown = false
  const shutDown = async (exitCode: number, beforeStop?: () => Promise<void>) => {
    process.exitCode ||= exitCode
    if (isShuttingDown) return
    isShuttingDown = true
    await beforeStop?.()
    await server?.stop()
    // Flush the last log lines, if anyone is still reading them.
    const flushed = new Promise((resolve) => logStream.end(resolve))
    await Promise.race([flushed, sleep(LOG_FLUSH_TIMEOUT_MS)])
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
  if (options.tls) process.on('SIGHUP', () => server?.renewSecrets())
  const onRemoved = () => {
    logger.info('removed from the cluster; shutting down')
    shutDown(0)
  }
  const onRejected = (error: Error) => {
    if (!isShuttingDown) logger.fatal(error.message)
    shutDown(EXIT_FAILED)
  }
  server = await startServer({ ...options, logger, onRemoved, onRejected })
  server.join().catch(onRejected)
}

/** Logs to stderr: readable text in a terminal, otherwise one JSON object per line. */
function createLogger(isJson: boolean, logStream: Writable): Logger {
  if (isJson || !process.stderr.isTTY) return pino(logStream)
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
