// @module-tag real-time
// @module-tag slow
import { once } from 'node:events'
import { createServer as createHttp2Server } from 'node:http2'
import { createServer, type Server, Socket } from 'node:net'
import { promisify } from 'node:util'
import * as grpc from '@grpc/grpc-js'
import { expect, onTestFinished, test, vi } from 'vitest'
import { limitHandshakes } from '../../src/rpc/handshake.ts'

async function connectTo(
  server: Server,
  credentials: grpc.ChannelCredentials,
  limitMs: number,
) {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as { port: number }
  limitHandshakes(credentials, limitMs)
  const client = new grpc.Client(`127.0.0.1:${port}`, credentials, {
    'grpc.enable_http_proxy': 0,
    'grpc.initial_reconnect_backoff_ms': 10,
    'grpc.ssl_target_name_override': 'peer',
  })
  onTestFinished(() => {
    client.close()
    server.close()
  })
  client.getChannel().getConnectivityState(true)
  return client
}

test.each([
  ['without', grpc.credentials.createInsecure],
  ['with', grpc.credentials.createSsl],
])('one stuck handshake after another is replaced, %s TLS', async (_, create) => {
  let closed = 0
  const server = createServer((socket) => socket.resume().on('close', () => closed++))
  await connectTo(server, create(), 20)
  await expect.poll(() => closed, { timeout: 20_000 }).toBeGreaterThan(2)
})

test('a connection outlives the time limit of its handshake', async () => {
  const timers = vi.spyOn(globalThis, 'setTimeout')
  onTestFinished(() => timers.mockRestore())
  const limitMs = 654_321
  const server = createHttp2Server()
  const connected = once(server, 'session')
  const client = await connectTo(server, grpc.credentials.createInsecure(), limitMs)
  await promisify(client.waitForReady).call(client, Infinity)
  const due = timers.mock.calls.filter(([, ms]) => ms === limitMs)
  expect(due).toHaveLength(1)
  for (const [callback] of due) callback()
  const [session] = await connected
  await expect(promisify(session.ping).call(session)).resolves.toBeTypeOf('number')
})

test('connections are left alone if the private hook has changed', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  function limited<T>(credentials: T): T {
    limitHandshakes(credentials as grpc.ChannelCredentials, 1)
    return credentials
  }
  const hooked = <T>(connector: T) =>
    limited({ _createSecureConnector: () => connector })._createSecureConnector()
  expect(limited({})).toEqual({})
  expect(hooked({})).toEqual({})
  const socket = new Socket()
  const { connect } = hooked({ connect: async (stream: unknown) => ({ stream }) })
  for (const stream of [socket, { socket }])
    expect(await connect(stream)).toEqual({ stream })
  vi.runAllTimers()
  expect(socket.destroyed).toBe(false)
})
