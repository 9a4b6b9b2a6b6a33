/** The shortest counterexample for each gallery bug, computed once and checked in. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeFileAtomic } from '../../base/cli/files/atomic-write.ts'
import { ROOT } from '../../base/cli/root.ts'
import { compileWithBug, type GalleryBug } from '../../base/parts/gallery-bugs.ts'
import { presetTasks } from '../model-check/presets.ts'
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
 * @param invariant the one that the counterexample must violate, if it matters.
 * @returns null if there is none within the bounds.
 */
export async function findShortestCase(
  bug: GalleryBug,
  invariant?: string,
): Promise<FailingCase | null> {
  const code = await compileWithBug(bug)
  for (const task of presetTasks(bug.part, LIMIT_MS)) {
    const found = caseFromReport(
      bug.part,
      task,
      await runModelCheck(bug.name, code, task),
    )
    if (found && (invariant === undefined || found.violation.invariant === invariant))
      return found
  }
  return null
}

/** @param shortest null removes the bug's counterexample. */
export async function saveShortestCase(
  name: string,
  shortest: FailingCase | null,
): Promise<void> {
  const otherCases = Object.entries(readShortestCases()).filter(
    ([other]) => other !== name,
  )
  const allCases = shortest ? [...otherCases, [name, shortest] as const] : otherCases
  const rows = allCases.sort(([a], [b]) => (a < b ? -1 : 1))
  const lines = rows.map(
    ([key, failingCase]) => `  ${JSON.stringify(key)}: ${JSON.stringify(failingCase)}`,
  )
  await writeFileAtomic(SHORTEST_CASES_FILE, [`{\n${lines.join(',\n')}\n}\n`])
}
