/** Finding the students in a class's directory, and the code that each handed in. */
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { listFilesRecursively } from '../../../src/base/parts/files.ts'
import { copySources, fillIn } from '../../../src/course/grade/class/assemble.ts'
import {
  listEntries,
  listStudents,
  type Student,
} from '../../../src/course/grade/class/students.ts'
import { findSubmission } from '../../../src/course/grade/class/submissions.ts'
import { seeded } from '../../../src/sim/harness/index.ts'
import { writeFiles } from '../../support/temp-folder.ts'
import { newFolderPath } from '../exercise/copy.ts'

const ASSIGNMENT = {
  part: 'part6',
  files: ['raft.ts', 'snapshots.ts', 'storage.ts', 'storage-memory.ts'],
  assignedFiles: ['snapshots.ts', 'raft.ts'],
}

/** @param files separated by bars, each as `path` or `path=text`. */
function folderWith(files: string, below = ''): string {
  const folder = newFolderPath('class')
  for (const [path = '', text = path] of files.split('|').map((f) => f.split('='))) {
    writeFiles(join(folder, below), { [path]: text })
  }
  return folder
}

function findIn(dir: string) {
  const [student] = listStudents(listEntries(dir)).students
  return findSubmission(dir, student as Student, ASSIGNMENT)
}

const OURS = 'part6/exercise.json|part6/src/raft.ts'
const REPOSITORY = `dotest.sh|${OURS}|tools/bench/snapshots.ts|server/src/snapshots.ts`

test.each([
  ['raft.ts', 'a'],
  ['snapshots.ts', 'a'],
  ['zip.zip|zip/src/raft.ts|__MACOSX/zip/src/raft.ts', 'a/zip/src'],
  ['part5/src/raft.ts|part6/src/raft.ts', 'a/part6/src'],
  [`${REPOSITORY}|exercises/part6/src/raft.ts`, 'a/exercises/part6/src'],
  ['src/raft.ts|src/log/snapshots.ts', 'a/src'],
  ['src/raft.ts|test/harness.ts|test/support/snapshots.ts|raft.test.ts', 'a/src'],
  ["raft.ts=import './raft-log.ts'|raft-log.ts|storage.ts|storage-memory.ts", 'a'],
  ['Ann_Raft (1).ts|snapshots.ts', 'a/Ann_Raft (1).ts + a/snapshots.ts'],
])('among %s, the code is %s', (files, path) => {
  expect(findIn(folderWith(files, 'a'))).toMatchObject({
    path,
    doubts: [],
    doubtsIfLow: [],
  })
})

test.each([
  [
    'part6/src/raft.ts|part6 (1)/src/raft.ts',
    'a/part6/src',
    'doubts',
    'a/part6 (1)/src',
  ],
  ['src/raft.ts|raft.ts|x/raft.ts', 'a/src', 'doubts', 'a, a/src, a/x'],
  ['src/raft.ts|src/old/raft.ts', 'a/src', 'doubts', 'a/src/old'],
  [
    'src/raft.ts|exercises/part6/src/raft.ts',
    'a/exercises/part6/src',
    'doubts',
    'a/src',
  ],
  ['snapshots.ts|x/src/raft.ts', 'a/x/src', 'doubts', 'a, a/x/src'],
  ['raft (1).ts|raft.ts', 'a', 'doubts', 'a/raft.ts, a/raft (1).ts'],
  [OURS, 'a/part6/src', 'doubts', 'not an exercise'],
  [`${OURS}|mine/raft.ts`, 'a/mine', 'doubtsIfLow', 'a/part6/src'],
  ['part6/raft.ts|part6-before-1/raft.ts', 'a/part6', 'doubtsIfLow', 'a/part6-before-1'],
  ['src/raft.ts|fixed.tar.gz', 'a/src', 'doubtsIfLow', 'a/fixed.tar.gz'],
])('among %s, it is %s, with %s about %s', (files, path, kind, other) => {
  expect(findIn(folderWith(files, 'a'))).toMatchObject({
    path,
    doubts: [],
    doubtsIfLow: [],
    [kind]: [expect.stringContaining(other)],
  })
})

test.each([
  [REPOSITORY, 'found no src/snapshots.ts or src/raft.ts'],
  ['storage.ts|part5/raft.ts', 'found no'],
  ['x/src.ZIP', 'a/x/src.ZIP needs to be unpacked'],
  ['1/src/raft.ts|2/src/raft.ts|3/src/raft.ts', 'a/1/src, a/2/src, a/3/src'],
])('nothing is marked among %s', (files, reason) => {
  expect(() => findIn(folderWith(files, 'a'))).toThrow(reason)
})

test('a symbolic link to a copy is not another copy', () => {
  const dir = folderWith('a/src/raft.ts')
  symlinkSync('.', join(dir, 'a/again'))
  expect(findIn(dir)).toMatchObject({ path: 'a/src', doubts: [] })
})

test.each([
  ['a/src', '../b/src'],
  ['a/raft.ts', '../b/src/raft.ts'],
  ['a/x/src', '../../ab'],
])('a link from %s to %s is no code', (link, target) => {
  const dir = folderWith('a/x/notes.txt|ab/raft.ts|b/src/raft.ts')
  symlinkSync(target, join(dir, link))
  expect(() => findIn(dir)).toThrow(`${link} is a link out of the submission`)
})

test('only links within a submission are copied, wherever the teacher keeps it', () => {
  const files = 'a/src/raft.ts|a/src/lib/own.ts|a/shared/log.ts|key.json|b/storage.ts'
  const [kept, dir, exercise] = [
    folderWith(files),
    folderWith('z/x'),
    newFolderPath('x'),
  ]
  symlinkSync(join(kept, 'a'), join(dir, 'a'))
  const links = {
    'log.ts': '../shared/log.ts',
    'key.json': '../../key.json',
    'lib/storage.ts': join(kept, 'b/storage.ts'),
    'lib/more': '../../../b',
    'chained.json': 'key.json',
  }
  for (const [link, to] of Object.entries(links))
    symlinkSync(to, join(kept, 'a/src', link))
  const submission = findIn(dir)
  expect(submission).toMatchObject({
    doubts: [],
    doubtsIfLow: [expect.stringContaining('chained.json')],
  })
  copySources(dir, submission, exercise)
  expect(listFilesRecursively(join(exercise, 'src'))).toEqual([
    'lib/own.ts',
    'log.ts',
    'raft.ts',
  ])
})

test("a student's folder that is a link to a classmate's needs a look", () => {
  const dir = folderWith('b/src/raft.ts')
  symlinkSync('b', join(dir, 'a'))
  expect(findIn(dir).doubts).toEqual(['a is a link to b'])
})

test.runIf(process.platform === 'linux')('nothing that can’t be opened vanishes', () => {
  const dir = folderWith('a/src/raft.ts')
  for (const name of ['Ren\xe9', 'Ren\xe8', 'a/\xdcbung'])
    mkdirSync(Buffer.concat([Buffer.from(`${dir}/`), Buffer.from(name, 'latin1')]))
  symlinkSync('nowhere', join(dir, 'moved'))
  const [, ...others] = listStudents(listEntries(dir)).students
  expect(others.map(({ name }) => name)).toEqual(['moved', 'Ren\ufffd', 'Ren\ufffd'])
  for (const student of others)
    expect(() => findSubmission(dir, student, ASSIGNMENT)).toThrow("can't be opened")
  expect(findIn(dir).doubtsIfLow).toEqual([
    expect.stringMatching(/bung can't be opened/),
  ])
})

test('every student gets a row, and other files are reported', () => {
  const others = ['marks.csv', 'marks_2027_01_15.csv', 'old_marks_1_15_2027_v2.xlsx']
  const files = [
    ...[
      'lee_1_10_raft.ts',
      'lee_LATE_2_11_src.zip',
      'kim_3_text.html',
      'ray_4_12_x.pdf',
    ],
    ...['anon_x7Kq2_13_raft.ts', 'LATE_anon_40213_14_raft.ts', 'anon_X7kq2_link.html'],
    ...['sam.zip', 'ray.zip', 'tom_2026_15_raft.ts', ...others],
  ]
  const { students, strays } = listStudents({ folders: ['ray'], files })
  expect(students.map(({ name }) => name).join()).toBe(
    'anon_40213,anon_x7Kq2,anon_X7kq2,kim,lee_1,lee_2,ray,ray_4,sam.zip,tom',
  )
  expect(strays).toEqual(others)
})

test('a Canvas download gives back each student’s files', () => {
  const name = fc.stringMatching(/^[a-zé]{1,8}(_[a-z]{1,3})?$/)
  const upload = fc.tuple(
    name,
    fc.constantFrom('', 'LATE_', 'late_'),
    name,
    fc.oneof(fc.nat(3), fc.uuid()),
  )
  const property = fc.property(upload, ([student, late, stem, attempt]) => {
    const file = `${student}_${late}12_345_${stem}${attempt ? `-${attempt}` : ''}.ts`
    expect(listStudents({ folders: [], files: [file] }).students).toMatchObject([
      { name: student, uploads: [{ file, name: `${stem}.ts` }] },
    ])
  })
  fc.assert(property, seeded(100))
})

test('the newest upload is marked, with no other student’s files', () => {
  const dir = folderWith('a_1_9_raft.ts|a_1_10_raft-1.ts|a_1_8_util-2.ts|a_2_7_other.ts')
  const submission = findIn(dir)
  expect(submission.doubts).toEqual([expect.stringContaining('a_1_9_raft.ts')])
  const exercise = newFolderPath('part6')
  copySources(dir, submission, exercise)
  expect(listFilesRecursively(exercise)).toEqual(['src/raft.ts', 'src/util.ts'])
  expect(readFileSync(join(exercise, 'src/raft.ts'), 'utf8')).toBe('a_1_10_raft-1.ts')
})

test.each([
  ["'./step-1.ts' './step-2'", 'step-1.ts|step-2-1.ts', 'step-1.ts|step-2.ts'],
  ["'./step.ts' './step-10.js'", 'step-1.ts|step-10.ts', 'step.ts|step-10.ts'],
  ["'./step.ts' './step-1.ts'", 'step-1.ts|step-1-1.ts', 'step.ts|step-1.ts'],
  ["'./step.util.ts'", 'step-1.util.ts|tsconfig-1.json', 'step.util.ts'],
])('with imports of %s, the uploads %s are %s', (imports, uploaded, names) => {
  const files = uploaded.split('|').map((file) => `a_1_8_${file}`)
  const found = findIn(folderWith(`a_1_9_raft-1.ts=${imports}|${files.join('|')}`))
  expect(Object.fromEntries(found.files)).toEqual({
    'raft.ts': 'a_1_9_raft-1.ts',
    ...Object.fromEntries(names.split('|').map((name, i) => [name, files[i]])),
  })
})

test('a student’s project settings are left out', () => {
  const files = 'raft.ts|tsconfig.json|package.json|lib/tsconfig.json|lib/timing.json'
  const [dir, exercise] = [folderWith(files, 'a'), newFolderPath('part6')]
  copySources(dir, findIn(dir), exercise)
  expect(listFilesRecursively(exercise)).toEqual(['src/lib/timing.json', 'src/raft.ts'])
})

test('a solution beside loose files supplies none of the missing ones', () => {
  const files = 'raft.ts|lib/util.ts|ours/exercise.json|ours/src/snapshots.ts'
  const [dir, exercise] = [folderWith(files, 'a'), newFolderPath('part6')]
  copySources(dir, findIn(dir), exercise)
  const sources = listFilesRecursively(exercise).filter((file) => file.endsWith('.ts'))
  expect(sources).toEqual(['src/lib/util.ts', 'src/raft.ts'])
})

test('only missing files are filled in', () => {
  const exercise = folderWith('raft.ts=executeOnce|moved/storage.ts', 'src')
  const untouched = folderWith('raft.ts|storage.ts|snapshots.ts=executeOnce', 'src')
  expect(fillIn(exercise, untouched)).toEqual(['snapshots.ts'])
  const read = (file: string) => readFileSync(join(exercise, 'src', file), 'utf8')
  expect(['raft.ts', 'snapshots.ts'].map(read)).toEqual(['executeOnce', 'executeOnce'])
})

test('loose files and our folders import each other', () => {
  const exercise = folderWith(
    "hedger.ts='../kv.ts' './codec' './gone.ts'|client.ts='./kv/hedger.ts' './kv.ts'",
    'src',
  )
  const untouched = folderWith("kv.ts='./kv/hedger.ts'|kv/hedger.ts|kv/codec.ts", 'src')
  expect(fillIn(exercise, untouched)).toEqual(['kv.ts', 'kv/codec.ts'])
  const read = (file: string) => readFileSync(join(exercise, 'src', file), 'utf8')
  expect(['hedger.ts', 'client.ts', 'kv.ts'].map(read)).toEqual([
    "'./kv.ts' './kv/codec.ts' './gone.ts'",
    "'./hedger.ts' './kv.ts'",
    "'./hedger.ts'",
  ])
})
