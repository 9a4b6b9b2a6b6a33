import { execFileSync } from 'node:child_process'
import * as fs from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { changedDiffs, recordDiffs } from '../src/checks/part-diffs.ts'
import { applies, readPatchFiles } from '../src/parts/patches.ts'
import { propagate } from '../src/propagate/propagate.ts'
import { rebasePatches } from '../src/propagate/rebase-patches.ts'

const PARTS = ['part1', 'part2', 'part3']
const PATCH_PATH = 'tools/gallery/bug.diff'
let root = ''

function write(path: string, text: string) {
  fs.mkdirSync(dirname(join(root, path)), { recursive: true })
  fs.writeFileSync(join(root, path), text)
}
const read = (path: string) => fs.readFileSync(join(root, path), 'utf8')
const edit = (path: string, a: string, b: string) =>
  write(path, read(path).replace(a, b))
const driftedFiles = () => [
  ...changedDiffs(root, 'part1', 'part2'),
  ...changedDiffs(root, 'part2', 'part3'),
]
const patchesApply = () => readPatchFiles(root).every((file) => applies(root, file))

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'raft-propagate-'))
  write('part1/src/raft.ts', 'a\nb\nc\nd\ne\n')
  write('part2/src/raft.ts', 'a\nb\nc\nd\ne\nlog\n')
  write('part3/src/raft.ts', 'A3\nb\nc\nd\ne\nlog\n')
  for (const part of PARTS) write(`${part}/test/old.ts`, 'old\n')
  const path = 'part2/src/raft.ts'
  write(
    PATCH_PATH,
    `title: x\n\n--- ${path}\n+++ ${path}\n@@ -3,3 +3,3 @@\n c\n d\n-e\n+bug\n`,
  )
  recordDiffs(root, PARTS)
  const git = (args: string) => execFileSync('git', args.split(' '), { cwd: root })
  git('init -q -b main')
  git('add .')
  git('-c user.name=t -c user.email=t@example.com -c commit.gpgsign=false commit -qm t')
})
afterEach(() => fs.rmSync(root, { recursive: true }))

test('an edit in one part is drift until it is propagated', () => {
  edit('part1/src/raft.ts', 'c', 'C')
  expect(driftedFiles()).toEqual(['part2/src/raft.ts'])
  expect(propagate(root, 'HEAD', PARTS).conflicts).toEqual([])
  expect(read('part3/src/raft.ts')).toBe('A3\nb\nC\nd\ne\nlog\n')
  expect(driftedFiles()).toEqual([])
})

test('a recorded difference is a lesson', () => {
  edit('part3/src/raft.ts', 'log', 'log\ndisk')
  recordDiffs(root, PARTS, ['part2/src/raft.ts'])
  expect(driftedFiles()).toEqual(['part3/src/raft.ts'])
  recordDiffs(root, PARTS)
  expect(driftedFiles()).toEqual([])
})

test('new and deleted files are propagated, but a part’s own README is not', () => {
  write('part1/src/new/file.ts', 'new\n')
  write('part1/README.md', 'one\n')
  fs.rmSync(join(root, 'part1/test/old.ts'))
  edit('part3/test/old.ts', 'old', 'edited')
  expect(propagate(root, 'HEAD', PARTS).conflicts).toEqual(['part3/test/old.ts'])
  expect(read('part3/src/new/file.ts')).toBe('new\n')
  expect(fs.readdirSync(join(root, 'part2/test'))).toEqual([])
  expect(read('part3/test/old.ts')).toBe('edited\n')
  expect(fs.existsSync(join(root, 'part2/README.md'))).toBe(false)
})

test('a conflict gets markers, and a second run leaves them alone', () => {
  edit('part1/src/raft.ts', 'a', 'A1')
  const result = { merged: ['part2/src/raft.ts'], conflicts: ['part3/src/raft.ts'] }
  expect(propagate(root, 'HEAD', PARTS)).toEqual(result)
  const conflictedText = read('part3/src/raft.ts')
  expect(conflictedText).toMatch(/^<{7} part3.*\nA3\n[^>]*A1\n>{7} part2/)
  expect(propagate(root, 'HEAD', PARTS)).toEqual(result)
  expect(read('part3/src/raft.ts')).toBe(conflictedText)
})

test('a patch whose context changed is rebased', () => {
  edit('part2/src/raft.ts', 'c', 'C')
  expect(patchesApply()).toBe(false)
  expect(rebasePatches(root, 'HEAD')).toEqual({ merged: [PATCH_PATH], conflicts: [] })
  expect(patchesApply()).toBe(true)
  expect(read(PATCH_PATH)).toMatch(/^title: x\n\n--- .*\n C\n d\n-e\n\+bug\n/s)
})

test('a patch whose own line changed is reported and left alone', () => {
  const before = read(PATCH_PATH)
  edit('part2/src/raft.ts', 'e', 'E')
  expect(rebasePatches(root, 'HEAD')).toEqual({ merged: [], conflicts: [PATCH_PATH] })
  expect(read(PATCH_PATH)).toBe(before)
})

test('an unknown base commit is a usage error', () => {
  expect(() => propagate(root, '--output=x', PARTS)).toThrow('cannot compare with')
})
