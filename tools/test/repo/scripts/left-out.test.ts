// @module-tag slow
/** `npm test` never leaves out a test of code that the reader has edited. */
import { describe, expect, test } from 'vitest'
import { repeatedTests } from '../../../../scripts/testing/left-out.ts'
import { currentFileList, FILE_LIST } from '../../../src/base/parts/released-part.ts'
import { gitIn } from '../../support/git.ts'
import { tempFolder, writeFiles } from '../../support/temp-folder.ts'

const PLUMBING = ['test/operation/server.test.ts', 'test/storage/log.test.ts']
const FILES = ['src/raft.ts', 'test/lab.ts', 'test/rules.test.ts', ...PLUMBING]
const plumbingOf = (part: string) => PLUMBING.map((file) => `${part}/${file}`)

function newCheckout(hasGit: boolean) {
  const root = tempFolder()
  const write = (path: string, text: string) => writeFiles(root, { [path]: text })
  const git = gitIn(root)
  const commit = () => {
    git('add .')
    git('commit -qm edit')
  }
  for (const part of ['part1', 'part2', 'part3'])
    for (const file of FILES) write(`${part}/${file}`, 'ours')
  write(FILE_LIST, currentFileList(root))
  if (hasGit) {
    git('init -q')
    commit()
  }
  return { root, write, commit }
}

describe.each([true, false])('with git: %s', (hasGit) => {
  test('only our plumbing tests of the earlier parts are left out', () => {
    const { root, write } = newCheckout(hasGit)
    write('part1/test/operation/own.test.ts', 'theirs')
    expect(repeatedTests(root)).toEqual(['part1', 'part2'].flatMap(plumbingOf))
  })

  test.each(FILES)('a part keeps its tests after an edit to %s', (file) => {
    const { root, write } = newCheckout(hasGit)
    write(`part1/${file}`, 'theirs')
    expect(repeatedTests(root)).toEqual(plumbingOf('part2'))
  })
})

test('a part keeps its tests after the edit is committed', () => {
  const { root, write, commit } = newCheckout(true)
  write('part2/src/raft.ts', 'theirs')
  commit()
  expect(repeatedTests(root)).toEqual(plumbingOf('part1'))
})
