/** Which test files `npm test` skips. */
import { expect, test } from 'vitest'
import { excludedFiles } from '../../scripts/long-tests.ts'

const ROOT = '/home/raft-main (1)'
const MAIN = 'part4/test/main.test.ts'
const SOAK = 'part5/test/soak.slow.test.ts'
const PACKAGE = ['tools/test/package/a.test.ts', 'tools/test/package/b/c.test.ts']
const QUICK = ['part4/test/rules.test.ts', 'part5/test/slow.test.ts']
const FILES = [MAIN, SOAK, ...PACKAGE, ...QUICK]

test.each([
  ['every slow file by default', [], [MAIN, SOAK, ...PACKAGE]],
  ['the slow files of a named part', ['part4'], [MAIN]],
  ['the same for an absolute path', [`${ROOT}/part4`], [MAIN]],
  ['no named file', ['part4/test/main'], []],
  ['only the slow files that are not named', ['part4', 'soak'], [MAIN]],
  ['nothing in a directory of slow files', ['tools/test/package'], []],
  ['nothing when a test is named', ['part4', '-t', 'is killed'], []],
  ['the same with other options', ['--reporter=dot', '--project', 'x', 'part4'], [MAIN]],
])('a quick run skips %s: %j', (_, args, expected) => {
  expect(excludedFiles('quick', ROOT, FILES, ['run', ...args])).toEqual(expected)
})

test('a long run skips the quick files, and a full run skips nothing', () => {
  expect(excludedFiles('long', ROOT, FILES, ['run'])).toEqual(QUICK)
  expect(excludedFiles(undefined, ROOT, FILES, ['run'])).toEqual([])
})
