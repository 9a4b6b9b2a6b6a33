/**
 * Keeps the gallery's stored runs up to date. Each bug has a playground run or else an
 * explorer case, and some also have a shortest counterexample:
 *
 *     npm run mistake-runs -- [--seconds N] [--check] [name…]
 *
 * A run that still shows its violation, and any harm in playground/test/harms.ts, is kept.
 * Otherwise we search for one that does, for up to N seconds (default: 12) in the
 * playground, and then with the explorer. With --check, it only reports the runs that are
 * out of date.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual, parseArgs } from 'node:util'
import { createServer } from 'vite'
import { runMain, UsageError } from '../../tools/src/base/cli/exit.ts'
import { writeFilesAtomic } from '../../tools/src/base/cli/files/atomic-write.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { printError, printLine } from '../../tools/src/base/cli/terminal/print.ts'
import { unbroken } from '../../tools/src/base/cli/terminal/wrap.ts'
import { compilePart } from '../../tools/src/base/parts/compile.ts'
import {
  compileWithBug,
  findGalleryBug,
  type GalleryBug,
  readGallery,
} from '../../tools/src/base/parts/gallery-bugs.ts'
import { findRunOfBug } from '../../tools/src/course/puzzle/find.ts'
import { readPuzzleSeeds } from '../../tools/src/course/puzzle/puzzles.ts'
import type { FailingCase } from '../../tools/src/sim/explore/case.ts'
import { loadPart } from '../../tools/src/sim/explore/run/load.ts'
import { runSchedule } from '../../tools/src/sim/explore/run/run.ts'
import {
  findShortestCase,
  readShortestCases,
  saveShortestCase,
} from '../../tools/src/sim/explore/shortest.ts'
import type { Part } from '../../tools/src/sim/simulator/part.ts'

const RUNS_FILE = join(ROOT, 'playground/src/sim/runs.json')
const CASES_FILE = join(ROOT, 'playground/src/explorer/cases.json')

interface PlaygroundRun {
  readonly invariant: string
  readonly link: string
}

/** The exports of playground/test/find-run.ts, which only Vite can load. */
interface Playground {
  invariantViolatedBy(link: string, buggy: Part): Promise<string | null>
  findRun(
    bug: GalleryBug,
    buggy: Part,
    invariant: string | undefined,
    timeoutMs: number,
  ): Promise<PlaygroundRun | null>
}

const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: { seconds: { type: 'string', default: '12' }, check: { type: 'boolean' } },
})
const runs: Record<string, PlaygroundRun> = JSON.parse(readFileSync(RUNS_FILE, 'utf8'))
const cases: Record<string, FailingCase> = JSON.parse(readFileSync(CASES_FILE, 'utf8'))
const originals = new Map<string, Part>()
// One bug reads the wall clock, so freeze it.
Date.now = () => Date.UTC(2026, 0)

process.exitCode = await runMain(async () => {
  if (!(Number(options.seconds) > 0))
    throw new UsageError(`--seconds ${options.seconds}: it must be a positive number`)
  const bugs = names.length > 0 ? names.map(findGalleryBug) : readGallery().bugs
  const vite = await createServer({
    configFile: false,
    root: join(ROOT, 'playground'),
    server: { middlewareMode: true, ws: false, watch: null },
    appType: 'custom',
    logLevel: 'error',
  })
  try {
    printLine(`Replaying the stored runs of ${bugs.length} bugs …`)
    const playground = (await vite.ssrLoadModule('/test/find-run.ts')) as Playground
    let exitCode = 0
    for (const bug of bugs) {
      const problem = await update(bug, playground).catch((e: Error) => e.message)
      if (problem === null) continue
      printError(`  error: ${bug.name}: ${problem}`)
      exitCode = 1
    }
    return exitCode
  } finally {
    await vite.close()
  }
})

/** @returns what is left for a person to do, or null. */
async function update(bug: GalleryBug, playground: Playground): Promise<string | null> {
  const { name } = bug
  const buggy = await loadPart(await compileWithBug(bug))
  const [run, stored, shortest] = [runs[name], cases[name], readShortestCases()[name]]
  const replayed = stored && (await replay(stored, buggy))
  const isRunCurrent = run
    ? (await playground.invariantViolatedBy(run.link, buggy)) === run.invariant
    : stored !== undefined && isDeepStrictEqual(replayed, stored)
  const replayedShortest = shortest && (await replay(shortest, buggy))
  const isShortestCurrent = isDeepStrictEqual(replayedShortest, shortest)
  if (isRunCurrent && isShortestCurrent) return null
  if (options.check)
    return `a stored run is out of date; run ${unbroken('npm run mistake-runs')}`
  printLine(`refreshing the stored runs of ${name} …`)
  const notFound = (invariant = 'an invariant'): string =>
    `found no run that violates ${invariant}; if the edit masks this bug, ` +
    `update tools/gallery/${name}.diff and run ${unbroken('npm run mistake-runs')}`
  if (!isRunCurrent) {
    const invariant = run?.invariant ?? stored?.violation.invariant
    const timeoutMs = 1_000 * Number(options.seconds)
    const found =
      replayed ??
      (await playground.findRun(bug, buggy, invariant, timeoutMs)) ??
      (await findExplorerCase(bug, buggy, invariant))
    if (!found) return notFound(invariant)
    save(name, found)
  }
  if (shortest && !isShortestCurrent) {
    const { invariant } = shortest.violation
    const found = replayedShortest ?? (await findShortestCase(bug, invariant))
    if (!found) return notFound(invariant)
    await saveShortestCase(name, found)
  }
  return null
}

/** The case as it runs now, if the bug is still what violates its invariant. */
async function replay(stored: FailingCase, buggy: Part): Promise<FailingCase | null> {
  const { part, schedule } = stored
  const original = originals.get(part) ?? (await loadPart(await compilePart(part)))
  originals.set(part, original)
  const { violation } = await runSchedule(buggy, schedule)
  if (violation?.invariant !== stored.violation.invariant) return null
  if ((await runSchedule(original, schedule)).violation) return null
  return JSON.parse(JSON.stringify({ ...stored, violation }))
}

/** Starts from the counterexample that the bug's puzzle uses. */
async function findExplorerCase(
  bug: GalleryBug,
  buggy: Part,
  invariant?: string,
): Promise<FailingCase | null> {
  const seed = readPuzzleSeeds()[bug.name]?.seed ?? 1
  const found = await findRunOfBug(buggy, bug, seed, invariant)
  return found && { ...found, mistake: bug.name }
}

function save(name: string, found: PlaygroundRun | FailingCase): void {
  delete runs[name]
  delete cases[name]
  if ('link' in found) runs[name] = found
  else cases[name] = found
  for (const [file, rows] of Object.entries({
    [RUNS_FILE]: runs,
    [CASES_FILE]: cases,
  })) {
    const sorted = Object.entries(rows).sort(([a], [b]) => (a < b ? -1 : 1))
    writeFilesAtomic([
      [file, `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`],
    ])
  }
}
