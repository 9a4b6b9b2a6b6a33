// @module-tag real-time
/** What the client retries and what it doesn't, tested against scripted servers. */
import { once } from 'node:events'
import { createServer, type Server as HttpServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setImmediate as turn } from 'node:timers/promises'
import { wording } from 'tools/harness'
import { VirtualClock } from 'tools/simulator'
import { expect, onTestFinished, test } from 'vitest'
import {
  type ClientOptions,
  KeyValueClient,
  NotDone,
  type Reply,
  type SendOptions,
  type Transport,
  UnknownOutcome,
} from '../src/client.ts'
import type { Operation, Result } from '../src/kv.ts'
import { classifyRequestError, HttpTransport } from '../src/operation/transport.ts'

interface SentRequest {
  readonly server: string
  readonly operation: Operation
  readonly options: SendOptions
  readonly atMs: number
}

type Script = (sent: SentRequest, count: number) => Reply | 'silence'

/** Scripted servers that run in virtual time. */
class ScriptedTransport implements Transport {
  readonly clock = new VirtualClock()
  readonly sent: SentRequest[] = []
  readonly redirects: string[] = []
  readonly client: KeyValueClient
  private readonly script: Script
  private readonly allServers: readonly string[]

  constructor(
    script: Script,
    options: Partial<ClientOptions> = {},
    servers: readonly string[] = [],
  ) {
    this.script = script
    this.allServers = servers
    this.client = new KeyValueClient({
      servers: ['a', 'b', 'c'],
      transport: this,
      clock: this.clock,
      random: () => 0.5,
      onRedirect: (from, to) => this.redirects.push(`${from} → ${to}`),
      ...options,
    })
  }

  send(server: string, operation: Operation, options: SendOptions): Promise<Reply> {
    const sent = { server, operation, options, atMs: this.clock.now() }
    this.sent.push(sent)
    const reply = this.script(sent, this.sent.length)
    if (reply !== 'silence') return Promise.resolve(reply)
    return new Promise((resolve) => {
      options.signal.addEventListener('abort', () => {
        resolve({ outcome: 'unknown', reason: `${server} gave no answer in time` })
      })
    })
  }

  async servers(): Promise<readonly string[]> {
    return this.allServers
  }

  get contacted(): string[] {
    return this.sent.map(({ server }) => server)
  }

  /** Advances the clock until the call settles. */
  async runUntil<T>(call: Promise<T>): Promise<T> {
    let isSettled = false
    const onSettled = () => {
      isSettled = true
    }
    call.then(onSettled, onSettled)
    for (let turns = 0; !isSettled && turns < 10_000; turns += 1) {
      await turn()
      if (!isSettled) this.clock.advance(1)
    }
    return call
  }
}

const done = (result: Result): Reply => ({ outcome: 'done', result })
const CHANGED = done({ kind: 'changed', version: 7, previous: 'old' })
const FOUND = done({ kind: 'found', value: '1', version: 7 })
const UNKNOWN: Reply = { outcome: 'unknown', reason: 'cut off' }
const notDone = (leader: string | null = null): Reply => ({
  outcome: 'not done',
  reason: 'not the leader',
  leader,
})

test('each call returns the result of its operation', async () => {
  const results: Record<string, Result> = {
    get: { kind: 'found', value: '1', version: 7 },
    put: { kind: 'changed', version: 8, previous: '1' },
    append: { kind: 'mismatch', version: 8 },
    delete: { kind: 'absent' },
    list: { kind: 'listed', pairs: [{ key: 'x', value: '1', version: 7 }] },
  }
  const fixture = new ScriptedTransport(({ operation }) =>
    done(results[operation.op] as Result),
  )
  const { client } = fixture
  expect(await client.get('x')).toEqual({ value: '1', version: 7 })
  expect(await client.put('x', '2', { if: { version: 7 } })).toEqual({
    held: true,
    version: 8,
    previous: '1',
  })
  expect(await client.append('x', '2')).toEqual({
    held: false,
    version: 8,
    previous: null,
  })
  expect(await client.delete('x')).toEqual({ held: true, version: null, previous: null })
  expect(await client.list('x', { limit: 2 })).toEqual([
    { key: 'x', value: '1', version: 7 },
  ])
  expect(fixture.sent.map(({ operation }) => operation)).toEqual([
    { op: 'get', key: 'x' },
    { op: 'put', key: 'x', value: '2', if: { version: 7 } },
    { op: 'append', key: 'x', value: '2' },
    { op: 'delete', key: 'x' },
    { op: 'list', prefix: 'x', limit: 2 },
  ])
})

test('getting a missing key returns null', async () => {
  const { client } = new ScriptedTransport(() => done({ kind: 'absent' }))
  expect(await client.get('x')).toBeNull()
})

test('a client follows a redirect immediately and remembers the leader', async () => {
  const fixture = new ScriptedTransport(({ server }) =>
    server === 'b' ? CHANGED : notDone('b'),
  )
  await fixture.runUntil(fixture.client.put('x', '1'))
  await fixture.runUntil(fixture.client.put('x', '2'))
  expect(fixture.contacted).toEqual(['a', 'b', 'b'])
  expect(fixture.sent[1]?.atMs).toBe(0)
  expect(fixture.redirects).toEqual(['a → b'])
})

test('a client tries the next server after a not-done response', async () => {
  const fixture = new ScriptedTransport(({ server }) =>
    server === 'c' ? CHANGED : notDone(),
  )
  await fixture.runUntil(fixture.client.put('x', '1'))
  await fixture.runUntil(fixture.client.put('x', '2'))
  expect(fixture.contacted).toEqual(['a', 'b', 'c', 'c'])
})

test('a client backs off exponentially between attempts, up to half a second', async () => {
  const pausesWith = async (random: number) => {
    const fixture = new ScriptedTransport(() => notDone(), {
      random: () => random,
      timeoutMs: 4_000,
    })
    await expect(fixture.runUntil(fixture.client.put('x', '1'))).rejects.toThrow(NotDone)
    const times = fixture.sent.map(({ atMs }) => atMs)
    const gaps = times.slice(1).map((ms, i) => ms - (times[i] as number))
    // A client may try each of the three servers before it pauses.
    const pauses = gaps.filter((ms) => ms > 0)
    expect(times.length).toBeLessThanOrEqual(3 * (pauses.length + 1))
    return pauses
  }
  // Any jitter formula will do, as long as the backoff is exponential and capped.
  const pauses = await pausesWith(0.5)
  const [first = 0, second = 0, third = 0, fourth = 0] = pauses
  expect(first).toBeLessThanOrEqual(50)
  expect(second).toBeGreaterThan(1.5 * first)
  expect(third).toBeGreaterThan(1.5 * second)
  expect(fourth).toBeGreaterThan(1.5 * third)
  expect(Math.max(...pauses)).toBeLessThanOrEqual(500)
  expect(pauses.at(-1), 'the backoff stays at its cap').toBe(Math.max(...pauses))
  expect(await pausesWith(0.9), 'pauses need jitter').not.toEqual(pauses)
})

test('a redirect to a dead leader does not keep the client from trying other servers', async () => {
  const replies: Record<string, Reply> = { a: notDone('b'), b: notDone(), c: CHANGED }
  const fixture = new ScriptedTransport(({ server }) => replies[server] as Reply)
  await fixture.runUntil(fixture.client.put('x', '1'))
  expect(fixture.contacted).toEqual(['a', 'b', 'c'])
})

test('a client backs off when two servers redirect to each other', async () => {
  const fixture = new ScriptedTransport(({ server }, count) => {
    // Ends the loop of a client that never pauses, and so never reaches its deadline.
    if (count >= 200) return CHANGED
    return notDone(server === 'a' ? 'b' : 'a')
  })
  const call = fixture.client.put('x', '1', { timeoutMs: 1_000 })
  const outcome = await fixture.runUntil(call).catch((error: Error) => error)
  expect(fixture.sent.length, 'requests in one second').toBeLessThan(200)
  expect(outcome).toBeInstanceOf(NotDone)
  expect(fixture.clock.now(), 'it retries until the deadline').toBeGreaterThan(500)
})

test('a write with an unknown outcome is not retried', async () => {
  for (const op of ['put', 'append', 'delete'] as const) {
    const fixture = new ScriptedTransport(() => UNKNOWN)
    const call =
      op === 'delete' ? fixture.client.delete('x') : fixture.client[op]('x', '1')
    await expect(fixture.runUntil(call)).rejects.toThrow(UnknownOutcome)
    await expect(call).rejects.toThrow(wording('unknown: cut off'))
    expect(fixture.sent).toHaveLength(1)
  }
})

test('after an unknown outcome, the client tries a different server first', async () => {
  const fixture = new ScriptedTransport((_sent, count) =>
    count === 1 ? UNKNOWN : CHANGED,
  )
  await expect(fixture.client.put('x', '1')).rejects.toThrow(UnknownOutcome)
  await fixture.client.put('x', '2')
  expect(fixture.contacted).toEqual(['a', 'b'])
})

test('a read is retried whatever its outcome', async () => {
  const fixture = new ScriptedTransport((_sent, count) => (count < 4 ? UNKNOWN : FOUND))
  expect(await fixture.runUntil(fixture.client.get('x'))).toEqual({
    value: '1',
    version: 7,
  })
  expect(fixture.contacted).toEqual(['a', 'b', 'c', 'a'])
})

test('an invalid operation is not retried', async () => {
  const rejection: Reply = { ...notDone(), reason: 'too long', isFinal: true } as Reply
  const fixture = new ScriptedTransport(() => rejection)
  const call = fixture.client.put('x', '1')
  await expect(call).rejects.toThrow(NotDone)
  await expect(call).rejects.toThrow(wording('not done: too long'))
  expect(fixture.sent).toHaveLength(1)
})

test('an append that would make a value too long is not done', async () => {
  const fixture = new ScriptedTransport(() => done({ kind: 'too long', bytes: 300_000 }))
  await expect(fixture.client.append('x', '1')).rejects.toThrow(NotDone)
  expect(fixture.sent).toHaveLength(1)
})

test('at the deadline, a write still in flight is unknown', async () => {
  const fixture = new ScriptedTransport(() => 'silence', { timeoutMs: 100 })
  await expect(fixture.runUntil(fixture.client.put('x', '1'))).rejects.toThrow(
    UnknownOutcome,
  )
  expect(fixture.clock.now()).toBeGreaterThanOrEqual(100)
  expect(fixture.clock.now()).toBeLessThan(120)
})

test('at the deadline, a write that no server accepted is not done', async () => {
  const fixture = new ScriptedTransport(() => notDone())
  const call = fixture.client.put('x', '1', { timeoutMs: 200 })
  await expect(fixture.runUntil(call)).rejects.toThrow(NotDone)
  await expect(call).rejects.toThrow(wording('not done: not the leader'))
  expect(fixture.clock.now()).toBeLessThan(220)
  for (const { atMs } of fixture.sent) expect(atMs).toBeLessThan(200)
})

test('aborting a write in flight makes its outcome unknown', async () => {
  const fixture = new ScriptedTransport(() => 'silence')
  const controller = new AbortController()
  const call = fixture.client.put('x', '1', { signal: controller.signal })
  await turn()
  controller.abort()
  await expect(fixture.runUntil(call)).rejects.toThrow(UnknownOutcome)
  expect(fixture.clock.now()).toBeLessThan(10)
})

test('aborting a read does not wait for another attempt', async () => {
  const fixture = new ScriptedTransport(() => 'silence')
  const controller = new AbortController()
  const call = fixture.client.get('x', { signal: controller.signal })
  await turn()
  controller.abort()
  await expect(fixture.runUntil(call)).rejects.toThrow(UnknownOutcome)
  expect(fixture.clock.now()).toBeLessThan(10)
})

test('an operation that is already aborted is never sent', async () => {
  const fixture = new ScriptedTransport(() => CHANGED)
  const call = fixture.client.put('x', '1', { signal: AbortSignal.abort() })
  await expect(call).rejects.toThrow(wording('abort'))
  expect(fixture.sent).toHaveLength(0)
})

test('a client that knows one address discovers the others', async () => {
  const fixture = new ScriptedTransport(
    ({ server }, count) => (server === 'a' && count > 1 ? notDone() : FOUND),
    { servers: ['a'] },
    ['a', 'b'],
  )
  await fixture.runUntil(fixture.client.get('x'))
  await turn()
  await fixture.runUntil(fixture.client.get('x'))
  expect(fixture.contacted).toEqual(['a', 'a', 'b'])
})

test('a stale read is sent with the stale option', async () => {
  const fixture = new ScriptedTransport(() => FOUND)
  await fixture.client.get('x', { stale: true })
  await fixture.client.get('x')
  expect(fixture.sent.map(({ options }) => options.stale)).toEqual([true, false])
})

test('only a failure to connect proves that nothing was sent', () => {
  const { signal } = new AbortController()
  const outcomeOf = (syscall: string) => {
    const error = Object.assign(new Error('gone'), { code: 'EHOSTUNREACH', syscall })
    return classifyRequestError(error, 'a:1', signal).outcome
  }
  expect(outcomeOf('connect')).toBe('not done')
  expect(outcomeOf('read')).toBe('unknown')
  expect(outcomeOf('write')).toBe('unknown')
})

test.each<[string, string, object]>([
  ['an append', '{"bytes": 300000}', done({ kind: 'too long', bytes: 300_000 })],
  ['a body', '{}', { outcome: 'not done', isFinal: true }],
])('a client knows the outcome of %s that is too long', async (_, body, expected) => {
  const server = createServer((_, response) => response.writeHead(413).end(body))
  const reply = await sendOverHttp(server, { op: 'append', key: 'x', value: '1' })
  expect(reply).toMatchObject(expected)
})

/** Sends a client request to a server with a scripted response. */
async function sendOverHttp(server: HttpServer, operation: Operation): Promise<Reply> {
  const transport = new HttpTransport()
  onTestFinished(async () => {
    await transport.close()
    server.close()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const { signal } = new AbortController()
  return transport.send(`127.0.0.1:${port}`, operation, { stale: false, signal })
}

test('a client leaves no timer behind', async () => {
  const fixture = new ScriptedTransport((_sent, count) =>
    count === 1 ? notDone() : CHANGED,
  )
  await fixture.runUntil(fixture.client.put('x', '1'))
  expect(fixture.clock.step(Number.POSITIVE_INFINITY)).toBe(false)
})

test('a client requires at least one server address', () => {
  expect(() => new ScriptedTransport(() => CHANGED, { servers: [] })).toThrow(
    wording('needs at least one server'),
  )
})
