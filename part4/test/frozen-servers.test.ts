/**
 * A client facing frozen and slow servers. A frozen server accepts a request and never
 * responds, and these transports have no timeout of their own, just like HTTP.
 */
import { setImmediate as turn } from 'node:timers/promises'
import { VirtualClock } from 'tools/simulator'
import { expect, test } from 'vitest'
import {
  type ClientOptions,
  KeyValueClient,
  NotDone,
  type Reply,
  type SendOptions,
  type Transport,
  UnknownOutcome,
} from '../src/client.ts'
import { scenario } from './harness.ts'

/** A server's reply and its latency. A streaming server reports progress meanwhile. */
interface Behavior {
  readonly reply: Reply
  readonly afterMs?: number
  readonly streamsForMs?: number
}

const FOUND: Reply = {
  outcome: 'done',
  result: { kind: 'found', value: '1', version: 7 },
}
const FROZEN: Behavior = { reply: FOUND, afterMs: Number.POSITIVE_INFINITY }
const redirectTo = (leader: string): Reply => ({
  outcome: 'not done',
  reason: 'not the leader',
  leader,
})

/** Scripted servers that run in virtual time. */
class ScriptedTransport implements Transport {
  readonly clock = new VirtualClock()
  readonly client: KeyValueClient
  readonly contacted: string[] = []
  /** The number of requests that are neither answered nor canceled. */
  openRequests = 0
  private readonly script: (server: string, fixture: ScriptedTransport) => Behavior

  constructor(
    script: ScriptedTransport['script'],
    options: Partial<ClientOptions> = {},
  ) {
    this.script = script
    this.client = new KeyValueClient({
      servers: ['a', 'b', 'c'],
      transport: this,
      clock: this.clock,
      random: () => 0.5,
      ...options,
    })
  }

  send(server: string, { op }: { op: string }, options: SendOptions): Promise<Reply> {
    const { clock } = this
    const { signal, onProgress } = options
    this.contacted.push(server)
    const { reply, afterMs = 0, streamsForMs = 0 } = this.script(server, this)
    this.openRequests += 1
    return new Promise((resolve) => {
      const timers: unknown[] = []
      const end = (finalReply: Reply) => {
        for (const timer of timers) clock.clearTimeout(timer)
        signal.removeEventListener('abort', cancel)
        this.openRequests -= 1
        resolve(finalReply)
      }
      const cancel = () => end({ outcome: 'unknown', reason: `${op} was canceled` })
      signal.addEventListener('abort', cancel)
      for (let ms = 100; ms <= streamsForMs; ms += 100)
        timers.push(clock.setTimeout(() => onProgress?.(), ms))
      if (Number.isFinite(afterMs))
        timers.push(clock.setTimeout(() => end(reply), afterMs))
    })
  }

  /** Runs the clock until nothing is left to do. Returns when the call settled. */
  async run<T>(call: Promise<T>): Promise<{ outcome: T | Error; atMs: number }> {
    const settled = call
      .catch((error: Error) => error)
      .then((outcome) => ({ outcome, atMs: this.clock.now() }))
    do await turn()
    while (this.clock.step(Number.POSITIVE_INFINITY))
    expect(this.openRequests, 'requests left open').toBe(0)
    expect(this.clock.now(), 'the last timer').toBe((await settled).atMs)
    return settled
  }
}

const VALUE = { value: '1', version: 7 }

test('a read moves on from a frozen server, and the next one avoids it', async () => {
  const fixture = new ScriptedTransport((server) =>
    server === 'a' ? FROZEN : { reply: FOUND },
  )
  const { outcome, atMs } = await fixture.run(fixture.client.get('x'))
  expect(outcome).toEqual(VALUE)
  expect(atMs).toBeLessThan(1_100)
  await fixture.run(fixture.client.get('x'))
  expect(fixture.contacted).toEqual(['a', 'b', 'b'])
})

test('redirects to two frozen servers of five cost no further waiting', async () => {
  const fixture = new ScriptedTransport(
    (server, { clock }) => {
      if (server === 'a' || server === 'b') return FROZEN
      if (clock.now() < 2_300) return { reply: redirectTo('a') }
      return { reply: server === 'e' ? FOUND : redirectTo('e') }
    },
    { servers: ['a', 'b', 'c', 'd', 'e'] },
  )
  const { outcome, atMs } = await fixture.run(fixture.client.get('x'))
  expect(outcome).toEqual(VALUE)
  expect(atMs).toBeLessThan(3_000)
  expect(fixture.contacted.filter((server) => server === 'a')).toHaveLength(1)
})

test.each([
  { servers: ['a'], afterMs: 9_990, timeoutMs: 10_000 },
  { servers: ['a', 'b', 'c'], afterMs: 9_990, timeoutMs: 10_000 },
  { servers: ['a', 'b', 'c'], afterMs: 1_490, timeoutMs: 1_500 },
  { servers: ['a', 'b', 'c'], afterMs: 190, timeoutMs: 200 },
])(
  'a slow leader can use all the time there is: %o',
  async ({ afterMs, ...options }) => {
    const fixture = new ScriptedTransport(
      (server) =>
        server === 'a' ? { reply: FOUND, afterMs } : { reply: redirectTo('a') },
      options,
    )
    expect(await fixture.run(fixture.client.get('x'))).toEqual({
      outcome: VALUE,
      atMs: afterMs,
    })
    expect(fixture.contacted.filter((server) => server === 'a').length).toBeLessThan(4)
  },
)

test('a late redirect is followed, and a late result reveals the leader', async () => {
  const fixture = new ScriptedTransport(
    (server) => ({ reply: server === 'e' ? FOUND : redirectTo('e'), afterMs: 2_500 }),
    { servers: ['a', 'b', 'c', 'd'] },
  )
  const { outcome, atMs } = await fixture.run(fixture.client.get('x'))
  expect(outcome).toEqual(VALUE)
  expect(atMs).toBe(5_000)
  fixture.contacted.length = 0
  await fixture.run(fixture.client.get('x'))
  expect(fixture.contacted[0]).toBe('e')
})

test('a lost request is sent to the same server again', async () => {
  const fixture = new ScriptedTransport(
    (_, { contacted }) => (contacted.length === 1 ? FROZEN : { reply: FOUND }),
    {
      servers: ['a'],
    },
  )
  expect((await fixture.run(fixture.client.get('x'))).outcome).toEqual(VALUE)
})

test('a long response that keeps arriving is requested only once', async () => {
  const fixture = new ScriptedTransport(() => ({
    reply: FOUND,
    afterMs: 8_000,
    streamsForMs: 8_000,
  }))
  expect((await fixture.run(fixture.client.get('x'))).outcome).toEqual(VALUE)
  expect(fixture.contacted).toEqual(['a'])
})

test('a read moves on from a server that freezes in mid-response', async () => {
  const fixture = new ScriptedTransport((server) =>
    server === 'a' ? { ...FROZEN, streamsForMs: 2_000 } : { reply: FOUND },
  )
  const { outcome, atMs } = await fixture.run(fixture.client.get('x'))
  expect(outcome).toEqual(VALUE)
  expect(atMs).toBeLessThan(3_100)
})

test('an error thrown by the transport reaches the caller', async () => {
  const send = () => Promise.reject(new RangeError('not Unicode'))
  const fixture = new ScriptedTransport(() => FROZEN, { transport: { send } })
  expect((await fixture.run(fixture.client.get('x'))).outcome).toBeInstanceOf(RangeError)
})

test('a write to a frozen server is unknown, and is never sent again', async () => {
  const fixture = new ScriptedTransport((server) =>
    server === 'a' ? FROZEN : { reply: FOUND },
  )
  const { outcome, atMs } = await fixture.run(fixture.client.put('x', '1'))
  expect(outcome).toBeInstanceOf(UnknownOutcome)
  expect(atMs).toBe(10_000)
  expect(fixture.contacted).toEqual(['a'])
})

test('a write that a slow server rejects is not done', async () => {
  const reply = { ...redirectTo('b'), leader: null, isFinal: true } as const
  const fixture = new ScriptedTransport(() => ({ reply, afterMs: 2_000 }))
  expect((await fixture.run(fixture.client.put('x', '1'))).outcome).toBeInstanceOf(
    NotDone,
  )
})

scenario('a client is answered while a minority stays frozen', 5, async (h) => {
  await h.client().put('x', '1')
  const { id: leader } = await h.checkSingleLeader()
  const frozen = [leader, (leader + 1) % h.ids.length]
  for (const id of frozen) h.pausePeer(id)
  const servers = [...frozen, ...h.ids.filter((id) => !frozen.includes(id))].map(String)
  const reader = h.client({ servers })
  reader.disableRequestTimeout()
  const beganAt = h.nowMs()
  expect(await reader.get('x')).toMatchObject({ value: '1' })
  expect(h.nowMs() - beganAt, 'it waited for a frozen server').toBeGreaterThan(900)
})
