/**
 * The acceptance tests of the transactions project in docs/projects.md. Copy this file
 * into part5/test.
 */
import { beforeEach, expect } from 'vitest'
import { type KeyValueClient, NotDone, UnknownOutcome } from '../src/client.ts'
import { MAX_VALUE_BYTES, type Operation } from '../src/kv.ts'
import { type Entry, Sessions } from '../src/sessions.ts'
import { type Harness, scenario } from './harness.ts'

/** Maps keys to values. Null stands for an absent key. */
type Values = Record<string, string | null>

/** The cast lets this file compile before `Operation` has a transaction. */
function txn(compare: Values, write: Values): Operation {
  const pairs = (values: Values) =>
    Object.entries(values).map(([key, value]) => ({ key, value }))
  const operation = { op: 'txn', compare: pairs(compare), write: pairs(write) }
  return operation as unknown as Operation
}

/** @returns whether the transaction succeeded. */
async function transact(client: KeyValueClient, compare: Values, write: Values) {
  const result: object = await client.execute(txn(compare, write))
  expect(result).toMatchObject({ kind: 'txn', succeeded: expect.any(Boolean) })
  return (result as { succeeded: boolean }).succeeded
}

async function contents(client: KeyValueClient): Promise<Values> {
  return Object.fromEntries((await client.list()).map(({ key, value }) => [key, value]))
}

beforeEach(() => {
  const result = new Sessions().apply(txn({}, { x: '1' }) as Entry, 1, 1)
  if (`${result?.kind}` === 'txn') return
  throw new Error(
    "Start in src/kv.ts: add 'txn' to Operation and Result, and make " +
      "KeyValueStore.apply execute it and return { kind: 'txn', succeeded }.",
  )
})

scenario('transactions 1: one entry writes several keys', 3, async (h) => {
  const client = h.client()
  // Writing the value that a key already has is still a write.
  await client.put('x', '1')
  expect(await transact(client, {}, { x: '1', y: '2' })).toBe(true)
  const { id } = await h.checkSingleLeader()
  const version = h.report(id).lastApplied
  expect(await client.list()).toEqual([
    { key: 'x', value: '1', version },
    { key: 'y', value: '2', version },
  ])
})

scenario('transactions 2: it writes only if every comparison holds', 3, async (h) => {
  const client = h.client()
  await client.put('x', '1')
  await client.put('y', '2')
  const before = await client.list()
  const write = { x: '2', y: '1', z: '3' }
  expect(await transact(client, { x: '1', y: '0' }, write), 'y differs').toBe(false)
  expect(await transact(client, { x: '0', y: '2' }, write), 'x differs').toBe(false)
  expect(await transact(client, { x: '1' }, {}), 'nothing to write').toBe(true)
  expect(await client.list()).toEqual(before)
  expect(await transact(client, { x: '1', y: '2' }, write), 'both match').toBe(true)
  expect(await contents(client)).toEqual(write)
})

scenario(
  'transactions 3: null means absent, and an empty value does not',
  3,
  async (h) => {
    const client = h.client()
    expect(await transact(client, { x: '' }, { y: '1' }), 'x is absent').toBe(false)
    expect(await transact(client, { x: null }, { x: '' }), 'x is absent').toBe(true)
    expect(await transact(client, { x: null }, { y: '2' }), 'x is empty').toBe(false)
    expect(await contents(client)).toEqual({ x: '' })
    const write = { x: null, y: null, z: '3' }
    expect(await transact(client, { x: '' }, write), 'x is empty').toBe(true)
    expect(await contents(client)).toEqual({ z: '3' })
  },
)

scenario('transactions 4: one invalid key or value rejects it whole', 3, async (h) => {
  const client = h.client()
  const tooLong = 'k'.repeat(1_025)
  const invalid: Record<string, Operation> = {
    'an empty key to write': txn({}, { x: '1', '': '2' }),
    'a long key to compare': txn({ x: null, [tooLong]: null }, { x: '1' }),
    'a long value': txn({}, { x: '1', y: 'v'.repeat(MAX_VALUE_BYTES + 1) }),
    'half of a surrogate pair as a value': txn({}, { x: '1', y: '\ud800' }),
  }
  for (const [name, operation] of Object.entries(invalid)) {
    const outcome = await client.execute(operation).catch((error) => {
      // Over HTTP, the client may throw a RangeError before it sends anything.
      if (error instanceof NotDone || error instanceof RangeError) return 'not done'
      throw error
    })
    expect(outcome, `a transaction with ${name}`).toBe('not done')
  }
  expect(await contents(client)).toEqual({})
})

scenario(
  'transactions 5: what it writes counts in bytes toward the limit',
  3,
  async (h) => {
    const client = h.client()
    const half = 'é'.repeat(MAX_VALUE_BYTES / 4)
    await transact(client, {}, { x: half })
    const { kind } = await client.execute({ op: 'append', key: 'x', value: `${half}!` })
    expect(kind, 'an append that ends one byte past the limit').toBe('too long')
  },
)

scenario('transactions 6: of two that conflict, one succeeds', 3, async (h) => {
  const [a, b] = [h.client(), h.client()]
  await a.put('x', 'free')
  await b.put('y', 'free') // Now both have a session, and know the leader.
  const compare = { x: 'free', y: 'free' }
  const [didA, didB] = await Promise.all([
    transact(a, compare, { x: 'taken' }),
    transact(b, compare, { y: 'taken' }),
  ])
  expect([didA, didB].toSorted(), 'which of them succeeded').toEqual([false, true])
  expect(await contents(a)).toEqual({ ...compare, [didA ? 'x' : 'y']: 'taken' })
})

/** Runs a transaction whose first response is lost, and puts x = 5 before the retry. */
async function retryAfterPut(h: Harness, compare: Values, write: Values) {
  const [client, other] = [h.client(), h.client()]
  await client.put('x', '0')
  await other.put('y', '0')
  const { id } = await h.checkSingleLeader()
  const copies = () => h.commandsOf(id).filter((each) => each.includes('txn')).length
  h.cutLink(id, client.id)
  const pending = transact(client, compare, write)
  for (let ms = 0; ms < 1_000 && copies() === 0; ms += 5) await h.sleepMs(5)
  await other.put('x', '5')
  h.mendLink(id, client.id)
  const succeeded = await pending
  expect(copies(), "the transaction's entries in the log").toBeGreaterThan(1)
  return { succeeded, store: await contents(other) }
}

scenario('transactions 7: a retry does not write again', 3, async (h) => {
  expect(await retryAfterPut(h, {}, { x: '1', y: '1' })).toEqual({
    succeeded: true,
    store: { x: '5', y: '1' },
  })
})

scenario('transactions 8: a retry does not compare again', 3, async (h) => {
  expect(await retryAfterPut(h, { x: '5' }, { y: '1' })).toEqual({
    succeeded: false,
    store: { x: '5', y: '0' },
  })
})

scenario(
  'transactions 9: transfers keep the total while leaders crash',
  3,
  async (h) => {
    await transact(h.client(), {}, { a: '100', b: '100', moves: '0' })
    const counts = { succeeded: 0, failed: 0, unknown: 0 }
    let isOver = false
    const transfer = async (client: KeyValueClient, amount: number) => {
      const before = await contents(client)
      const { a, b, moves } = before
      expect(Number(a) + Number(b), 'the total').toBe(200)
      const succeeded = await transact(client, before, {
        a: `${Number(a) - amount}`,
        b: `${Number(b) + amount}`,
        moves: `${Number(moves) + 1}`,
      })
      counts[succeeded ? 'succeeded' : 'failed'] += 1
    }
    const keepTransferring = async (amount: number) => {
      const client = h.client()
      while (!isOver) {
        await transfer(client, amount).catch((error) => {
          if (error instanceof UnknownOutcome) counts.unknown += 1
          else if (!(error instanceof NotDone)) throw error
        })
      }
    }
    const crashLeaders = async () => {
      for (let round = 1; round <= 3; round += 1) {
        const { id } = await h.checkSingleLeader()
        await h.sleepMs(200)
        await h.crashPeer(id)
        await h.sleepMs(500)
        await h.restartPeer(id)
      }
    }
    const crashes = crashLeaders().finally(() => {
      isOver = true
    })
    await Promise.all([crashes, ...[7, -5, 3].map(keepTransferring)])
    expect(counts.succeeded, 'the transfers that succeeded').toBeGreaterThan(0)
    expect(counts.failed, 'the transfers that lost a race').toBeGreaterThan(0)
    const moves = Number((await contents(h.client())).moves)
    const name = 'the transfers that took effect'
    expect(moves, name).toBeGreaterThanOrEqual(counts.succeeded)
    expect(moves, name).toBeLessThanOrEqual(counts.succeeded + counts.unknown)
  },
  { network: 'simulated' },
)
