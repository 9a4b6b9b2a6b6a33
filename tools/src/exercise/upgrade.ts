/** Translates between an old exercise's identifiers and today's, without changing files. */
import { join } from 'node:path'
import { readText } from '../cli/read-text.ts'
import { listFilesRecursively } from '../parts/files.ts'
import { pendingRenames, replaceIdentifiers } from '../parts/renamed-identifiers.ts'

export interface IdentifierTranslator {
  /** The exercise's code with today's names. Line numbers stay the same. */
  upgrade(code: string): string
  /** Today's code with the exercise's names. */
  downgrade(code: string): string
}

export function translatorFor(folder: string): IdentifierTranslator {
  const code = listFilesRecursively(join(folder, 'src'))
    .filter((path) => path.endsWith('.ts'))
    .map((path) => readText(join(folder, 'src', path)))
  const renames = pendingRenames(code.join('\n'))
  const inverse = new Map([...renames].map(([from, to]) => [to, from]))
  return {
    upgrade: (text) => replaceIdentifiers(text, renames),
    downgrade: (text) => replaceIdentifiers(text, inverse),
  }
}
