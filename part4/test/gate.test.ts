/** Admission control, when more requests arrive than a server can start at once. */
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { type AddressInfo, connect, Socket } from 'node:net'
import { setImmediate as turn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { gate } from '../src/operation/gate.ts'

const PER_TURN = 128
const MOST_WAITING = 10_000

/** Sends requests through the gate, and records which start and which are rejected. */
class Door {
  readonly begun: string[] = []
  readonly refused: string[] = []
  private readonly listener = gate(
    (request) => void this.begun.push(String(request.url)),
  )

  knock(url: string, socket = new Socket()): void {
    const response = {
      writeHead: (status: number) => {
        expect(status).toBe(503)
        return response
      },
      end: () => this.refused.push(url),
    }
    this.listener(
      { url, socket } as IncomingMessage,
      response as unknown as ServerResponse,
    )
  }
}

test('each turn starts a limited number of requests, in arrival order', async () => {
  const door = new Door()
  const urls = Array.from({ length: 3 * PER_TURN }, (_, i) => `/kv/${i}`)
  for (const url of urls) door.knock(url)
  expect(door.begun.length).toBe(PER_TURN)
  await turn()
  expect(door.begun.length).toBe(2 * PER_TURN)
  door.knock('/kv/last')
  await turn()
  await turn()
  expect(door.begun).toEqual([...urls, '/kv/last'])
  expect(door.refused).toEqual([])
})

test('only requests that overflow the queue are rejected', async () => {
  const door = new Door()
  const most = PER_TURN + MOST_WAITING
  for (let i = 0; i < most + 5; i += 1) door.knock(`/kv/${i}`)
  expect(door.refused).toEqual([0, 1, 2, 3, 4].map((i) => `/kv/${most + i}`))
  while (door.begun.length < most) await turn()
  door.knock('/kv/x')
  await turn()
  expect(door.begun.at(-1)).toBe('/kv/x')
  expect(door.begun.length).toBe(most + 1)
})

test("admin requests don't wait behind client requests", () => {
  const door = new Door()
  for (let i = 0; i < PER_TURN + MOST_WAITING; i += 1) door.knock('/sessions')
  door.knock('/metrics')
  expect(door.begun.at(-1)).toBe('/metrics')
  expect(door.refused).toEqual([])
})

test('requests from disconnected clients are skipped and delay nobody', async () => {
  const door = new Door()
  const socket = new Socket()
  for (let i = 0; i < PER_TURN; i += 1) door.knock('/kv/x')
  for (let i = 0; i < 2 * PER_TURN; i += 1) door.knock('/kv/gone', socket)
  door.knock('/kv/last')
  socket.destroy()
  for (let i = 0; i < 3; i += 1) await turn()
  expect(door.begun.length).toBe(PER_TURN + 1)
  expect(door.begun.at(-1)).toBe('/kv/last')
})

test('a paused connection resumes even if those ahead of it have closed', async () => {
  const door = new Door()
  const sockets = Array.from({ length: 5 }, () => new Socket())
  for (let i = 0; i < PER_TURN; i += 1) door.knock('/kv/x')
  for (const socket of sockets) {
    for (let i = 0; i < PER_TURN + 2; i += 1) door.knock('/kv/x', socket)
  }
  const last = sockets.pop() as Socket
  expect(last.isPaused()).toBe(true)
  for (const socket of sockets) socket.destroy()
  for (let i = 0; i < 12; i += 1) await turn()
  expect(last.isPaused()).toBe(false)
})

test('pipelining clients get backpressure instead of rejections', async () => {
  const server = createServer(
    gate((request, response) => {
      request.resume()
      request.on('end', () => response.end())
    }),
  )
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const each = MOST_WAITING
  const request = 'PUT /kv/x HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nvalue'
  const talk = async () => {
    const socket = connect(port, '127.0.0.1')
    let answers = ''
    socket.setEncoding('latin1').on('data', (text) => {
      answers += text
    })
    socket.write(request.repeat(each - 1))
    socket.write(request.replace('Host', 'Connection: close\r\nHost'))
    await once(socket, 'close')
    return answers.match(/^HTTP.*$/gm)
  }
  const all = await Promise.all([talk(), talk(), talk()])
  server.close()
  for (const answers of all) {
    expect(answers?.length).toBe(each)
    expect(new Set(answers)).toEqual(new Set(['HTTP/1.1 200 OK']))
  }
})
