/** The tools work wherever the checkout is, and after it has moved. */
import * as fs from 'node:fs'
import { dirname, join } from 'node:path'
import { beforeEach, describe, expect, test } from 'vitest'
import { assertPathSupported } from '../../../src/base/cli/checkout-path.ts'
import { writableFolder } from '../../../src/base/cli/files/writable.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { isPartSource, resolvePart } from '../../../src/base/parts/find.ts'
import { linkPackages } from '../../../src/base/parts/packages.ts'
import { tempFolder } from '../../support/temp-folder.ts'

let tempDir: string
let root: string
beforeEach(() => {
  tempDir = tempFolder()
  root = join(tempDir, 'clone')
  fs.mkdirSync(join(root, 'part1/node_modules'), { recursive: true })
})

describe.each(['exercises/part1', 'puzzles/3/part1'])('node_modules in %s', (name) => {
  test.each<[string, (link: string) => void]>([
    ['missing', () => {}],
    ['a dangling link', (link) => fs.symlinkSync(join(tempDir, 'gone'), link)],
    ['a link to another checkout', (link) => fs.symlinkSync(tempDir, link)],
    ['a link checked out as a file', (link) => fs.writeFileSync(link, '/old/clone')],
  ])('is repaired when %s, and then survives a move', (_, create) => {
    fs.mkdirSync(join(root, name), { recursive: true })
    create(join(root, name, 'node_modules'))
    linkPackages(root, join(root, name))
    const moved = join(tempDir, 'moved')
    fs.renameSync(root, moved)
    const target = fs.realpathSync(join(moved, name, 'node_modules'))
    expect(target).toBe(join(moved, 'part1/node_modules'))
  })

  test('is kept if the student installed packages there', () => {
    const studentPackage = join(root, name, 'node_modules/own')
    fs.mkdirSync(studentPackage, { recursive: true })
    linkPackages(root, join(root, name))
    expect(fs.existsSync(studentPackage)).toBe(true)
  })
})

describe('writableFolder', () => {
  // Unlike permissions, a file in the way also stops root.
  beforeEach(() => fs.writeFileSync(join(root, 'blocked'), ''))
  const fallback = () => writableFolder('blocked/cache', root, tempDir)

  test('prefers the checkout', () => {
    expect(writableFolder('new/cache', root, tempDir)).toBe(join(root, 'new/cache'))
  })

  test('falls back to a private folder, and rejects a shared one', () => {
    const home = join(fallback(), '../../..')
    expect(dirname(home)).toBe(tempDir)
    expect(fs.statSync(home).mode & 0o777).toBe(0o700)
    fs.chmodSync(home, 0o777)
    expect(fallback).toThrow('is not private to you')
  })
})

test('a part can be named through a symlink to the checkout', () => {
  fs.symlinkSync(ROOT, join(tempDir, 'link'))
  expect(resolvePart(join(tempDir, 'link/part1'), ['part1'])).toBe('part1')
  expect(resolvePart(join(root, 'part1'), ['part1'])).toBeNull()
})

test('a folder named part1 above the checkout is not a part', () => {
  expect(isPartSource('/part1/raft/part2/src/raft.ts', '/part1/raft')).toBe(true)
  expect(isPartSource('/part1/raft/tools/src/a.ts', '/part1/raft')).toBe(false)
})

test.each([
  ['Vite', 'C#'],
  ['Vite', '100%'],
  ['Vite', 'why?'],
  ['StrykerJS', '[old]'],
] as const)('the path check for %s names the folder %s', (tool, name) => {
  expect(() => assertPathSupported(tool, `/src/${name}/raft`)).toThrow(`"${name}"`)
  expect(() => assertPathSupported(tool, '/src/é/raft-main (1)')).not.toThrow()
})
