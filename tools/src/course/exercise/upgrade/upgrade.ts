/** Brings a learner's files up to today's release. No other code knows about old folders. */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { UsageError } from '../../../base/cli/exit.ts'
import { readText } from '../../../base/cli/files/read-text.ts'
import { type Files, listPartFiles } from '../../../base/parts/files.ts'
import { isScript } from '../../../base/parts/imports.ts'
import { readReleasedPart } from '../../../base/parts/released-part.ts'
import { GIVEN_CODE, readGivenCode } from '../given-code.ts'
import { helperOwners, methodsUpTo, parseSymbol } from '../plan.ts'
import { stubbedSources } from '../stubs.ts'
import { supportFiles } from '../support-files.ts'
import { type Original, releasedOriginals } from './archive.ts'
import { mergeFolder, type UpgradedFolder } from './merge-folder.ts'
import { findOrigins } from './origins.ts'
import { OWN_SERVER, settleServer } from './own-server.ts'

/** What a folder is upgraded to. */
export interface Target {
  readonly today: Original
  /** What it may have begun as, latest first. */
  readonly originals: readonly Original[]
  /** As in `SourceRules`. */
  readonly assigned: ReadonlyMap<string, string>
  /** Our files that the reader has edited, so that `today` isn't as we released it. */
  readonly unavailable: readonly string[]
}

/** @param stage the first one to stub out, unless the learner has written it. */
export function exerciseTarget(
  root: string,
  part: string,
  folder: string,
  stage = 1,
): Target {
  const { files: solved, unavailable } = readReleasedPart(root, part)
  const edited = unavailable.map((file) => `${part}/${file}`)
  const given = (first: number): Files => {
    try {
      return new Map([
        ...supportFiles(root, part, folder, solved),
        ...stubbedSources(root, part, solved, first),
        [GIVEN_CODE, ''],
      ])
    } catch (error) {
      // The reader may have renamed a method that needs a stub.
      assertReleased(edited)
      throw error
    }
  }
  const methods = methodsUpTo(root, part).map(({ symbol }) => [symbol, symbol])
  const assigned = [...methods, ...helperOwners(root, part)].map(
    (symbols) => symbols.map((symbol) => parseSymbol(symbol).name) as [string, string],
  )
  const today = { given: given(stage), solved }
  return {
    today,
    originals: [
      stage === 1 ? today : { given: given(1), solved },
      ...releasedOriginals(part),
    ],
    assigned: new Map(assigned),
    unavailable: edited,
  }
}

/** Our files, and the learner's code, which may import them. An upgrade reads no others. */
export function filesToUpgrade(folder: string, { originals }: Target): string[] {
  const isOurs = (file: string) => originals.some(({ given }) => given.has(file))
  return listPartFiles(folder).filter((file) => isScript(file) || isOurs(file))
}

export function readFolder(folder: string, target: Target): Files {
  return new Map(
    filesToUpgrade(folder, target).map((file) => [file, readText(join(folder, file))]),
  )
}

/** A whole folder, with the files that `own` lacks. @throws UsageError */
export function upgradeFiles(own: Files, target: Target): UpgradedFolder {
  assertReleased(target.unavailable)
  const input = settleServer(own, target.today, target.originals)
  const { files, report } = mergeFolder({ ...target, ...input })
  if (input.today !== target.today) report.outdated.push(OWN_SERVER)
  return { files: new Map([...input.today.given, ...files]), report }
}

/** Whether any of `src` is from an earlier release. A submission has no format to say so. */
export function isOutdated(folder: string, target: Target): boolean {
  const origins = findOrigins(readSources(folder, target), target.originals)
  return [...origins.values()].some(({ original }) => original !== target.originals[0])
}

/** Upgrades a temporary copy's `src`, if it must. @throws UsageError before any change. */
export function upgradeCopiedSources(copy: string, target: Target): boolean {
  if (!isOutdated(copy, target)) return false
  assertReleased(target.unavailable.filter((path) => path.includes('/src/')))
  const sources = readSources(copy, target)
  const own = new Map(sources).set(GIVEN_CODE, [...readGivenCode(copy)].join(' '))
  const input = settleServer(own, target.today, target.originals)
  const { files } = mergeFolder({ ...target, ...input })
  for (const file of sources.keys()) rmSync(join(copy, file))
  writeFiles(copy, files)
  return true
}

function readSources(folder: string, target: Target): Files {
  return new Map(
    [...readFolder(folder, target)].filter(([file]) => file.startsWith('src/')),
  )
}

/** For a folder that can be made again. swap.ts has the careful way. */
export function writeFiles(folder: string, files: Files): void {
  for (const [file, text] of files) {
    mkdirSync(dirname(join(folder, file)), { recursive: true })
    writeFileSync(join(folder, file), text)
  }
}

function assertReleased(unavailable: readonly string[]): void {
  if (unavailable.length === 0) return
  throw new UsageError(
    `an upgrade needs our code as we released it, but you have edited ${unavailable.join(', ')}, ` +
      "and git doesn't have the original. Undo the edit, or restore it from a fresh download.",
  )
}
