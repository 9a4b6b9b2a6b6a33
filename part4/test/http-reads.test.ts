/** Stale, follower and linearizable reads over HTTP. */
import { expect, test } from 'vitest'
import { Site } from './http-fixture.ts'

test('any server serves a stale read, without using the log', async () => {
  const site = new Site({ leaderId: null })
  site.single.service.apply({
    index: 1,
    term: 1,
    command: '{"op":"put","key":"x","value":"old"}',
  })
  const get = await site.ask('GET', '/kv/x?consistency=stale')
  expect(get.status).toBe(200)
  expect(await get.text()).toBe('old')
  expect((await site.ask('GET', '/kv/y?consistency=stale')).status).toBe(404)
  const list = await site.ask('GET', '/kv?consistency=stale')
  expect(await list.text()).toBe('{"key":"x","value":"old","version":1}\n')
  expect((await site.ask('GET', '/kv/x?consistency=linearizable')).status).toBe(503)
})
