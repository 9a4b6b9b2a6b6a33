import { existsSync, readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'

/** What macOS leaves in a folder that it shows, archives or copies to another disk. */
const FINDER_FILE = /^\.(DS_Store$|_)/

/** For Vitest's `exclude`. It would otherwise load `._election.test.ts`. */
export const NOT_TESTS = ['**/node_modules/**', '**/._*']

/** The names of a folder's files and subfolders. */
export function listFolder(folder: string): string[] {
  return readdirSync(folder).filter((name) => !FINDER_FILE.test(name))
}

/** Texts by their paths in a part, an exercise or a puzzle, like `src/raft.ts`. */
export type Files = ReadonlyMap<string, string>

/** Packages, output, and the folders of git, editors and our tools. */
const NOT_CONTENT = /^(node_modules|dist|timelines|\..*)$/

/** The files of a part, an exercise or a puzzle, as `listFilesRecursively` returns them. */
export function listPartFiles(folder: string): string[] {
  return listFolder(folder)
    .sort()
    .flatMap((name) => {
      const stats = statSync(join(folder, name), { throwIfNoEntry: false })
      if (stats?.isFile()) return name === 'node_modules' ? [] : name
      if (!stats?.isDirectory() || NOT_CONTENT.test(name)) return []
      return listPartFiles(join(folder, name)).map((path) => `${name}/${path}`)
    })
}

/** Returns sorted paths, relative to the folder and with forward slashes. */
export function listFilesRecursively(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => !FINDER_FILE.test(basename(path)))
    .filter((path) => statSync(join(folder, path), { throwIfNoEntry: false })?.isFile())
    .map((path) => path.replaceAll('\\', '/'))
    .sort()
}

/**
 * Finds a part's source file in another copy of that part. A learner may have moved it
 * within `src`, so this falls back to matching the file name.
 *
 * @param file relative to the part, like `src/raft.ts`, as is the result.
 * @returns null if the copy has no such file.
 */
export function findSource(copyDir: string, file: string): string | null {
  if (existsSync(join(copyDir, file))) return file
  const movedPath = listFilesRecursively(join(copyDir, 'src')).find(
    (path) => basename(path) === basename(file),
  )
  return movedPath === undefined ? null : `src/${movedPath}`
}
