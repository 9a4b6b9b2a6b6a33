// @module-tag real-time
/** Listening under a name that has several addresses. macOS has no 127.0.0.2. */
import { once } from 'node:events'
import { createServer, get } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { listenOnAll, warnIfPartlyTaken } from '../src/bind.ts'
import { resolveNamesTo } from './support/names.ts'

/** Reserved for documentation, so no machine has it. */
const FOREIGN = '192.0.2.1'

/** Starts a server that keeps every response open. */
async function start(addresses: string[], port = 0) {
  resolveNamesTo(addresses)
  const server = createServer((_, response) => response.flushHeaders())
  onTestFinished(() => server.close().closeAllConnections())
  const listeners = await listenOnAll(server, `raft.test:${port}`)
  for (const listener of listeners) onTestFinished(() => void listener.close())
  return { server, port: (server.address() as AddressInfo).port }
}

async function statusAt(host: string, port: number): Promise<number> {
  const [response] = await once(get({ host, port, agent: false }), 'response')
  return response.statusCode
}

describe.runIf(process.platform === 'linux')('a name with several addresses', () => {
  test('is served on each one that this machine has, and on no other', async () => {
    const { port } = await start([FOREIGN, '127.0.0.2', '127.0.0.1', '127.0.0.2'])
    expect(await statusAt('127.0.0.1', port)).toBe(200)
    expect(await statusAt('127.0.0.2', port)).toBe(200)
    await expect(statusAt('127.0.0.3', port)).rejects.toThrow('ECONNREFUSED')
  })

  test('has one connection limit for all of them', async () => {
    const { server, port } = await start(['127.0.0.1', '127.0.0.2'])
    server.maxConnections = 2
    for (const host of ['127.0.0.1', '127.0.0.2']) await statusAt(host, port)
    for (const host of ['127.0.0.1', '127.0.0.2']) {
      await expect(statusAt(host, port)).rejects.toMatchObject({ code: 'ECONNRESET' })
    }
    server.closeAllConnections()
    await expect.poll(() => statusAt('127.0.0.2', port)).toBe(200)
  })

  test('gets a warning if another program has one', async () => {
    const { port } = await start(['127.0.0.2'])
    const addresses = ['127.0.0.2', FOREIGN, '127.0.0.3']
    resolveNamesTo(addresses)
    const warn = vi.fn()
    await warnIfPartlyTaken(
      { peers: 'raft.test:0', clients: `raft.test:${port}` },
      { warn },
    )
    expect(warn.mock.calls).toEqual([[expect.stringContaining(`at 127.0.0.2:${port}`)]])
    await start(addresses, port)
    expect(await statusAt('127.0.0.3', port)).toBe(200)
  })

  test('is an error if none is free on this machine', async () => {
    const { port } = await start(['127.0.0.2'])
    await expect(start(['127.0.0.2', FOREIGN], port)).rejects.toThrow('EADDRINUSE')
    await expect(start([FOREIGN])).rejects.toThrow('EADDRNOTAVAIL')
  })
})
