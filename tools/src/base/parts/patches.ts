/** The saved patches against the parts: bugs, variations and project solutions. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { applyPatch, parsePatch, type StructuredPatch } from 'diff'
import { listFolder } from './files.ts'

const PATCH_FOLDERS = ['tools/gallery', 'tools/variations', 'tools/projects']

export interface PatchFile {
  /** Relative to the repository. */
  readonly file: string
  /** The description above the diff. */
  readonly header: string
  readonly patches: readonly StructuredPatch[]
}

export function readPatchFiles(root: string): PatchFile[] {
  return PATCH_FOLDERS.filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) => listFolder(join(root, folder)).map((f) => `${folder}/${f}`))
    .filter((file) => file.endsWith('.diff'))
    .map((file) => {
      const text = readFileSync(join(root, file), 'utf8')
      const diffOffset = text.indexOf('\n--- ') + 1
      return {
        file,
        header: text.slice(0, diffOffset),
        patches: parseDiff(text.slice(diffOffset)),
      }
    })
}

/** Whether the whole file applies to the parts as they are on disk. */
export function applies(root: string, { patches }: PatchFile): boolean {
  return (
    patches.length > 0 &&
    patches.every((patch) => {
      const path = join(root, patch.oldFileName ?? '')
      return existsSync(path) && applyPatch(readFileSync(path, 'utf8'), patch) !== false
    })
  )
}

/** A malformed diff has no patches, so it is reported as one that doesn't apply. */
function parseDiff(diff: string): StructuredPatch[] {
  try {
    return parsePatch(diff).filter(({ oldFileName }) => oldFileName !== undefined)
  } catch {
    return []
  }
}
