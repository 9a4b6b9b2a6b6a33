/** Finds the code to mark among whatever a student handed in. */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, join, relative, sep } from 'node:path'
import { UsageError } from '../../../base/cli/exit.ts'
import { importedFiles, isScript } from '../../../base/parts/imports.ts'
import type { Caveats } from './mark.ts'
import { listEntries, type Student, type Upload, unopenedArchives } from './students.ts'

/** What the students were given. */
export interface Assignment {
  readonly part: string
  /** The base names of the files in the exercise's `src` that its tests run. */
  readonly files: readonly string[]
  /** Those of them that have stubs. */
  readonly assignedFiles: readonly string[]
}

/** Its paths are relative to the class's directory. */
export interface Submission extends Caveats {
  /** The student's `src`. Null if their files are in the class's directory itself. */
  readonly folder: string | null
  /** The paths of its top-level files, by their names in the exercise. */
  readonly files: ReadonlyMap<string, string>
  /** The folder, or the files if their names had to be guessed. */
  readonly path: string
}

/** A folder with some of the assignment's files. */
interface Copy {
  readonly folder: string
  /** By its name in the exercise, each version of a file, with the likeliest first. */
  readonly versions: ReadonlyMap<string, readonly string[]>
  /** Whether it is a backup that `npm run exercise` made, or our own part. */
  readonly isOursOrBackup: boolean
}

/** Enough for `exercises/partN/src` in a few folders from an archive. */
const MAX_DEPTH = 7
/** A copy of this repository has a tenth of this. */
const MAX_FOLDERS = 3_000
/** A larger file isn't searched for imports. */
const MAX_SEARCHED_BYTES = 2 ** 20
const LEADS_OUT = 'is a link out of the submission, so it was ignored'
const UNREADABLE = "can't be opened; rename it if its name isn't UTF-8, or fix the link"
const PART_FOLDER = /^(part\d+)(-before-\d+)?$/
/** In a copy of this repository, these hold our code. */
const OUR_FOLDERS =
  /^(part\d+|server|tools|playground|docs|examples|scripts|puzzles|timelines)$/

/** @throws UsageError if there is no code, or no way to choose among several copies. */
export function findSubmission(
  dir: string,
  { name, uploads }: Student,
  assignment: Assignment,
): Submission {
  const { copies, archives, skipped } = uploads
    ? searchUploads(dir, uploads, assignment)
    : searchFolder(dir, name, assignment)
  const unpack = archives.map((archive) => `${archive} needs to be unpacked`)
  const ignored = skipped.slice(0, 1)
  const work = copies.filter(({ isOursOrBackup }) => !isOursOrBackup)
  const [copy, rival] = likeliest(work.length > 0 ? work : copies, assignment.part)
  const wanted = assignment.assignedFiles.map((file) => `src/${file}`).join(' or ')
  if (!copy)
    throw new UsageError(
      [...unpack, ...ignored].join('; ') || `found no ${wanted} for ${assignment.part}`,
    )
  const pathOf = (each: Copy) => describePath(each, assignment)
  const several = `found several copies: ${copies.map(pathOf).join(', ')}`
  if (rival) throw new UsageError(`${several}; keep only one`)
  const doubts = [...copy.versions.values()]
    .filter((paths) => paths.length > 1)
    .map((paths) => `found several versions: ${paths.join(', ')}`)
  const doubtsIfLow = [...unpack, ...ignored]
  // A teacher may link to work that is kept elsewhere, but an archive can make a link too.
  const target = uploads
    ? name
    : relative(realpathSync(dir), realpathSync(join(dir, name)))
  if (target !== name && !target.startsWith('.'))
    doubts.push(`${name} is a link to ${target || 'the whole class'}`)
  if (work.length > 1) doubts.push(several)
  else if (copies.length > 1) doubtsIfLow.push(several)
  if (copy.isOursOrBackup)
    doubts.push('this is a backup or our own part, not an exercise')
  const files = new Map([...copy.versions].map(([file, [path = '']]) => [file, path]))
  return {
    folder: uploads ? null : copy.folder,
    files,
    path: pathOf(copy),
    doubts,
    doubtsIfLow,
  }
}

interface Found {
  readonly copies: Copy[]
  readonly archives: string[]
  /** A sentence for each entry that wasn't searched. */
  readonly skipped: string[]
}

function searchUploads(
  dir: string,
  uploads: readonly Upload[],
  assignment: Assignment,
): Found {
  const versions = versionsOf(dir, '', uploads, assignment)
  const copy = { folder: '', versions, isOursOrBackup: false }
  return {
    copies: keyFiles(copy, assignment).length > 0 ? [copy] : [],
    skipped: [],
    archives: unopenedArchives({ folders: [], files: uploads.map(({ file }) => file) }),
  }
}

function searchFolder(dir: string, student: string, assignment: Assignment): Found {
  const found: Found = { copies: [], archives: [], skipped: [] }
  if (!existsSync(join(dir, student))) throw new UsageError(`${student} ${UNREADABLE}`)
  const visited = new Set<string>()
  const queue: { folder: string; depth: number; outer?: Copy }[] = [
    { folder: student, depth: 0 },
  ]
  for (const { folder, depth, outer } of queue) {
    const path = realpathSync(join(dir, folder))
    if (visited.has(path)) continue
    if (visited.add(path).size > MAX_FOLDERS)
      throw new UsageError(`${student} has too many folders; keep only src`)
    const entries = listEntries(path, join(dir, student))
    for (const name of entries.unreadable ?? [])
      found.skipped.push(`${join(folder, name)} ${UNREADABLE}`)
    for (const name of entries.links)
      found.skipped.push(`${join(folder, name)} ${LEADS_OUT}`)
    found.archives.push(...unopenedArchives(entries).map((file) => join(folder, file)))
    const uploads = entries.files.map((file) => ({ file, name: file }))
    const versions = versionsOf(dir, folder, uploads, assignment)
    const copy = { folder, versions, isOursOrBackup: isOursOrBackup(dir, folder) }
    const keys = keyFiles(copy, assignment)
    // A student may move a file into a subfolder, which isn't another copy then.
    const isCopy = keys.some((file) => outer?.versions.has(file) ?? true)
    if (isCopy) found.copies.push(copy)
    if (depth === MAX_DEPTH) continue
    for (const name of entries.folders) {
      if (isIrrelevant(path, name, assignment.part)) continue
      const parent = name === 'src' ? undefined : isCopy ? copy : outer
      queue.push({
        folder: join(folder, name),
        depth: depth + 1,
        ...(parent && { outer: parent }),
      })
    }
  }
  return found
}

function isIrrelevant(parent: string, name: string, part: string): boolean {
  const has = (...path: string[]) => existsSync(join(parent, ...path))
  const isRepository = has(part, 'exercise.json') && (has('tools') || has('dotest.sh'))
  const isOtherPart = (PART_FOLDER.exec(name)?.[1] ?? part) !== part
  const isOurTests = name === 'test' && has(name, 'harness.ts')
  return isOtherPart || isOurTests || (isRepository && OUR_FOLDERS.test(name))
}

/** Only our parts have an exercise.json. */
function isOursOrBackup(dir: string, folder: string): boolean {
  const isBackup = belowStudent(folder).some((name) => PART_FOLDER.exec(name)?.[2])
  const isSrc = basename(folder) === 'src'
  return isBackup || (isSrc && existsSync(join(dir, dirname(folder), 'exercise.json')))
}

function belowStudent(folder: string): string[] {
  return folder.split(sep).slice(1)
}

/** The files that identify a copy. Every part has a raft.ts. */
function keyFiles({ versions }: Copy, { assignedFiles }: Assignment): string[] {
  return [...new Set(['raft.ts', ...assignedFiles])].filter((file) => versions.has(file))
}

/** Takes `raft (1).ts` or `Ann_Raft.ts` for raft.ts, unless it's a module of its own. */
function versionsOf(
  dir: string,
  folder: string,
  uploads: readonly Upload[],
  { files }: Assignment,
): Map<string, string[]> {
  const isImported = (name: string) =>
    uploads.some(({ file }) =>
      importsOf(join(dir, folder, file), [...files, name]).includes(name),
    )
  const guess = ({ name, suffixedName }: Upload) => {
    // Beside stage-1-1.ts, a file called stage-1.ts may be stage.ts after all.
    const isTaken = () => uploads.some((other) => other.name === suffixedName)
    if (suffixedName && isImported(suffixedName) && !(isTaken() && isImported(name)))
      return suffixedName
    const original = files.includes(name) ? undefined : lookalikeOf(name, files)
    return original && !isImported(name) ? original : name
  }
  const versions = new Map<string, string[]>()
  const named = uploads.map((upload) => ({ ...upload, original: guess(upload) }))
  const isGuess = ({ name, suffixedName, original }: (typeof named)[number]) =>
    Number(original !== name && original !== suffixedName)
  for (const { file, original } of named.sort((a, b) => isGuess(a) - isGuess(b))) {
    if (!isSourceFile(original)) continue
    versions.set(original, [...(versions.get(original) ?? []), join(folder, file)])
  }
  return versions
}

/** Whether code can import it. Project settings in `src` would override the exercise's. */
export function isSourceFile(name: string): boolean {
  return (
    (isScript(name) || name.endsWith('.json')) &&
    !/^([jt]sconfig|package)\.json$/i.test(name)
  )
}

function lookalikeOf(name: string, files: readonly string[]): string | undefined {
  if (!/(?<!\.test|\.spec|\.d)\.ts$/.test(name)) return undefined
  const words = (file: string) =>
    ` ${file
      .toLowerCase()
      .match(/[a-z]+/g)
      ?.slice(0, -1)
      .join(' ')} `
  return files
    .filter((file) => words(name).includes(words(file)))
    .sort((a, b) => b.length - a.length)[0]
}

function importsOf(path: string, siblings: readonly string[]): string[] {
  if (!isSourceFile(path) || statSync(path).size > MAX_SEARCHED_BYTES) return []
  return importedFiles(siblings, basename(path), readFileSync(path, 'utf8'))
}

/** Prefers a whole copy to stray files, then an exercise to what is in or around it. */
function likeliest(copies: readonly Copy[], part: string): readonly Copy[] {
  const rootOf = ({ folder }: Copy) =>
    `${folder}${sep}`.replace(new RegExp(`(?<=/)(exercises/${part}/)?src/$`), '')
  const hides = (a: Copy, b: Copy) =>
    rootOf(a) === rootOf(b)
      ? a.folder.length > b.folder.length
      : rootOf(b).startsWith(rootOf(a))
  const preferences: ((copy: Copy, others: readonly Copy[]) => boolean)[] = [
    ({ versions }) => basename(versions.get('raft.ts')?.[0] ?? '') === 'raft.ts',
    (copy, others) => !others.some((other) => hides(other, copy)),
    ({ folder }) => belowStudent(folder).includes(part),
  ]
  return preferences.reduce((rest, isPreferred) => {
    const preferred = rest.filter((copy) => isPreferred(copy, rest))
    return preferred.length > 0 ? preferred : rest
  }, copies)
}

function describePath(copy: Copy, assignment: Assignment): string {
  const keys = keyFiles(copy, assignment)
  const paths = keys.map((file) => copy.versions.get(file)?.[0] ?? '')
  const isRenamed = paths.some((path, i) => basename(path) !== keys[i])
  return isRenamed ? paths.join(' + ') : copy.folder
}
