// @module-tag real-time
/** The responses that the client's transport reads. */

import { once } from 'node:events'
import { createServer, type Server as HttpServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { classifyRequestError, HttpTransport } from '../src/http/transport.ts'
import type { AnyRequest, Request } from '../src/protocol.ts'

test('a list is parsed as it arrives, and each chunk is reported as progress', async () => {
  const pairs = ['é', '€\n'].map((value, i) => ({ key: `${i}`, value, version: i + 1 }))
  const bytes = [
    ...Buffer.from(pairs.map((pair) => `${JSON.stringify(pair)}\n`).join('')),
  ]
  let response: ServerResponse
  // Each byte is sent only once the client has reported the previous one.
  const sendByte = () => {
    if (bytes.length === 0) response.end()
    else response.write(Buffer.from(bytes.splice(0, 1)))
  }
  const server = createServer((_, outgoing) => {
    response = outgoing
    sendByte()
  })
  const transport = new HttpTransport()
  onTestFinished(async () => {
    await transport.close()
    server.close()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const { signal } = new AbortController()
  const options = {
    signal,
    onProgress: sendByte,
    stale: false,
    consistency: 'stale',
  } as const
  const reply = await transport.send(address, { op: 'list', prefix: '' }, options)
  expect(reply).toEqual({ outcome: 'done', result: { kind: 'listed', pairs } })
})

test.each([
  [{ op: 'pop', key: 'x' }, 200, { kind: 'absent' }],
  [{ op: 'put', key: 'x', value: '1', ttl: 5 }, 200, { kind: 'full' }],
  [{ op: 'move', from: 'x' }, 412, { kind: 'mismatch', version: 2, which: 'x' }],
])('%j is sent whole, and so is its result', async (operation, status, result) => {
  const received: unknown[] = []
  const server = createServer(async (incoming, response) => {
    received.push(
      incoming.url,
      incoming.headers['idempotency-key'],
      await json(incoming),
    )
    const error = status === 200 ? undefined : 'condition failed'
    response.writeHead(status).end(JSON.stringify({ ...result, error }))
  })
  const reply = await sendOverHttp(server, { ...operation, session: [7, 4, 0] })
  expect(received).toEqual(['/operations', '7:4', operation])
  expect(reply).toEqual({ outcome: 'done', result })
})

test('only a failure to connect proves that nothing was sent', () => {
  const { signal } = new AbortController()
  const outcomeOf = (syscall: string) => {
    const error = Object.assign(new Error('gone'), { code: 'EHOSTUNREACH', syscall })
    return classifyRequestError(error, 'a:1', signal).outcome
  }
  expect(outcomeOf('connect')).toBe('not done')
  expect(outcomeOf('read')).toBe('unknown')
  expect(outcomeOf('write')).toBe('unknown')
})

test.each<[string, string, object]>([
  [
    'an append',
    '{"bytes": 300000}',
    { outcome: 'done', result: { kind: 'too long', bytes: 300_000 } },
  ],
  ['a body', '{}', { outcome: 'not done', isFinal: true }],
])('a client knows the outcome of %s that is too long', async (_, body, expected) => {
  const server = createServer((_, response) => response.writeHead(413).end(body))
  const reply = await sendOverHttp(server, { op: 'append', key: 'x', value: '1' })
  expect(reply).toMatchObject(expected)
})

test.each([
  [[7, 4, 0] as const, '7:4'],
  [[7, 4, 3] as const, '7:4;acknowledged=3'],
])('over HTTP, %o is %s', async (session, expected) => {
  const keys: unknown[] = []
  const server = createServer(({ headers }, response) => {
    keys.push(headers['idempotency-key'])
    response.writeHead(404).end('{}')
  })
  await sendOverHttp(server, { op: 'delete', key: 'x', session })
  expect(keys).toEqual([expected])
})

/** Sends a client request to a server with a scripted response. */
async function sendOverHttp(server: HttpServer, operation: AnyRequest | Request) {
  const transport = new HttpTransport()
  onTestFinished(async () => {
    await transport.close()
    server.close()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const { signal } = new AbortController()
  const options = { consistency: 'linearizable', signal } as const
  return transport.send(`127.0.0.1:${port}`, operation, options)
}
