// @module-tag slow
/** The site's link to the repository and its clone commands. */
import { execFileSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findRepository } from '../../../../docs/.vitepress/repository.ts'
import { tempFolder } from '../../support/temp-folder.ts'

function checkout(origin: string | null): string {
  const root = tempFolder()
  execFileSync('git', ['init', '--quiet', '--template=', root])
  if (origin) execFileSync('git', ['-C', root, 'remote', 'add', 'origin', origin])
  return root
}

test.each([
  ['https://example.org/a/raft.git', 'https://example.org/a/raft.git'],
  ['https://example.org/a/raft/', 'https://example.org/a/raft'],
  [
    'https://me:secret@example.org/a/raft?key=secret#secret',
    'https://example.org/a/raft',
  ],
])('the origin %s is cloned from %s', (origin, url) => {
  expect(findRepository(checkout(origin), {})).toEqual({
    page: 'https://example.org/a/raft',
    commands: `git clone ${url}\ncd raft\n`,
  })
})

test.each([
  null,
  '/srv/raft',
  'file:///srv/raft',
  'git@example.org:a/raft.git',
  'ssh://git@example.org/a/raft.git',
  'https://',
])('the origin %s is not a web address', (origin) => {
  expect(findRepository(checkout(origin), {})).toBeNull()
})

test('a directory inside another repository has no origin', () => {
  const inner = join(checkout('https://example.org/a/other'), 'raft')
  mkdirSync(inner)
  expect(findRepository(inner, {})).toBeNull()
})

test('GitHub Actions overrides the origin, if it names both server and repository', () => {
  const root = checkout('https://example.org/a/raft')
  const env = { GITHUB_REPOSITORY: 'b/raft' }
  expect(findRepository(root, env)?.page).toBe('https://example.org/a/raft')
  const complete = { ...env, GITHUB_SERVER_URL: 'https://example.com' }
  expect(findRepository(root, complete)?.page).toBe('https://example.com/b/raft')
})

test('a shell reads the URL as text', () => {
  const url = "https://example.org/a/it's$HOME&(more)"
  const { commands } = findRepository(checkout(url), {}) ?? {}
  const script = `git() { echo "$2"; }; cd() { echo "$1"; }; ${commands}`
  const output = execFileSync('sh', ['-c', script], { encoding: 'utf8' })
  expect(output).toBe(`${url}\nit's$HOME&(more)\n`)
})
