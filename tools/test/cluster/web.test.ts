/** The cluster page's API, tested without a cluster. */
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { json } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import type { Watch } from '../../src/cluster/watch.ts'
import { startWeb } from '../../src/cluster/web.ts'

const LIMIT = 1024 * 1024

/** Starts a chunked request, so the server can't know its length in advance. */
async function begin(body: string) {
  const { address } = await startWeb({} as Watch, '')
  const asking = request(`${address}act`, { method: 'POST' })
  onTestFinished(() => {
    asking.destroy()
  })
  asking.write(body)
  return asking
}

test('rejects an oversized request before it ends', async () => {
  const asking = await begin(' '.repeat(LIMIT + 1))
  const [answer] = (await once(asking, 'response')) as [IncomingMessage]
  expect(answer.statusCode).toBe(413)
  expect(await json(answer)).toEqual({
    error: `request too long (limit ${LIMIT} bytes)`,
  })
})

test('reads a request that is exactly at the size limit', async () => {
  const asking = await begin('{"act":"none"}'.padEnd(LIMIT))
  asking.end()
  const [answer] = (await once(asking, 'response')) as [IncomingMessage]
  expect(answer.statusCode).toBe(400)
  expect(await json(answer)).toEqual({ error: 'unknown action' })
})
