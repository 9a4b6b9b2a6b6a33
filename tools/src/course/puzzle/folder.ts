/** A puzzle's directory holds a buggy copy of a part and the failing run. */
import { cpSync, existsSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { UsageError } from '../../base/cli/exit.ts'
import { createFolderAtomic } from '../../base/cli/files/atomic-write.ts'
import { readText } from '../../base/cli/files/read-text.ts'
import { relativePath, slashed } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { fixTestImports, pathToRoot, withPathsToRoot } from '../../base/parts/copy.ts'
import { type Files, findSource, listFilesRecursively } from '../../base/parts/files.ts'
import { FOLDER_FORMAT, formatOf, packageJsonFor } from '../../base/parts/packages.ts'
import { prepareCopy } from '../../base/parts/prepare.ts'
import { pairLines } from '../../base/source/line-diff.ts'
import type { PuzzleSolution } from './judge.ts'
import { PUZZLES_FOLDER } from './progress.ts'
import type { Puzzle } from './puzzles.ts'
import { solutionForBug } from './solution.ts'

/** The directory with the code, named after the part. */
export function puzzleCodeDir({ number, bug }: Puzzle): string {
  return join(PUZZLES_FOLDER, String(number), bug.part)
}

/** The directory with the runs, logs and timelines. */
export function puzzleRunsDir({ number }: Puzzle): string {
  return join(PUZZLES_FOLDER, String(number), 'run')
}

/** Packages are linked, and there is no README to test. */
const EXCLUDED_NAMES = ['node_modules', 'readme.test.ts']

/** Copies the part and applies the puzzle's bug. An existing copy keeps its code. */
export function createPuzzleDir(puzzle: Puzzle, solution: PuzzleSolution): void {
  const folder = puzzleCodeDir(puzzle)
  if (!existsSync(folder))
    createFolderAtomic(folder, (draft) => copyPart(puzzle, solution, draft))
  prepareCopy(ROOT, repoRelativePath(folder))
}

function copyPart(puzzle: Puzzle, solution: PuzzleSolution, folder: string): void {
  const { part } = puzzle.bug
  cpSync(join(ROOT, part), folder, {
    recursive: true,
    filter: (path) => !EXCLUDED_NAMES.includes(basename(path)) && !path.endsWith('.md'),
  })
  fixTestImports(ROOT, folder)
  writeFileSync(join(folder, solution.file), solution.text)
  const packageJson = join(folder, 'package.json')
  writeFileSync(packageJson, packageJsonFor(ROOT, readText(packageJson), folder, part))
}

/** What `createPuzzleDir` makes of these files of the part. */
export function puzzleFiles({ bug }: Puzzle, part: Files, folder: string): Files {
  const toRoot = pathToRoot(ROOT, folder)
  const { file, text } = solutionForBug(
    bug,
    part.get(bug.path.slice(bug.part.length + 1)),
  )
  return new Map(
    [...part].map(([path, text]) => [path, withPathsToRoot(text, path, toRoot)]),
  )
    .set(file, text)
    .set(
      'package.json',
      packageJsonFor(ROOT, part.get('package.json') ?? '', folder, bug.part),
    )
}

export interface GuessLocation {
  /** Relative to the part: `src/raft.ts`. */
  readonly file: string
  readonly line: number
}

/**
 * Maps a guess such as `src/raft.ts:120` to the puzzle's original text, since the reader
 * may have edited their copy. Returns null for a line that the reader added.
 * @throws UsageError if the file or line doesn't exist.
 */
export function resolveGuess(
  puzzle: Puzzle,
  solution: PuzzleSolution,
  text: string,
): GuessLocation | null {
  const [, path = '', digits = ''] = /^(.+?):(\d+)(?::\d+)?$/.exec(slashed(text)) ?? []
  const listSources = () => listFilesRecursively(join(puzzleCodeDir(puzzle), 'src'))
  if (path === '') {
    throw new UsageError(
      `expected FILE:LINE, such as src/${listSources()[0]}:12, but got "${text}"`,
    )
  }
  upgradeBeforeGuess(puzzleCodeDir(puzzle), path, Number(digits))
  const candidates = listSources().filter(
    (source) => basename(source) === basename(path),
  )
  const source =
    candidates.find((source) => path.endsWith(`/${source}`)) ?? candidates[0]
  if (source === undefined) {
    throw new UsageError(
      `the puzzle has no ${path}; its src directory contains ${listSources().join(', ')}`,
    )
  }
  const editedText = readText(join(puzzleCodeDir(puzzle), 'src', source))
  const partDir = join(ROOT, puzzle.bug.part)
  const file = findSource(partDir, `src/${source}`) ?? `src/${source}`
  const lineCount = editedText.trimEnd().split('\n').length
  const line = Number(digits)
  if (line < 1 || line > lineCount) {
    throw new UsageError(
      `${file} has only ${lineCount} lines; there is no line ${digits}`,
    )
  }
  const originalText =
    file === solution.file ? solution.text : readText(join(partDir, file))
  const originalLine = originalLineNumber(originalText, editedText, line)
  return originalLine === null ? null : { file, line: originalLine }
}

/** @throws UsageError if that changes the guessed line, so that no try is wasted. */
function upgradeBeforeGuess(folder: string, path: string, line: number): void {
  const guessed = (): string | null | undefined => {
    const file = findSource(folder, `src/${basename(path)}`)
    return file && readText(join(folder, file)).split('\n')[line - 1]
  }
  if (formatOf(folder) === FOLDER_FORMAT) return
  const before = guessed()
  prepareCopy(ROOT, repoRelativePath(folder))
  if (guessed() !== before)
    throw new UsageError('the upgrade has moved that line; look up its number again')
}

/** Maps a line number back to the unedited text; null if the line is new. */
export function originalLineNumber(
  originalText: string,
  editedText: string,
  line: number,
): number | null {
  const pairs = pairLines(originalText.split(/(?<=\n)/), editedText.split(/(?<=\n)/))
  const [index] = [...pairs].find(([, edited]) => edited === line - 1) ?? []
  return index === undefined ? null : index + 1
}

export function repoRelativePath(path: string): string {
  return relativePath(ROOT, path)
}
