/** Stale, follower and linearizable reads over HTTP. */
import { expect, test } from 'vitest'
import { HttpFixture } from './http-fixture.ts'

test('any server serves a stale read, without using the log', async () => {
  const server = new HttpFixture({ leaderId: null })
  server.single.service.apply({
    index: 1,
    term: 1,
    command: '{"op":"put","key":"x","value":"old"}',
  })
  const get = await server.request('GET', '/kv/x?consistency=stale')
  expect(get.status).toBe(200)
  expect(await get.text()).toBe('old')
  expect((await server.request('GET', '/kv/y?consistency=stale')).status).toBe(404)
  const list = await server.request('GET', '/kv?consistency=stale')
  expect(await list.text()).toBe('{"key":"x","value":"old","version":1}\n')
  expect((await server.request('GET', '/kv/x?consistency=linearizable')).status).toBe(
    503,
  )
})
