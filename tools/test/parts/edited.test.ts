import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { lastTutorialCommit, restoreCommand } from '../../src/parts/edited.ts'

test('a reader’s edits start after our last commit, or after a copy’s first', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'raft-edited-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const git = (args: string) =>
    execFileSync('git', args.split(' '), { cwd, encoding: 'utf8' }).trim()
  git('init -q')
  mkdirSync(join(cwd, 'part1/src'), { recursive: true })
  const [first = '', ours] = ['tutorial', 'tutorial', 'reader'].map((author, i) => {
    writeFileSync(join(cwd, 'part1/src/raft.ts'), `${i}`)
    git('add .')
    const user = `-c user.name=${author} -c user.email=${author}@example.com`
    git(`${user} commit --no-gpg-sign -qm edit`)
    return git('rev-parse HEAD')
  })
  expect(lastTutorialCommit(cwd, 'part1', [first])).toBe(ours)
  expect(lastTutorialCommit(cwd, 'part1', ['0'.repeat(40)])).toBe(first)
  const restore = (wanted: string) =>
    restoreCommand(cwd, 'part1/src/raft.ts', (text) => text === wanted, 5)
  expect(restore('2')).toBe('git restore part1/src/raft.ts')
  expect(restore('1')).toContain(`git restore --source=${ours?.slice(0, 4)}`)
  expect(restore('3')).toBeNull()
})
