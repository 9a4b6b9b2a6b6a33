import { expect, onTestFinished, test, vi } from 'vitest'
import { NOT_STARTED, watchForStall } from '../../../src/sim/explore/workers/stall.ts'

/** @returns the stall, and the seconds of real time until it, with a limit of 10 s. */
function stallWith(cores: number, seedAt = (_second: number) => 1, tickMs = 1e-3) {
  vi.useFakeTimers({ now: 0 })
  const usage = () => ({
    user: Math.floor((Date.now() * cores) / tickMs) * tickMs * 1000,
    system: 0,
  })
  const spy = vi.spyOn(process, 'cpuUsage').mockImplementation(usage)
  onTestFinished(() => {
    spy.mockRestore()
    vi.useRealTimers()
  })
  const seed = Float64Array.of(seedAt(0))
  let result = 'none'
  watchForStall(seed, 10_000, (stall) => {
    result = `${stall} after ${Date.now() / 1000} s`
    vi.clearAllTimers()
  })
  for (let second = 0; second < 300; second += 1) {
    seed[0] = seedAt(second)
    vi.advanceTimersByTime(1000)
  }
  return result
}

test.each([
  [1, 'busy after 10 s'],
  [8, 'busy after 10 s'],
  [1 / 16, 'busy after 160 s'],
  [0, 'idle after 10 s'],
])('a stuck run in a process that uses %d cores is %s', (cores, expected) => {
  expect(stallWith(cores)).toBe(expected)
})

test.each([0, 1])('with %i cores, a slow start and slow seeds are no stall', (cores) => {
  const seedAt = (second: number) =>
    second < 100 ? NOT_STARTED : Math.floor(second / 9)
  expect(stallWith(cores, seedAt)).toBe('none')
})

test('on Windows, a stray tick of CPU time is idle, but steady work is not', () => {
  const [strayTicks, steadyTicks] = [1 / 128, 1 / 32]
  expect(stallWith(strayTicks, undefined, 15.6)).toBe('none')
  const spy = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32')
  onTestFinished(() => spy.mockRestore())
  expect(stallWith(strayTicks, undefined, 15.6)).toBe('idle after 10 s')
  expect(stallWith(steadyTicks, undefined, 15.6)).toBe('none')
})
