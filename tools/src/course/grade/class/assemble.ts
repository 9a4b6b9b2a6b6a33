/** Builds a whole exercise from the files that a student handed in. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, posix, sep } from 'node:path'
import { UsageError } from '../../../base/cli/exit.ts'
import { readText } from '../../../base/cli/files/read-text.ts'
import { findSource, listFilesRecursively } from '../../../base/parts/files.ts'
import {
  filesInSrc,
  isScript,
  replaceImports,
  resolveImport,
  specifierFor,
} from '../../../base/parts/imports.ts'
import { listEntries } from './students.ts'
import { isSourceFile, type Submission } from './submissions.ts'

/** How many levels of `src` are copied. */
const MAX_DEPTH = 4
/** Beside loose files, these hold other code, perhaps our solution. */
const FOREIGN_FOLDER = /^(src|test|part\d+.*)$/
/** The largest part has less than a tenth of this. */
const MAX_SOURCE_MB = 10

/** @param dir the class's directory. @throws UsageError if the files are too big. */
export function copySources(
  dir: string,
  submission: Submission,
  exercise: string,
): void {
  const files = new Map([...filesBelow(dir, submission.folder), ...submission.files])
  let bytes = 0
  for (const [name, path] of files) {
    const [source, copy] = [join(dir, path), join(exercise, 'src', name)]
    bytes += statSync(source).size
    if (bytes > MAX_SOURCE_MB * 2 ** 20)
      throw new UsageError(`src has more than ${MAX_SOURCE_MB} MB of code`)
    mkdirSync(dirname(copy), { recursive: true })
    writeFileSync(copy, readFileSync(source))
  }
}

function* filesBelow(dir: string, folder: string | null): Generator<[string, string]> {
  if (folder === null) return
  const [student = ''] = folder.split(sep)
  const paths = ['']
  for (const path of paths) {
    const { folders, files } = listEntries(join(dir, folder, path), join(dir, student))
    const own = folders.filter((name) => !FOREIGN_FOLDER.test(name))
    if (path.split(sep).length < MAX_DEPTH)
      paths.push(...own.map((name) => join(path, name)))
    for (const name of files.filter(isSourceFile))
      yield [join(path, name), join(folder, path, name)]
  }
}

/**
 * Adds the files that the student left out, and connects them to the student's.
 * @param untouched an exercise with all its stubs, and never the solution.
 * @returns those files, relative to `src`.
 */
export function fillIn(exercise: string, untouched: string): string[] {
  const src = join(exercise, 'src')
  const missing = listFilesRecursively(join(untouched, 'src')).filter(
    (file) => !existsSync(join(src, file)) && !findSource(exercise, `src/${file}`),
  )
  for (const file of missing) cpSync(join(untouched, 'src', file), join(src, file))
  repairImports(exercise)
  return missing
}

/** Uploads lose their folders, so a broken import is resolved by its base name. */
function repairImports(exercise: string): void {
  const files = filesInSrc(exercise)
  const names = files.map((file) => posix.basename(file))
  for (const file of files.filter(isScript)) {
    const text = readText(join(exercise, file))
    const repaired = replaceImports(text, (specifier) => {
      if (resolveImport(files, file, specifier)) return specifier
      const name = resolveImport(names, '', `./${posix.basename(specifier)}`)
      const target = files[names.indexOf(name ?? '')]
      return target ? specifierFor(file, target) : specifier
    })
    if (repaired !== text) writeFileSync(join(exercise, file), repaired)
  }
}
