import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest'
import { writeUrl } from '../../../src/base/web/url-writer.ts'

const setHash = (_state: unknown, _title: string, hash: string) => {
  location.hash = hash
}
const replaceState = vi.fn(setHash)
const pushState = vi.fn(setHash)
const refuse = () => {
  throw new Error('SecurityError')
}

beforeAll(() => void vi.useFakeTimers())
beforeEach(() => {
  // Refills the bucket.
  vi.advanceTimersByTime(60_000)
  replaceState.mockReset()
  pushState.mockReset()
  vi.stubGlobal('window', globalThis)
  vi.stubGlobal('location', new URL('http://localhost/'))
  vi.stubGlobal('history', { replaceState, pushState })
})
afterAll(() => {
  vi.useRealTimers()
  vi.unstubAllGlobals()
})

test('a 30-second drag makes under 100 updates, and ends at the last URL', () => {
  for (let i = 1; i <= 3000; i++) {
    writeUrl(`#${i}`)
    vi.advanceTimersByTime(10)
  }
  vi.runAllTimers()
  expect(replaceState.mock.calls.length).toBeLessThan(100)
  expect(location.hash).toBe('#3000')
})

test('a jump that the browser refuses gets its history entry later', () => {
  pushState.mockImplementationOnce(refuse)
  writeUrl('#jump', true)
  vi.runAllTimers()
  expect(location.hash).toBe('#jump')
  expect(replaceState).not.toHaveBeenCalled()
})

test('a delayed write does not undo a navigation', () => {
  replaceState.mockImplementationOnce(refuse)
  writeUrl('#old')
  location.hash = '#link'
  vi.runAllTimers()
  expect(location.hash).toBe('#link')
})
