import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulate } from 'raft-tutorial/simulate'
import { lockService } from './lock.ts'

test('no two locks share a token, even after expiries', async () => {
  let hasExpired = false
  await simulate(lockService, {
    command(random, now) {
      const name = random() < 0.5 ? 'a' : 'b'
      if (random() < 0.7) return { type: 'acquire', name, ttlMs: 300, now }
      return { type: 'release', name, token: Math.ceil(random() * 5) }
    },
    invariant({ locks, expiries }) {
      hasExpired ||= expiries > 0
      const tokens = [...locks.values()].map(({ token }) => token)
      return new Set(tokens).size === tokens.length
    },
  })
  assert.ok(hasExpired, 'no lock ever expired')
})

test('a lock is exclusive until it expires or its holder releases it', () => {
  const state = structuredClone(lockService.initial)
  const acquire = (now: number) =>
    lockService.apply(state, { type: 'acquire', name: 'a', ttlMs: 300, now })
  const release = (token: number) =>
    lockService.apply(state, { type: 'release', name: 'a', token })
  assert.deepEqual([acquire(0), acquire(299), acquire(300)], [1, null, 2])
  assert.deepEqual(
    [release(1), acquire(301), release(2), acquire(302)],
    [null, null, 2, 3],
  )
})
