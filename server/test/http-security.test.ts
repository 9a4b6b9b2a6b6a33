// @module-tag real-time
/** Host and Origin checks, CORS and authentication over HTTP. */
import { expect, test } from 'vitest'
import { parseOrigin } from '../src/cli/options.ts'
import { HttpFixture, headers, readError } from './support/http-fixture.ts'

test('an unknown Host is rejected, to prevent DNS rebinding', async () => {
  const server = new HttpFixture()
  const requestWith = (host: string) =>
    server.request('GET', '/status', headers(['host', host]))
  for (const host of [
    '127.0.0.1:8000',
    'LocalHost',
    '[::1]:1',
    'node-0:8000',
    'NODE-0',
  ]) {
    expect((await requestWith(host)).status).toBe(200)
  }
  for (const [host, status] of [
    ['evil.example', 403],
    ['127.0.0.1.evil.example', 403],
    ['localhost.evil', 403],
    ['notlocalhost', 403],
    ['no host', 400],
    ['', 400],
  ] as const) {
    const response = await requestWith(host)
    expect(response.status).toBe(status)
    const error = await readError(response)
    expect(error).toContain(`host not allowed: ${host}`)
    expect(error).not.toContain('Node-0')
  }
})

test('requests from other origins are rejected unless they are allowed', async () => {
  const server = new HttpFixture()
  for (const origin of [
    'http://evil.example',
    'null',
    'http://localhost.evil:1',
    // The server itself is http://localhost:8000.
    'http://localhost:5173',
    'https://localhost:8000',
    'http://127.0.0.1:8000',
    'http://10.0.0.1:8001',
    'http://page.example:2',
  ]) {
    for (const [method, path] of [
      ['POST', '/block'],
      ['PUT', '/kv/x'],
      ['POST', '/kv/x'],
      ['GET', '/kv/x'],
      ['OPTIONS', '/kv/x'],
    ] as const) {
      const response = await server.request(method, path, headers(['origin', origin]))
      expect(response.status).toBe(403)
      expect(response.headers.get('access-control-allow-origin')).toBeNull()
      expect(await readError(response)).toContain('--allow-origin')
    }
  }
  expect(server.isBlocked).toBe(false)
  expect(server.entriesAdded).toBe(0)
  const origin = 'http://page.example:1'
  const response = await server.request('PUT', '/kv/x', headers(['origin', origin]))
  expect(response.status).toBe(200)
  expect(response.headers.get('access-control-allow-origin')).toBe(origin)
  expect(response.headers.get('access-control-expose-headers')).toContain('ETag')
  expect(response.headers.get('vary')).toBe('Origin')
})

test('same-origin requests are accepted, also through a TLS proxy', async () => {
  const server = new HttpFixture()
  for (const pageHeaders of [
    headers(['origin', 'http://localhost:8000']),
    headers(
      ['origin', 'https://node-0'],
      ['host', 'node-0'],
      ['sec-fetch-site', 'same-origin'],
    ),
  ]) {
    expect((await server.request('PUT', '/kv/x', pageHeaders)).status).toBe(200)
  }
})

test('--allow-origin takes one origin, and spells it as a browser does', () => {
  expect(parseOrigin('http://LocalHost:5173/')).toBe('http://localhost:5173')
  expect(parseOrigin('https://[::1]:443')).toBe('https://[::1]')
  expect(parseOrigin('chrome-extension://abc')).toBe('chrome-extension://abc')
  for (const text of ['null', '*', 'http://*.a', 'a:1', 'http://a/b', 'http://a:b'])
    expect(() => parseOrigin(text)).toThrow('It must be SCHEME://HOST')
})

test('other sites may link to the server, but not embed it as an image or frame', async () => {
  const server = new HttpFixture()
  const requestWith = async (site: string, mode: string, dest: string) => {
    const pairs = {
      'sec-fetch-site': site,
      'sec-fetch-mode': mode,
      'sec-fetch-dest': dest,
    }
    return server.request('GET', '/status', headers(...Object.entries(pairs)))
  }
  for (const site of ['cross-site', 'same-site']) {
    const image = await requestWith(site, 'no-cors', 'image')
    expect(image.status).toBe(403)
    expect(await readError(image)).toContain('need an Origin header')
    expect((await requestWith(site, 'navigate', 'iframe')).status).toBe(403)
    expect((await requestWith(site, 'navigate', 'document')).status).toBe(200)
  }
  expect((await requestWith('same-origin', 'no-cors', 'image')).status).toBe(200)
  expect((await requestWith('none', 'navigate', 'document')).status).toBe(200)
  const allowedPageHeaders = headers(
    ['origin', 'http://page.example:1'],
    ['sec-fetch-site', 'same-site'],
  )
  expect((await server.request('GET', '/status', allowedPageHeaders)).status).toBe(200)
})

test('authentication comes before the Host check, and allowed origins see the 401', async () => {
  const server = new HttpFixture({ tokens: ['a-token-for-tests'] })
  const validToken: [string, string] = ['authorization', 'Bearer a-token-for-tests']
  const unknownHost: [string, string] = ['host', 'evil.example']
  const pageOrigin: [string, string] = ['origin', 'http://page.example:1']
  const anonymous = await server.request('GET', '/status', headers(unknownHost))
  expect(anonymous.status).toBe(401)
  expect(await readError(anonymous)).not.toContain('Node-0')
  const ready = await server.request('GET', '/ready', headers(unknownHost))
  expect(ready.status).toBe(403)
  expect(await readError(ready)).not.toContain('Node-0')
  expect(
    (await server.request('GET', '/status', headers(unknownHost, validToken))).status,
  ).toBe(403)

  const preflightHeaders = headers(pageOrigin, ['access-control-request-method', 'PUT'])
  const preflight = await server.request('OPTIONS', '/kv/x', preflightHeaders)
  expect(preflight.status).toBe(204)
  expect(preflight.headers.get('access-control-allow-headers')).toContain(
    'Authorization',
  )
  for (const [pairs, status] of [
    [[pageOrigin], 401],
    [[pageOrigin, validToken], 200],
  ] as const) {
    const response = await server.request('PUT', '/kv/x', headers(...pairs))
    expect(response.status).toBe(status)
    expect(response.headers.get('access-control-allow-origin')).toBe(pageOrigin[1])
  }
  const foreignResponse = await server.request(
    'PUT',
    '/kv/x',
    headers(['origin', 'http://evil.example']),
  )
  expect(foreignResponse.status).toBe(401)
  expect(foreignResponse.headers.get('access-control-allow-origin')).toBeNull()
})

test('a CORS preflight lists the allowed methods and headers', async () => {
  const server = new HttpFixture()
  const preflightHeaders = headers(
    ['origin', 'http://page.example:1'],
    ['access-control-request-method', 'PUT'],
  )
  const response = await server.request('OPTIONS', '/kv/x', preflightHeaders)
  expect(response.status).toBe(204)
  expect(response.headers.get('access-control-allow-methods')).toContain('PUT')
  expect(response.headers.get('access-control-allow-headers')).toContain('If-Match')
})
