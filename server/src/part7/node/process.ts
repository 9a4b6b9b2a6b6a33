/** Runs a server of part 7 as a process, which reloads its secrets and can be removed. */
import * as grpc from '@grpc/grpc-js'
import { EXIT_FAILED, runProcess } from '../../node/process.ts'
import { type KeyValueServer, type ServeOptions, startServer } from './serve.ts'

/** Runs a server until a signal or a failure ends the process. @throws StartError */
export async function runServer(
  options: Omit<ServeOptions, 'logger' | 'onRemoved'>,
  isJson: boolean,
): Promise<void> {
  // We report failures ourselves. The setting is global, so an embedded server leaves it.
  grpc.setLogVerbosity(grpc.logVerbosity.NONE)
  let server: KeyValueServer | null = null
  // One reload at a time, so that older files can't replace newer ones.
  let reloading = Promise.resolve()
  if (options.tls) {
    process.on('SIGHUP', () => {
      reloading = reloading.then(() => server?.renewSecrets())
    })
  }
  server = await runProcess(isJson, (logger, shutDown) => {
    const onRemoved = () => {
      logger.info('removed from the cluster; shutting down')
      shutDown(0)
    }
    const onRejected = (error: Error) => {
      logger.fatal(error.message)
      shutDown(EXIT_FAILED)
    }
    return startServer({ ...options, logger, onRemoved, onRejected })
  })
  server.join().catch(() => {}) // `onRejected` has reported it.
}
