// @module-tag real-time
/** The responses that the client's transport reads. */
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { resultToReply } from '../src/http/reply.ts'
import { HttpTransport } from '../src/http/transport.ts'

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
  ['pop', { kind: 'absent' }],
  ['pop', { kind: 'found', value: '1', version: 2 }],
  ['add', { kind: 'changed', version: 2, previous: null, sum: 1 }],
  ['put', { kind: 'full' }],
])('a new operation or result is sent whole: %s, %j', (op, result) => {
  const reply = resultToReply({} as never, { op, key: 'x' } as never, result as never)
  expect(reply).toMatchObject({ status: 200, body: JSON.stringify(result) })
})
