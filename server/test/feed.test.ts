import { expect, onTestFinished, test, vi } from 'vitest'
import { LogFeed } from '../src/http/feed.ts'

test('the log stream sends keep-alives', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const unfollow = vi.fn()
  const reader = new LogFeed(() => unfollow).open()
  vi.advanceTimersByTime(60_000)
  let text = ''
  while (reader.readableLength > 0) text += reader.read()
  expect(text.match(/^: still here$/gm)).toHaveLength(4)
  reader.destroy()
  await vi.waitFor(() => expect(unfollow).toHaveBeenCalled())
  expect(vi.getTimerCount()).toBe(0)
})
