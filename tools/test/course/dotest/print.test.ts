import { expect, test } from 'vitest'
import { printTestErrors } from '../../../src/course/dotest/output/print.ts'
import { captureOutput } from '../../support/capture-output.ts'

function printed(messages: readonly string[]): string[] {
  const output = captureOutput()
  printTestErrors(
    '/',
    messages.map((message) => ({ name: 'Error', message })),
  )
  return output().trimEnd().split('\n')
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
