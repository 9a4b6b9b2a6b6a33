import { existsSync, lstatSync, realpathSync, symlinkSync, unlinkSync } from 'node:fs'
import { join, relative } from 'node:path'
import { readText } from '../cli/files/read-text.ts'
import { pathToRoot } from './copy.ts'
import { basePartName } from './find.ts'
import { RELEASES } from './releases.ts'

/** What package.json calls `raftFolderFormat`. A folder with a lower one is upgraded. */
export const FOLDER_FORMAT = RELEASES.length

export function formatOf(folder: string): number {
  const file = join(folder, 'package.json')
  // A pattern, so that a slip elsewhere in the file doesn't make the folder look old.
  const text = existsSync(file) ? readText(file) : ''
  return Number(/"raftFolderFormat": *(\d+)/.exec(text)?.[1] ?? 0)
}

/**
 * Links an exercise or puzzle to its part's packages, so it needs no installation. Call it
 * before each use: after a clone or a copy, the link may be missing, dangle, point to
 * another checkout, or be a plain file (git's `core.symlinks=false`).
 */
export function linkPackages(
  root: string,
  folder: string,
  part = basePartName(folder),
): void {
  const link = join(folder, 'node_modules')
  const packagesDir = join(realpathSync(root), part, 'node_modules')
  const existing = lstatSync(link, { throwIfNoEntry: false })
  // A real directory holds packages that the student installed.
  if (existing?.isDirectory()) return
  if (existsSync(link) && realpathSync(link) === realpathSync(packagesDir)) return
  if (existing) unlinkSync(link)
  // A relative link survives a move. On Windows, a junction needs no privileges.
  symlinkSync(relative(realpathSync(folder), packagesDir), link, 'junction')
}

/**
 * The package.json for a copy of a part. Its `npm test` installs and links the packages.
 * @param text the part's own.
 */
export function packageJsonFor(
  root: string,
  text: string,
  folder: string,
  name: string,
): string {
  const fields = JSON.parse(text)
  const toRoot = pathToRoot(root, folder)
  const install = `node "${toRoot}/scripts/run.cjs" scripts/link-packages.ts .`
  const scripts = {
    ...fields.scripts,
    test: `${install} && node run-tests.cjs`,
  }
  const all = { ...fields, name, scripts, raftFolderFormat: FOLDER_FORMAT }
  return `${JSON.stringify(all, null, 2)}\n`
}
