import { expect, test } from 'vitest'
import { VirtualClock } from '../../../src/sim/simulator/clock.ts'

test('timers fire in order, at their due times', () => {
  const clock = new VirtualClock()
  const fired: [string, number][] = []
  const schedule = (name: string, ms: number) =>
    clock.setTimeout(() => fired.push([name, clock.now()]), ms)
  schedule('last', 30)
  schedule('first', 10)
  schedule('middle', 20.5)
  clock.advance(100)
  expect(fired).toEqual([
    ['first', 10],
    ['middle', 20.5],
    ['last', 30],
  ])
  expect(clock.now()).toBe(100)
})

test('timers due at the same time fire in the order they were set', () => {
  const clock = new VirtualClock()
  const fired: number[] = []
  for (let i = 0; i < 100; i += 1) clock.setTimeout(() => fired.push(i), 7)
  clock.advance(7)
  expect(fired).toEqual(Array.from({ length: 100 }, (_, i) => i))
})

test('a cleared timer never fires, even if another timer clears it', () => {
  const clock = new VirtualClock()
  const fired: string[] = []
  const before = clock.setTimeout(() => fired.push('before'), 5)
  const later = clock.setTimeout(() => fired.push('later'), 10)
  clock.setTimeout(() => clock.clearTimeout(later), 10 - 1)
  clock.clearTimeout(before)
  clock.clearTimeout(undefined)
  clock.advance(100)
  expect(fired).toEqual([])
})

test('a timer set by another timer fires in the same advance if it is due', () => {
  const clock = new VirtualClock()
  const fired: number[] = []
  const tick = () => {
    fired.push(clock.now())
    clock.setTimeout(tick, 10)
  }
  clock.setTimeout(tick, 0)
  clock.advance(25)
  expect(fired).toEqual([0, 10, 20])
  clock.advance(5)
  expect(fired).toEqual([0, 10, 20, 30])
})

test('a timer that is not yet due waits for the next advance', () => {
  const clock = new VirtualClock()
  let fired = 0
  clock.setTimeout(() => {
    fired += 1
  }, 10)
  clock.advance(9.999)
  expect(fired).toBe(0)
  clock.advance(0.001)
  expect(fired).toBe(1)
})
