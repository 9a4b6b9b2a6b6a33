// @module-tag slow
// @module-tag real-time
/** Limits on the resources that clients can use up. */

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import fc from 'fast-check'
import { seeded } from 'tools/harness'
import { request } from 'undici'
import { expect, onTestFinished, test, vi } from 'vitest'
import { describeParts } from './support/parts.ts'
import { eventually, ProcessCluster, runPart } from './support/process-cluster.ts'

// Generous enough for a busy machine.
vi.setConfig({ testTimeout: 240_000 })
const MAX_WATCHERS = 32

/** Opens a raw connection and collects what it receives. */
async function openConnection(address: string) {
  const [host, port] = address.split(':')
  const socket = connect(Number(port), host)
  socket.on('error', () => {})
  onTestFinished(() => void socket.destroy())
  const ended = once(socket, 'close')
  let text = ''
  socket.on('data', (bytes) => {
    text += bytes
  })
  await once(socket, 'connect')
  return { socket, ended, text: () => text }
}

async function fetchStatusCode(address: string, path: string): Promise<number | null> {
  try {
    const { statusCode, body } = await request(`http://${address}${path}`)
    await body.dump()
    return statusCode
  } catch {
    return null
  }
}

/** Corrupt or truncated requests, as from an attacker or a broken client. */
const mutatedRequests = fc
  .record({
    method: fc.constantFrom('GET', 'PUT', 'POST', 'DELETE', 'PATCH', 'HEAD', 'OPTIONS'),
    path: fc.oneof(
      fc.constantFrom('/kv/x', '/kv', '/sessions', '/sessions/1', '/status', '/ready'),
      fc.constantFrom('/applied', '/metrics', '/log', '/kv/%ff', '/kv/', '/..', '*'),
      fc.string().map((text) => `/kv/${text}`),
      fc.string().map((text) => `/kv?limit=${text}&prefix=${text}`),
    ),
    header: fc.oneof(
      fc.constantFrom('If-Match: "1"', 'If-None-Match: *', 'Transfer-Encoding: chunked'),
      fc.constantFrom('Content-Length: -1', 'Content-Length: 99999999999', 'Expect: x'),
      fc.constantFrom('Idempotency-Key: 1:1', 'Idempotency-Key: -1:9e99', 'Host: evil'),
      fc.tuple(fc.string(), fc.string()).map(([name, value]) => `${name}: ${value}`),
    ),
    body: fc.string({ maxLength: 200 }),
    cutAt: fc.nat(400),
    noiseAt: fc.nat(100),
    noise: fc.uint8Array({ maxLength: 4 }),
  })
  .map(({ method, path, header, body, cutAt, noiseAt, noise }) => {
    const head = `${method} ${path} HTTP/1.1\r\nHost: localhost\r\n${header}\r\n`
    const message = Buffer.from(`${head}Content-Length: ${body.length}\r\n\r\n${body}`)
    message.set(noise, Math.min(noiseAt, message.length - noise.length))
    return message.subarray(0, cutAt)
  })

/** The preface of HTTP/2, which gRPC uses. Frames follow it. */
const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
const frames = fc
  .array(
    fc.record({
      length: fc.nat(0xff_ffff),
      type: fc.nat(12),
      flags: fc.nat(255),
      stream: fc.nat(9),
      payload: fc.uint8Array({ maxLength: 64 }),
    }),
    { maxLength: 8 },
  )
  .map((specs) =>
    Buffer.concat([
      PREFACE,
      ...specs.map(({ length, type, flags, stream, payload }) => {
        const head = Buffer.alloc(9)
        head.writeUIntBE(flags % 2 ? payload.length : length, 0, 3)
        head.set([type, flags, 0, 0, 0, stream], 3)
        return Buffer.concat([head, payload])
      }),
    ]),
  )
const noise = fc.uint8Array({ maxLength: 300 }).map((bytes) => Buffer.from(bytes))

describeParts(['part7'], (part, has) => {
  const run = (...args: readonly string[]) => runPart(part, args)

  /** Starts a cluster, and returns the address of server 0. */
  async function startCluster(size: number, ...args: string[]) {
    const serverArgs = ['--election-timeout', '1000-2000', ...args]
    const cluster = await ProcessCluster.start(size, serverArgs, part)
    onTestFinished(() => cluster.remove())
    return { cluster, address: cluster.address(0) }
  }

  test('a client that sends its headers too slowly gets 408 and is disconnected', async () => {
    const { address } = await startCluster(1)
    const { socket, ended, text } = await openConnection(address)
    socket.write('GET /status HTTP/1.1\r\nHost: localhost\r\nSlow: ')
    await ended
    expect(text()).toContain('HTTP/1.1 408 Request Timeout')
    expect(await fetchStatusCode(address, '/status')).toBe(200)
  })

  test('a server enforces --max-connections and serves the connections it accepted', async () => {
    const { address } = await startCluster(1, '--max-connections', '6')
    const rawRequest = 'GET /kv/x?consistency=stale HTTP/1.1\r\nHost: localhost\r\n\r\n'
    const connections: Awaited<ReturnType<typeof openConnection>>[] = []
    // This test's earlier requests have left one connection open.
    while (connections.length < 20) connections.push(await openConnection(address))
    const stillOpen = () => connections.filter(({ socket }) => !socket.destroyed)
    await expect
      .poll(() => stillOpen().length, { timeout: 20_000 })
      .toBeLessThanOrEqual(6)
    const served = new Set<Socket>()
    for (const { socket, text } of stillOpen()) {
      socket.write(rawRequest)
      // The server may still close one more of them.
      const isSettled = () => socket.destroyed || text().includes('404 Not Found')
      await expect.poll(isSettled, { timeout: 20_000 }).toBe(true)
      if (text() !== '') served.add(socket)
    }
    expect(served.size).toBeGreaterThan(2)
    for (const socket of served) socket.destroy()
    await eventually('no slot became free', async () =>
      (await fetchStatusCode(address, '/status')) === 200 ? true : null,
    )
  })

  test('log watchers are limited, and a slot frees up when one leaves', async () => {
    const { address } = await startCluster(1)
    const watchers: Socket[] = []
    for (let i = 0; i < MAX_WATCHERS; i += 1) {
      const { socket, text } = await openConnection(address)
      socket.write('GET /log HTTP/1.1\r\nHost: localhost\r\n\r\n')
      await expect.poll(text, { timeout: 20_000 }).toContain('200 OK')
      watchers.push(socket)
    }
    expect(await fetchStatusCode(address, '/log')).toBe(503)
    watchers[0]?.destroy()
    const { socket, text } = await openConnection(address)
    await eventually('no slot became free', async () => {
      socket.write('GET /log HTTP/1.1\r\nHost: localhost\r\n\r\n')
      await sleep(100)
      return text().includes('200 OK') ? true : null
    })
  })

  test('listening on all interfaces requires --insecure', async () => {
    const rejected = await run('serve', '--id', '0', '--listen', '0.0.0.0')
    expect(rejected).toMatchObject({ code: 2 })
    expect(rejected.errors).toContain('--insecure')
  })

  // macOS has no 127.0.0.2.
  test.runIf(process.platform === 'linux')(
    'a server listens on all interfaces only when asked to',
    async () => {
      const { address } = await startCluster(1, '--listen', '0.0.0.0', '--insecure')
      const otherAddress = address.replace('127.0.0.1', '127.0.0.2')
      expect(await fetchStatusCode(otherAddress, '/status')).toBe(200)
      const { address: loopbackOnly } = await startCluster(1)
      expect(
        await fetchStatusCode(loopbackOnly.replace('127.0.0.1', '127.0.0.2'), '/status'),
      ).toBe(null)
    },
  )

  test('garbage on either port never crashes a server or changes its data', async () => {
    const { cluster, address } = await startCluster(3)
    await request(`http://${cluster.address(await cluster.leader())}/kv/keep`, {
      method: 'PUT',
      body: 'this',
    })
    const raftAddress = cluster.members[0]?.raft as string
    const sendBytes = async (target: string, bytes: Buffer) => {
      const { socket, ended } = await openConnection(target)
      socket.end(bytes)
      socket.resume()
      await Promise.race([ended, sleep(50)])
      socket.destroy()
    }
    await fc.assert(
      fc.asyncProperty(
        fc.oneof(noise, mutatedRequests),
        fc.oneof(noise, frames),
        async (http, rpc) => {
          await Promise.all([sendBytes(address, http), sendBytes(raftAddress, rpc)])
          expect(await fetchStatusCode(address, '/status')).toBe(200)
        },
      ),
      seeded(150),
    )
    const level = has.readIndex ? 'follower' : 'stale'
    const read = await request(`http://${address}/kv/keep?consistency=${level}`)
    expect(read.statusCode).to.be.oneOf([200, 503])
    for (const id of cluster.ids) {
      const { body } = await request(
        `http://${cluster.address(id)}/kv/keep?consistency=stale`,
      )
      expect(await body.text()).toBe('this')
    }
  })
})
