/** Finds a puzzle's failing run once, then replays it on demand. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../cli/exit.ts'
import { type Case, readCase, saveCase } from '../explore/case.ts'
import { Explorer, NO_END } from '../explore/explore.ts'
import { loadPart } from '../explore/load.ts'
import type { Violation } from '../explore/run.ts'
import { readShortest } from '../explore/shortest.ts'
import { drawSeen, fileNameOf, logCase, writeTimeline } from '../explore/timeline.ts'
import type { Part } from '../lab/index.ts'
import { compileFolder, compilePart } from '../parts/compile.ts'
import { findRun } from './find.ts'
import { codeOf, layOut, runsOf, shortPath } from './folder.ts'
import type { Riddle } from './judge.ts'
import type { Puzzle } from './puzzles.ts'

export interface Shown {
  readonly case: Case
  /** Relative to the repository. */
  readonly log: string
  /** Page URLs. `picture` shows the client history, if that is what failed. */
  readonly timeline: string
  readonly picture: string | null
}

const AGAIN = 'npm run puzzle -- --again'

/** Beyond these limits, we assume that the reader's edit never terminates. */
const LIMITS = { seconds: 20, megabytes: 1024 }

/** Creates the puzzle's directory and failing run, unless they already exist. */
export async function prepare(
  puzzle: Puzzle,
  riddle: Riddle,
  seed: number,
): Promise<Shown> {
  layOut(puzzle, riddle)
  const file = caseFile(puzzle, seed)
  const { name: mistake, part: name, path, lease } = puzzle.mistake
  // A short run teaches best, but a reader who passes a seed wants a different one.
  const shortest = seed === puzzle.seed ? readShortest()[mistake] : undefined
  const part = await loadPart(await compilePart(name, { path, text: riddle.text }))
  const found = existsSync(file)
    ? await readCase(file)
    : (shortest ?? (await findRun(part, name, seed, lease)))
  if (!found) {
    throw new UsageError(
      `found no failing run for puzzle ${puzzle.number} starting at seed ${seed}`,
    )
  }
  await saveCase(file, found)
  return show(part, found, runsOf(puzzle))
}

/** Replays the same schedule against the reader's edited copy. */
export async function again(
  puzzle: Puzzle,
  seed: number,
): Promise<{ readonly violation: Violation | null; readonly shown: Shown | null }> {
  const found = await readCase(caseFile(puzzle, seed))
  const code = await compileFolder(shortPath(codeOf(puzzle)))
  const part = await loadPart(code)
  const explorer = await Explorer.create(1, LIMITS)
  const violation = await explorer.tryOut(code, found.schedule)
  await explorer.close()
  if (violation?.invariant === NO_END) return { violation, shown: null }
  return { violation, shown: await show(part, found, join(runsOf(puzzle), 'again')) }
}

async function show(part: Part, found: Case, outDir: string): Promise<Shown> {
  const name = fileNameOf(found)
  const log = join(outDir, `${name}.log`)
  const { seen } = await logCase(part, found, log, AGAIN)
  const timeline = await writeTimeline(log, outDir)
  const picture = seen && (await drawSeen(name, seen, outDir))
  return { case: found, log: shortPath(log), timeline, picture }
}

/** Where the run found by searching from `seed` is cached. */
function caseFile(puzzle: Puzzle, seed: number): string {
  return join(runsOf(puzzle), `from-seed-${seed}.json`)
}
