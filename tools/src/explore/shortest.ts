/** The shortest runs that show the gallery's mistakes, found once and then saved. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../cli/root.ts'
import { writeWhole } from '../cli/whole.ts'
import { tasksFor } from '../every/worlds.ts'
import { compileMistake, type Mistake } from '../parts/mistake.ts'
import type { Case } from './case.ts'
import { caseOf, tryEvery } from './every.ts'

const FILE = join(ROOT, 'tools/gallery/shortest.json')

/** The time limit for each world. Most need a fraction of it on an idle machine. */
const LIMIT_MS = 30_000

/** The runs that were found, by their mistakes' names. Puzzles hide these names. */
export function readShortest(): Readonly<Record<string, Case>> {
  return JSON.parse(readFileSync(FILE, 'utf8'))
}

/** Looks for a run, and saves it. @returns null when there is none within the limits. */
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
