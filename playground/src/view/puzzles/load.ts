/** Downloads a puzzle's code, and plays the run in which it fails. */
import { loadSources } from '../../own/sources.ts'
import { fromHash } from '../../sim/link.ts'
import { fetchPart, type Part } from '../../sim/part.ts'
import type { Playback } from '../../sim/playback.ts'
import type { LoadedPuzzle, PuzzleEntry } from '../../sim/puzzles.ts'

export interface Puzzle extends LoadedPuzzle {
  readonly number: number
  /** The file with the bug, as a key of `texts`. */
  readonly path: string
  /** The part's files, with the bug. Keyed by paths such as `part1/src/raft.ts`. */
  readonly texts: Readonly<Record<string, string>>
  readonly part: Part
}

export async function loadPuzzle(entry: PuzzleEntry): Promise<Puzzle> {
  const { part: adapter, puzzle } = await entry.load()
  const path = `part${entry.part}/${puzzle.file}`
  const texts = { ...(await loadSources(entry.part)), [path]: puzzle.text }
  const original = await fetchPart(entry.part)
  const sources = original.sources.map(({ file }) => ({ file, text: texts[file] ?? '' }))
  const part = { ...original, adapter, sources, variantLabel: 'in this puzzle' }
  return { ...puzzle, number: entry.number, path, texts, part }
}

/** Leaves the playback at the violation. */
export async function loadFailingRun(playback: Playback, puzzle: Puzzle): Promise<void> {
  const target = fromHash(puzzle.run)
  if (!target || !('recording' in target)) throw new Error(`no run: ${puzzle.run}`)
  await playback.loadAlone(target.recording, puzzle.part)
  await playback.runToViolation()
}
