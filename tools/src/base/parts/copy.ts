/** Fixes up imports for copies of a part, such as exercises and puzzles. */
import { existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, posix, sep } from 'node:path'
import { relativePath } from '../cli/platform.ts'
import { findSource, listFilesRecursively } from './files.ts'
import { filesInSrc, resolveImport, specifierFor } from './imports.ts'

/** Adjusts the tests' relative imports of the repository for the copy's deeper path. */
export function fixTestImports(root: string, folder: string): void {
  for (const path of listFilesRecursively(join(folder, 'test'))) {
    const file = join(folder, 'test', path)
    const text = readFileSync(file, 'utf8')
    const updated = withPathsToRoot(text, `test/${path}`, pathToRoot(root, folder))
    if (updated !== text) writeFileSync(file, updated)
  }
}

/** `fixTestImports` for one of a part's files. @param toRoot from the copy. */
export function withPathsToRoot(text: string, file: string, toRoot: string): string {
  if (!file.startsWith('test/')) return text
  const toFolder = '../'.repeat(file.split('/').length - 1)
  return text.replaceAll(`'${toFolder}../`, `'${toFolder}${toRoot}/`)
}

/** The way from a copy to the repository. The copy need not exist yet. */
export function pathToRoot(root: string, folder: string): string {
  const real = (path: string): string =>
    existsSync(path) ? realpathSync(path) : join(real(dirname(path)), basename(path))
  return relativePath(real(folder), realpathSync(root))
}

/**
 * Redirects an import, so that the tests of a part run with the sources of a copy.
 *
 * @param from the folder of the file that imports `path`.
 * @returns the file in the copy; null if the import needs no redirection.
 */
export function sourceInCopy(
  partDir: string,
  copyDir: string,
  { path, from }: { readonly path: string; readonly from: string },
): string | null {
  if (path.startsWith('.') && join(from, sep).startsWith(join(copyDir, 'src', sep))) {
    const importer = `${relativePath(copyDir, from)}/index.ts`
    const file = resolveImport(filesInSrc(copyDir), importer, path)
    return file && join(copyDir, file) !== join(from, path) ? join(copyDir, file) : null
  }
  const relativeToPart = (file: string) => relativePath(partDir, file)
  const file = relativeToPart(join(from, path))
  const isFromTest = path.startsWith('.') && /^test(\/|$)/.test(relativeToPart(from))
  if (!isFromTest || !file.startsWith('src/')) return null
  return join(copyDir, findSource(copyDir, file) ?? file)
}

/** Points a test's imports at the copy's sources, which the learner may have moved. */
export function withImportsOfCopy(copyDir: string, text: string, file: string): string {
  return text.replaceAll(/'(\.{1,2}\/[^'\n]+\.ts)'/g, (quoted, path: string) => {
    const source = findSource(copyDir, posix.join(posix.dirname(file), path))
    return source === null ? quoted : `'${specifierFor(file, source)}'`
  })
}
