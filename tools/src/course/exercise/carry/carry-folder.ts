/** Carries a student's code from one exercise folder into the next. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from '../../../base/cli/files/read-text.ts'
import { findSource } from '../../../base/parts/files.ts'
import { basePartName } from '../../../base/parts/find.ts'
import { filesInSrc, resolveImport } from '../../../base/parts/imports.ts'
import { exportedNames, type IsGone, withGoneImportsErased } from '../editing/imports.ts'
import { readSourceFiles } from '../editing/sources.ts'
import { findGivenCode, readGivenCode, recordGivenCode } from '../given-code.ts'
import { parseSymbol, plansUpTo, readPlan, updatesFor } from '../plan.ts'
import { markTypeErrors } from '../type-errors.ts'
import { type CarriedFile, carryFile } from './carry.ts'
import { type ChangedField, markChangedFields } from './changed-fields.ts'
import type { PartPair } from './marks.ts'
import { OwnModules } from './own-modules.ts'

type CarriedNames = Omit<CarriedFile, 'text'>

export interface CarryReport extends CarriedNames {
  /** The number of type errors that got a mark of their own. */
  readonly typeErrors: number
  readonly changedFields?: readonly ChangedField[]
  /** The files that the student added, and that stay in the old folder. */
  readonly leftFiles?: readonly string[]
}

export const NOTHING_CARRIED: CarryReport = {
  own: [],
  changed: [],
  begun: [],
  dropped: [],
  renamed: [],
  typeErrors: 0,
}

/** @param folder a complete, new exercise of `part`, which comes after `earlierFolder`'s. */
export function carryFolder(
  root: string,
  part: string,
  earlierFolder: string,
  folder: string,
): CarryReport {
  const parts = { from: basePartName(earlierFolder), to: part }
  const given = readGivenCode(earlierFolder)
  const plan = readPlan(root, part)
  const earlierPartDir = join(root, parts.from)
  const modules = new OwnModules({ earlierFolder, earlierPartDir, folder }, given)
  // From an earlier part than the last, more than the wording may have changed.
  const isNextPart = plansUpTo(root, part)[1]?.part === parts.from
  const reworded = ((isNextPart && plan.logWording) || []).map(
    (each) => parseSymbol(each).name,
  )
  const files = readSourceFiles(earlierPartDir).flatMap(({ file, text: before }) => {
    const [studentPath, targetPath] = [
      findSource(earlierFolder, file),
      findSource(folder, file),
    ]
    if (studentPath === null || targetPath === null) return []
    const own = modules.read(studentPath, targetPath)
    const released = findGivenCode(given, {
      file,
      text: readText(join(earlierFolder, studentPath)),
      moved: own,
    })
    const { text, ...names } = carryFile({
      file,
      parts,
      released: new Set(released),
      isGone: isGoneFor(root, parts, file),
      reasonsFor: (name) => updatesFor(plan, name).map(({ why }) => why),
      reworded,
      own,
      before,
      after: readText(join(root, part, targetPath)),
      exercise: readText(join(folder, targetPath)),
    })
    writeFileSync(join(folder, targetPath), text)
    modules.copyImportsOf(targetPath, (code, path) =>
      withGoneImportsErased(code, path, isGoneFor(root, parts, path)),
    )
    return [{ ...names, released }]
  })
  // An old helper of ours comes along if the student's code calls it, and it's still ours.
  recordGivenCode(
    folder,
    files.flatMap(({ released }) => released),
  )
  const report = combine(files)
  const ownNames = [...report.own, ...report.changed]
  return {
    ...report,
    renamed: [...report.renamed, ...modules.renamed()],
    leftFiles: modules.leftBehind(),
    changedFields: markChangedFields(root, folder, parts, ownNames),
    typeErrors: ownNames.length > 0 ? markTypeErrors(root, folder, part) : 0,
  }
}

function combine(files: readonly CarriedNames[]): CarriedNames {
  return {
    own: files.flatMap(({ own }) => own),
    changed: files.flatMap(({ changed }) => changed),
    begun: files.flatMap(({ begun }) => begun),
    dropped: files.flatMap(({ dropped }) => dropped),
    renamed: files.flatMap(({ renamed }) => renamed),
  }
}

/** Only a name that we exported and no longer do is gone, never a student's own. */
export function isGoneFor(
  root: string,
  { from, to }: PartPair,
  importer: string,
): IsGone {
  const files = filesInSrc(join(root, from))
  return (specifier, name) => {
    const path = resolveImport(files, importer, specifier) ?? ''
    const [before, after] = [from, to].map((part) => exportsOf(join(root, part, path)))
    return before?.includes(name) === true && after?.includes(name) === false
  }
}

function exportsOf(path: string): readonly string[] | null {
  return path.endsWith('.ts') && existsSync(path)
    ? exportedNames(readText(path), path)
    : null
}
