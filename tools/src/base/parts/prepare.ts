import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../cli/exit.ts'
import { FOLDER_FORMAT, formatOf, linkPackages } from './packages.ts'

/** A program of its own, because the parser is slow to load and rarely needed. */
const UPGRADER = 'scripts/upgrade-folder.ts'

/** In a folder whose upgrade is under way, or was interrupted. */
export const JOURNAL = '.upgrade'

/**
 * Gets an exercise or a puzzle ready to run, and upgrades it if it's old.
 *
 * @param name like `exercises/part3`.
 * @throws UsageError if the folder is newer than this checkout, or can't be upgraded.
 */
export function prepareCopy(root: string, name: string): void {
  const format = formatOf(join(root, name))
  if (format > FOLDER_FORMAT)
    throw new UsageError(`${name} is from a later release; update this clone first`)
  if (format < FOLDER_FORMAT || existsSync(join(root, name, JOURNAL))) {
    const args = ['--import', 'tsx', UPGRADER, name]
    const { status, stdout } = spawnSync(process.execPath, args, {
      cwd: root,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    if (status !== 0)
      throw new UsageError(stdout || `the upgrade of ${name} was interrupted; try again`)
  }
  linkPackages(root, join(root, name))
}
