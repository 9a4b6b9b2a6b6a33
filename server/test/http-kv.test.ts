// @module-tag real-time
/** Reading and writing keys over HTTP. */
import { once } from 'node:events'
import type { Readable } from 'node:stream'
import { expect, test } from 'vitest'
import { MAX_VALUE_BYTES } from '../../part7/src/kv.ts'
import { ndjsonReply } from '../src/http/reply.ts'
import { HttpFixture, headers, readError } from './support/http-fixture.ts'

test('PUT sets, GET reads, POST appends, DELETE removes', async () => {
  const server = new HttpFixture()
  const put = await server.request('PUT', '/kv/x', { body: 'a' })
  expect(put.status).toBe(200)
  expect(put.headers.get('etag')).toBe('"2"')
  expect(await put.json()).toEqual({ version: 2, previous: null })

  const post = await server.request('POST', '/kv/x', { body: 'ä' })
  expect(await post.json()).toEqual({ version: 3, previous: 'a' })

  const get = await server.request('GET', '/kv/x')
  expect(get.status).toBe(200)
  expect(get.headers.get('content-type')).toBe('text/plain; charset=utf-8')
  expect(get.headers.get('etag')).toBe('"3"')
  expect(await get.text()).toBe('aä')

  const remove = await server.request('DELETE', '/kv/x')
  expect(await remove.json()).toEqual({ version: 4, previous: 'aä' })
  expect(await readError(await server.request('GET', '/kv/x'))).toBe(
    'key not found: "x"',
  )
  expect((await server.request('GET', '/kv/x')).status).toBe(404)
  expect((await server.request('DELETE', '/kv/x')).status).toBe(404)
})

test.each([
  ['return=minimal', undefined],
  ['wait=5, Return = "minimal"; x=1', undefined],
  ['return=representation', 'a'],
  ['no-return=minimal, return=minimally', 'a'],
])('a write with Prefer: %s has the previous value %s', async (Prefer, previous) => {
  const server = new HttpFixture()
  await server.request('PUT', '/kv/x', { body: 'a' })
  const put = await server.request('PUT', '/kv/x', { body: 'b', headers: { Prefer } })
  expect(await put.json()).toEqual({ version: expect.any(Number), previous })
})

test('a value comes back byte for byte', async () => {
  const server = new HttpFixture()
  for (const body of ['', '\ufeffmark', 'a\u0000b\r\n', '😀'.repeat(1_000)]) {
    await server.request('PUT', '/kv/x', { body })
    const bytes = await (await server.request('GET', '/kv/x')).arrayBuffer()
    expect(Buffer.from(bytes)).toEqual(Buffer.from(body))
  }
})

test('percent-encoded keys survive, even those that a URL parser would alter', async () => {
  const server = new HttpFixture()
  const keys = ['a/b', '..', '.', 'a b', '?', '%', '€', '#', 'a%2Fb', '+']
  for (const key of keys) {
    const path = `/kv/${encodeURIComponent(key).replaceAll('.', '%2E')}`
    expect((await server.request('PUT', path, { body: key })).status).toBe(200)
  }
  const listed = await (await server.request('GET', '/kv')).text()
  const pairs = listed
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
  expect(pairs.map(({ key }) => key)).toEqual([...keys].sort())
  for (const { key, value } of pairs) expect(value).toBe(key)
})

test('an invalid key is rejected with an explanation', async () => {
  const server = new HttpFixture()
  for (const [path, message] of [
    ['/kv/', 'a key must not be empty'],
    ['/kv/%ff', '%ff is not a valid key'],
    ['/kv/%zz', '%zz is not a valid key'],
    ['/kv/%ed%a0%80', 'is not a valid key'],
    [`/kv/${'k'.repeat(1_025)}`, 'key too long: 1025 bytes (limit 1024)'],
  ] as const) {
    for (const method of ['GET', 'PUT', 'POST', 'DELETE']) {
      const response = await server.request(method, path)
      expect(response.status).toBe(400)
      expect(await readError(response)).toContain(message)
    }
  }
  expect(server.entriesAdded).toBe(0)
})

test('an invalid value is rejected with an explanation', async () => {
  const server = new HttpFixture()
  const invalidUtf8 = await server.request('PUT', '/kv/x', {
    body: Uint8Array.of(0x61, 0xff),
  })
  expect(invalidUtf8.status).toBe(400)
  expect(await readError(invalidUtf8)).toContain('UTF-8')

  const longValue = 'x'.repeat(MAX_VALUE_BYTES + 1)
  for (const init of [
    { body: longValue },
    { body: longValue, ...headers(['content-length', String(longValue.length)]) },
  ]) {
    const tooLong = await server.request('PUT', '/kv/x', init)
    expect(tooLong.status).toBe(413)
    const suffix = 'headers' in init ? '' : ' or more'
    expect(await readError(tooLong)).toBe(
      `value too long: 262145${suffix} bytes (limit 262144)`,
    )
  }
  const gzipRequest = { body: 'a', ...headers(['content-encoding', 'gzip']) }
  expect((await server.request('PUT', '/kv/x', gzipRequest)).status).toBe(415)
  const doubleEncoded = { body: 'a', ...headers(['transfer-encoding', 'gzip, chunked']) }
  expect((await server.request('PUT', '/kv/x', doubleEncoded)).status).toBe(501)
  const rangeRequest = { body: 'a', ...headers(['content-range', 'bytes 0-0/2']) }
  expect((await server.request('PUT', '/kv/x', rangeRequest)).status).toBe(400)
  expect(server.entriesAdded).toBe(0)
  const plainRequest = { body: 'a', ...headers(['content-encoding', 'Identity']) }
  expect((await server.request('PUT', '/kv/x', plainRequest)).status).toBe(200)
})

test('values are limited to 256 KiB, including after an append', async () => {
  const server = new HttpFixture()
  const body = '\u0000'.repeat(MAX_VALUE_BYTES)
  expect((await server.request('PUT', '/kv/x', { body })).status).toBe(200)
  const post = await server.request('POST', '/kv/x', { body: 'a' })
  expect(post.status).toBe(413)
  expect(await post.json()).toEqual({
    error: 'value too long: 262145 bytes (limit 262144)',
    bytes: 262_145,
  })
  expect(await (await server.request('GET', '/kv/x')).text()).toBe(body)
})

test('a conditional write succeeds if its condition holds, and is 412 otherwise', async () => {
  const server = new HttpFixture()
  const putWith = (name: string, value: string) =>
    server.request('PUT', '/kv/x', { body: 'a', ...headers([name, value]) })
  expect((await putWith('If-Match', '*')).status).toBe(412)
  expect((await putWith('If-None-Match', '*')).status).toBe(200)
  expect(server.single.consensus.log[2]?.command).toContain('"if":{"absent":true}')
  expect((await putWith('If-None-Match', '*')).status).toBe(412)
  expect((await putWith('If-Match', '"3"')).status).toBe(200)
  const staleMatch = await putWith('If-Match', '"3"')
  expect(staleMatch.status).toBe(412)
  expect(await staleMatch.json()).toEqual({
    error: 'condition failed: its version is 5',
    version: 5,
  })
  expect((await putWith('If-Match', '*')).status).toBe(200)
  // A list matches if any tag does. Weak and foreign tags never match (§13.1.1).
  expect((await putWith('If-Match', '"a,b", , "7"')).status).toBe(200)
  expect((await putWith('If-Match', 'W/"8"')).status).toBe(412)
  expect((await putWith('If-Match', '"abc"')).status).toBe(412)
  // Matches any version except the listed ones.
  expect((await putWith('If-None-Match', '"8"')).status).toBe(412)
  expect((await putWith('If-None-Match', '"1", "2"')).status).toBe(200)
})

test('POST and DELETE can have conditions', async () => {
  const server = new HttpFixture()
  const put = await server.request('PUT', '/kv/x', { body: 'a' })
  const tag = put.headers.get('etag') ?? ''
  for (const method of ['POST', 'DELETE']) {
    const response = await server.request(method, '/kv/x', headers(['If-Match', '"9"']))
    expect(response.status).toBe(412)
  }
  const remove = await server.request('DELETE', '/kv/x', headers(['If-Match', tag]))
  expect(remove.status).toBe(200)
})

test('a conditional GET is 304 for If-None-Match and 412 for a failed If-Match', async () => {
  const server = new HttpFixture()
  const put = await server.request('PUT', '/kv/x', { body: 'a' })
  const tag = put.headers.get('etag') ?? ''
  const getStatus = async (name: string, value: string, path = '/kv/x') =>
    (await server.request('GET', path, headers([name, value]))).status
  expect(await getStatus('If-None-Match', tag)).toBe(304)
  expect(await getStatus('If-None-Match', `W/${tag}`)).toBe(304)
  expect(await getStatus('If-None-Match', '*')).toBe(304)
  expect(await getStatus('If-None-Match', '"9"')).toBe(200)
  expect(await getStatus('If-Match', tag)).toBe(200)
  expect(await getStatus('If-Match', '"9"')).toBe(412)
  expect(await getStatus('If-None-Match', '*', '/kv/y')).toBe(404)
  expect(await getStatus('If-Match', '*', '/kv/y')).toBe(412)
})

test('a malformed condition is rejected', async () => {
  const server = new HttpFixture()
  for (const method of ['GET', 'PUT', 'POST', 'DELETE']) {
    for (const pairs of [
      [['If-Match', '1']],
      [['If-Match', ',']],
      [['If-None-Match', '"1" "2"']],
      [
        ['If-Match', '"1"'],
        ['If-None-Match', '*'],
      ],
    ] as [string, string][][]) {
      const response = await server.request(method, '/kv/x', headers(...pairs))
      expect(response.status).toBe(400)
      expect(await readError(response)).toContain('If-')
    }
  }
})

test('GET /kv lists a consistent view by prefix, in order, up to a limit', async () => {
  const server = new HttpFixture()
  for (const key of ['b', 'a1', 'a2'])
    await server.request('PUT', `/kv/${key}`, { body: key })
  const list = await server.request('GET', '/kv?prefix=a')
  expect(list.headers.get('content-type')).toBe('application/x-ndjson')
  expect(await list.text()).toBe(
    '{"key":"a1","value":"a1","version":3}\n{"key":"a2","value":"a2","version":4}\n',
  )
  const first = await (await server.request('GET', '/kv?limit=1')).text()
  expect(first).toBe('{"key":"a1","value":"a1","version":3}\n')
  expect(await (await server.request('GET', '/kv?prefix=%26')).text()).toBe('')
  const badQuery = await server.request('GET', '/kv?prefix=%ff')
  expect(badQuery.status).toBe(400)
  expect(await readError(badQuery)).toContain('prefix=%ff is not a valid query')
  for (const query of [
    'limit=0',
    'limit=-1',
    'limit=x',
    'limits=1',
    'consistency=old',
  ]) {
    const response = await server.request('GET', `/kv?${query}`)
    expect(response.status).toBe(400)
    expect(await readError(response)).toMatch(/limit|consistency/)
  }
})

test.each([
  ['letters', 'x'.repeat(100_000), 3],
  ['multibyte characters', '€'.repeat(50_000), 2],
  ['characters that JSON escapes', '\x01'.repeat(50_000), 1],
])('a list of long values is cut by bytes: %s', async (_name, value, perChunk) => {
  let serializedCount = 0
  const pair = {
    toJSON() {
      serializedCount += 1
      return { value }
    },
  }
  const { body } = ndjsonReply(Array(12).fill(pair))
  expect(serializedCount, 'the work done in the first turn').toBe(perChunk)
  const lineCounts: number[] = []
  ;(body as Readable).on('data', (chunk) =>
    lineCounts.push(`${chunk}`.split('\n').length - 1),
  )
  await once(body as Readable, 'close')
  expect(lineCounts).toEqual(Array(12 / perChunk).fill(perChunk))
})

test('a long list is streamed in chunks', async () => {
  const server = new HttpFixture()
  for (let i = 0; i < 1_000; i += 1) {
    server.single.service.request({ op: 'put', key: `${i}`, value: 'v' }, () => {})
  }
  server.single.clock.advance(5)
  const text = await (await server.request('GET', '/kv')).text()
  expect(text.trimEnd().split('\n')).toHaveLength(1_000)
})
