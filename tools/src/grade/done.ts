/**
 * After a full score, prints a recap, a diff against the solution, and the next step.
 */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { paint, say } from '../cli/print.ts'
import { writeWhole } from '../cli/whole.ts'
import { partsWithExercise, readPlan } from '../exercise/plan.ts'
import type { Grade } from './grade.ts'

export async function tellWhatIsNext(
  root: string,
  { part, exercise }: Grade,
  outDir: string,
): Promise<void> {
  say(`\n${paint('bold', 'What you learned')}  ${readPlan(root, part).teaches}`)
  const page = await besideThePart(root, part, exercise, outDir)
  say(`compare with the solution  ${page}`)
  const parts = partsWithExercise(root)
  const next = parts[parts.indexOf(part) + 1]
  if (next !== undefined) {
    say(`continue with your code    npm run exercise -- ${next} --from ${exercise}`)
  } else say('try a real cluster         npm run cluster')
}

/** @returns the URL of a page that shows both versions side by side. */
async function besideThePart(
  root: string,
  part: string,
  exercise: string,
  outDir: string,
): Promise<string> {
  // These are slow to load, and only a full score needs them.
  const [{ compareParts }, { pageOf }] = await Promise.all([
    import('../diff/compare.ts'),
    import('../diff/page.ts'),
  ])
  const file = join(outDir, 'beside.html')
  await writeWhole(file, [await pageOf(compareParts(root, part, exercise), [], [])])
  return pathToFileURL(file).href
}
