// @module-tag real-time
/** The relay network, with plain sockets standing in for servers. */
import { once } from 'node:events'
import { request } from 'node:http'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { urlToHttpOptions } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { RelayNetwork } from '../../../src/live/processes/network.ts'

/** Long enough for data to cross loopback. */
const WAIT_MS = 100

/** Connects server 0 to server 1. */
async function connectThroughRelay() {
  const listener = createServer().listen(0, '127.0.0.1')
  await once(listener, 'listening')
  const { port } = listener.address() as AddressInfo
  const network = new RelayNetwork()
  await network.add(0, { host: '127.0.0.1', port: 1 })
  await network.add(1, { host: '127.0.0.1', port })
  const accepted = once(listener, 'connection')
  const connectRequest = request({
    ...urlToHttpOptions(new URL(network.proxyEnvironment(0).grpc_proxy ?? '')),
    method: 'CONNECT',
    path: `127.0.0.1:${port}`,
  }).end()
  const [, clientSocket] = (await once(connectRequest, 'connect')) as [unknown, Socket]
  const [serverSocket] = (await accepted) as [Socket]
  onTestFinished(() => {
    network.close()
    clientSocket.destroy()
    listener.close()
  })
  return {
    network,
    near: recordReceived(clientSocket),
    far: recordReceived(serverSocket),
  }
}

function recordReceived(socket: Socket) {
  let text = ''
  socket.on('error', () => {})
  socket.on('data', (bytes) => {
    text += bytes
  })
  return { socket, text: () => text }
}

async function expectReceived(end: { text: () => string }, text: string): Promise<void> {
  await expect.poll(end.text, { timeout: 5_000 }).toBe(text)
}

test('forwards data in both directions', async () => {
  const { near, far } = await connectThroughRelay()
  near.socket.write('ask')
  await expectReceived(far, 'ask')
  far.socket.write('answer')
  await expectReceived(near, 'answer')
})

test('a one-way cut buffers data until the link is healed', async () => {
  const { network, near, far } = await connectThroughRelay()
  network.setCut({ from: 0, to: 1 }, true)
  near.socket.write('ask')
  far.socket.write('news')
  await expectReceived(near, 'news')
  await sleep(WAIT_MS)
  expect(far.text()).toBe('')
  network.setCut({ from: 0, to: 1 }, false)
  await expectReceived(far, 'ask')
})

test('replies travel over the reverse link', async () => {
  const { network, near, far } = await connectThroughRelay()
  network.setCut({ from: 1, to: 0 }, true)
  near.socket.write('ask')
  await expectReceived(far, 'ask')
  far.socket.write('answer')
  await sleep(WAIT_MS)
  expect(near.text()).toBe('')
})

test('a slow link delays data and preserves its order', async () => {
  const { network, near, far } = await connectThroughRelay()
  network.setDelay({ from: 0, to: 1 }, WAIT_MS)
  const startedAt = performance.now()
  near.socket.write('a')
  await sleep(10)
  near.socket.write('b')
  await expectReceived(far, 'ab')
  // A timer can be a millisecond early.
  expect(performance.now() - startedAt).toBeGreaterThan(WAIT_MS - 2)
})
