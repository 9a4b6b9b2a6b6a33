/** The edits that a chapter asks its reader to make, as diffs without line numbers. */
import { type CodeBlock, parseCodeBlocks } from './read.ts'

export interface ChangeBlock {
  /** The file to edit, relative to the repository. */
  readonly path: string
  readonly block: CodeBlock
}

/** Leaves out `fix` blocks, which edit the chapter's own lines and not ours. */
export function changeBlocks(markdown: string): ChangeBlock[] {
  return parseCodeBlocks(markdown).flatMap((block) => {
    const path = /^(?:change|add): (\S+)$/.exec(block.marker)?.[1]
    return path ? [{ path, block }] : []
  })
}

/** @returns false unless the diff matches in exactly one place. */
export function applyChange(source: string, diff: readonly string[]): string | false {
  const pieces = source.split(diffSide(diff, '-'))
  return pieces.length === 2 && pieces.join(diffSide(diff, '+'))
}

/** The lines that the diff quotes; null unless it matches in exactly one place. */
export function locateChange(
  source: string,
  diff: readonly string[],
): { firstLine: number; lastLine: number } | null {
  const quoted = diffSide(diff, '-')
  const [before = '', ...rest] = source.split(quoted)
  if (rest.length !== 1) return null
  const firstLine = before.split('\n').length
  return { firstLine, lastLine: (before + quoted).split('\n').length - 1 }
}

function diffSide(diff: readonly string[], sign: '-' | '+'): string {
  const lines = diff.filter((line) => line.startsWith(sign) || line.startsWith(' '))
  return lines.map((line) => `${line.slice(1)}\n`).join('')
}
