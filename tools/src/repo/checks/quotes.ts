/** Finds the places outside the parts that quote a fragment of their code. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { listFilesRecursively } from '../../base/parts/files.ts'
import { findDefinitions } from '../../base/source/definitions.ts'
import { oneLine } from '../../base/source/text.ts'

/** A call of `quote`, from tools/test/support/quote.ts. The groups are its two arguments. */
export const QUOTE_CALL = /\bquote\(\s*'(part\d+[^']*)',\s*('.*?'|".*?")(?=,?\s*\))/g

/** The test files that call `quote`, relative to the repository. */
export function quotingTests(root: string): string[] {
  return listFilesRecursively(join(root, 'tools/test'))
    .map((file) => `tools/test/${file}`)
    .filter((file) => readFileSync(join(root, file), 'utf8').includes("/quote.ts'"))
}

/** A part's name stands for its `raft.ts`. */
export function quotedFile(source: string): string {
  return source.includes('/') ? source : `${source}/src/raft.ts`
}

/** The value of a string literal. */
export function unquote(literal: string): string {
  return literal.slice(1, -1).replaceAll('\\n', '\n')
}

/**
 * The definitions that contain all of these fragments. Line breaks don't count,
 * and `…` stands for any text.
 */
export function definitionsWith(
  source: string,
  file: string,
  fragments: readonly string[],
): string[] {
  const lines = source.split('\n')
  const literals = fragments.flatMap((fragment) => oneLine(fragment).split('…'))
  return findDefinitions(source, file)
    .filter(({ firstLine, lastLine }) => {
      const text = oneLine(lines.slice(firstLine - 1, lastLine).join('\n'))
      return literals.every((literal) => text.includes(literal))
    })
    .map(({ name }) => name)
}
