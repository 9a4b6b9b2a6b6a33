/** Finds the files that a learner's code imports, however the imports are spelled. */
import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import { listFilesRecursively } from './files.ts'

/** A pattern, because the parser is slow to load, and a submission may not parse. */
const RELATIVE_IMPORT = /(?<=(['"`]))(\.\.?\/[^'"`\n]*|(?<=from .)\.\.?)(?=\1)/g
/** In the order that Vite tries them. */
const EXTENSIONS = ['.mjs', '.js', '.mts', '.ts', '.jsx', '.tsx', '.json']

/**
 * Resolves an import as the test runner does, so `./utils` and `./utils.js` find utils.ts.
 * So does `./Utils.ts`, which works on Windows and must get the same grade on Linux.
 *
 * @param files the files that exist. They and `importer` are relative to the same folder.
 * @returns one of `files`, or null.
 */
export function resolveImport(
  files: readonly string[],
  importer: string,
  specifier: string,
): string | null {
  if (!specifier.startsWith('.')) return null
  const path = posix.join(posix.dirname(importer), specifier)
  const candidates = [
    path,
    path.replace(/\.([cm]?)js(x?)$/, '.$1ts$2'),
    ...EXTENSIONS.map((extension) => path + extension),
    ...EXTENSIONS.map((extension) => posix.join(path, `index${extension}`)),
  ]
  const inAnyCase = (candidate: string): string[] =>
    files.filter((file) => file.toLowerCase() === candidate.toLowerCase())
  const exact = candidates.find((candidate) => files.includes(candidate))
  return exact ?? candidates.flatMap(inAnyCase)[0] ?? null
}

/** Those of `files` that the text of `importer` imports or re-exports. */
export function importedFiles(
  files: readonly string[],
  importer: string,
  text: string,
): string[] {
  return [...text.matchAll(RELATIVE_IMPORT)].flatMap(
    ([specifier]) => resolveImport(files, importer, specifier) ?? [],
  )
}

export function replaceImports(
  text: string,
  replace: (specifier: string) => string,
): string {
  return text.replaceAll(RELATIVE_IMPORT, replace)
}

export function specifierFor(importer: string, file: string): string {
  const path = posix.relative(posix.dirname(importer), file)
  return path.startsWith('../') ? path : `./${path}`
}

export function isScript(file: string): boolean {
  return /\.[cm]?[jt]sx?$/.test(file)
}

/** The files in the `src` of a part or an exercise, like `src/raft.ts`. */
export function filesInSrc(folder: string): string[] {
  const src = join(folder, 'src')
  return existsSync(src) ? listFilesRecursively(src).map((path) => `src/${path}`) : []
}
