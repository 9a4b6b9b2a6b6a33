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
  options: Omit<ServeOptions, 'logger'>,
  isJson: boolean,
): Promise<void> {
  const log = createWriteStream('', { fd: 2 }).on('error', () => {})
  const logger = createLogger(isJson, log)
  let server: KeyValueServer | null = null
  const shutDown = async (exitCode: number) => {
    await server?.stop()
    // Flush the last log lines, if anyone is still reading them.
    const flushed = new Promise((resolve) => log.end(resolve))
    await Promise.race([flushed, sleep(LOG_FLUSH_TIMEOUT_MS)])
    process.exit(exitCode)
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
      shutDown(0)
    })
  }
  server = await startServer({ ...options, logger })
}

/** Logs to stderr: readable text in a terminal, otherwise one JSON object per line. */
function createLogger(isJson: boolean, log: Writable): Logger {
  if (isJson || !process.stderr.isTTY) return pino(log)
  const stream = pretty({
    destination: 2,
    ignore: 'pid,hostname,id,raft,http,role,term,signal,isBlocked',
    translateTime: 'SYS:HH:MM:ss.l',
    // The text can come from another server.
    messageFormat: (line, message) => escapeControls(String(line[message])),
    sync: true,
  })
  return pino(stream)
}
