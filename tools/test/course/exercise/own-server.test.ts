// @module-tag slow
/** Exercises that were made when each had its own copy of the server program. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { ProcessCluster } from '../../../../server/test/support/process-cluster.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { linkPackages } from '../../../src/base/parts/packages.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { upgradeInPlace } from '../../../src/course/exercise/upgrade/in-place.ts'
import {
  exerciseTarget,
  readFolder,
  upgradeFiles,
  writeFiles,
} from '../../../src/course/exercise/upgrade/upgrade.ts'
import { runTypeChecker } from '../../../src/sim/diagnose/type-errors.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { newFolderPath } from './copy.ts'
import { oldExercise, solved } from './old-folders.ts'

const HTTP = 'src/operation/http/http.ts'

/** @param edits by file, which may be new. */
function oldFolder(
  part: string,
  edits: Record<string, (text: string) => string>,
  commit = '3565504',
) {
  const folder = newFolderPath(part)
  const files = solved(oldExercise(commit, part))
  for (const [file, edit] of Object.entries(edits))
    files.set(file, edit(files.get(file) ?? ''))
  writeFiles(folder, files)
  linkPackages(ROOT, folder)
  return { folder, target: exerciseTarget(ROOT, part, folder) }
}

const adding = (code: string) => (text: string) => `${text}${code}\n`
const addRoute = (text: string) =>
  text.replace(
    "    '/status': {",
    "    '/mine': { GET: () => jsonReply(200, { isMine: true }) },\n$&",
  )

test('an untouched copy vanishes, and a test that used its transport gets ours', () => {
  const { folder, target } = oldFolder('part5', {
    [HTTP]: (text) => text.replaceAll("'", '"').replaceAll('\n', '\r\n'),
    'src/kv.ts': adding('export const mine = 1'),
    'test/client.test.ts': adding("test('mine', () => new HttpTransport().close())"),
  })
  upgradeInPlace(ROOT, folder, target)
  expect(existsSync(join(folder, 'src/operation'))).toBe(false)
  expect(runTypeChecker(ROOT, folder)).toEqual([])
})

test.each([
  ['a comment in it', HTTP, '// mine', '3565504'],
  ['a new file in it', 'src/operation/mine.ts', 'export {}', '3565504'],
  [
    'an edit to its tests',
    'test/operation/http-kv.test.ts',
    "test('mine', () => {})",
    '3565504',
  ],
  [
    'a test that imports it',
    'test/mine.test.ts',
    "import '../src/operation/errors.ts'",
    '3565504',
  ],
  [
    'an edit from before it had a folder',
    'src/http.ts',
    'export const mine = 1',
    '5603cf0',
  ],
])('a copy stays whole after %s', (_, file, code, commit) => {
  const { folder, target } = oldFolder('part4', { [file]: adding(code) }, commit)
  const { files, report } = upgradeFiles(readFolder(folder, target), target)
  expect([...files.values()].filter((text) => text.includes(code))).not.toEqual([])
  const inServer = (paths: Iterable<string>) =>
    [...paths].filter((path) => path.startsWith('src/operation/'))
  const released = inServer(oldExercise('3565504', 'part4').given.keys())
  expect(inServer(files.keys())).toEqual(expect.arrayContaining(released))
  expect(report).toMatchObject({ lost: [], outdated: ['src/operation'] })
  expect(upgradeFiles(files, target).files).toEqual(files)
})

// A kept copy is frozen, so these fail if a part drops something that it imports.
for (const part of ['part4', 'part5', 'part6', 'part7']) {
  describe(part, exhaustiveUnless(part === 'part7'), () => {
    test('an edited copy compiles, and its route answers', {
      tags: 'real-time',
    }, async () => {
      const { folder, target } = oldFolder(part, { [HTTP]: addRoute })
      upgradeInPlace(ROOT, folder, target)
      expect(runTypeChecker(ROOT, folder)).toEqual([])
      const cluster = await ProcessCluster.start(1, [], folder)
      onTestFinished(() => cluster.remove())
      const url = `http://${cluster.address(0)}`
      expect(await (await fetch(`${url}/mine`)).json()).toEqual({ isMine: true })
      expect((await fetch(`${url}/kv/x`, { method: 'PUT', body: '1' })).status).toBe(200)
    })
  })
}

test.each([
  [{ [HTTP]: adding('// mine') }, ['src/operation']],
  [{}, []],
])(
  'the next part lists a copy as left behind only if it was edited: %#',
  (edits, left) => {
    const { folder: from } = oldFolder('part4', edits)
    const folder = newFolderPath('part5')
    const options = { root: ROOT, part: 'part5', folder, stage: 1, force: false, from }
    expect(makeExercise(options).leftFiles).toEqual(left)
    expect(existsSync(join(folder, 'src/operation'))).toBe(false)
  },
)
