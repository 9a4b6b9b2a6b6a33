/** Updates the saved patches whose context an edit has changed. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { applyPatch, createTwoFilesPatch, type StructuredPatch } from 'diff'
import { applies, readPatchFiles } from '../parts/patches.ts'
import { merge, textAt } from './git.ts'
import type { Propagation } from './propagate.ts'

const CONTEXT_LINES = 2

/** A patch that touches the edited lines themselves is a conflict, and stays as it is. */
export function rebasePatches(root: string, base: string): Propagation {
  const merged: string[] = []
  const conflicts: string[] = []
  for (const staleFile of readPatchFiles(root).filter((each) => !applies(root, each))) {
    const diffs = staleFile.patches.map((patch) => rebase(root, base, patch))
    if (diffs.length === 0 || diffs.includes(null)) {
      conflicts.push(staleFile.file)
      continue
    }
    writeFileSync(join(root, staleFile.file), staleFile.header + diffs.join(''))
    merged.push(staleFile.file)
  }
  return { merged, conflicts }
}

function rebase(root: string, base: string, patch: StructuredPatch): string | null {
  const path = patch.oldFileName ?? ''
  const original = textAt(root, base, path)
  if (original === null || !existsSync(join(root, path))) return null
  const patched = applyPatch(original, patch)
  if (patched === false) return null
  const edited = readFileSync(join(root, path), 'utf8')
  const { text, hasConflicts } = merge({ label: path, text: patched }, original, {
    label: path,
    text: edited,
  })
  if (hasConflicts || text === edited) return null
  const diff = createTwoFilesPatch(path, path, edited, text, undefined, undefined, {
    context: CONTEXT_LINES,
  })
  return diff.slice(diff.indexOf('--- '))
}
