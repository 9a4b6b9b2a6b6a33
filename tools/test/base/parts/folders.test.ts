/** Every tool must handle subfolders inside a part's `src` and `test`. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { fixTestImports, sourceInCopy } from '../../../src/base/parts/copy.ts'
import { findSource, listFilesRecursively } from '../../../src/base/parts/files.ts'
import { readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import { TestListCache } from '../../../src/course/dotest/vitest/test-list-cache.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { findDriftedTests, readFiles } from '../../../src/repo/checks/copies.ts'
import { changedDiffs } from '../../../src/repo/checks/part-diffs.ts'
import { tempFolder } from '../../support/temp-folder.ts'

function prefixPaths(folder: string, files: Readonly<Record<string, string>>) {
  const moved = Object.entries(files).map(([file, text]) => [`${folder}/${file}`, text])
  return Object.fromEntries(moved) as Record<string, string>
}

const GATE_SOURCE = `import { limit } from '../raft.ts'

export function isOpen(count: number): boolean {
  return count < limit
}
`
const PART_FILES = {
  'package.json': '{}',
  'test/lab.ts': "import '../../tools/lab.ts'\n",
  'test/operation/gate.test.ts':
    "import '../../src/operation/gate.ts'\nimport '../../../tools/lab.ts'\n",
  'src/raft.ts': 'export const limit = 1\n',
  'src/operation/gate.ts': GATE_SOURCE,
}

function testWith(body: string): string {
  return `test('a gate opens', () => {\n  ${body}\n})\n`
}

/** The drift that `npm run check` would report between two parts with these files. */
function driftBetween(
  before: Readonly<Record<string, string>>,
  after: Readonly<Record<string, string>>,
): string[] {
  const root = tempFolder({
    ...prefixPaths('part1', before),
    ...prefixPaths('part2', after),
  })
  const read = (part: string) => readFiles(join(root, part))
  const tests = findDriftedTests(read('part1'), read('part2'), 'part1')
  return [
    ...changedDiffs(root, 'part1', 'part2').map((path) => path.slice('part2/'.length)),
    ...tests.map(({ file, testName }) => `${file}: ${testName}`),
  ]
}

test('files are found at any depth, and sources by their former path', () => {
  const part = tempFolder({ ...PART_FILES, 'src/.DS_Store': '', 'src/._raft.ts': '' })
  expect(listFilesRecursively(join(part, 'src'))).toEqual([
    'operation/gate.ts',
    'raft.ts',
  ])
  expect(findSource(part, 'src/operation/gate.ts')).toBe('src/operation/gate.ts')
  expect(findSource(part, 'src/gate.ts')).toBe('src/operation/gate.ts')
  expect(findSource(part, 'src/kv.ts')).toBeNull()
})

test('drift is detected in a subfolder', () => {
  const before = { 'src/operation/gate.ts': 'one', 'test/deep/a.test.ts': testWith('1') }
  const after = { 'src/operation/gate.ts': 'two', 'test/deep/a.test.ts': testWith('2') }
  expect(driftBetween(before, before)).toEqual([])
  expect(driftBetween(before, after)).toEqual([
    'src/operation/gate.ts',
    'test/deep/a.test.ts',
    "test/deep/a.test.ts: 'a gate opens'",
  ])
})

test('a copy’s tests import the repository’s tools and the copy’s sources', () => {
  const root = tempFolder(prefixPaths('exercises/part1', PART_FILES))
  const copy = join(root, 'exercises/part1')
  fixTestImports(root, copy)
  const read = (file: string) => readFileSync(join(copy, file), 'utf8')
  expect(read('test/lab.ts')).toBe("import '../../../tools/lab.ts'\n")
  expect(read('test/operation/gate.test.ts')).toBe(
    "import '../../src/operation/gate.ts'\nimport '../../../../tools/lab.ts'\n",
  )
  const resolveImport = (path: string, from: string) =>
    sourceInCopy('/part1', copy, { path, from: `/part1/${from}` })
  const gate = join(copy, 'src/operation/gate.ts')
  expect(resolveImport('../../src/operation/gate.ts', 'test/operation')).toBe(gate)
  expect(resolveImport('../src/gate.ts', 'test')).toBe(gate)
  expect(resolveImport('../harness.ts', 'test/operation')).toBeNull()
  expect(resolveImport('./raft.ts', 'src')).toBeNull()
})

test('an import that is wrong only in case finds its file, as on Windows', () => {
  const copy = tempFolder({ 'src/lib/utils.ts': '', 'src/raft.ts': '' })
  const resolveImport = (path: string) =>
    sourceInCopy('/part1', copy, { path, from: join(copy, 'src') })
  for (const path of ['./lib/Utils.ts', './Lib/utils', './lib/UTILS.js'])
    expect(resolveImport(path)).toBe(join(copy, 'src/lib/utils.ts'))
  for (const path of ['./lib/utils.ts', './Utils.ts', 'Raft'])
    expect(resolveImport(path)).toBeNull()
})

test('an exercise keeps subfolders, and carries over code from a moved file', {
  tags: 'slow',
}, () => {
  const write = [{ symbol: 'src/operation/gate.ts#isOpen', sections: '5' }]
  const stages = [{ title: 'Gates', read: '5', chapter: 'Gates', write }]
  const plan = JSON.stringify({ teaches: 'Gates.', files: [], stages })
  const part = {
    ...PART_FILES,
    'exercise.json': plan,
    'src/log.ts': '',
    'test/operation/readme.test.ts': '',
  }
  const studentGate = GATE_SOURCE.replace('count < limit', 'limit > count')
  const root = tempFolder({
    ...prefixPaths('part1', part),
    ...prefixPaths('part2', part),
    ...prefixPaths('old/part1', {
      'test/lab.ts': '',
      'src/gate.ts': `import './log.ts'\n${studentGate.replace('../raft.ts', './raft.ts')}`,
    }),
  })
  const folder = join(root, 'exercises/part2')
  const exercise = makeExercise({
    root,
    part: 'part2',
    folder,
    stage: 1,
    force: false,
    from: join(root, 'old/part1'),
  })
  expect(exercise.own).toEqual(['isOpen'])
  expect(readFileSync(join(folder, 'src/operation/gate.ts'), 'utf8')).toBe(
    `import '../log.ts'\n${studentGate}`,
  )
  expect(listFilesRecursively(join(folder, 'test'))).toEqual([
    'lab.ts',
    'operation/gate.test.ts',
  ])
})

test('a gallery bug can patch a file in a subfolder', () => {
  const header = 'title: a\ngroup: log\nbreaks: b\nseen: c\n\nA description.\n\n'
  const diff = (file: string) =>
    `${header}--- ${file}\n+++ ${file}\n@@ -1,1 +1,1 @@\n-a\n+b\n`
  const gallery = tempFolder({
    'deep.diff': diff('part4/src/operation/gate.ts'),
    'far.diff': diff('part4/src/../../gate.ts'),
  })
  const { bugs, problems } = readGallery(gallery)
  expect(bugs.map(({ path }) => path)).toEqual(['part4/src/operation/gate.ts'])
  expect(problems).toHaveLength(1)
})

test('the test list cache is invalidated by a change in a subfolder', () => {
  // The cache is keyed by path, so use a fixed one to avoid piling up entries.
  const part = join(ROOT, 'tools/dist/folders-test')
  onTestFinished(() => rmSync(part, { recursive: true }))
  mkdirSync(join(part, 'test/operation'), { recursive: true })
  const file = join(part, 'test/operation/gate.test.ts')
  writeFileSync(file, '1')
  const cache = new TestListCache(part)
  cache.write([])
  expect(cache.read()).toEqual([])
  writeFileSync(file, '2')
  expect(cache.read()).toBeNull()
})
