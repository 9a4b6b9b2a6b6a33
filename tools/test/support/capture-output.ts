import { onTestFinished, vi } from 'vitest'

/** Silences a stream until the test ends. @returns a function that reads what it got. */
export function captureOutput(stream: 'stdout' | 'stderr' = 'stdout'): () => string {
  let text = ''
  const spy = vi.spyOn(process[stream], 'write').mockImplementation((chunk) => {
    text += chunk
    return true
  })
  onTestFinished(() => spy.mockRestore())
  return () => text
}
