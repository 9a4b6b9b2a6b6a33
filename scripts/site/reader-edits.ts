/** The chapters ask readers to edit the parts, in the clone that serves the site. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from '../../tools/src/base/cli/files/read-text.ts'
import { applyChange } from '../../tools/src/base/markdown/changes.ts'
import { undoCommand } from '../../tools/src/base/parts/edited.ts'
import { readReleasedPart } from '../../tools/src/base/parts/released-part.ts'
import type { Example } from './examples.ts'

type Change = Example['changes'][number]

/** A part's edited or deleted files, like `part1/src/raft.ts`. */
export function editedFiles(root: string, part: string): string[] {
  const { files, unavailable } = readReleasedPart(root, part)
  return [...files]
    .filter(([file, text]) => {
      return unavailable.includes(file) || readIfExists(root, `${part}/${file}`) !== text
    })
    .map(([file]) => `${part}/${file}`)
}

/** Whether a file is just as an example's edits would leave it. */
export function isAsInChapter(
  root: string,
  { part, changes }: Example,
  file: string,
): boolean {
  const original = readReleasedPart(root, part).files.get(file.slice(part.length + 1))
  const expected = changes
    .filter((change) => change.file === file)
    .reduce<string | false>(
      (text, { lines, isNew }) =>
        isNew ? `${lines.join('\n')}\n` : applyChange(text || '', lines),
      original ?? false,
    )
  if (!expected || expected === original) return false
  // The site's Copy button leaves out the final newline.
  return expected.trimEnd() === readIfExists(root, file)?.trimEnd()
}

export function readIfExists(root: string, file: string): string | null {
  return existsSync(join(root, file)) ? readText(join(root, file)) : null
}

/** Completes a sentence such as "To see the original, …". */
export function undoAdvice(root: string, part: string): string {
  const command = undoCommand(root, part)
  return command ? `undo your edits with \`${command}\`` : 'undo your edits'
}

/**
 * Whether the reader has made a chapter's edit. It's blocked if they have changed the same
 * lines in another way.
 *
 * @param source null if the file doesn't exist.
 */
export function changeStatus(
  { lines, isNew }: Change,
  source: string | null,
): 'made' | 'missing' | 'blocked' {
  if (source === null) return isNew ? 'missing' : 'blocked'
  if (isNew) return 'made'
  // The reader's editor may indent or quote differently.
  const squeeze = (text: string) => text.replace(/[\s;]/g, '').replaceAll('"', "'")
  const without = (sign: string) =>
    squeeze(
      lines.flatMap((line) => (line.startsWith(sign) ? [] : line.slice(1))).join(''),
    )
  const [before, after, text] = [without('+'), without('-'), squeeze(source)]
  // An edit that only appends lines still applies after it has been made.
  if (text.includes(after) && (after.includes(before) || !text.includes(before)))
    return 'made'
  return applyChange(source, lines) === false ? 'blocked' : 'missing'
}
