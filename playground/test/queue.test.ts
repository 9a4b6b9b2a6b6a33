/** Input that arrives during a replay waits its turn. */
import { expect, test } from 'vitest'
import { TaskQueue } from '../src/view/queue.ts'

test('tasks run in order, even after one fails', async () => {
  const queue = new TaskQueue()
  const order: string[] = []
  const slow = queue.add(async () => {
    await new Promise((resolve) => setImmediate(resolve))
    order.push('slow')
    throw new Error('no')
  })
  const quick = queue.add(() => void order.push('quick'))
  expect(queue.isBusy).toBe(true)
  await expect(slow).rejects.toThrow('no')
  await quick
  expect(order).toEqual(['slow', 'quick'])
  expect(queue.isBusy).toBe(false)
})

test('only the latest slider position is used', async () => {
  const queue = new TaskQueue()
  const times: number[] = []
  const seek = async (time: number) => void times.push(time)
  for (const time of [1, 2, 3]) queue.slide(time, seek)
  await queue.add(() => {})
  queue.slide(4, seek)
  await queue.add(() => {})
  expect(times).toEqual([3, 4])
})
