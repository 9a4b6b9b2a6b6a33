import { expect, test } from 'vitest'
import { Copy } from '../../../src/library/replica/values/copy.ts'
import { hashState } from '../../../src/library/replica/values/hash.ts'
import { WorkQueue } from '../../../src/library/replica/work-queue.ts'

/** Each step takes 2 ms. */
function createQueue() {
  let now = 0
  const timers: (() => void)[] = []
  const done: string[] = []
  const work = new WorkQueue({
    now: () => now,
    setTimeout: (callback) => timers.push(callback),
    clearTimeout() {},
  })
  function* steps(name: string, count: number) {
    for (let i = 0; i < count; i += 1) {
      if (i > 0) yield
      now += 2
      done.push(name)
    }
  }
  const apply = (name: string, then = () => {}) =>
    work.inTurn(
      () => done.push(name) && then(),
      () => expect.unreachable(),
    )
  /** @returns what was done in the turn that ends. */
  const nextTurn = () => {
    const text = done.splice(0).join('')
    for (const timer of timers.splice(0)) timer()
    return text
  }
  return { work, steps, apply, nextTurn }
}

test('work takes one slice per turn, and entries wait behind it', () => {
  const { work, steps, apply, nextTurn } = createQueue()
  apply('1')
  void work.run(steps('a', 4))
  apply('2', () => void work.run(steps('h', 3), { isUrgent: true }))
  apply('3')
  for (const name of 'bcd') void work.run(steps(name, 1))
  expect([1, 2, 3, 4].map(nextTurn)).toEqual(['1aaa', 'a2hh', 'h3bc', 'd'])
})

test('`finish` leaves nothing waiting, even after an error', async () => {
  const { work, steps, apply, nextTurn } = createQueue()
  void work.run(steps('a', 7))
  const failing = work.run({ next: () => expect.unreachable('no') })
  apply('1')
  work.finish()
  expect(nextTurn()).toBe('aaaaaaa1')
  await expect(failing).rejects.toThrow('no')
})

const ids = Array.from({ length: 6_000 }, (_, i) => `k${(i * 7919) % 6_000}`)

test.each([
  ['an array', ids],
  ['a Set', new Set(ids)],
  ['an object', Object.fromEntries(ids.map((id) => [id, 1]))],
  ['a tree', Array.from({ length: 60 }, () => ({ ids: ids.slice(0, 100) }))],
])('%s is hashed and copied in many steps', (_, state) => {
  expect([...hashState(state)].length).toBeGreaterThan(10)
  expect([...new Copy(state).fill()].length).toBeGreaterThan(10)
})
