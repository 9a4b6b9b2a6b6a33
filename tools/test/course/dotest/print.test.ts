import { expect, onTestFinished, test, vi } from 'vitest'
import { printTestErrors } from '../../../src/course/dotest/print.ts'

function printed(messages: readonly string[]): string[] {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  printTestErrors(
    '/',
    messages.map((message) => ({ name: 'Error', message })),
  )
  const text = write.mock.calls.map(([chunk]) => chunk).join('')
  return text.trimEnd().split('\n')
}

test('identical errors are printed once, with a count', () => {
  expect(printed([...Array(400).fill('late'), 'lost', 'late'])).toEqual([
    '  (401 times) Error: late',
    '  Error: lost',
  ])
})

test('of many different errors, the later ones get a line each, up to a limit', () => {
  const lines = printed(Array.from({ length: 60 }, (_, i) => `${i}\ndetails`))
  expect(lines.filter((line) => line.includes('details'))).toHaveLength(5)
  expect(lines.slice(-2)).toEqual(['  Error: 49', '  … and 10 other errors'])
})
