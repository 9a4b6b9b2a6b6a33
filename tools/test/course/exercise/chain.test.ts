// @module-tag slow
/** One learner's way from part 1 to part 7, with a type check of each step. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { transformSync } from 'esbuild'
import { execaSync } from 'execa'
import { expect, test } from 'vitest'
import { readText } from '../../../src/base/cli/files/read-text.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import {
  leafDeclarations,
  parseDeclarations,
  printBlock,
} from '../../../src/base/source/declarations.ts'
import { groupBy } from '../../../src/base/testlog/collections.ts'
import { pendingUpdates } from '../../../src/course/exercise/carry/pending-updates.ts'
import { bodyTexts } from '../../../src/course/exercise/editing/bodies.ts'
import { withOwnImports } from '../../../src/course/exercise/editing/imports.ts'
import { readSourceFiles } from '../../../src/course/exercise/editing/sources.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import {
  helperOwners,
  parseSymbol,
  partsWithExercise,
  readPlan,
  updatesFor,
} from '../../../src/course/exercise/plan.ts'
import { patchBlock } from '../../../src/course/exercise/solution-patcher.ts'
import { tempFolder } from '../../support/temp-folder.ts'
import { newFolderPath, SLOW } from './copy.ts'

const PARTS = partsWithExercise(ROOT)

function* exercises() {
  let from: string | undefined
  for (const part of PARTS) {
    const folder = newFolderPath(part)
    const options = { root: ROOT, part, folder, stage: 1, force: false }
    yield { part, folder, ...makeExercise({ ...options, ...(from && { from }) }) }
    from = folder
  }
}

/** In one run, since most of the work is in the tools and libraries that they all import. */
function expectToTypeCheck(folders: readonly string[]): void {
  const [first = '', ...others] = folders.map((folder) => join(folder, 'tsconfig.json'))
  for (const other of others) expect(readText(other)).toBe(readText(first))
  const paths: string[] = JSON.parse(readText(first)).include
  const include = folders.flatMap((folder) => paths.map((path) => join(folder, path)))
  const project = tempFolder({
    'tsconfig.json': JSON.stringify({ extends: first, include }),
  })
  const typeRoots = join(ROOT, 'node_modules/@types')
  const run = execaSync({ cwd: ROOT, preferLocal: true, reject: false })
  const result = run`tsc -p ${project} --typeRoots ${typeRoots} --singleThreaded`
  expect(result).toMatchObject({ stdout: '', exitCode: 0 })
}

test('untouched exercises type-check', SLOW, () => {
  expectToTypeCheck([...exercises()].map(({ folder }) => folder))
})

test(
  'solved exercises type-check after their updates, and each update says why',
  SLOW,
  () => {
    let updateCount = 0
    const folders: string[] = []
    for (const { part, folder, toWrite } of exercises()) {
      const updates = pendingUpdates(folder)
      for (const { file, name } of updates) {
        const body = bodyTexts(readText(join(folder, file)), file).get(name)
        const why = updatesFor(readPlan(ROOT, part), name)[0]?.why
        expect(why, `${part} has no reason for ${name}`).toBeDefined()
        expect(body?.replaceAll(/\n *\/\//g, ''), `${part} ${name}`).toContain(why)
      }
      const pending = updates.map(({ file, name }) => `${file}#${name}`)
      const { plumbing = [], logWording = [] } = readPlan(ROOT, part)
      const helpers = [...helperOwners(ROOT, part).keys()]
      expect([...pending, ...helpers]).toEqual(expect.arrayContaining(plumbing))
      expect(pending.filter((symbol) => logWording.includes(symbol))).toEqual([])
      expect(toWrite).toEqual(readPlan(ROOT, part).stages.flatMap(({ write }) => write))
      // Unlike our parser, the compiler rejects a name that is declared twice.
      for (const { file } of readSourceFiles(folder))
        transformSync(readText(join(folder, file)), { loader: 'ts' })
      updateCount += updates.length
      const methods = [...updates, ...toWrite.map(({ symbol }) => parseSymbol(symbol))]
      for (const [file, some] of groupBy(methods, ({ file }) => file))
        solve(
          part,
          folder,
          file,
          some.map(({ name }) => name),
        )
      folders.push(folder)
    }
    expectToTypeCheck(folders)
    expect(updateCount).toBeGreaterThan(50)
  },
)

/** Puts in our methods, each with a statement that makes it the learner's own. */
function solve(part: string, folder: string, file: string, names: string[]): void {
  const solution = readText(join(ROOT, part, file))
  const ours = leafDeclarations(parseDeclarations(solution, file))
  const block = patchBlock(
    parseDeclarations(readText(join(folder, file)), file),
    new Map(ours.map((leaf) => [leaf.name, leaf])),
    ({ name }) => names.includes(name),
    ({ text, bodyStart }) =>
      `\n  ${text.slice(0, bodyStart ?? 0)}{\n    void 0;${text.slice((bodyStart ?? 0) + 1)}`,
  )
  writeFileSync(join(folder, file), withOwnImports(printBlock(block), solution, file))
}
