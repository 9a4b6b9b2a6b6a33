// @module-tag real-time
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { startHttpCluster } from '../../support/http-cluster.ts'

/** Sends raw bytes. Returns the socket and a promise of everything that comes back. */
function sendRaw(address: string, request: string) {
  const [host, port] = address.split(':')
  const socket = connect(Number(port), host)
  socket.write(request)
  return { socket, response: text(socket) }
}

describe.each(['part4', 'part5', 'part6', 'part7'])('%s', { tags: 'slow' }, (part) => {
  test('bytes beyond Content-Length are rejected as a separate request', async () => {
    const { leader } = await startHttpCluster(part, 1)
    const head = `PUT /kv/x HTTP/1.1\r\nHost: ${leader}\r\nContent-Length: 3\r\n\r\n`
    const { response } = sendRaw(leader, `${head}abcdef\r\n\r\n`)
    expect((await response).match(/HTTP\/1\.1 \d+/g)).toEqual([
      'HTTP/1.1 200',
      'HTTP/1.1 400',
    ])
    expect(await (await fetch(`http://${leader}/kv/x`)).text()).toBe('abc')
  })

  test('Expect: 100-continue gets a redirect or a 100 Continue', async () => {
    const { leader, follower = '' } = await startHttpCluster(part, 3)
    const head = (host: string) =>
      `PUT /kv/x HTTP/1.1\r\nHost: ${host}\r\nExpect: 100-continue\r\n` +
      'Connection: close\r\nContent-Length: 3\r\n\r\n'
    const redirect = await sendRaw(follower, head(follower)).response
    expect(redirect).toMatch(/^HTTP\/1\.1 307 /)
    expect(redirect).toContain(`Location: http://${leader}/kv/x`)
    const { socket, response } = sendRaw(leader, head(leader))
    socket.once('data', () => socket.write('abc'))
    expect(await response).toMatch(/^HTTP\/1\.1 100 Continue\r\n\r\nHTTP\/1\.1 200 /)
  })

  test('a client that keeps sending after a 413 can read it, and is disconnected', async () => {
    const { leader } = await startHttpCluster(part, 1)
    const [host, port] = leader.split(':')
    const socket = connect({ host, port: Number(port), allowHalfOpen: true })
    const closed = new Promise((resolve) => socket.once('close', resolve))
    socket.on('error', () => {}) // The server resets the connection mid-write.
    let response = ''
    socket.on('data', (bytes) => {
      response += bytes
    })
    const put = (path: string, length: number) =>
      `PUT ${path} HTTP/1.1\r\nHost: ${leader}\r\nContent-Length: ${length}\r\n\r\n`
    socket.write(`${put('/none', 3)}abc${put('/kv/x', 1e6)}`)
    await vi.waitFor(() => expect(response).toContain('1000000 bytes'))
    expect(response.match(/HTTP\/1\.1 \d+|Connection: .*/g)).toEqual([
      'HTTP/1.1 404',
      'Connection: keep-alive',
      'HTTP/1.1 413',
      'Connection: close',
    ])
    // Requests after the final response are not executed.
    socket.write(`${'x'.repeat(1e6)}${put('/kv/y', 1)}y${put('/kv/x', 1e12)}`)
    const sendTimer = setInterval(() => socket.write('x'.repeat(1e4)), 10)
    onTestFinished(() => clearInterval(sendTimer))
    await closed
    expect((await fetch(`http://${leader}/kv/y`)).status).toBe(404)
  })

  test('a host name that the operator allows is accepted', async () => {
    const { leader } = await startHttpCluster(part, 1, { allowHosts: ['Raft.example'] })
    const requestAs = (host: string) =>
      sendRaw(
        leader,
        `GET /status HTTP/1.1\r\nHost: ${host}\r\nConnection: close\r\n\r\n`,
      ).response
    expect(await requestAs('raft.EXAMPLE:8000')).toMatch(/^HTTP\/1\.1 200 /)
    expect(await requestAs('other.example')).toMatch(/^HTTP\/1\.1 403 /)
  })
})

test.each(['part5', 'part6', 'part7'])(
  '%s accepts a quoted Idempotency-Key, and rejects its reuse',
  { tags: 'slow' },
  async (part) => {
    const { leader } = await startHttpCluster(part, 1)
    const created = await fetch(`http://${leader}/sessions`, { method: 'POST' })
    const { client } = (await created.json()) as { client: number }
    const put = async (body: string, idempotencyKey: string) => {
      const headers = { 'Idempotency-Key': idempotencyKey }
      const init = { method: 'PUT', headers, body }
      const reply = await fetch(`http://${leader}/kv/x`, init)
      return [reply.status, await reply.text()]
    }
    const first = await put('a', `"${client}:1"`)
    expect(first[0]).toBe(200)
    expect(await put('a', `${client}:1`)).toEqual(first)
    expect(await put('b', `"${client}:1";acknowledged=0`)).toEqual([
      422,
      expect.stringContaining('already used for another operation'),
    ])
    expect((await put('a', `"${client}:1`))[0]).toBe(400)
  },
)
