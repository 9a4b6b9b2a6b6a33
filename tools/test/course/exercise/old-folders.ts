import type { Files } from '../../../src/base/parts/files.ts'
import { RELEASES } from '../../../src/base/parts/releases.ts'
import {
  type Original,
  releasedOriginals,
} from '../../../src/course/exercise/upgrade/archive.ts'
import { normalize } from '../../../src/course/exercise/upgrade/merge-lines.ts'

export const NO_NEWS = { merged: [], outdated: [], lost: [], renamed: [] }

export function oldExercise(commit: string, part: string): Original {
  const index = RELEASES.findIndex((each) => each.startsWith(commit))
  return releasedOriginals(part)[index] as Original
}

/** An exercise with our methods in place of its stubs. */
export function solved({ given, solved }: Original): Map<string, string> {
  return new Map([...given, ...[...solved].filter(([file]) => file.startsWith('src/'))])
}

/** For comparing folders, whatever their formatting and depth. */
export function codeOf(files: Files): Record<string, string> {
  const code = [...files].filter(([file]) => /\.(ts|proto|cjs)$/.test(file))
  return Object.fromEntries(code.map(([file, text]) => [file, normalize(text)]))
}
