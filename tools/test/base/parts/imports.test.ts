import fc from 'fast-check'
import { expect, test } from 'vitest'
import { importedFiles, specifierFor } from '../../../src/base/parts/imports.ts'
import { seeded } from '../../../src/sim/harness/index.ts'

const FILES = 'a.ts A.ts b.js b.ts c.d/index.ts d.json e.mts index.ts'.split(' ')

test.each([
  ['import { f } from "./a"', ['a.ts']],
  ["export * from './A.js'", ['A.ts']],
  ["import './b'; import(`./B.ts`)", ['b.js', 'b.ts']],
  ["import './c.d'; import './c.d/'", ['c.d/index.ts', 'c.d/index.ts']],
  ["import './d'; import './e.mjs'; import f from '.'", ['d.json', 'e.mts', 'index.ts']],
  ["import 'a'; import '../a'; import './c'; text.split('.')", []],
])('%s imports %j', (text, expected) => {
  expect(importedFiles(FILES, 'raft.ts', text)).toEqual(expected)
})

test('any file can import any other, with any of the usual endings', () => {
  const path = fc.stringMatching(/^([a-c]\/){0,2}\.?[a-c][a-c .-]{0,3}\.ts$/)
  const ending = fc.constantFrom('', '.js', '.ts')
  fc.assert(
    fc.property(path, path, ending, (importer, file, end) => {
      const text = `import '${specifierFor(importer, file).replace(/\.ts$/, end)}'`
      expect(importedFiles([file], importer, text)).toEqual([file])
    }),
    seeded(100),
  )
})
