/** A proxied request must report the right outcome when the leader fails. */
import { once } from 'node:events'
import { createServer, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { toRequestListener } from '../src/http/listen.ts'
import { proxyForPages } from '../src/http/proxy.ts'
import { errorReply, jsonReply } from '../src/http/reply.ts'

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/kv/x`
}

test.each<[string, number, string, RequestListener | undefined]>([
  ['is down', 503, 'not done', undefined],
  ['was deposed', 503, 'not done', (_, response) => response.writeHead(307).end()],
  ['crashes mid-request', 504, 'unknown', (request) => request.socket.destroy()],
])('if the leader %s, a page gets %i (%s)', async (_, status, outcome, listener) => {
  const leader = createServer(listener)
  const Location = await listen(leader)
  const app = proxyForPages(() => jsonReply(307, {}, { Location }), 1_000)
  const url = await listen(
    createServer(toRequestListener(app, () => errorReply(500, 'bug'))),
  )
  if (!listener) leader.close()
  const headers = { Origin: 'http://localhost' }
  const response = await fetch(url, { method: 'DELETE', headers })
  expect(response.status).toBe(status)
  expect(await response.json()).toMatchObject({ outcome })
})

test('the leader gets the headers that shape a request', async () => {
  const echo = createServer(({ headers }, response) =>
    response.end(JSON.stringify(headers)),
  )
  const Location = await listen(echo)
  const app = proxyForPages(() => jsonReply(307, {}, { Location }), 1_000)
  const url = await listen(
    createServer(toRequestListener(app, () => errorReply(500, 'bug'))),
  )
  const sent = { 'if-match': '"1"', 'idempotency-key': '1:1', prefer: 'return=minimal' }
  const headers = { ...sent, Origin: 'http://localhost' }
  const response = await fetch(url, { method: 'DELETE', headers })
  expect(await response.json()).toMatchObject(sent)
})
