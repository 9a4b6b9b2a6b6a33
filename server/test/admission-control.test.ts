// @module-tag real-time
/** Admission control, when more requests arrive than a server can start at once. */
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { type AddressInfo, connect, Socket } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { withAdmissionControl } from '../src/http/gate.ts'

const REQUESTS_PER_TURN = 128
const MAX_WAITING = 10_000

/** Sends requests through the gate, and records which start and which are rejected. */
class GateFixture {
  readonly started: string[] = []
  readonly rejected: string[] = []
  private readonly listener = withAdmissionControl(
    (request) => void this.started.push(String(request.url)),
  )

  send(url: string, socket = new Socket()): void {
    const response = {
      writeHead: (status: number) => {
        expect(status).toBe(503)
        return response
      },
      end: () => this.rejected.push(url),
    }
    this.listener(
      { url, socket } as IncomingMessage,
      response as unknown as ServerResponse,
    )
  }
}

test('each turn starts a limited number of requests, in arrival order', async () => {
  const fixture = new GateFixture()
  const urls = Array.from({ length: 3 * REQUESTS_PER_TURN }, (_, i) => `/kv/${i}`)
  for (const url of urls) fixture.send(url)
  expect(fixture.started.length).toBe(REQUESTS_PER_TURN)
  await nextTurn()
  expect(fixture.started.length).toBe(2 * REQUESTS_PER_TURN)
  fixture.send('/kv/last')
  await nextTurn()
  await nextTurn()
  expect(fixture.started).toEqual([...urls, '/kv/last'])
  expect(fixture.rejected).toEqual([])
})

test.each([
  ['/operations', REQUESTS_PER_TURN],
  ['/sessions', REQUESTS_PER_TURN],
  ['/status', 16],
])('of many requests for %s, a turn starts %i', (url, count) => {
  const fixture = new GateFixture()
  for (let i = 0; i < 2 * REQUESTS_PER_TURN; i += 1) fixture.send(url)
  expect(fixture.started).toHaveLength(count)
})

test('only requests that overflow the queue are rejected', async () => {
  const fixture = new GateFixture()
  const capacity = REQUESTS_PER_TURN + MAX_WAITING
  for (let i = 0; i < capacity + 5; i += 1) fixture.send(`/kv/${i}`)
  expect(fixture.rejected).toEqual([0, 1, 2, 3, 4].map((i) => `/kv/${capacity + i}`))
  while (fixture.started.length < capacity) await nextTurn()
  fixture.send('/kv/x')
  await nextTurn()
  expect(fixture.started.at(-1)).toBe('/kv/x')
  expect(fixture.started.length).toBe(capacity + 1)
})

test("admin requests don't wait behind client requests", () => {
  const fixture = new GateFixture()
  for (let i = 0; i < REQUESTS_PER_TURN + MAX_WAITING; i += 1) fixture.send('/sessions')
  fixture.send('/metrics')
  expect(fixture.started.at(-1)).toBe('/metrics')
  expect(fixture.rejected).toEqual([])
})

test('requests from disconnected clients are skipped and delay nobody', async () => {
  const fixture = new GateFixture()
  const socket = new Socket()
  for (let i = 0; i < REQUESTS_PER_TURN; i += 1) fixture.send('/kv/x')
  for (let i = 0; i < 2 * REQUESTS_PER_TURN; i += 1) fixture.send('/kv/gone', socket)
  fixture.send('/kv/last')
  socket.destroy()
  for (let i = 0; i < 3; i += 1) await nextTurn()
  expect(fixture.started.length).toBe(REQUESTS_PER_TURN + 1)
  expect(fixture.started.at(-1)).toBe('/kv/last')
})

test('a paused connection resumes even if those ahead of it have closed', async () => {
  const fixture = new GateFixture()
  const sockets = Array.from({ length: 5 }, () => new Socket())
  for (let i = 0; i < REQUESTS_PER_TURN; i += 1) fixture.send('/kv/x')
  for (const socket of sockets) {
    for (let i = 0; i < REQUESTS_PER_TURN + 2; i += 1) fixture.send('/kv/x', socket)
  }
  const last = sockets.pop() as Socket
  expect(last.isPaused()).toBe(true)
  for (const socket of sockets) socket.destroy()
  for (let i = 0; i < 12; i += 1) await nextTurn()
  expect(last.isPaused()).toBe(false)
})

test('pipelining clients get backpressure instead of rejections', {
  tags: 'slow',
}, async () => {
  const server = createServer(
    withAdmissionControl((request, response) => {
      request.resume()
      request.on('end', () => response.end())
    }),
  )
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const requestsPerClient = MAX_WAITING
  const request = 'PUT /kv/x HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nvalue'
  const pipelineRequests = async () => {
    const socket = connect(port, '127.0.0.1')
    let responses = ''
    socket.setEncoding('latin1').on('data', (text) => {
      responses += text
    })
    socket.write(request.repeat(requestsPerClient - 1))
    socket.write(request.replace('Host', 'Connection: close\r\nHost'))
    await once(socket, 'close')
    return responses.match(/^HTTP.*$/gm)
  }
  const results = await Promise.all([
    pipelineRequests(),
    pipelineRequests(),
    pipelineRequests(),
  ])
  server.close()
  for (const responses of results) {
    expect(responses?.length).toBe(requestsPerClient)
    expect(new Set(responses)).toEqual(new Set(['HTTP/1.1 200 OK']))
  }
})
