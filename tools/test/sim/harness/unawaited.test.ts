/** A scenario's missing `await` is reported, and every way of awaiting is accepted. */
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { AwaitChecker, findAsyncForEach } from '../../../src/sim/harness/unawaited.ts'

class Harness {
  #id = 1
  async leader() {
    await setImmediate()
    return { id: this.#id }
  }
  client() {
    return { put: () => setImmediate(), get: () => Promise.reject(new Error('lost')) }
  }
}

async function findUnawaited(body: (h: Harness) => Promise<unknown>) {
  const checker = new AwaitChecker()
  const hasFailed = await body(checker.watch(new Harness())).then(
    () => false,
    () => true,
  )
  return (await checker.finish(hasFailed)).error?.message.split(' ')[0] ?? null
}

test('a promise that is dropped is reported, also a client’s', async () => {
  expect(await findUnawaited(async (h) => [h.leader()])).toBe('leader()')
  expect(await findUnawaited(async (h) => [h.client().put()])).toBe('put()')
})

test.each([false, true])(
  'a completed call is a warning (failed: %s)',
  async (failed) => {
    const checker = new AwaitChecker()
    const h = checker.watch(new Harness())
    h.leader()
    await h.leader()
    expect(await checker.finish(failed)).toEqual({
      error: null,
      warnings: [expect.stringMatching(/unawaited\.test\.ts:\d+: leader\(\) returns/)],
    })
  },
)

test('a completed call is an error if it was rejected or misread', async () => {
  expect(await findUnawaited(async (h) => [h.client().get()])).toBe('get()')
  const misread = async (h: Harness) => [Reflect.get(h.leader(), 'id'), await h.leader()]
  expect(await findUnawaited(misread)).toBe('leader()')
})

test('it explains the failure that it causes', async () => {
  const dropped = async (h: Harness) => {
    h.leader()
    throw new Error('no leader yet')
  }
  const misread = async (h: Harness) => {
    const leader: object = h.leader()
    throw new Error(`no server ${Reflect.get(leader, 'id')}`)
  }
  expect([await findUnawaited(dropped), await findUnawaited(misread)]).toEqual([
    'leader()',
    'leader()',
  ])
})

test('it is not blamed for a failure on the way to its await', async () => {
  const body = async (h: Harness) => {
    const pending = h.leader()
    expect(1).toBe(2)
    await pending
  }
  expect(await findUnawaited(body)).toBeNull()
})

test('awaiting later, indirectly or never on purpose is accepted', async () => {
  const body = async (h: Harness) => {
    const pending = h.leader()
    void h.leader()
    h.leader().catch(() => {})
    await Promise.all([h.leader(), pending])
    await expect(h.leader()).resolves.toEqual({ id: 1 })
    return h.leader()
  }
  const checker = new AwaitChecker()
  expect(await body(checker.watch(new Harness()))).toEqual({ id: 1 })
  expect(await checker.finish(false)).toEqual({ error: null, warnings: [] })
})

test('an async callback is reported in forEach, but not in an awaited map', () => {
  const body = 'async (h) => {\n  h.ids.forEach(async (id) => h.crashPeer(id))\n}'
  expect(findAsyncForEach(Object(body))?.message).toContain('forEach does not await')
  const mapped = (h: Harness) => Promise.all([1].map(async () => h.leader()))
  expect(findAsyncForEach(mapped)).toBeNull()
})
