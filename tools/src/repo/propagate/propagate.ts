/** Carries the edits in the parts through everything that repeats or quotes their code. */
import {
  FINGERPRINT_FILE,
  PER_PART_FILES,
  withDiffsRecorded,
} from '../checks/part-diffs.ts'
import { format } from './edit.ts'
import { followQuotes } from './follow-quotes.ts'
import { rebaseChangeBlocks, rebasePatches } from './rebase-patches.ts'
import { hasConflictMarkers, type Workspace } from './workspace.ts'

/** The edited files of a part, relative to the repository. */
export function editsIn(workspace: Workspace, part: string): string[] {
  return workspace
    .changedIn(part)
    .filter((path) => !PER_PART_FILES.includes(path.slice(part.length + 1)))
}

/**
 * Merges each edited file into the next part, that result into the part after it, and so
 * on. A file's edit stops at a conflict, and continues from there in the next run.
 *
 * @param start the edits in earlier parts are ignored.
 */
export function propagate(
  workspace: Workspace,
  parts: readonly string[],
  start = parts[0] ?? '',
): void {
  // Merging on top of unresolved markers would nest them.
  for (const path of workspace.changedIn('.')) {
    if (hasConflictMarkers(workspace.read(path))) workspace.conflicts.add(path)
  }
  if (workspace.conflicts.size > 0) return
  const edited: string[] = []
  const later = parts.slice(parts.indexOf(start))
  for (const [i, part] of later.entries()) {
    const next = later[i + 1]
    for (const path of editsIn(workspace, part)) {
      if (workspace.conflicts.has(path)) continue
      // A new name can make lines wrap differently.
      const { renames, after } = workspace.editOf(path)
      if (renames.length > 0) workspace.write(path, format(after, path))
      if (next === undefined || mergeInto(workspace, path, path.replace(part, next)))
        edited.push(path)
    }
  }
  const sources = edited.filter((path) => workspace.read(path) !== null)
  rebasePatches(workspace, sources)
  rebaseChangeBlocks(workspace, sources)
  followQuotes(workspace, sources)
  const accepted = later.flatMap((part, i) =>
    editsIn(workspace, part).flatMap((p) => [p, p.replace(part, later[i + 1] ?? part)]),
  )
  workspace.write(FINGERPRINT_FILE, withDiffsRecorded(workspace.root, parts, accepted))
  workspace.save(edited)
}

/** @returns false if the edit remains to be made, because there is nowhere to mark it. */
function mergeInto(workspace: Workspace, source: string, target: string): boolean {
  const [before, after] = [workspace.propagated(source), workspace.read(source)]
  const current = workspace.read(target)
  if (before === after || (current === null && before !== null)) return true
  // Both were reverted by hand, so there is no edit left to undo.
  if (after === workspace.committed(source) && current === workspace.committed(target))
    return true
  if (after === null && current !== before) {
    workspace.conflicts.add(target)
    return false
  }
  if (after === null) {
    workspace.write(target, null)
    return true
  }
  const merged = workspace.editOf(source).applyTo({ label: target, text: current ?? '' })
  workspace.write(target, merged.text)
  return true
}
