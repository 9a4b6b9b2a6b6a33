import { expect, test } from 'vitest'
import { NotDone } from '../../../../part7/src/client.ts'
import { CallQueue } from '../../../src/library/replica/call-queue.ts'

const MAX_LENGTH = 64_000_000

test('a call holds its length until it ends, even if it fails', async () => {
  const queue = new CallQueue()
  const first = queue.run(MAX_LENGTH, () => Promise.reject(new RangeError()))
  await expect(queue.run(1, async () => 'no room')).rejects.toThrow(NotDone)
  await expect(first).rejects.toThrow(RangeError)
  expect(await queue.run(MAX_LENGTH, async () => 'room')).toBe('room')
})

test('10,000 calls may wait, and no more', async () => {
  const queue = new CallQueue()
  const call = () => queue.run(1, () => new Promise(() => {}))
  const waiting = Array.from({ length: 10_000 }, call)
  const outcome = (result: unknown) => Promise.race([result, 'waits'])
  await expect(outcome(call())).rejects.toThrow(NotDone)
  expect(await outcome(waiting.at(-1))).toBe('waits')
})
