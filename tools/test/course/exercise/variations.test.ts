import { expect, test } from 'vitest'
import { parseVariation, readVariation, variationNames } from './variations.ts'

test.each(variationNames())('the variation %s applies to its part', (name) => {
  expect(readVariation(name).files.size).toBeGreaterThan(0)
})

const VARIATION_HEADER = 'title: A title\n\nA description.\n\n'
const diffOf = (path: string) => `--- ${path}\n+++ ${path}\n@@ -1 +1 @@\n-old\n+new\n`

test.each([
  ['has no title', diffOf('part1/src/raft.ts'), 'needs "title: …"'],
  [
    'changes a test',
    VARIATION_HEADER + diffOf('part1/test/lab.ts'),
    'changes part1/test/lab.ts',
  ],
  [
    'is out of date',
    VARIATION_HEADER + diffOf('part1/src/raft.ts'),
    'no longer applies',
  ],
])('a variation that %s is rejected', (_, text, message) => {
  expect(() => parseVariation('bad', text)).toThrow(message)
})
