// @module-tag real-time
/** The cluster page's API, tested without a cluster. */
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { json } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import type { ClusterMonitor } from '../../../src/live/cluster/monitor.ts'
import { startClusterWeb } from '../../../src/live/cluster/web.ts'

const MAX_BODY_BYTES = 1024 * 1024

/** Starts a chunked request, so the server can't know its length in advance. */
async function startRequest(body: string) {
  const { address } = await startClusterWeb({} as ClusterMonitor, '')
  const outgoing = request(`${address}act`, { method: 'POST' })
  onTestFinished(() => {
    outgoing.destroy()
  })
  outgoing.write(body)
  return outgoing
}

test('rejects an oversized request before it ends', async () => {
  const outgoing = await startRequest(' '.repeat(MAX_BODY_BYTES + 1))
  const [response] = (await once(outgoing, 'response')) as [IncomingMessage]
  expect(response.statusCode).toBe(413)
  expect(await json(response)).toEqual({
    error: `request too long (limit ${MAX_BODY_BYTES} bytes)`,
  })
})

test('reads a request that is exactly at the size limit', async () => {
  const outgoing = await startRequest('{"act":"none"}'.padEnd(MAX_BODY_BYTES))
  outgoing.end()
  const [response] = (await once(outgoing, 'response')) as [IncomingMessage]
  expect(response.statusCode).toBe(400)
  expect(await json(response)).toEqual({ error: 'unknown action' })
})
