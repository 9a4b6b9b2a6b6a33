// @module-tag real-time
/** Membership changes and leadership transfer over HTTP. */
import { EventEmitter } from 'node:events'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { Outcome } from '../../../part7/src/messages.ts'
import {
  HttpFixture,
  type HttpFixtureOptions,
  headers,
  readError,
} from '../support/http-fixture.ts'

const NEW_MEMBER = { id: 3, raft: '127.0.0.1:7003', http: '127.0.0.1:8003' }
const ADD_CHANGE = { add: { id: 3, address: '127.0.0.1:7003/8003' } }
const addRequest = (addresses: unknown, id: unknown = 3) => ({
  body: JSON.stringify({ id, addresses }),
})
const INITIAL_MEMBERS = [0, 1, 2].map((id) => ({
  id,
  raft: `127.0.0.1:700${id}`,
  http: `127.0.0.1:800${id}`,
}))

test("GET /members returns the members in the server's own log", async () => {
  const server = new HttpFixture({ leaderId: 2 })
  const get = await server.request('GET', '/members')
  expect(get.status).toBe(200)
  expect(await get.json()).toEqual({
    cluster: null,
    committed: true,
    leader: 2,
    members: INITIAL_MEMBERS,
    learner: null,
    removed: [],
  })
  server.cluster.setMembers([0, 2, 3], [1])
  server.cluster.learner = { id: 4, address: '[::1]:7004/8004' }
  expect(await (await server.request('GET', '/members')).json()).toMatchObject({
    cluster: 'one',
    members: [INITIAL_MEMBERS[0], INITIAL_MEMBERS[2], NEW_MEMBER],
    learner: { id: 4, raft: '[::1]:7004', http: '[::1]:8004' },
    removed: [1],
  })
})

test('POST /members adds a server and returns the new members', async () => {
  for (const addresses of [
    '127.0.0.1:7003/8003',
    { raft: '127.0.0.1:7003', http: '127.0.0.1:8003' },
  ]) {
    const server = new HttpFixture()
    const pending = server.send('POST', '/members', addRequest(addresses))
    await nextTurn()
    await nextTurn()
    const { cluster } = server
    expect(cluster.requests.map(({ what }) => what)).toEqual([ADD_CHANGE])
    cluster.setMembers([0, 1, 2, 3])
    cluster.requests[0]?.onOutcome({ outcome: 'done', reason: '' })
    const response = await pending
    expect(response.status).toBe(200)
    expect(await response.json()).toMatchObject({
      members: [...INITIAL_MEMBERS, NEW_MEMBER],
    })
  }
})

test('an invalid member is rejected with an explanation', async () => {
  const server = new HttpFixture()
  const address = '127.0.0.1:7003/8003'
  for (const [init, message] of [
    [{}, 'not a JSON object'],
    [{ body: '3' }, 'not a JSON object'],
    [{ body: '{' }, 'not a JSON object'],
    [{ body: '[]' }, 'not a JSON object'],
    [addRequest(address, '3'), 'id must be a number'],
    [addRequest(address, -1), 'is not a valid server'],
    [addRequest(address, 0.5), 'is not a valid server'],
    [addRequest(address, 1e9), 'is not a valid server'],
    [addRequest(undefined), 'expected {'],
    [addRequest('127.0.0.1:7003'), '3=127.0.0.1:7003 is not a valid server'],
    [addRequest('127.0.0.1:7003/7003'), 'twice'],
    [addRequest({ raft: '127.0.0.1:7003' }), 'expected {'],
    [addRequest({ raft: '127.0.0.1:7003', http: 'localhost:8003' }), 'one host'],
    [addRequest({ raft: '127.0.0.1:7003', http: '127.0.0.1' }), 'is not a valid server'],
  ] as const) {
    const response = await server.request('POST', '/members', init)
    expect(response.status).toBe(400)
    expect(await readError(response)).toContain(message)
  }
  for (const id of ['x', '-1', '1.5', '9'.repeat(10)]) {
    const response = await server.request('DELETE', `/members/${id}`)
    expect(response.status).toBe(400)
    expect(await readError(response)).toContain(`not "${id}"`)
  }
  for (const body of ['2', '{"to":"x"}', '{"to":-1}']) {
    expect((await server.request('POST', '/transfer', { body })).status).toBe(400)
  }
  expect((await server.request('GET', '/members?all=1')).status).toBe(400)
  expect(server.cluster.requests).toEqual([])
})

test.each([
  ['/transfer', '{"to":@}'],
  ['/transfer', '{"to":1,"other":@}'],
  ['/members', '{"id":3,"addresses":"127.0.0.1:7003/8003","other":@}'],
])('deeply nested JSON is 400: POST %s %s', async (path, template) => {
  const server = new HttpFixture()
  for (const [open, close] of [
    ['[', ']'],
    ['{"":', '}'],
  ] as const) {
    const body = template.replace('@', `${open.repeat(50_000)}0${close.repeat(50_000)}`)
    const response = await server.request('POST', path, { body })
    expect(response.status).toBe(400)
    expect(await readError(response)).toContain('nested')
  }
  expect(server.cluster.requests).toEqual([])
})

test("a new member can't reuse an address, or have one that the server objects to", async () => {
  const conflict = await new HttpFixture().request(
    'POST',
    '/members',
    addRequest('127.0.0.1:7003/8001'),
  )
  expect(conflict.status).toBe(409)
  expect(await readError(conflict)).toBe('server 1 already uses 127.0.0.1:8001')
  const nonLoopback = await new HttpFixture().request(
    'POST',
    '/members',
    addRequest('8.8.8.8:7003/8003'),
  )
  expect(nonLoopback.status).toBe(409)
  expect(await readError(nonLoopback)).toBe('not on loopback')
  // A member may reuse its own address when it moves.
  const server = new HttpFixture()
  server.send('POST', '/members', addRequest('127.0.0.1:9001/8001', 1))
  await nextTurn()
  await nextTurn()
  expect(server.cluster.requests).toHaveLength(1)
})

/** The response to a membership change or leadership transfer with this outcome. */
async function responseForOutcome(
  method: string,
  path: string,
  init: RequestInit,
  outcome: Outcome,
  fixtureOptions: HttpFixtureOptions = {},
): Promise<Response> {
  const server = new HttpFixture(fixtureOptions)
  const pending = server.send(method, path, init)
  await nextTurn()
  await nextTurn()
  server.cluster.requests[0]?.onOutcome(outcome)
  return pending
}

test('only force=true forces a membership change', async () => {
  for (const [method, path, init] of [
    ['POST', '/members', addRequest('127.0.0.1:7003/8003')],
    ['DELETE', '/members/2', {}],
  ] as const) {
    for (const query of ['', '?force=false', '?force=true']) {
      const server = new HttpFixture()
      const response = server.send(method, path + query, init)
      await nextTurn()
      await nextTurn()
      server.cluster.requests[0]?.onOutcome({ outcome: 'done', reason: '' })
      expect((await response).status).toBe(200)
      expect(server.cluster.wasForced).toBe(query === '?force=true')
    }
    expect(
      (await new HttpFixture().request(method, `${path}?force=yes`, init)).status,
    ).toBe(400)
  }
})

test('a failed change is 307, 503, 409 or 504, depending on how it can be retried', async () => {
  for (const [method, path, init] of [
    ['POST', '/members', addRequest('127.0.0.1:7003/8003')],
    ['DELETE', '/members/2', {}],
    ['POST', '/transfer', { body: '{"to":1}' }],
  ] as const) {
    const reason = 'some reason'
    const notDone: Outcome = { outcome: 'not done', reason }
    const redirect = await responseForOutcome(method, path, init, notDone, {
      leaderId: 2,
    })
    expect(redirect.status).toBe(307)
    expect(redirect.headers.get('location')).toBe(`http://127.0.0.1:8002${path}`)
    const noLeader = await responseForOutcome(method, path, init, notDone, {
      leaderId: null,
    })
    const retryable = await responseForOutcome(method, path, init, notDone)
    for (const response of [noLeader, retryable]) {
      expect(response.status).toBe(503)
      expect(response.headers.get('retry-after')).toBe('1')
    }
    expect(await retryable.json()).toEqual({ error: reason, outcome: 'not done' })
    const permanent = await responseForOutcome(method, path, init, {
      ...notDone,
      isFinal: true,
    })
    expect(permanent.status).toBe(409)
    expect(await permanent.json()).toEqual({ error: reason, outcome: 'not done' })
    const unknown = await responseForOutcome(method, path, init, {
      outcome: 'unknown',
      reason,
    })
    expect(unknown.status).toBe(504)
    expect(await unknown.json()).toEqual({ error: reason, outcome: 'unknown' })
  }
})

test('a change times out as usual, except while a learner is catching up', async () => {
  const server = new HttpFixture()
  let received: Response | null = null
  server.send('POST', '/members', addRequest('127.0.0.1:7003/8003')).then((response) => {
    received = response
  })
  await nextTurn()
  await nextTurn()
  server.cluster.learner = { id: 3, address: '127.0.0.1:7003/8003' }
  server.single.clock.advance(60_000)
  await nextTurn()
  expect(received).toBeNull()
  // Now the configuration entry is in the log, but not committed.
  server.cluster.learner = null
  server.single.clock.advance(5_000)
  await nextTurn()
  expect((received as unknown as Response).status).toBe(504)
})

test('identical requests share one change, and disconnected clients are dropped', async () => {
  const server = new HttpFixture()
  const outgoing = new EventEmitter()
  const init = addRequest('127.0.0.1:7003/8003')
  server.send('POST', '/members', init, outgoing)
  const duplicate = server.send('POST', '/members', init)
  await nextTurn()
  await nextTurn()
  expect(server.cluster.requests).toHaveLength(1)
  expect(server.membership.clients).toBe(2)
  outgoing.emit('close')
  expect(server.membership.clients).toBe(1)
  server.cluster.requests[0]?.onOutcome({ outcome: 'done', reason: '' })
  expect((await duplicate).status).toBe(200)
  expect(server.membership.clients).toBe(0)
  // No timer is left behind either.
  server.single.consensus.stop()
  expect(server.single.clock.step(Number.POSITIVE_INFINITY)).toBe(false)
})

test('POST /transfer takes an optional target, and is a no-op for the current leader', async () => {
  for (const [body, to] of [
    ['', null],
    ['{}', null],
    ['{"to":2}', 2],
  ] as const) {
    const server = new HttpFixture()
    const pending = server.send('POST', '/transfer', { body })
    await nextTurn()
    await nextTurn()
    expect(server.cluster.requests.map(({ what }) => what)).toEqual([to])
    server.cluster.requests[0]?.onOutcome({ outcome: 'done', reason: '' })
    expect((await pending).status).toBe(200)
  }
  const server = new HttpFixture()
  const toSelf = await server.request('POST', '/transfer', { body: '{"to":0}' })
  expect(toSelf.status).toBe(200)
  expect(await toSelf.json()).toMatchObject({ leader: 0 })
  expect(server.cluster.requests).toEqual([])
})

test('membership requests with an unknown Origin or Host are rejected', async () => {
  const server = new HttpFixture()
  for (const header of [
    ['origin', 'http://evil.example'],
    ['host', 'evil.example'],
  ] as [string, string][]) {
    for (const [method, path] of [
      ['POST', '/members'],
      ['DELETE', '/members/2'],
      ['POST', '/transfer'],
    ] as const) {
      const init = { ...addRequest('127.0.0.1:7003/8003'), ...headers(header) }
      expect((await server.request(method, path, init)).status).toBe(403)
    }
  }
  expect(server.cluster.requests).toEqual([])
})

test("a leader that is transferring leadership doesn't redirect to itself", async () => {
  const server = new HttpFixture({ leaderId: 0, isHandingOver: true })
  const put = await server.request('PUT', '/kv/x', { body: 'a' })
  expect(put.status).toBe(503)
  expect(put.headers.get('retry-after')).toBe('1')
  expect(await put.json()).toEqual({
    error: 'a leadership transfer is in progress',
    outcome: 'not done',
  })
})

test("a lone server can't be removed, and gives up on a learner that never starts", async () => {
  const server = new HttpFixture({ isSingleServer: true })
  for (const [method, path, init, message] of [
    ['DELETE', '/members/0', {}, 'the last server cannot be removed'],
    ['DELETE', '/members/7', {}, 'there is no server 7 in the cluster'],
    ['POST', '/transfer', {}, 'there is no other member with that ID'],
  ] as const) {
    const response = await server.request(method, path, init)
    expect(response.status).toBe(409)
    expect(await readError(response)).toBe(message)
  }
  const init = addRequest('127.0.0.1:7003/8003')
  let received: Response | null = null
  const pending = server.send('POST', '/members', init).then((response) => {
    received = response
  })
  await nextTurn()
  await nextTurn()
  const view = await (await server.send('GET', '/members')).json()
  expect(view).toMatchObject({ learner: NEW_MEMBER, members: [{ id: 0 }] })
  const removal = await server.request('DELETE', '/members/0')
  expect(removal.status).toBe(503)
  expect(await readError(removal)).toBe(
    'another membership change is in progress: server 3 is catching up',
  )
  for (let i = 0; i < 400; i += 1) server.single.clock.advance(10)
  await pending
  const response = received as unknown as Response
  expect(response.status).toBe(503)
  expect(await readError(response)).toMatch(
    /^server 3 has made no progress for 3\d{3} ms$/,
  )
})
