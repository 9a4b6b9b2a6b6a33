/** The shortest counterexample for each gallery bug, computed once and checked in. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../cli/root.ts'
import { writeWhole } from '../cli/whole.ts'
import { tasksFor } from '../every/worlds.ts'
import { compileMistake, type Mistake } from '../parts/mistake.ts'
import type { Case } from './case.ts'
import { caseOf, tryEvery } from './every.ts'

const FILE = join(ROOT, 'tools/gallery/shortest.json')

/** The time limit per preset. Most need a fraction of it on an idle machine. */
const LIMIT_MS = 30_000

/** The saved counterexamples, by bug name. Puzzles hide these names. */
export function readShortest(): Readonly<Record<string, Case>> {
  return JSON.parse(readFileSync(FILE, 'utf8'))
}

/**
 * Finds and saves a counterexample. @returns null if there is none within the bounds.
 */
export async function findShortest(mistake: Mistake): Promise<Case | null> {
  const { name, part: ofPart } = mistake
  const code = await compileMistake(mistake)
  let found: Case | null = null
  for (const task of tasksFor(ofPart, LIMIT_MS)) {
    const run = caseOf(ofPart, task, await tryEvery(name, code, task))
    if (!run) continue
    found = run
    break
  }
  const others = Object.entries(readShortest()).filter(([other]) => other !== name)
  const all = found ? [...others, [name, found] as const] : others
  const rows = all.sort(([a], [b]) => (a < b ? -1 : 1))
  const lines = rows.map(
    ([key, run]) => `  ${JSON.stringify(key)}: ${JSON.stringify(run)}`,
  )
  await writeWhole(FILE, [`{\n${lines.join(',\n')}\n}\n`])
  return found
}
