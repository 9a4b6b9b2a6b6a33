/** What this part offers to the server program in `server/`. It isn't the lesson. */
import type { Operation, Read } from './kv.ts'
import type { Answer, KeyValueService } from './service.ts'

export * as client from './client.ts'
export * as kv from './kv.ts'
export { toOperation as toEntry } from './kv.ts'
export * as platform from './storage/platform.ts'

/** Taken from this file's path, which includes the part even when compiled. */
export const PART = /part\d+(?!.*part\d)/.exec(import.meta.dirname)?.[0] ?? ''

export const HAS = {
  sessions: false,
  readIndex: false,
  snapshots: false,
  membership: false,
  tls: false,
}

/** How a request over HTTP reaches the service. */
export function storeOf(service: KeyValueService) {
  return {
    submit: (operation: Operation, send: (answer: Answer) => void) =>
      service.request(operation, send),
    readStale: (read: Read) => ({ result: service.readStale(read) }),
    rejection: () => service.readRejection(),
  }
}

/** Loaded only by `serve`, so that the other commands start sooner. */
export async function loadServer() {
  const { Server } = await import('./server.ts')
  const { KeyValueService } = await import('./service.ts')
  const { FileStorage } = await import('./storage.ts')
  return { Server, KeyValueService, FileStorage }
}
