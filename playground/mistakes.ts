/**
 * A Vite plugin that compiles the bug gallery into the page. Each bug becomes a lazily
 * loaded copy of its part, with one file patched.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { takeOut } from 'tools/exercise/bodies'
import { partsWithExercise, readPlan } from 'tools/exercise/plan'
import type { Case } from 'tools/explore/case'
import { describeSchedule, sizeOf } from 'tools/explore/describe'
import { isPartSource } from 'tools/parts/find'
import { findMistake, readGallery, textWith } from 'tools/parts/mistake'
import { explanationOf } from 'tools/puzzle/explanation'
import { readPuzzles } from 'tools/puzzle/puzzles'
import { hintsFor, riddleOf } from 'tools/puzzle/riddle'
import type { Plugin } from 'vite'
import { storyText } from './src/sim/story.ts'

const ROOT = join(import.meta.dirname, '..')
const GALLERY = join(import.meta.dirname, 'src/sim/gallery.ts')
const PUZZLES = join(import.meta.dirname, 'src/sim/puzzles.ts')
const SKELETONS = join(import.meta.dirname, 'src/own/skeletons.ts')
const RUNS = join(import.meta.dirname, 'src/sim/runs.json')
const SHORTEST = join(ROOT, 'tools/gallery/shortest.json')
/** Explorer cases for the bugs that have no playground run. */
const CASES = join(import.meta.dirname, 'src/explorer/cases.json')
/** ID prefix of the virtual module that exports a patched file's text. */
const CHANGED = '\0changed-by:'
/** ID prefix of the virtual module that exports a puzzle's hints and explanation. */
const PUZZLE = '\0puzzle:'
const MARK = /\?mistake=([a-z0-9-]+)$/

interface KeptByVitest {
  experimental_defineCacheKeyGenerator(
    key: (module: { id: string }) => false | null,
  ): void
}

export function mistakes(): Plugin {
  return {
    name: 'mistakes',
    enforce: 'pre',
    // These modules are generated from other files, so Vitest must not cache them.
    configureVitest(vitest: KeptByVitest) {
      vitest.experimental_defineCacheKeyGenerator(({ id }) =>
        isOurs(id) ? false : null,
      )
    },
    async resolveId(id, importer) {
      if (id.startsWith(CHANGED) || id.startsWith(PUZZLE)) return id
      const name = MARK.exec(importer ?? '')?.[1]
      // Each bug gets its own copy of the part's files; packages are shared.
      if (name === undefined || !id.startsWith('.')) return null
      const found = await this.resolve(id, importer?.replace(MARK, ''), {
        skipSelf: true,
      })
      const isOfPart = found && isPartSource(found.id, ROOT)
      return isOfPart ? `${found.id}?mistake=${name}` : found
    },
    load(id) {
      if (id === GALLERY) return galleryModule()
      if (id === PUZZLES) return puzzlesModule()
      if (id === SKELETONS) return skeletonsModule()
      if (id.startsWith(PUZZLE)) return puzzleModule(Number(id.slice(PUZZLE.length)))
      if (id.startsWith(CHANGED)) return changedModule(id.slice(CHANGED.length))
      const name = MARK.exec(id)?.[1]
      if (name === undefined) return null
      const path = id.replace(MARK, '')
      const mistake = findMistake(name)
      if (path !== join(ROOT, mistake.path)) return readFileSync(path, 'utf8')
      return textWith(mistake)
    },
  }
}

function isOurs(id: string): boolean {
  const isMade = id.includes(CHANGED) || id.includes(PUZZLE) || MARK.test(id)
  return isMade || [GALLERY, PUZZLES, SKELETONS].includes(id)
}

function galleryModule(): string {
  const runs = readRuns()
  const cases = readCases()
  const rows = readGallery().mistakes.map(({ part, seen: _, path: __, ...mistake }) => {
    const { name } = mistake
    const number = Number(part.slice('part'.length))
    const lab = labWith(part, name)
    const shown = { run: runs[name] ?? null, told: tell(cases[name]) }
    const fields = JSON.stringify({ ...mistake, part: number, ...shown })
    const load =
      `async () => ({ ...await import(${JSON.stringify(lab)}), ` +
      `...await import(${JSON.stringify(CHANGED + name)}) })`
    return `{ ...${fields}, load: ${load} }`
  })
  return `export const GALLERY = [${rows.join(',\n')}]`
}

/** Describes the explorer's schedule, one step per line. */
function tell(found: Case | undefined): string[] {
  if (!found) return []
  const { schedule } = found
  // Storage cases run without a cluster.
  const isOfFiles = schedule.file || schedule.folder
  return [
    ...(isOfFiles ? [] : [`with ${sizeOf(schedule)}`]),
    ...describeSchedule(schedule),
  ]
}

/** Only puzzles with a failing playground run. The CLI covers the rest. */
function puzzlesModule(): string {
  const runs = readRuns()
  const shown = readPuzzles().filter(({ mistake }) => runs[mistake.name] !== undefined)
  const rows = shown.map(({ number, difficulty, mistake: { part, name } }) => {
    const fields = { number, difficulty, part: Number(part.slice('part'.length)) }
    const load =
      `async () => ({ ...await import(${JSON.stringify(labWith(part, name))}), ` +
      `...await import(${JSON.stringify(PUZZLE + number)}) })`
    return `{ ...${JSON.stringify(fields)}, load: ${load} }`
  })
  return `export const PUZZLES = [${rows.join(',\n')}]`
}

function skeletonsModule(): string {
  const file = 'src/raft.ts'
  const rows = partsWithExercise(ROOT).flatMap((part) => {
    const symbols = readPlan(ROOT, part)
      .stages.flatMap(({ write }) => write)
      .filter(({ symbol }) => symbol.startsWith(`${file}#`))
    // Part 4's exercise doesn't touch raft.ts.
    if (symbols.length === 0) return []
    const text = readFileSync(join(ROOT, part, file), 'utf8')
    return [[part.slice('part'.length), takeOut(text, file, symbols)]]
  })
  return `export const SKELETONS = ${JSON.stringify(Object.fromEntries(rows))}`
}

function puzzleModule(number: number): string {
  const found = readPuzzles().find((puzzle) => puzzle.number === number)
  if (!found) throw new Error(`there is no puzzle ${number}`)
  const { mistake } = found
  const riddle = riddleOf(mistake)
  const hints = hintsFor(riddle, mistake)
  const explanation = explanationOf(mistake, riddle)
  const run = shortestRunOf(mistake.name) ?? readRuns()[mistake.name]
  const puzzle = { ...riddle, hints, explanation, run }
  return `export const puzzle = ${JSON.stringify(puzzle)}`
}

/** The shortest counterexample as a link, or null if the model checker found none. */
function shortestRunOf(mistake: string): string | null {
  const found: Case | undefined = JSON.parse(readFileSync(SHORTEST, 'utf8'))[mistake]
  if (!found?.schedule.story) return null
  const { servers, story } = found.schedule
  const part = found.part.slice('part'.length)
  return `part=${part}&servers=${servers}&story=${storyText(story)}`
}

function readRuns(): Record<string, string> {
  return JSON.parse(readFileSync(RUNS, 'utf8'))
}

function readCases(): Record<string, Case> {
  return JSON.parse(readFileSync(CASES, 'utf8'))
}

function labWith(part: string, mistake: string): string {
  return `${join(ROOT, part, 'test/lab.ts')}?mistake=${mistake}`
}

function changedModule(name: string): string {
  const mistake = findMistake(name)
  const changed = { file: mistake.path, text: textWith(mistake) }
  return `export const changed = ${JSON.stringify(changed)}`
}
