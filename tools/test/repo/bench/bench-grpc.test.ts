// @module-tag real-time
/** The load generator's gRPC client, against Node's HTTP/2 server. */
import { once } from 'node:events'
import { createServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { encodeStrings, RawGrpcConnection } from '../../../bench/grpc-connection.ts'

test('concurrent calls of any size arrive whole, and only a response counts', async () => {
  const received: string[] = []
  // With this window, the server expects a long message without granting more.
  const settings = { initialWindowSize: 1_000_000 }
  const server = createServer({ settings }).on('stream', async (stream, headers) => {
    stream.on('error', () => {})
    const message = (await buffer(stream).catch(() => Buffer.alloc(0)))
      .subarray(5)
      .toString('latin1')
    received.push(`${headers[':path']} ${message}`)
    if (stream.destroyed) return
    const fails = message.includes('bad')
    const status = { 'grpc-status': fails ? 14 : 0 }
    if (fails) return stream.respond(status, { endStream: true })
    stream.respond({}, { waitForTrailers: true })
    stream
      .on('wantTrailers', () => stream.sendTrailers(status))
      .end(Buffer.alloc(100_000))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  const { port } = server.address() as AddressInfo
  const connection = await RawGrpcConnection.open(`127.0.0.1:${port}`, '/KV/Put')
  const long = 'x'.repeat(200_000)
  const messages = [
    encodeStrings('a', long),
    encodeStrings('bad'),
    encodeStrings('b', 'c'),
  ]
  const results = await Promise.all(messages.map((message) => connection.send(message)))
  expect(results).toEqual([true, false, true])
  expect(received.sort()).toEqual([
    `/KV/Put \n\x01a\x12\xc0\x9a\x0c${long}`,
    '/KV/Put \n\x01b\x12\x01c',
    '/KV/Put \n\x03bad',
  ])
  const unanswered = connection.send(encodeStrings('d'))
  connection.close()
  expect(await unanswered).toBeNull()
})
