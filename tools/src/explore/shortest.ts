/** The shortest counterexample for each gallery bug, computed once and checked in. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeFileAtomic } from '../cli/atomic-write.ts'
import { ROOT } from '../cli/root.ts'
import { presetTasks } from '../model-check/presets.ts'
import { compileWithBug, type GalleryBug } from '../parts/gallery-bugs.ts'
import type { FailingCase } from './case.ts'
import { caseFromReport, runModelCheck } from './model-check.ts'

const SHORTEST_CASES_FILE = join(ROOT, 'tools/gallery/shortest.json')

/** The time limit per preset. Most need a fraction of it on an idle machine. */
const LIMIT_MS = 30_000

/** The saved counterexamples, by bug name. Puzzles hide these names. */
export function readShortestCases(): Readonly<Record<string, FailingCase>> {
  return JSON.parse(readFileSync(SHORTEST_CASES_FILE, 'utf8'))
}

/**
 * Finds and saves a counterexample. @returns null if there is none within the bounds.
 */
export async function findShortestCase(bug: GalleryBug): Promise<FailingCase | null> {
  const { name, part: partName } = bug
  const code = await compileWithBug(bug)
  let shortest: FailingCase | null = null
  for (const task of presetTasks(partName, LIMIT_MS)) {
    const failingCase = caseFromReport(
      partName,
      task,
      await runModelCheck(name, code, task),
    )
    if (!failingCase) continue
    shortest = failingCase
    break
  }
  const otherCases = Object.entries(readShortestCases()).filter(
    ([other]) => other !== name,
  )
  const allCases = shortest ? [...otherCases, [name, shortest] as const] : otherCases
  const rows = allCases.sort(([a], [b]) => (a < b ? -1 : 1))
  const lines = rows.map(
    ([key, failingCase]) => `  ${JSON.stringify(key)}: ${JSON.stringify(failingCase)}`,
  )
  await writeFileAtomic(SHORTEST_CASES_FILE, [`{\n${lines.join(',\n')}\n}\n`])
  return shortest
}
