/** Reads a part as we released it. The chapters ask readers to edit their copy. */
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from '../cli/files/read-text.ts'
import { commitBeforeEdits, git } from './edited.ts'
import { type Files, listPartFiles } from './files.ts'
import { listParts } from './find.ts'

/** Has a line for each path: its git object ID in each part, or `-` if a part lacks it. */
export const FILE_LIST = 'tools/part-files.txt'

export interface ReleasedPart {
  readonly files: Files
  /** Edited or deleted files whose original git doesn't have. `files` has the edits. */
  readonly unavailable: readonly string[]
}

export function readReleasedPart(root: string, part: string): ReleasedPart {
  const files = new Map<string, string>()
  const unavailable: string[] = []
  for (const [file, id] of listedFiles(root, part)) {
    const path = join(root, part, file)
    const text = existsSync(path) ? readText(path) : null
    const isIntact = text !== null && (id === null || objectId(text) === id)
    const original = isIntact ? text : git(root, ['cat-file', 'blob', `${id}`])
    if (original === null) unavailable.push(file)
    files.set(file, original ?? text ?? '')
  }
  return { files, unavailable }
}

/** The text of `FILE_LIST` for the parts as they are now. */
export function currentFileList(root: string): string {
  const parts = listParts(root).map((part) => {
    const idOf = (file: string) => objectId(readText(join(root, part, file)))
    return new Map(copiedFiles(root, part).map((file) => [file, idOf(file)]))
  })
  const files = [...new Set(parts.flatMap((ids) => [...ids.keys()]))].sort()
  return files
    .map((file) => `${parts.map((ids) => ids.get(file) ?? '-').join(' ')} ${file}\n`)
    .join('')
}

/** A part that a reader added has no release, so its files have no IDs. */
function listedFiles(root: string, part: string): [file: string, id: string | null][] {
  const path = join(root, FILE_LIST)
  // `npm run propagate` puts a reader's edits into the list too.
  const commit = commitBeforeEdits(root, FILE_LIST) ?? 'HEAD'
  const list =
    git(root, ['show', `${commit}:./${FILE_LIST}`]) ??
    (existsSync(path) ? readText(path) : '')
  const column = listParts(root).indexOf(part)
  const listed = [...list.matchAll(/^((?:(?:\w{10}|-) )+)(.+)$/gm)].flatMap(
    ([, ids = '', file = '']): [string, string][] => {
      const id = ids.split(' ')[column] || '-'
      return id === '-' ? [] : [[file, id]]
    },
  )
  if (listed.length > 0) return listed
  return copiedFiles(root, part).map((file) => [file, null])
}

/** No exercise or puzzle gets a part's README, or the test of it. */
function copiedFiles(root: string, part: string): string[] {
  return listPartFiles(join(root, part)).filter(
    (file) => !/^\.|\.md$|\/readme\.test\.ts$/.test(file),
  )
}

function objectId(text: string): string {
  const blob = `blob ${Buffer.byteLength(text)}\0${text}`
  return createHash('sha1').update(blob).digest('hex').slice(0, 10)
}
