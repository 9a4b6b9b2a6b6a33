// @module-tag real-time
/** Stale, follower and linearizable reads over HTTP. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { HttpFixture, readError } from './support/http-fixture.ts'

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

test('a stale read reports how stale it may be', async () => {
  const server = new HttpFixture({ leaderId: 2 })
  const getStaleness = async (path: string) => {
    const response = await server.request('GET', `${path}consistency=stale`)
    const { headers } = response
    return ['age', 'leader-heard-ms-ago', 'applied-index'].map((name) =>
      headers.get(name),
    )
  }
  expect(await getStaleness('/kv/x?')).toEqual(['1', '1700', '0'])
  server.apply(1, 'a')
  expect(await getStaleness('/kv/x?')).toEqual(['1', '1700', '1'])
  expect(await getStaleness('/kv?')).toEqual(['1', '1700', '1'])
  // Without a known leader, the age is unknown.
  server.leaderHeardMsAgo = null
  expect(await getStaleness('/kv/x?')).toEqual([null, null, '1'])
  const fresh = await new HttpFixture().request('GET', '/kv/x')
  expect(fresh.headers.get('age')).toBeNull()
})

test('a follower serves a follower read once the leader confirms the read index', async () => {
  const server = new HttpFixture({ leaderId: 2 })
  server.apply(1, 'old')
  let received: Response | null = null
  const pending = server.send('GET', '/kv/x?consistency=follower').then((response) => {
    received = response
  })
  await nextTurn()
  server.readIndexCallbacks[0]?.(2)
  await nextTurn()
  expect(received).toBeNull()
  server.apply(2, 'new')
  await pending
  const response = received as unknown as Response
  expect(response.status).toBe(200)
  expect(await response.text()).toBe('new')
  expect(response.headers.get('age')).toBeNull()

  const list = server.send('GET', '/kv?consistency=follower')
  await nextTurn()
  server.readIndexCallbacks[1]?.(2)
  expect(await (await list).text()).toBe('{"key":"x","value":"new","version":2}\n')
})

test('a follower read is 503 when the leader is unreachable', async () => {
  const withLeader = await new HttpFixture({ leaderId: 2 }).request(
    'GET',
    '/kv/x?consistency=follower',
  )
  expect(withLeader.status).toBe(503)
  expect(withLeader.headers.get('retry-after')).toBe('1')
  expect(await withLeader.json()).toMatchObject({ outcome: 'not done' })
  const withoutLeader = await new HttpFixture({ leaderId: null }).send(
    'GET',
    '/kv/x?consistency=follower',
  )
  expect(withoutLeader.status).toBe(503)
  expect(await readError(withoutLeader)).toBe('this server knows no leader')
})

test('a read neither appends to the log nor syncs', async () => {
  const server = new HttpFixture()
  const { syncs } = server.single.storage
  for (const path of ['/kv/x', '/kv', '/kv/x?consistency=follower']) {
    expect((await server.request('GET', path)).status).toBeLessThan(500)
  }
  expect(server.entriesAdded).toBe(0)
  expect(server.single.storage.syncs).toBe(syncs)
})
