import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import {
  applyBug,
  findGalleryBug,
  readGallery,
} from '../../../src/base/parts/gallery-bugs.ts'
import { makePipe } from '../../support/pipe.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { findFailingSeed } from '../explore/helpers.ts'

const { bugs: gallery, problems } = readGallery()

test('the gallery has bugs in every group', () => {
  const groups = new Set(gallery.map(({ group }) => group))
  expect(problems).toEqual([])
  expect(gallery.length).toBeGreaterThanOrEqual(25)
  expect([...groups]).toEqual([
    'elections',
    'log',
    'persistence',
    'liveness',
    'service',
    'snapshots',
    'membership',
  ])
})

test('every bug applies to its part and cites the paper', () => {
  for (const bug of gallery) {
    expect(() => applyBug(bug)).not.toThrow()
    expect(bug.path.startsWith(`${bug.part}/src/`), bug.name).toBe(true)
    expect(bug.breaks, bug.name).toMatch(/^(sections?|Figure|part) \d/)
  }
})

test('invalid gallery files are reported, and the valid ones still load', () => {
  const { diff } = findGalleryBug('figure-8')
  const head = 'title: a\ngroup: log\nbreaks: 5.4.2\nseen: often\n\nA description.\n\n'
  const directory = tempFolder({
    'good.diff': head + diff,
    'empty.diff': '',
    'far.diff': head + diff.replaceAll('part2/src/raft.ts', '../../etc/passwd'),
    'group.diff': (head + diff).replace('group: log', 'group: \u001b[31m'),
    'hunk.diff': head + diff.replace(/@@.*@@/, '@@ @@'),
    'title.diff': (head + diff).replace('title: a\n', ''),
  })
  mkdirSync(join(directory, 'folder.diff'))
  makePipe(join(directory, 'pipe.diff'))
  const { bugs, problems } = readGallery(directory)
  expect(bugs.map(({ name }) => name)).toEqual(['good'])
  const noDiff = 'must contain a diff of exactly one file, such as part1/src/raft.ts'
  expect(problems.toSorted()).toEqual([
    `tools/gallery/empty.diff ${noDiff}`,
    `tools/gallery/far.diff ${noDiff}`,
    expect.stringContaining('tools/gallery/group.diff has the unknown group "'),
    `tools/gallery/hunk.diff ${noDiff}`,
    'tools/gallery/title.diff needs a "title: …" line before its diff',
  ])
})

test('a diff still applies if only spaces differ', () => {
  const bug = findGalleryBug('written-not-synced')
  const diff = bug.diff.replace('; )', ';)')
  expect(diff).not.toBe(bug.diff)
  expect(applyBug({ ...bug, diff })).toBe(applyBug(bug))
})

test('a diff that no longer applies is rejected by name', { tags: 'slow' }, () => {
  const bug = findGalleryBug('figure-8')
  const diff = bug.diff.replace('this.majority() - 1', 'this.plurality() - 1')
  expect(() => applyBug({ ...bug, diff })).toThrow(
    /figure-8 no longer applies to part2\/src\/raft.ts.* restore it/,
  )
})

// The stored counterexamples in playground/test/gallery.test.ts cover other invariants.
test.each([
  ['clock-in-state-machine', 'Equal States'],
  ['deposed-is-not-done', 'Definite Failure'],
  ['waiting-forgotten', 'Every Request Is Answered'],
])('%s violates %s', { tags: 'slow' }, async (name, invariant) => {
  const { violation } = await findFailingSeed(name, 500)
  expect(violation.invariant).toBe(invariant)
})
