import { test } from 'node:test'
import { simulate } from 'raft-tutorial/simulate'
import { counter } from './counter.ts'

test('adding even amounts keeps the count even', async () => {
  await simulate(counter, {
    command: (random) => 2 * Math.floor(random() * 10),
    invariant: (state) => state.count % 2 === 0,
  })
})
