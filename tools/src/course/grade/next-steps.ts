/**
 * After a full score, prints a recap, a diff against the solution, and the next step.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { writeFileAtomic } from '../../base/cli/files/atomic-write.ts'
import { isWindows } from '../../base/cli/platform.ts'
import {
  colorize,
  printLine,
  printRow,
  printVerbatim,
} from '../../base/cli/terminal/print.ts'
import { partsWithExercise, readPlan } from '../exercise/plan.ts'
import type { Grade } from './grade.ts'

export async function printNextSteps(
  root: string,
  { part, exercise }: Grade,
  outDir: string,
): Promise<void> {
  printLine('')
  printRow(`${colorize('bold', 'What you learned')}  `, readPlan(root, part).teaches)
  const page = await writeSolutionDiff(root, part, exercise, outDir)
  printVerbatim(`compare with the solution  ${page}`)
  if (existsSync(join(root, part, 'src/api.ts'))) {
    for (const step of serverSteps(exercise)) printVerbatim(step)
  }
  const parts = partsWithExercise(root)
  const nextPart = parts[parts.indexOf(part) + 1]
  if (nextPart !== undefined) {
    printVerbatim(
      `continue with your code    npm run exercise -- ${nextPart} --from ${exercise}`,
    )
  }
}

/** How to run the finished service. The dashboard and the chaos test need WSL. */
export function serverSteps(exercise: string): string[] {
  return isWindows()
    ? [
        `run your own server        node raft ${exercise} serve --id 0`,
        '                           (and 1 and 2, each in its own terminal)',
        `send it a request          node raft ${exercise} put color blue`,
      ]
    : [
        `run your own cluster       npm run cluster -- --part ${exercise}`,
        `send it a request          ./raft.sh ${exercise} put color blue`,
        `test it under real faults  npm run chaos -- ${exercise}`,
      ]
}

/** @returns the URL of a page that compares the two versions. */
async function writeSolutionDiff(
  root: string,
  part: string,
  exercise: string,
  outDir: string,
): Promise<string> {
  // These are slow to load, and only a full score needs them.
  const [{ compareParts }, { renderDiffPage }] = await Promise.all([
    import('../diff/compare.ts'),
    import('../diff/page.ts'),
  ])
  const file = join(outDir, 'beside.html')
  await writeFileAtomic(file, [renderDiffPage(root, compareParts(root, part, exercise))])
  return pathToFileURL(file).href
}
