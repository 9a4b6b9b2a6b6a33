import { setTimeout as sleep } from 'node:timers/promises'
import { Agent } from 'undici'
import { linesOf } from '../cli/lines.ts'

/** The delay before reconnecting to a server that is down. */
const RETRY_MS = 30
const DATA = Buffer.from('data: ')

/** No timeouts, so that the stream survives while a server is paused. */
const agent = new Agent({ headersTimeout: 0, bodyTimeout: 0 })

/**
 * Streams a server's test log line by line, reconnecting after each restart. Stops when
 * the signal aborts or the server is gone for good.
 */
export async function follow(
  address: string,
  onLine: (line: Buffer) => void,
  { signal, hasNext }: { readonly signal: AbortSignal; readonly hasNext: () => boolean },
): Promise<void> {
  while (!signal.aborted && hasNext()) {
    try {
      const { body } = await agent.request({
        origin: `http://${address}`,
        path: '/log',
        method: 'GET',
        signal,
      })
      for await (const lines of linesOf(body)) {
        for (const line of lines) {
          if (line.subarray(0, DATA.length).equals(DATA)) {
            onLine(Buffer.from(line.subarray(DATA.length)))
          }
        }
      }
    } catch {
      // The server was killed, or has not started yet.
    }
    if (!signal.aborted) await sleep(RETRY_MS)
  }
}
