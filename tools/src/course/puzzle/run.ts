/** Finds a puzzle's failing run once, then replays it on demand. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../../base/cli/exit.ts'
import { compileFolder, compilePart } from '../../base/parts/compile.ts'
import { type FailingCase, readCase, saveCase } from '../../sim/explore/case.ts'
import { loadPart } from '../../sim/explore/run/load.ts'
import type { Violation } from '../../sim/explore/run/run.ts'
import { readShortestCases } from '../../sim/explore/shortest.ts'
import { caseFileName, logCase, writeTimeline } from '../../sim/explore/timeline.ts'
import { Explorer, TERMINATION_INVARIANT } from '../../sim/explore/workers/explorer.ts'
import type { Part } from '../../sim/simulator/index.ts'
import { findRunOfBug } from './find.ts'
import {
  createPuzzleDir,
  puzzleCodeDir,
  puzzleRunsDir,
  repoRelativePath,
} from './folder.ts'
import type { PuzzleSolution } from './judge.ts'
import type { Puzzle } from './puzzles.ts'

export interface PuzzleArtifacts {
  readonly case: FailingCase
  /** Relative to the repository. */
  readonly log: string
  /** Page URLs. `picture` shows the client history, if that is what failed. */
  readonly timeline: string
  readonly picture: string | null
}

/** Beyond these limits, we assume that the reader's edit never terminates. */
const RUN_LIMITS = { seconds: 20, megabytes: 1024 }

/** Creates the puzzle's directory and failing run, unless they already exist. */
export async function preparePuzzle(
  puzzle: Puzzle,
  solution: PuzzleSolution,
  seed: number,
): Promise<PuzzleArtifacts> {
  createPuzzleDir(puzzle, solution)
  const file = caseFile(puzzle, seed)
  const { name: bugName, part: partName, path } = puzzle.bug
  // A short run teaches best, but a reader who passes a seed wants a different one.
  const shortestCase = seed === puzzle.seed ? readShortestCases()[bugName] : undefined
  const part = await loadPart(await compilePart(partName, { path, text: solution.text }))
  const failingCase = existsSync(file)
    ? await readCase(file)
    : (shortestCase ?? (await findRunOfBug(part, puzzle.bug, seed)))
  if (!failingCase) {
    throw new UsageError(
      `found no failing run for puzzle ${puzzle.number} starting at seed ${seed}`,
    )
  }
  await saveCase(file, failingCase)
  return writeArtifacts(
    part,
    failingCase,
    puzzleRunsDir(puzzle),
    replayCommand(puzzle, seed),
  )
}

/** Replays the same schedule against the reader's edited copy. */
export async function rerunPuzzle(
  puzzle: Puzzle,
  seed: number,
): Promise<{
  readonly violation: Violation | null
  readonly shown: PuzzleArtifacts | null
}> {
  const file = caseFile(puzzle, seed)
  if (!existsSync(file)) {
    throw new UsageError(
      `there is no run to repeat yet; first run ${replayCommand(puzzle, seed)}`,
    )
  }
  const failingCase = await readCase(file)
  const code = await compileFolder(repoRelativePath(puzzleCodeDir(puzzle)))
  const part = await loadPart(code)
  const explorer = await Explorer.create(1, RUN_LIMITS)
  const failure = await explorer.runSchedule(code, failingCase.schedule)
  const violation = failure?.violation ?? null
  await explorer.close()
  if (violation?.invariant === TERMINATION_INVARIANT) return { violation, shown: null }
  const outDir = join(puzzleRunsDir(puzzle), 'again')
  const command = `${replayCommand(puzzle, seed)} --again`
  return { violation, shown: await writeArtifacts(part, failingCase, outDir, command) }
}

/** Names the puzzle and the seed, since the reader may have opened others by then. */
function replayCommand({ number }: Puzzle, seed: number): string {
  return `npm run puzzle -- --puzzle ${number} --seed ${seed}`
}

async function writeArtifacts(
  part: Part,
  failingCase: FailingCase,
  outDir: string,
  command: string,
): Promise<PuzzleArtifacts> {
  const name = caseFileName(failingCase)
  const log = join(outDir, `${name}.log`)
  const { picture } = await logCase(part, failingCase, log, command)
  const timeline = await writeTimeline(log, outDir)
  return { case: failingCase, log: repoRelativePath(log), timeline, picture }
}

/** Where the run found by searching from `seed` is cached. */
function caseFile(puzzle: Puzzle, seed: number): string {
  return join(puzzleRunsDir(puzzle), `from-seed-${seed}.json`)
}
