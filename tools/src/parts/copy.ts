/** Fixes up imports for copies of a part, such as exercises and puzzles. */
import { readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { dirname, join, posix, sep } from 'node:path'
import { relativePath } from '../cli/platform.ts'
import { findSource, listFilesRecursively } from './files.ts'
import { filesInSrc, resolveImport, specifierFor } from './imports.ts'

/** Adjusts the tests' relative imports of the repository for the copy's deeper path. */
export function fixTestImports(root: string, folder: string): void {
  for (const testPath of listFilesRecursively(join(folder, 'test')).map(
    (path) => `test/${path}`,
  )) {
    const file = join(folder, testPath)
    const text = readFileSync(file, 'utf8')
    const oldPrefix = '../'.repeat(testPath.split('/').length)
    const toRoot = relativePath(realpathSync(dirname(file)), realpathSync(root))
    const updated = text.replaceAll(`'${oldPrefix}`, `'${toRoot}/`)
    if (updated !== text) writeFileSync(file, updated)
  }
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

/**
 * Rewrites the imports of a source file that is moving to another copy of the part,
 * whose `src` may have a different layout.
 *
 * `from` is the file's path in its own part, and `to` is its path in the copy.
 */
export function rewriteImportsForCopy(
  copyDir: string,
  text: string,
  { from, to }: { readonly from: string; readonly to: string },
): string {
  return text.replaceAll(/'(\.{1,2}\/[^'\n]+\.ts)'/g, (quoted, path: string) => {
    const source = findSource(copyDir, posix.join(posix.dirname(from), path))
    return source === null ? quoted : `'${specifierFor(to, source)}'`
  })
}
