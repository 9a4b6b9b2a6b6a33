/** Rebases the saved patches, and the changes that the chapters ask readers to make. */
import { applyPatch, type StructuredPatch, structuredPatch } from 'diff'
import { applyChange, changeBlocks } from '../../base/markdown/changes.ts'
import { markdownFiles } from '../../base/markdown/files.ts'
import { readPatchFiles } from '../../base/parts/patches.ts'
import { hasConflictMarkers, type Workspace } from './workspace.ts'

const CONTEXT_LINES = 2

/** Returns false if the patch doesn't apply to the text. */
type Apply = (text: string) => string | false

/** @param sources the edited files. */
export function rebasePatches(workspace: Workspace, sources: readonly string[]): void {
  for (const file of workspace.changedIn('tools').filter((f) => f.endsWith('.diff'))) {
    const text = workspace.read(file)
    workspace.write(file, text && recountHunks(text))
  }
  for (const { file, header, patches } of readPatchFiles(workspace.root)) {
    const rebased = patches.map((patch) => {
      const path = patch.oldFileName ?? ''
      if (!sources.includes(path)) return patch
      const source = workspace.read(path) ?? ''
      const patched = rebase(workspace, file, path, (text) => applyPatch(text, patch))
      return patched === null ? patch : diff(path, source, patched, CONTEXT_LINES)
    })
    // If the edit has made the patch's own change, there is nothing left to save.
    if (rebased.some(({ hunks }) => hunks.length === 0)) workspace.conflicts.add(file)
    else if (rebased.some((patch, i) => patch !== patches[i]))
      workspace.write(file, header + rebased.map(formatPatch).join(''))
  }
}

export function rebaseChangeBlocks(
  workspace: Workspace,
  sources: readonly string[],
): void {
  for (const file of markdownFiles(workspace.root)) {
    const text = workspace.read(file) ?? ''
    const lines = text.split('\n')
    for (const { path, block } of changeBlocks(text).reverse()) {
      if (!sources.includes(path)) continue
      const changed = rebase(workspace, file, path, (t) => applyChange(t, block.lines))
      if (changed === null) continue
      const rebased = changeLines(path, workspace.read(path) ?? '', changed, block.lines)
      if (rebased.length === 0) {
        workspace.conflicts.add(file)
        continue
      }
      const indented = rebased.map((l) => (MARKER.test(l) ? l : block.indentation + l))
      lines.splice(block.firstLine - 1, block.lines.length, ...indented)
    }
    workspace.write(file, lines.join('\n'))
  }
}

/**
 * @param file holds the patch.
 * @returns the edited source with the patch's change, or null if it needs no rebase.
 */
function rebase(
  workspace: Workspace,
  file: string,
  path: string,
  apply: Apply,
): string | null {
  const source = workspace.read(path) ?? ''
  const versions = [workspace.propagated(path), workspace.committed(path), source]
  const original = versions.find((text) => text !== null && apply(text) !== false)
  if (typeof original !== 'string') workspace.conflicts.add(file)
  if (typeof original !== 'string' || original === source) return null
  const patched = { label: file, text: apply(original) || '' }
  const { text } = workspace.editOf(path, original).applyTo(patched)
  return text === apply(source) ? null : text
}

const MARKER = /^(?:<{7} |={7}$|>{7} )/
const CONFLICT = /^<{7} [\s\S]*?^>{7} .*/gm

/**
 * Both sides of a conflict appear as added lines, between ordinary markers. Whichever
 * side is kept, the result is a diff that applies.
 */
function diff(path: string, from: string, to: string, context: number): StructuredPatch {
  // The NUL keeps these lines from matching any in the source.
  const unmatchable = to.replace(CONFLICT, (conflict) => conflict.replace(/$/gm, '\0'))
  const patch = structuredPatch(path, path, from, unmatchable, '', '', { context })
  for (const hunk of patch.hunks) {
    hunk.lines = hunk.lines
      .map((line) => line.replace(/\0$/, ''))
      .map((line) => (MARKER.test(line.slice(1)) ? line.slice(1) : line))
  }
  return patch
}

function formatPatch({ oldFileName: path, hunks }: StructuredPatch): string {
  const lines = hunks.flatMap(({ oldStart, oldLines, newStart, newLines, lines }) => [
    `@@ -${oldStart},${oldLines} +${newStart},${newLines} @@`,
    ...lines,
  ])
  return [`--- ${path}`, `+++ ${path}`, ...lines, ''].join('\n')
}

/** Resolving a conflict by hand changes the length of its hunk. */
function recountHunks(patch: string): string {
  const hunk = /^@@ -(\d+)\S* \+(\d+)\S* @@(.*\n)((?:(?!--- )(?:[-+ ].*)?\n)*)/gm
  return patch.replace(hunk, (_, oldStart, newStart, rest, body: string) => {
    const lines = body.split('\n').slice(0, -1)
    const without = (sign: string): number => lines.filter((l) => l[0] !== sign).length
    return `@@ -${oldStart},${without('+')} +${newStart},${without('-')} @@${rest}${body}`
  })
}

/** A change block with as much context as the old one, or more if it needs that. */
function changeLines(
  path: string,
  source: string,
  changed: string,
  oldLines: readonly string[],
): string[] {
  const lines = diff(path, source, changed, source.length).hunks[0]?.lines ?? []
  const isChange = (line: string): boolean => !line.startsWith(' ')
  const start = lines.findIndex(isChange) - oldLines.findIndex(isChange)
  const contextBelow = oldLines.length - oldLines.findLastIndex(isChange)
  const end = lines.findLastIndex(isChange) + contextBelow
  for (let extra = 0; ; extra += 1) {
    const block = lines.slice(Math.max(0, start - extra), end + extra)
    const isUnique = applyChange(source, block) !== false
    if (isUnique || hasConflictMarkers(changed) || block.length === lines.length)
      return block
  }
}
