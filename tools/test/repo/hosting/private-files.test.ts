/** What the guides create in a clone must stay out of git and out of the images. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execaSync } from 'execa'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'

const PRIVATE_FILES = [
  'tls/ca.key',
  'tls/token',
  'part7/tls/token',
  'ca.pem',
  'token',
  '0.log',
  'data/0/id',
  'part7/data/0/id',
  'examples/data/counter-0/id',
  'new/0/id',
  'elsewhere/raft.log.snapshot-42',
  'my-cluster/0/id',
  's1.etcd/member/snap/db',
  'backup-1',
  'rescued-42',
  'old-data-a1B2c3/data-1.tar',
  'keys.ndjson',
  'history.ndjson',
  'submissions/ann/src/raft.ts',
  'marks.csv',
  'grade.xml',
  'shards/1.json',
  'shard-aa',
  '2.json',
  'changes.html',
]

/** Names that an image can keep out only with an allow list. */
const UNFORESEEN_FILES = [
  '',
  'part7/',
  'tools/',
  'scripts/',
  'docs/',
  'deploy/',
].flatMap((folder) => [`${folder}secret`, `${folder}mine/notes.json`])

// A reader may have downloaded a ZIP.
const testWithGit = test.skipIf(!existsSync(join(ROOT, '.git')))

/** Runs git without the user's own ignore file. */
function git(...args: string[]): string[] {
  const options = { cwd: ROOT, lines: true, reject: false } as const
  return execaSync('git', ['-c', 'core.excludesFile=', ...args], options).stdout
}

/** As in Docker, the last rule that matches the path or one of its folders decides. */
const IMAGE_RULES = readFileSync(join(ROOT, '.dockerignore'), 'utf8')
  .split(/\r?\n/)
  .filter((line) => /^[^#]/.test(line))
  .map((line) => {
    const pattern = line
      .replace(/^!/, '')
      .replaceAll('.', '\\.')
      .replace(/\*\*\/|\*/g, (wildcard) => (wildcard === '*' ? '[^/]*' : '(.*/)?'))
    return { allows: line.startsWith('!'), pattern: new RegExp(`^${pattern}(/|$)`) }
  })

function isInImage(path: string): boolean {
  return IMAGE_RULES.findLast(({ pattern }) => pattern.test(path))?.allows ?? true
}

testWithGit('git ignores what the guides create', () => {
  expect(git('check-ignore', ...PRIVATE_FILES)).toEqual(PRIVATE_FILES)
})

testWithGit('git ignores no tracked file, and no new source file', () => {
  const tracked = git('ls-files', '-ci', '--exclude-standard', ':!exercises')
  expect(tracked).toEqual([])
  const sources = ['part7/src/backup-store.ts', 'tools/src/data/new.ts', 'history.ts']
  expect(git('check-ignore', ...sources)).toEqual([])
})

test('no private file gets into an image', () => {
  const others = ['.git/config', 'exercises/part1/src/raft.ts', 'part1-mine/src/raft.ts']
  const files = [...PRIVATE_FILES, ...UNFORESEEN_FILES, ...others, 'part7/src/ca.key']
  expect(files.filter(isInImage)).toEqual([])
})

testWithGit('the images get the parts, the tools and what it takes to install', () => {
  const needed = git(
    'ls-files',
    ...['part[1-7]/*', 'tools/src', 'tools/bin', 'scripts/*.cjs', 'scripts/*.sh'],
    ...['package.json', 'pnpm-*', ':(glob)*/package.json', ':!*.md'],
  )
  expect(needed).toContain('part7/src/raft.ts')
  expect(needed.filter((path) => !isInImage(path))).toEqual([])
})
