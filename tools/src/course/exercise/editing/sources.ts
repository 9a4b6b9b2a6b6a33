/** Reads the TypeScript files in the `src` of a part or an exercise. */
import { join } from 'node:path'
import { readText } from '../../../base/cli/files/read-text.ts'
import { findSource } from '../../../base/parts/files.ts'
import { filesInSrc } from '../../../base/parts/imports.ts'
import { findSyntaxError } from '../../../base/source/definitions.ts'
import { lineAt } from '../../../base/source/text.ts'
import { parseSymbol } from '../plan.ts'
import { findBodies } from './bodies.ts'

/** Each `file` is relative to the folder, like `src/raft.ts`. */
export function readSourceFiles(folder: string): { file: string; text: string }[] {
  return filesInSrc(folder)
    .filter((file) => file.endsWith('.ts'))
    .map((file) => ({ file, text: readText(join(folder, file)) }))
}

export function firstSyntaxError(
  folder: string,
): { file: string; error: string } | null {
  for (const { file, text } of readSourceFiles(folder)) {
    const error = findSyntaxError(text, file)
    if (error) return { file, error }
  }
  return null
}

/** Finds a plan's method, even if its file has moved. It has no body if it was deleted. */
export function findMethod(
  folder: string,
  symbol: string,
): { file: string; line: number; body: string | undefined } {
  const ours = parseSymbol(symbol)
  const file = findSource(folder, ours.file) ?? ours.file
  const text = readText(join(folder, file))
  const body = findBodies(text, file).findLast(({ name }) => name === ours.name)
  return { file, line: lineAt(text, body?.start ?? 0), body: body?.text }
}
