import { execaSync } from 'execa'

/** Creates a named pipe. Opening it for reading blocks until there is a writer. */
export function makePipe(path: string): void {
  execaSync('sh', ['-c', 'mkfifo "$0"', path])
}
