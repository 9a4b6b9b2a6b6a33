/** Translates between an old exercise's identifiers and today's, without changing files. */
import { join } from 'node:path'
import { readText } from '../cli/read-text.ts'
import { listFilesRecursively } from '../parts/files.ts'
import { pendingRenames, replaceIdentifiers } from '../parts/renamed-identifiers.ts'
import {
  pendingWords,
  RENAMED_WORDS,
  replaceWords,
  type WordRenames,
} from '../parts/renamed-words.ts'

export interface IdentifierTranslator {
  /** One of the exercise's files with today's names. Line numbers stay the same. */
  upgrade(code: string): string
  /** One of today's files, or a method's name, with the exercise's names. */
  downgrade(code: string): string
}

export function translatorFor(folder: string): IdentifierTranslator {
  const files = listFilesRecursively(join(folder, 'src'))
    .filter((path) => path.endsWith('.ts'))
    .map((path) => readText(join(folder, 'src', path)))
  const renames = pendingRenames(files.join('\n'))
  const inverse = new Map([...renames].map(([from, to]) => [to, from]))
  const inverseWords = files
    .map(oldWordsIn)
    .map((words): WordRenames => words.map(([from, to]) => [to, from]))
  return {
    upgrade: (text) => replaceIdentifiers(replaceWords(text, oldWordsIn(text)), renames),
    downgrade(text) {
      const words = inverseWords.find((each) => renamesApplyTo(text, each)) ?? []
      return replaceIdentifiers(replaceWords(text, words), inverse)
    },
  }
}

function oldWordsIn(source: string): WordRenames {
  return pendingWords(
    source,
    RENAMED_WORDS.find((each) => renamesApplyTo(source, each)) ?? [],
  )
}

/** Whether the text declares the list's first name as a private member, or is that name. */
function renamesApplyTo(text: string, [first]: WordRenames): boolean {
  if (!first) return false
  const [name] = first
  const declaration = `(private (readonly )?|#)${name}\\b`
  return new RegExp(`${declaration}|^(\\w+\\.)?${name}$`).test(text)
}
