// @module-tag slow
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import {
  lastTutorialCommit,
  restoreCommand,
  undoCommand,
} from '../../../src/base/parts/edited.ts'
import { gitIn } from '../../support/git.ts'
import { tempFolder } from '../../support/temp-folder.ts'

function newRepository() {
  const cwd = tempFolder()
  const git = gitIn(cwd)
  git('init -q')
  mkdirSync(join(cwd, 'part1/src'), { recursive: true })
  return { cwd, git }
}

test('a reader’s edits start after our last commit, or after a copy’s first', () => {
  const { cwd, git } = newRepository()
  const [first = '', ours] = ['tutorial', 'tutorial', 'reader'].map((author, i) => {
    writeFileSync(join(cwd, 'part1/src/raft.ts'), `${i}`)
    git('add .')
    const user = `-c user.name=${author} -c user.email=${author}@example.com`
    git(`${user} commit -qm edit`)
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

const COMMIT = 'commit -qm edit'

test.each([
  ['unstaged', true, []],
  ['staged', true, ['add .']],
  ['committed', true, ['add .', COMMIT]],
  ['staged', false, ['add .']],
])('a command undoes an edit that is %s (upstream: %s)', (_, hasUpstream, steps) => {
  const { cwd, git } = newRepository()
  const [edited, added] = [join(cwd, 'part1/src/raft.ts'), join(cwd, 'part1/src/new.ts')]
  const command = () => undoCommand(cwd, 'part1/src')
  writeFileSync(edited, 'ours')
  for (const step of ['add .', COMMIT, 'branch ours']) git(step)
  if (hasUpstream) git('branch -q --set-upstream-to ours')
  writeFileSync(added, 'theirs')
  expect(command()).toBeNull()
  writeFileSync(edited, 'an experiment')
  for (const step of steps) git(step)
  git(`${command()?.replace(/^git /, '')}`)
  expect(command()).toBeNull()
  // As a later chapter would.
  git('restore part1')
  expect(readFileSync(edited, 'utf8')).toBe('ours')
  expect(existsSync(added)).toBe(true)
})

test.each([
  ['pull', false],
  ['notes push pull', false],
  ['notes pull', false],
  ['own-test pull', false],
  ['pull-url', false],
  ['pull-url fetch', false],
  ['notes pull-url fetch', false],
  ['notes rebase-url fetch', false],
  ['notes conflict-url fetch', false],
  ['edit pull-url fetch', true],
  ['pull-url fetch own-branch', true],
  ['edit push pull', false],
  ['pull edit', true],
  ['edit pull', true],
  ['own-test push pull edit', true],
  ['own-test push edit pull', true],
])('in a fork, after “%s”, our update stays (edited: %s)', (steps, isEdited) => {
  const { cwd, git } = newRepository()
  const commit = (file: string, text: string) => {
    writeFileSync(join(cwd, file), text)
    git('add .')
    git(COMMIT)
  }
  const read = (name: string) => readFileSync(join(cwd, 'part1/src', name), 'utf8')
  const push = (remote: string) => git(`update-ref refs/remotes/${remote}/main HEAD`)
  commit('part1/src/raft.ts', 'ours')
  commit('part1/src/server.ts', 'old')
  push('origin')
  commit('part1/src/server.ts', 'new')
  git('branch update')
  git('reset -q --hard origin/main')
  git('reflog expire --expire=now --all')
  const actions: Record<string, () => unknown> = {
    notes: () => commit('notes.md', 'theirs'),
    'own-test': () => commit('part1/src/own.test.ts', 'theirs'),
    edit: () => commit('part1/src/raft.ts', 'an experiment'),
    push: () => push('origin'),
    pull: () => {
      git('update-ref refs/remotes/tutorial/main update')
      git('merge -q --ff --no-edit tutorial/main')
    },
    'pull-url': () => git('pull -q --ff --no-rebase --no-edit . update'),
    'rebase-url': () => git('pull -q --rebase . update'),
    'conflict-url': () => {
      git('pull -q --no-rebase --no-commit . update')
      git(COMMIT)
    },
    fetch: () => git('fetch -q . origin/main'),
    'own-branch': () => {
      git('checkout -qb mine')
      commit('part1/src/raft.ts', 'an experiment')
      git('checkout -q -')
      git('merge -q --no-ff --no-edit mine')
    },
  }
  for (const step of steps.split(' ')) actions[step]?.()
  const command = undoCommand(cwd, 'part1/src')
  expect(command !== null).toBe(isEdited)
  if (command) {
    git(command.replace(/^git /, ''))
    expect(read('raft.ts')).toBe('ours')
    expect(undoCommand(cwd, 'part1/src')).toBeNull()
  }
  expect(read('server.ts')).toBe('new')
})
