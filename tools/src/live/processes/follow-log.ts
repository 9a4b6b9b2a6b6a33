import { setTimeout as sleep } from 'node:timers/promises'
import { Agent } from 'undici'
import { readLines } from '../../base/cli/files/lines.ts'

/** The delay before reconnecting to a server that is down. */
const RETRY_MS = 30
const SSE_PREFIX = Buffer.from('data: ')

/** No timeouts, so that the stream survives while a server is paused. */
const agent = new Agent({ headersTimeout: 0, bodyTimeout: 0 })

/**
 * Streams a server's test log line by line, reconnecting after each restart. Stops when
 * the signal aborts or the server is gone for good.
 */
export async function followServerLog(
  address: string,
  onLine: (line: Buffer) => void,
  {
    signal,
    mayRestart,
  }: { readonly signal: AbortSignal; readonly mayRestart: () => boolean },
): Promise<void> {
  while (!signal.aborted && mayRestart()) {
    try {
      const { body } = await agent.request({
        origin: `http://${address}`,
        path: '/log',
        method: 'GET',
        signal,
      })
      for await (const lines of readLines(body)) {
        for (const line of lines) {
          if (line.subarray(0, SSE_PREFIX.length).equals(SSE_PREFIX)) {
            onLine(Buffer.from(line.subarray(SSE_PREFIX.length)))
          }
        }
      }
    } catch {
      // The server was killed, or has not started yet.
    }
    if (!signal.aborted) await sleep(RETRY_MS)
  }
}
