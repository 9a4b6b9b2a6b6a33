/**
 * Finds a failing run for each gallery bug to use as a puzzle, and saves its seed and
 * length:
 *
 *     npm run puzzle-seeds -- [name…]
 *
 * A new bug gets the next puzzle number, and a deleted bug is dropped from the list.
 */
import { createHash } from 'node:crypto'
import { writeFilesAtomic } from '../../tools/src/base/cli/files/atomic-write.ts'
import {
  compileWithBug,
  type GalleryBug,
  readGallery,
} from '../../tools/src/base/parts/gallery-bugs.ts'
import { findRunOfBug } from '../../tools/src/course/puzzle/find.ts'
import {
  type PuzzleSeedEntry,
  readPuzzleSeeds,
  SEEDS_FILE,
} from '../../tools/src/course/puzzle/puzzles.ts'
import { loadPart } from '../../tools/src/sim/explore/run/load.ts'
import { runSchedule } from '../../tools/src/sim/explore/run/run.ts'

const { bugs } = readGallery()
const requestedNames = process.argv.slice(2)
const savedSeeds = readPuzzleSeeds()
const seedsByBug = new Map<string, PuzzleSeedEntry>(
  Object.entries(savedSeeds).filter(([name]) => bugs.some((bug) => bug.name === name)),
)

for (const bug of shuffled(bugs)) {
  const { name } = bug
  if (requestedNames.length > 0 ? !requestedNames.includes(name) : seedsByBug.has(name))
    continue
  const seedEntry = await findPuzzleRun(bug)
  if (seedEntry) seedsByBug.set(name, seedEntry)
  else seedsByBug.delete(name)
  process.stdout.write(
    `${name}: ${seedEntry ? JSON.stringify(seedEntry) : 'none found'}\n`,
  )
  const sorted = [...seedsByBug].sort(([, a], [, b]) => a.number - b.number)
  const lines = sorted.map(([name, seedEntry]) => `  "${name}": ${formatRow(seedEntry)}`)
  writeFilesAtomic([[SEEDS_FILE, `{\n${lines.join(',\n')}\n}\n`]])
}

async function findPuzzleRun(bug: GalleryBug): Promise<PuzzleSeedEntry | null> {
  const part = await loadPart(await compileWithBug(bug))
  const found = await findRunOfBug(part, bug, 1)
  if (!found) return null
  const { events } = await runSchedule(part, found.schedule)
  const number = seedsByBug.get(bug.name)?.number ?? nextNumber()
  return { number, seed: found.foundWithSeed, events }
}

/** A stable shuffle, so that puzzle numbers don't give away a bug's group or name. */
function shuffled(bugs: readonly GalleryBug[]): GalleryBug[] {
  const key = ({ name }: GalleryBug) => createHash('sha256').update(name).digest('hex')
  return bugs.toSorted((a, b) => key(a).localeCompare(key(b), 'en'))
}

function nextNumber(): number {
  return Math.max(0, ...[...seedsByBug.values()].map(({ number }) => number)) + 1
}

function formatRow(seedEntry: PuzzleSeedEntry): string {
  const fields = Object.entries(seedEntry).map(([key, value]) => `"${key}": ${value}`)
  return `{ ${fields.join(', ')} }`
}
