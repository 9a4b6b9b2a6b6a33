/** Upgrades a folder where it is, with a backup, and says what that did. */
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { isSystemError, UsageError } from '../../../base/cli/exit.ts'
import { decodeText } from '../../../base/cli/files/read-text.ts'
import { relativePath } from '../../../base/cli/platform.ts'
import type { Files } from '../../../base/parts/files.ts'
import { FOLDER_FORMAT, formatOf } from '../../../base/parts/packages.ts'
import { nextBackupPath } from '../backup.ts'
import type { UpgradeReport } from './merge-folder.ts'
import {
  beginSwap,
  type Change,
  finishSwap,
  hasUnfinishedSwap,
  readIfExists,
  removeLeftovers,
} from './swap.ts'
import { filesToUpgrade, type Target, upgradeFiles } from './upgrade.ts'

/** A further attempt is needed only if a file is saved, or another process gets in first. */
const MAX_ATTEMPTS = 5

/**
 * @param backupName the path that the backup's number is appended to.
 * @returns what to tell the learner; empty if another process has done the work.
 * @throws UsageError if it can't, and then nothing is lost.
 */
export function upgradeInPlace(
  root: string,
  folder: string,
  target: Target,
  backupName = folder,
): string {
  const messages: string[] = []
  const isDone = () => formatOf(folder) >= FOLDER_FORMAT
  for (let attempt = 1; ; attempt += 1) {
    try {
      messages.push(finishSwap(folder) ?? '')
      if (isDone()) break
      if (attempt > MAX_ATTEMPTS) throw new UsageError('its files keep changing')
      planSwap(root, folder, target, nextBackupPath(backupName))
    } catch (error) {
      if (!isSystemError(error) && !(error instanceof UsageError)) throw error
      const hasRival = isDone() || hasUnfinishedSwap(folder) || isRace(error)
      if (hasRival && attempt < MAX_ATTEMPTS) continue
      const outcome = hasUnfinishedSwap(folder)
        ? 'The next run will go on from here'
        : 'Nothing was changed'
      throw new UsageError(
        `${relativePath(root, folder)} is from an earlier release, and can't be upgraded: ` +
          `${error.message}\n${outcome}.`,
      )
    }
  }
  removeLeftovers(folder, nextBackupPath(backupName))
  return messages.filter(Boolean).join('\n')
}

/** Another process has taken the backup's name, or moved a file that we had listed. */
function isRace(error: Error): boolean {
  return (
    isSystemError(error) && ['ENOTEMPTY', 'EEXIST', 'ENOENT'].includes(`${error.code}`)
  )
}

function planSwap(root: string, folder: string, target: Target, backup: string): void {
  const read = (file: string) => readIfExists(join(folder, file))
  const bytes = new Map(filesToUpgrade(folder, target).map((file) => [file, read(file)]))
  const own: Files = new Map(
    [...bytes].map(([file, data]) => [file, decodeText(data ?? Buffer.of())]),
  )
  const { files, report } = upgradeFiles(own, target)
  const changes: Change[] = [...new Set([...files.keys(), ...own.keys()])]
    .filter((file) => files.get(file) !== own.get(file))
    .map((file) => ({
      file,
      before: bytes.get(file) ?? null,
      after: files.get(file) ?? null,
    }))
    // It has the format, so it must come last.
    .sort(
      (a, b) => Number(a.file === 'package.json') - Number(b.file === 'package.json'),
    )
  // The learner may have saved a file since we read it, or another process upgraded some.
  const isStale = [...bytes].some(([file, data]) => !isDeepStrictEqual(read(file), data))
  if (isStale || hasUnfinishedSwap(folder) || formatOf(folder) >= FOLDER_FORMAT) return
  const [name, backupName] = [folder, backup].map((path) => relativePath(root, path))
  const summary =
    `Upgraded ${name} to this release, and kept your work. ` +
    `Changed files: ${changes.length}. The old folder is in ${backupName}.`
  beginSwap(folder, changes, backup, [summary, ...describeUpgrade(report)].join('\n'))
}

export function describeUpgrade({
  merged,
  outdated,
  lost,
  renamed,
}: UpgradeReport): string[] {
  const rows: [string, string[]][] = [
    ['Merged with your work', merged],
    [
      'Renamed, because we now use the name',
      renamed.map((pair) => pair.join(' is now ')),
    ],
    ['Kept as it was, although our version has changed', outdated],
    ['Edits that are only in the backup, since we changed the same code', lost],
  ]
  return rows.flatMap(([label, items]) =>
    items.length > 0 ? `  ${label}: ${items.join(', ')}` : [],
  )
}
