// @module-tag slow
/** An upgrade on disk: interrupted, repeated, and beside a reader's experiments. */
import fs, {
  appendFileSync,
  cpSync,
  existsSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { dirname, join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readText } from '../../../src/base/cli/files/read-text.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listPartFiles } from '../../../src/base/parts/files.ts'
import { FOLDER_FORMAT, formatOf } from '../../../src/base/parts/packages.ts'
import { prepareCopy } from '../../../src/base/parts/prepare.ts'
import { currentFileList, FILE_LIST } from '../../../src/base/parts/released-part.ts'
import { upgradeInPlace } from '../../../src/course/exercise/upgrade/in-place.ts'
import {
  exerciseTarget,
  writeFiles,
} from '../../../src/course/exercise/upgrade/upgrade.ts'
import { gitIn } from '../../support/git.ts'
import { createExercise, newFolderPath } from './copy.ts'
import { oldExercise } from './old-folders.ts'

const RAFT = 'src/raft.ts'

function writeOldFolder(folder = newFolderPath('part1')): string {
  writeFiles(folder, oldExercise('c7b816b', 'part1').given)
  appendFileSync(join(folder, RAFT), 'export const mine = 1\n')
  writeFileSync(join(folder, 'notes.txt'), 'mine')
  return folder
}

function contentsOf(folder: string): Record<string, string> {
  return Object.fromEntries(
    listPartFiles(folder).map((file) => [file, readText(join(folder, file))]),
  )
}

const upgrade = (folder: string, root = ROOT) =>
  upgradeInPlace(root, folder, exerciseTarget(root, 'part1', folder))

/** From the nth write on, fails as a full disk does, or as if the process had died. */
function failFrom(n: number, error: Error, run: () => unknown): boolean {
  let count = 0
  const names = [
    'writeFileSync',
    'renameSync',
    ...('syscall' in error ? [] : ['rmSync']),
  ] as const
  const spies = names.map((name) => {
    const original = fs[name as 'rmSync']
    return vi.spyOn(fs, name as 'rmSync').mockImplementation((...args) => {
      count += 1
      if (count >= n) throw error
      return original(...args)
    })
  })
  syncBuiltinESMExports()
  try {
    run()
  } catch (thrown) {
    expect((thrown as Error).message).toContain(error.message)
  } finally {
    for (const spy of spies) spy.mockRestore()
    syncBuiltinESMExports()
  }
  return count >= n
}

test.each([
  ['a crash', new Error('killed')],
  [
    'a full disk',
    Object.assign(new Error('ENOSPC'), { code: 'ENOSPC', syscall: 'write' }),
  ],
])('after %s at any step, the next run gives the same result', (_, error) => {
  const reference = writeOldFolder()
  const before = contentsOf(reference)
  const target = exerciseTarget(ROOT, 'part1', reference)
  upgradeInPlace(ROOT, reference, target)
  let halfDone = 0
  for (let n = 1; ; n += 5) {
    const folder = writeOldFolder()
    if (!failFrom(n, error, () => upgradeInPlace(ROOT, folder, target))) break
    if (existsSync(join(folder, '.upgrade'))) halfDone += 1
    else if (formatOf(folder) === 0) expect(contentsOf(folder)).toEqual(before)
    upgradeInPlace(ROOT, folder, target)
    expect(contentsOf(folder)).toEqual(contentsOf(reference))
    expect(contentsOf(`${folder}-before-1`)).toEqual(before)
    expect(readdirSync(dirname(folder)).filter((name) => name.startsWith('.'))).toEqual(
      [],
    )
  }
  expect(halfDone).toBeGreaterThan(1)
})

test('an edit between a crash and the next run survives', () => {
  let folder = writeOldFolder()
  for (let n = 1; !existsSync(join(folder, '.upgrade')); n += 7) {
    folder = writeOldFolder()
    expect(failFrom(n, new Error('killed'), () => upgrade(folder))).toBe(true)
  }
  expect(readText(join(folder, RAFT))).toBe(readText(join(`${folder}-before-1`, RAFT)))
  appendFileSync(join(folder, RAFT), 'export const later = 1\n')
  upgrade(folder)
  expect(readText(join(folder, RAFT))).toMatch(/const mine = 1.*const later = 1/s)
  expect(formatOf(folder)).toBe(FOLDER_FORMAT)
})

test('three commands at once upgrade a folder once, and keep their stdout clean', async () => {
  const folder = createExercise('part1')
  rmSync(folder, { recursive: true })
  const before = contentsOf(writeOldFolder(folder))
  const run = () =>
    execa('node', ['scripts/run.cjs', 'scripts/link-packages.ts', folder], { cwd: ROOT })
  const results = await Promise.all([run(), run(), run()])
  expect(results.map(({ stdout }) => stdout)).toEqual(['', '', ''])
  expect(results.map(({ stderr }) => stderr).join()).toMatch(
    /Upgraded .*part1-before-\d/s,
  )
  const [name, backup, ...others] = readdirSync(dirname(folder))
  expect([name, others]).toEqual(['part1', []])
  expect(contentsOf(join(dirname(folder), `${backup}`))).toEqual(before)
  expect(readText(join(folder, RAFT))).toContain('export const mine = 1')
  expect((await run()).stderr).toBe('')
  writeFileSync(join(folder, 'package.json'), '{')
  const { exitCode, stderr } = await run().catch((error) => error)
  expect(exitCode).toBe(2)
  expect(stderr).toMatch(/^error: .*not valid JSON.*Nothing was changed\.$/s)
})

test('a folder from a later release is left alone', () => {
  const folder = newFolderPath('part1')
  writeFiles(
    folder,
    new Map([['package.json', `{"raftFolderFormat":${FOLDER_FORMAT + 1}}`]]),
  )
  expect(() => prepareCopy(dirname(folder), 'part1')).toThrow('is from a later release')
})

test('an experiment in the part stays out, or else nothing changes', () => {
  const root = dirname(newFolderPath('part1'))
  const filter = (path: string) => !path.endsWith('node_modules')
  cpSync(join(ROOT, 'part1'), join(root, 'part1'), { recursive: true, filter })
  writeFiles(root, new Map([[FILE_LIST, currentFileList(root)]]))
  const git = gitIn(root)
  for (const args of ['init -q', 'add .', 'commit -qm release']) git(args)
  onTestFinished(() => rmSync(root, { recursive: true }))
  appendFileSync(join(root, 'part1', RAFT), 'export const experiment = 1\n')
  writeFileSync(join(root, 'part1/test/reader.test.ts'), '')
  git('commit -qam experiment')

  const withGit = writeOldFolder()
  expect(upgrade(withGit, root)).toContain('Upgraded')
  expect(JSON.stringify(contentsOf(withGit))).not.toMatch(
    /const experiment|reader\.test/,
  )

  rmSync(join(root, '.git'), { recursive: true })
  const folder = writeOldFolder()
  const before = contentsOf(folder)
  expect(() => upgrade(folder, root)).toThrow(
    /edited part1\/src\/raft\.ts.*Nothing was changed/s,
  )
  expect(contentsOf(folder)).toEqual(before)
  expect(readdirSync(dirname(folder))).toEqual(['part1'])
  writeFileSync(join(root, 'part1', RAFT), '')
  expect(() => upgrade(folder, root)).toThrow('you have edited part1/src/raft.ts')
})

test('an upgrade keeps modes and links', () => {
  const folder = writeOldFolder()
  const [link, real] = [join(folder, RAFT), join(dirname(folder), 'real.ts')]
  fs.renameSync(link, real)
  fs.symlinkSync(real, link)
  const before = readText(real)
  fs.chmodSync(join(folder, 'package.json'), 0o600)
  upgrade(folder)
  expect(fs.lstatSync(link).isSymbolicLink()).toBe(true)
  expect(readText(real)).not.toBe(before)
  expect(readText(join(`${folder}-before-1`, RAFT))).toBe(before)
  expect(fs.statSync(join(folder, 'package.json')).mode & 0o777).toBe(0o600)
})
