import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { linkPackages } from '../../../src/base/parts/packages.ts'
import { type GivenMethod, giveMethods } from '../../../src/course/exercise/give.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import { tempExercisesFolder } from '../../support/temp-folder.ts'

/** Grading runs a part's tests, which can be slow on a busy machine. */
export const SLOW = { timeout: 600_000 }

const tempRoot = mkdtempSync(join(tmpdir(), 'raft-exercise-'))
afterAll(() => rmSync(tempRoot, { recursive: true, force: true }))

let folderCount = 0

/** A fresh path for an exercise. The folder doesn't exist yet. */
export function newFolderPath(part: string): string {
  folderCount += 1
  return join(tempRoot, `${folderCount}`, part)
}

/** A copy of a part, standing in for a completed exercise. */
export function copySolution(part: string): string {
  const folder = newFolderPath(part)
  for (const name of ['src', 'package.json', 'raft.proto']) {
    cpSync(join(ROOT, part, name), join(folder, name), { recursive: true })
  }
  linkPackages(ROOT, folder)
  return folder
}

/** A copy of a part, with edits to its `raft.ts`. */
export function solutionWith(
  part: string,
  ...edits: [from: string, to: string][]
): string {
  const folder = copySolution(part)
  for (const [from, to] of edits) replaceInFile(folder, 'src/raft.ts', from, to)
  return folder
}

export function replaceInFile(
  folder: string,
  file: string,
  from: string,
  to: string,
): void {
  const path = join(folder, file)
  const text = readFileSync(path, 'utf8')
  if (!text.includes(from)) throw new Error(`${path} does not contain ${from}`)
  writeFileSync(path, text.replace(from, to))
}

/** An exercise in the checkout. @param stage the first stub's. */
export function createExercise(part: string, stage?: number): string {
  const folder = join(tempExercisesFolder(), part)
  makeExercise({ root: ROOT, part, folder, stage: stage ?? 1, force: false })
  if (!stage) cpSync(join(ROOT, part, 'src'), join(folder, 'src'), { recursive: true })
  return folder
}

export function giveMethod(part: string, folder: string, method: string): GivenMethod {
  return giveMethods({ root: ROOT, part, folder }, [method])[0] as GivenMethod
}
