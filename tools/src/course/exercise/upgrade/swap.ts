/**
 * Changes many files in a folder, so that a crash, a full disk or a second process loses
 * nothing. It works in place, since a shell or an editor may be inside the folder.
 *
 * The new files are written to a staging folder first. Renaming that to `JOURNAL` commits
 * to them, and then any process can move them into place. A file is replaced only if it
 * is still what the upgrade read, so a repeated step does nothing, and an edit survives.
 */
import { createHash } from 'node:crypto'
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { removeIfPossible } from '../../../base/cli/cleanup.ts'
import { writeFilesAtomic } from '../../../base/cli/files/atomic-write.ts'
import { renameWithRetries } from '../../../base/cli/files/operations.ts'
import { JOURNAL } from '../../../base/parts/prepare.ts'
import { copyWork } from '../backup.ts'

const PLAN_FILE = 'plan.json'

export interface Change {
  readonly file: string
  /** Null for a file that doesn't exist. */
  readonly before: Buffer | null
  readonly after: string | null
}

interface Plan {
  /** A step's new file is named after its index. The last step marks the folder as done. */
  readonly steps: readonly { file: string; hash: string | null; isRemoval: boolean }[]
  readonly message: string
}

/**
 * Backs up the folder, and commits to the changes. `finishSwap` makes them.
 *
 * @throws a system error, and leaves the folder as it was, if the disk is full or another
 *   process has committed first.
 */
export function beginSwap(
  folder: string,
  changes: readonly Change[],
  backup: string,
  message: string,
): void {
  const staging = mkdtempSync(join(folder, `${JOURNAL}-`))
  const partialBackup = partialPrefix(backup) + basename(staging)
  let unused = partialBackup
  try {
    copyWork(
      folder,
      partialBackup,
      changes.map(({ file }) => file),
    )
    for (const [i, { file, before, after }] of changes.entries()) {
      const mode = statSync(join(folder, file), { throwIfNoEntry: false })?.mode
      if (before !== null) writeDurably(join(partialBackup, file), before, mode)
      if (after !== null) writeDurably(join(staging, `${i}`), after, mode)
    }
    const steps = changes.map(({ file, before, after }) => ({
      file,
      hash: hashOf(before),
      isRemoval: after === null,
    }))
    writeDurably(
      join(staging, PLAN_FILE),
      JSON.stringify({ steps, message } satisfies Plan),
    )
    renameWithRetries(partialBackup, backup)
    unused = backup
    renameWithRetries(staging, join(folder, JOURNAL))
  } catch (error) {
    for (const path of [staging, unused]) removeIfPossible(path)
    throw error
  }
}

export function hasUnfinishedSwap(folder: string): boolean {
  return existsSync(join(folder, JOURNAL))
}

/**
 * Makes the changes that a process has committed to. If a file was edited in the meantime,
 * it leaves out that file and the last step, so that the folder is upgraded again.
 *
 * @returns the message of those changes; null if there were none.
 */
export function finishSwap(folder: string): string | null {
  const journal = join(folder, JOURNAL)
  const planText = readIfExists(join(journal, PLAN_FILE))
  const plan: Plan | null = planText && JSON.parse(planText.toString())
  let isEdited = false
  for (const [i, { file, hash, isRemoval }] of plan?.steps.entries() ?? []) {
    const [staged, target] = [join(journal, `${i}`), join(folder, file)]
    if (hashOf(readIfExists(target)) !== hash) {
      isEdited ||= existsSync(isRemoval ? target : staged)
    } else if (isRemoval) {
      rmSync(target, { force: true })
      removeEmptyFolders(dirname(target))
    } else if (!isEdited || i + 1 !== plan?.steps.length) {
      mkdirSync(dirname(target), { recursive: true })
      unlessMissing(() => moveIntoPlace(staged, target))
    }
  }
  removeIfPossible(journal)
  return plan?.message ?? null
}

function removeEmptyFolders(innermost: string): void {
  try {
    for (let folder = innermost; ; folder = dirname(folder)) rmdirSync(folder)
  } catch {}
}

function moveIntoPlace(staged: string, target: string): void {
  if (!lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink()) {
    renameWithRetries(staged, target)
    return
  }
  // A rename would replace the link, and leave the learner's real file outdated.
  writeFilesAtomic([[target, readFileSync(staged)]])
  rmSync(staged, { force: true })
}

/** Removes what crashed processes have left. Call it only once the folder is upgraded. */
export function removeLeftovers(folder: string, backup: string): void {
  for (const prefix of [join(folder, `${JOURNAL}-`), partialPrefix(backup)]) {
    for (const name of readdirSync(dirname(prefix)))
      if (name.startsWith(basename(prefix)))
        removeIfPossible(join(dirname(prefix), name))
  }
}

/** Beside the backup, since a rename can't cross file systems. */
function partialPrefix(backup: string): string {
  return join(dirname(backup), `.${basename(backup).replace(/-\d+$/, '')}`)
}

export function readIfExists(path: string): Buffer | null {
  return unlessMissing(() => readFileSync(path))
}

function unlessMissing<T>(operation: () => T): T | null {
  try {
    return operation()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null
    throw error
  }
}

function writeDurably(path: string, data: Buffer | string, mode?: number): void {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, data, { flush: true, mode })
  // The umask may have cleared some bits.
  if (mode !== undefined) chmodSync(path, mode)
}

function hashOf(bytes: Buffer | null): string | null {
  return bytes && createHash('sha256').update(bytes).digest('hex')
}
