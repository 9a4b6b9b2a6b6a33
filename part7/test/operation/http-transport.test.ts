// @module-tag real-time
/** How the client's transport reads a response that arrives in chunks. */
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { HttpTransport } from '../../src/operation/transport.ts'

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
  const server = createServer((_, each) => {
    response = each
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
