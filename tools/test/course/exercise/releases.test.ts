// @module-tag slow
/** Every release's exercises and puzzles, upgraded to today's. */
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listParts } from '../../../src/base/parts/find.ts'
import { applyBug, readGallery } from '../../../src/base/parts/gallery-bugs.ts'
import { linkPackages } from '../../../src/base/parts/packages.ts'
import { readReleasedPart } from '../../../src/base/parts/released-part.ts'
import { RELEASES } from '../../../src/base/parts/releases.ts'
import { bodyTexts, replaceBodies } from '../../../src/course/exercise/editing/bodies.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import {
  readArchive,
  releasedOriginals,
} from '../../../src/course/exercise/upgrade/archive.ts'
import { findMoved } from '../../../src/course/exercise/upgrade/origins.ts'
import {
  exerciseTarget,
  isOutdated,
  upgradeFiles,
  writeFiles,
} from '../../../src/course/exercise/upgrade/upgrade.ts'
import { puzzleFiles } from '../../../src/course/puzzle/folder.ts'
import { readPuzzles } from '../../../src/course/puzzle/puzzles.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'
import { gradeFolder } from '../grade/grade-folder.ts'
import { newFolderPath, SLOW } from './copy.ts'
import { codeOf, NO_NEWS, oldExercise, solved } from './old-folders.ts'
import { rewordMessages } from './reword.ts'

const PARTS = listParts(ROOT).slice(0, 7)

test('the archive has every release; if not, see "Make a release" in CONTRIBUTING.md', () => {
  expect(Object.keys(readArchive().releases)).toEqual(RELEASES.toReversed())
})

describe.each(RELEASES.map((commit, i) => [commit.slice(0, 7), i] as const))(
  '%s',
  (commit, i) => {
    for (const part of PARTS)
      test(
        `our code in ${part} becomes today’s, with stubs or solved`,
        exhaustiveUnless(part === PARTS[(i / 2) % 7]),
        () => {
          const target = exerciseTarget(ROOT, part, join(ROOT, 'exercises', part))
          const old = oldExercise(commit, part)
          for (const [own, expected] of [
            [old.given, target.today.given],
            [solved(old), solved(target.today)],
          ] as const) {
            const { files, report } = upgradeFiles(own, target)
            expect(report).toEqual(NO_NEWS)
            expect(codeOf(files)).toEqual(codeOf(expected))
          }
        },
      )
  },
)

// Older ones lack requirements that we have added since.
describe.each(RELEASES.slice(0, 7).map((commit) => commit.slice(0, 7)))(
  '%s',
  (commit) => {
    for (const part of PARTS) {
      const isSample = commit === 'a4f0f69' && part === 'part7'
      test(`a learner’s methods in ${part} stay, and keep a full score`, {
        ...SLOW,
        ...exhaustiveUnless(isSample),
      }, async () => {
        const folder = newFolderPath(part)
        const target = exerciseTarget(ROOT, part, folder)
        const own = solved(oldExercise(commit, part))
        for (const [file, text] of own) {
          if (!/^src.*\.ts$/.test(file)) continue
          const bodies = [...bodyTexts(text, file)]
            .filter(([name]) => target.assigned.has(name))
            .map(([name, body]) => [name, body.replace('{', "{\nvoid 'mine'")] as const)
          own.set(file, replaceBodies(text, file, new Map(bodies)))
        }
        const { files } = upgradeFiles(own, target)
        const marksIn = (some: typeof own) =>
          [...some.values()].join().split("void 'mine'").length
        expect(marksIn(own)).toBeGreaterThan(13)
        expect(marksIn(files)).toBe(marksIn(own))
        writeFiles(folder, files)
        // A graded test must compare a message with `wording` from tools/harness.
        rewordMessages(join(folder, 'src'))
        linkPackages(ROOT, folder)
        expect(await gradeFolder(folder)).toMatchObject({
          failure: null,
          percent: 100,
        })
      })
    }
  },
)

test.each(['part2', 'part5'])(
  'our oldest code is not carried into %s as the learner’s',
  (part) => {
    const from = newFolderPath(PARTS[PARTS.indexOf(part) - 1] ?? '')
    writeFiles(from, solved(oldExercise('5603cf0', from.slice(-5))))
    const options = {
      root: ROOT,
      part,
      folder: newFolderPath(part),
      stage: 1,
      force: false,
      from,
    }
    expect(makeExercise(options)).toMatchObject({
      own: [],
      changed: [],
      dropped: [],
      renamed: [],
    })
  },
)

describe.each(PARTS)('no bug of %s is repaired', (part) => {
  const bugs = readGallery().bugs.filter((bug) => bug.part === part)

  test(
    'in the last release’s exercise, or in today’s submission',
    exhaustiveUnless(part === 'part5'),
    () => {
      const folder = newFolderPath(part)
      const target = exerciseTarget(ROOT, part, folder)
      const old = solved(releasedOriginals(part)[0] ?? target.today)
      let tried = 0
      for (const bug of bugs) {
        const file = bug.path.slice(part.length + 1)
        writeFiles(folder, solved(target.today).set(file, applyBug(bug)))
        expect(isOutdated(folder, target), bug.name).toBe(false)
        const oldFile = findMoved(file, old.keys()) ?? file
        let own: typeof old
        try {
          own = new Map(old).set(oldFile, applyBug(bug, old.get(oldFile)))
        } catch {
          continue // The bug is newer than the release.
        }
        tried += 1
        const text = upgradeFiles(own, target).files.get(file) ?? ''
        expect(text, bug.name).not.toBe(target.today.solved.get(file))
        const [before, after, ours] = [
          old.get(oldFile),
          text,
          target.today.solved.get(file),
        ].map((code) => bodyTexts(code ?? '', file))
        for (const [name, body] of bodyTexts(own.get(oldFile) ?? '', file))
          if (body !== before?.get(name))
            expect(after?.get(name), bug.name).not.toBe(ours?.get(name))
      }
      expect(tried).toBeGreaterThan(bugs.length / 2)
    },
  )

  test('in its oldest puzzle', exhaustiveUnless(part === 'part2'), () => {
    const released = readReleasedPart(ROOT, part).files
    for (const puzzle of readPuzzles().filter(({ bug }) => bug.part === part)) {
      const given = puzzleFiles(puzzle, released, join(ROOT, 'puzzles/1', part))
      const today = { given, solved: given }
      const originals = [today, ...releasedOriginals(part, puzzle.number)]
      const target = { today, originals, assigned: new Map(), unavailable: [] }
      const own = new Map(
        [...(originals.at(-1)?.given ?? [])].filter(([file]) => !/readme/i.test(file)),
      )
      expect(codeOf(upgradeFiles(own, target).files), puzzle.bug.name).toEqual(
        codeOf(given),
      )
    }
  })
})
