/** What this part offers to the server program in `server/`. It isn't the lesson. */
import type { Asked } from './client.ts'
import { isRead, type Read } from './kv.ts'
import type { Answer, Consistency, KeyValueService } from './service.ts'

export * as client from './client.ts'
export * as kv from './kv.ts'
export { toEntry } from './sessions.ts'
export * as platform from './storage/platform.ts'

/** Taken from this file's path, which includes the part even when compiled. */
export const PART = /part\d+(?!.*part\d)/.exec(import.meta.dirname)?.[0] ?? ''

export const HAS = {
  sessions: true,
  readIndex: true,
  snapshots: true,
  membership: false,
  tls: false,
}

/** How a request over HTTP reaches the service. */
export function storeOf(service: KeyValueService) {
  return {
    submit: (asked: Asked, send: (answer: Answer) => void, consistency: Consistency) =>
      isRead(asked)
        ? service.read(asked, consistency, send)
        : service.request(asked, send),
    readStale: (read: Read) => service.readStale(read),
    rejection: () => service.readRejection('linearizable'),
  }
}

/** Loaded only by `serve`, so that the other commands start sooner. */
export async function loadServer() {
  const { Server } = await import('./server.ts')
  const { KeyValueService } = await import('./service.ts')
  const { FileStorage } = await import('./storage.ts')
  return { Server, KeyValueService, FileStorage }
}
