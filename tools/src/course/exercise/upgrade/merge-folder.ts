/**
 * Upgrades an exercise or a puzzle in memory. It is a three-way merge of the learner's
 * files, the release that they began as, and today's version.
 */
import { UsageError } from '../../../base/cli/exit.ts'
import type { Files } from '../../../base/parts/files.ts'
import {
  isScript,
  replaceImports,
  resolveImport,
  specifierFor,
} from '../../../base/parts/imports.ts'
import { wordsIn } from '../../../base/parts/renamed-identifiers.ts'
import { findSyntaxError } from '../../../base/source/definitions.ts'
import { renameInvariants } from '../../../base/testlog/invariants.ts'
import { leavesOf } from '../editing/parse.ts'
import { GIVEN_CODE, parseRecord, withFingerprintsOf } from '../given-code.ts'
import type { Original } from './archive.ts'
import { importRepairer } from './imports.ts'
import { editedLines, normalize } from './merge-lines.ts'
import { mergePackageJson, mergeText } from './merge-other.ts'
import { mapVersions, mergeSource, type Versions } from './merge-source.ts'
import { followMovedDeclarations } from './moved-declarations.ts'
import { findMoved, type Origins } from './origins.ts'
import { identifierRenames, sourcesIn, translate, wordRenames } from './translate.ts'

export interface UpgradeInput {
  readonly own: Files
  readonly origins: Origins
  readonly today: Original
  /** As in `SourceRules`. */
  readonly assigned: ReadonlyMap<string, string>
}

export interface UpgradeReport {
  /** Our files that had edits of the learner's, and that we have changed too. */
  readonly merged: string[]
  /** Declarations that lack our change, to keep the learner's work as it is. */
  readonly outdated: string[]
  /** The learner's edits that the new files don't have. */
  readonly lost: string[]
  readonly renamed: (readonly [from: string, to: string])[]
}

export interface UpgradedFolder {
  /** What becomes of the learner's files. Files that they lack aren't added. */
  readonly files: Map<string, string>
  readonly report: UpgradeReport
}

/** @throws UsageError if a file that we must change has a syntax error. */
export function mergeFolder(input: UpgradeInput): UpgradedFolder {
  const { own, today, assigned } = input
  const report: UpgradeReport = { merged: [], outdated: [], lost: [], renamed: [] }
  const paths = newPaths(input, report)
  const versions = versionsByPath(input, paths, report)
  followMovedDeclarations(versions, today)
  const oldPaths = new Map([...paths].map(([from, to]) => [to, from]))
  const record = own.get(GIVEN_CODE) ?? ''
  const files = new Map<string, string>()
  for (const [file, texts] of versions) {
    const oldPath = oldPaths.get(file) ?? file
    const recorded = recordedDeclarations(input, oldPath)
    const text = mergeFile(texts, { file, oldPath, assigned, recorded }, report)
    if (text !== null) files.set(file, text)
  }
  const repair = importRepairer(new Map([...today.given, ...files]))
  for (const [file, text] of files)
    if (isScript(file) && text !== today.given.get(file))
      files.set(file, repair(file, text))
  if (today.given.has(GIVEN_CODE))
    files.set(GIVEN_CODE, withFingerprintsOf(today.solved, record))
  return { files, report }
}

/** Our files go where we now keep them, and push aside a learner's file of that name. */
function newPaths(
  { own, origins, today }: UpgradeInput,
  report: UpgradeReport,
): Map<string, string> {
  const paths = new Map<string, string>()
  for (const file of own.keys()) {
    const origin = origins.get(file)
    if (!origin) {
      const isTaken = today.given.has(file) && isScript(file)
      paths.set(file, isTaken ? file.replace(/(\.test)?\.\w+$/, '-own$&') : file)
      if (isTaken) report.renamed.push([file, paths.get(file) as string])
      continue
    }
    const added = [...today.given.keys()].filter(
      (path) => !origin.original.given.has(path) && !origins.has(path),
    )
    const isInPlace = today.given.has(origin.file)
    paths.set(file, isInPlace ? origin.file : (findMoved(origin.file, added) ?? file))
  }
  return paths
}

/** Each file's versions, all with today's names and paths. A missing version is empty. */
function versionsByPath(
  { own, origins, today }: UpgradeInput,
  paths: ReadonlyMap<string, string>,
  report: UpgradeReport,
): Map<string, Versions<string>> {
  const originals = new Set([...origins.values()].map(({ original }) => original))
  const identifiers = identifierRenames(own, [...originals], today.solved)
  report.renamed.push(...identifiers.own)
  const oldPaths = new Map([
    ...paths,
    ...[...origins].map(
      ([path, { file }]) => [file, paths.get(path) as string] as const,
    ),
  ])
  const todaysCode = sourcesIn(today.solved)
  const added = new Map([...own].filter(([file]) => !origins.has(file)))
  const addedWords = wordsIn(sourcesIn(added))
  const result = new Map<string, Versions<string>>()
  for (const [from, to] of paths) {
    const { original, file = from } = origins.get(from) ?? {}
    const [text = '', oldGiven = ''] = [own.get(from), original?.given.get(file)]
    const oldSolved = original?.solved.get(file) ?? oldGiven
    const newGiven = today.given.get(to) ?? ''
    const words = wordRenames(text, oldSolved)
    const renames = new Map([...identifiers.ours, ...identifiers.own, ...words])
    // Our code still says `op: 'keep'`, and an ordinary word changes in this file only.
    const isFixed = (string: string) =>
      [todaysCode, newGiven].some((code) => code.includes(`'${string}'`)) ||
      (words.has(string) && addedWords.has(string))
    // An untouched file is replaced whole.
    const update = (code: string, from: string): string => {
      if (!isScript(to) || text === oldGiven) return code
      const translated = translate(renameInvariants(code), to, renames, isFixed)
      return withNewPaths(translated, { from, to }, oldPaths, today)
    }
    const texts = {
      own: update(text, from),
      oldGiven: update(oldGiven, file),
      oldSolved: update(oldSolved, file),
      newGiven,
      newSolved: to.startsWith('src/') ? (today.solved.get(to) ?? '') : newGiven,
    }
    result.set(to, texts)
  }
  return result
}

function withNewPaths(
  code: string,
  { from, to }: Readonly<Record<'from' | 'to', string>>,
  paths: ReadonlyMap<string, string>,
  today: Original,
): string {
  const [oldFiles, newFiles] = [
    [...paths.keys()],
    [...today.given.keys(), ...paths.values()],
  ]
  return replaceImports(code, (specifier) => {
    const old = resolveImport(oldFiles, from, specifier)
    const target = old && paths.get(old)
    const isIntact = !target || target === resolveImport(newFiles, to, specifier)
    return isIntact ? specifier : specifierFor(to, target)
  })
}

/**
 * A folder from between two releases differs from both. Its record shows which of those
 * differences are ours: declarations that we gave in another form, or had not added yet.
 */
function recordedDeclarations(
  { own, origins, assigned }: UpgradeInput,
  file: string,
): Set<string> {
  const [text = '', origin] = [own.get(file), origins.get(file)]
  const base = origin?.original.solved.get(origin.file) ?? text
  const record = parseRecord(own.get(GIVEN_CODE) ?? '')
  if (!/^src\/.*\.ts$/.test(file) || record.size === 0 || base === text) return new Set()
  const [theirs = [], ours = []] = [text, base].map((code) => leavesOf(code, file))
  const notYetAdded = ours.filter(
    ({ name, fingerprint }) =>
      !record.has(fingerprint) && theirs.every((each) => each.name !== name),
  )
  const inAnotherForm = theirs
    .filter(
      ({ fingerprint }) =>
        record.has(fingerprint) &&
        ours.every((each) => each.fingerprint !== fingerprint),
    )
    // The record also has earlier parts' methods, and one of those can be a bug here.
    .filter(({ name }) => !assigned.has(name))
    // A field like `readonly id: number` proves nothing, since many types have it.
    .filter(({ name, bodyStart }) => bodyStart !== null || !name.includes('.'))
  return new Set([...notYetAdded, ...inAnotherForm].map(({ name }) => name))
}

interface FileContext {
  readonly file: string
  /** Where the backup has it. */
  readonly oldPath: string
  readonly assigned: ReadonlyMap<string, string>
  readonly recorded: ReadonlySet<string>
}

/** @returns null if the file is gone. */
function mergeFile(
  texts: Versions<string>,
  context: FileContext,
  report: UpgradeReport,
): string | null {
  const { file, oldPath, recorded } = context
  const { own, oldGiven, oldSolved, newGiven, newSolved } = mapVersions(texts, normalize)
  if (file === 'package.json') return mergePackageJson(texts)
  if (texts.oldGiven === '') return texts.own
  const isUnchanged = oldGiven === newGiven && oldSolved === newSolved
  const isSource = file.endsWith('.ts')
  const syntaxError = () => isSource && findSyntaxError(texts.own, file)
  if (isUnchanged && (recorded.size === 0 || syntaxError())) return texts.own
  if (own === oldGiven) return texts.newGiven || null
  if (own === oldSolved) return texts.newSolved || null
  const error = syntaxError()
  if (error)
    throw new UsageError(`${oldPath} has a syntax error at ${error}; fix that first`)
  if (!isUnchanged) report.merged.push(file)
  if (!isSource) {
    const { text, conflicts } =
      texts.newGiven === '' ? { text: texts.own, conflicts: [] } : mergeText(file, texts)
    report.lost.push(...conflicts.map((line) => `${oldPath}:${line}`))
    return text
  }
  // Every test needs our helpers, so those must be current.
  const prefers = /^src\/|\.test\.ts$/.test(file) ? 'own' : 'ours'
  const merged = mergeSource(texts, { ...context, prefers })
  if (findSyntaxError(merged.text, file)) {
    if (prefers === 'own')
      throw new UsageError(
        `our changes to ${oldPath} don't fit your edits; move those to a file of your own`,
      )
    report.lost.push(
      ...editedLines(texts.own, texts.oldGiven).map((line) => `${oldPath}:${line}`),
    )
    return texts.newGiven || null
  }
  report.outdated.push(...merged.outdated)
  report.lost.push(...merged.lost.map((name) => `${name} in ${oldPath}`))
  report.renamed.push(...merged.renamed)
  return merged.text.trim() === '' ? null : merged.text
}
