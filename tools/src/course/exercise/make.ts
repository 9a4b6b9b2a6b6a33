import { existsSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { createTempDir } from '../../base/cli/cleanup.ts'
import { UsageError } from '../../base/cli/exit.ts'
import { createFolderAtomic } from '../../base/cli/files/atomic-write.ts'
import { copyRecursively } from '../../base/cli/files/operations.ts'
import { readText } from '../../base/cli/files/read-text.ts'
import { ADAPTER_FILE, basePartName, listParts } from '../../base/parts/find.ts'
import { filesInSrc } from '../../base/parts/imports.ts'
import { linkPackages } from '../../base/parts/packages.ts'
import { copyWork, moveToBackup } from './backup.ts'
import { type CarryReport, carryFolder, NOTHING_CARRIED } from './carry/carry-folder.ts'
import { isWritten, stubOutBodies } from './editing/bodies.ts'
import { findMethod, firstSyntaxError, readSourceFiles } from './editing/sources.ts'
import { fingerprintsOfFile, recordGivenCode } from './given-code.ts'
import { parseSymbol, type SymbolToWrite } from './plan.ts'
import { symbolsFrom, symbolsIn, withoutUnusedHelpers } from './stubs.ts'
import { addSupportFiles, displayPath } from './support-files.ts'
import type { UpgradeReport } from './upgrade/merge-folder.ts'
import { withServerFolded } from './upgrade/own-server.ts'
import {
  exerciseTarget,
  readFolder,
  upgradeCopiedSources,
  upgradeFiles,
  writeFiles,
} from './upgrade/upgrade.ts'

export interface ExerciseOptions {
  readonly root: string
  readonly part: string
  /** The folder to create, named after the part. */
  readonly folder: string
  /** The first stage to stub out, counting from 1. */
  readonly stage: number
  /** Replaces an existing folder, after backing it up. */
  readonly force: boolean
  /** An exercise to carry the student's code over from, which may be `folder` itself. */
  readonly from?: string
}

export interface CreatedExercise extends CarryReport {
  /** The symbols left to write, in the order of the stages. */
  readonly toWrite: readonly SymbolToWrite[]
  /** The backup of the previous folder; null if there was none. */
  readonly kept: string | null
  /** Set if the code came from an exercise of the same part. */
  readonly upgrade?: UpgradeReport
}

/** Creates an exercise folder for a part. @throws UsageError */
export function makeExercise(options: ExerciseOptions): CreatedExercise {
  const { root, part, folder, stage, force } = options
  const toWrite = symbolsFrom(root, part, stage)
  if (toWrite.length === 0) {
    throw new UsageError(`${part} has nothing left to write from stage ${stage} on`)
  }
  const earlierFolder = options.from === undefined ? null : earlierExercise(options)
  if (existsSync(folder) && !force) {
    throw new UsageError(
      `${displayPath(root, folder)} already exists; use --give METHOD to fill in one method, ` +
        'or --force to back it up and start over',
    )
  }
  const isSamePart = earlierFolder !== null && basePartName(earlierFolder) === part
  const result = isSamePart
    ? upgradeExercise(options, earlierFolder)
    : createExercise(options, earlierFolder)
  return { toWrite: toWrite.filter(({ symbol }) => isStub(folder, symbol)), ...result }
}

type Outcome = Omit<CreatedExercise, 'toWrite'>

function createExercise(options: ExerciseOptions, from: string | null): Outcome {
  const earlierCopy = from === null ? null : upgradedCopy(options.root, from)
  const fill = (draft: string) => writeExercise(options, draft, earlierCopy)
  const { result, moved } = createFolderAtomic(options.folder, fill, moveToBackup)
  return { kept: moved, ...result }
}

/** @param folder where to write it for now. */
function writeExercise(
  { root, part, stage, folder: finalFolder }: ExerciseOptions,
  folder: string,
  earlierCopy: string | null,
): CarryReport {
  copyRecursively(join(root, part, 'src'), join(folder, 'src'))
  recordGivenCode(
    folder,
    readSourceFiles(folder).flatMap(({ file, text }) => fingerprintsOfFile(text, file)),
  )
  const toWrite = symbolsFrom(root, part, stage)
  const rewrite = (edit: typeof stubOutBodies): void => {
    for (const file of new Set(toWrite.map(({ symbol }) => parseSymbol(symbol).file))) {
      const path = join(folder, file)
      writeFileSync(path, edit(readText(path), file, symbolsIn(file, toWrite)))
    }
  }
  rewrite(stubOutBodies)
  addSupportFiles(root, part, folder, displayPath(root, finalFolder))
  const carried =
    earlierCopy === null ? NOTHING_CARRIED : carryFolder(root, part, earlierCopy, folder)
  // Only now, since a method that was carried over may call them.
  rewrite(withoutUnusedHelpers)
  if (earlierCopy === null) return carried
  return {
    ...carried,
    leftFiles: withServerFolded(carried.leftFiles ?? [], earlierCopy),
  }
}

/** A temporary copy, in which our code is today's. */
function upgradedCopy(root: string, folder: string): string {
  const part = basePartName(folder)
  const copy = join(createTempDir('raft-carry-'), part)
  copyWork(folder, copy, filesInSrc(folder))
  copyRecursively(join(folder, 'src'), join(copy, 'src'), { dereference: true })
  upgradeCopiedSources(copy, exerciseTarget(root, part, copy))
  return copy
}

/** Within one part, all of the student's work comes along, as in any upgrade. */
function upgradeExercise(
  { root, part, folder, stage }: ExerciseOptions,
  from: string,
): Outcome {
  const target = exerciseTarget(root, part, folder, stage)
  const own = readFolder(from, target)
  const { files, report } = upgradeFiles(own, target)
  const fill = (draft: string) => {
    copyWork(from, draft, [...own.keys()])
    writeFiles(draft, files)
    linkPackages(root, draft, part)
  }
  const { moved } = createFolderAtomic(folder, fill, moveToBackup)
  return { kept: moved, ...NOTHING_CARRIED, upgrade: report }
}

function isStub(folder: string, symbol: string): boolean {
  const { body } = findMethod(folder, symbol)
  return body === undefined || !isWritten(body)
}

/**
 * @throws UsageError unless `from` is an exercise for this part or an earlier one, or if
 * it has a syntax error.
 */
function earlierExercise({ root, part, from = '' }: ExerciseOptions): string {
  const parts = listParts(root)
  const allowedParts = parts.slice(0, parts.indexOf(part) + 1)
  const isExercise =
    existsSync(join(from, ADAPTER_FILE)) && from !== join(root, basename(from))
  if (isExercise && allowedParts.includes(basePartName(from))) {
    const broken = firstSyntaxError(from)
    if (!broken) return from
    throw new UsageError(
      `cannot carry over ${displayPath(root, from)}/${broken.file}: ${broken.error}; fix it, or use --fresh`,
    )
  }
  throw new UsageError(
    `${displayPath(root, from)} is not an exercise for ${part} or an earlier part, such as exercises/part1`,
  )
}
