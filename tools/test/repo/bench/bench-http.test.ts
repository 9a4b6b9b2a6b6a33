import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { parseStatusCode, RawHttpConnection } from '../../../bench/connection.ts'

test('pipelined responses are told apart, even if long bodies are dropped', async () => {
  const bodies = ['x'.repeat(200_000), 'short', 'y'.repeat(200_000), 'last']
  const responses = bodies.map(
    (body, i) =>
      `HTTP/1.1 ${200 + i} OK\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
  )
  const server = createServer((socket) => {
    socket.once('data', () => socket.end(responses.join('')))
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const connection = await RawHttpConnection.open(`127.0.0.1:${port}`)
  const received = await Promise.all(bodies.map(() => connection.send('request')))
  expect(received.map((each) => parseStatusCode(each ?? ''))).toEqual([
    200, 201, 202, 203,
  ])
  expect([received[1], received[3]]).toEqual([responses[1], responses[3]])
  expect(received[0]?.length).toBeLessThan(200_000)
})
