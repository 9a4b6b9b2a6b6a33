/** The chapters' experiments edit a part, which is also its exercise's solution. */
import { spawnSync } from 'node:child_process'
import { ROOT } from '../cli/root.ts'
import { unbroken } from '../cli/wrap.ts'

export function warnIfSolutionIsEdited(
  part: string,
  consequence = 'the grader compares your code with it',
): string[] {
  const { status } = spawnSync('git', ['diff', '--quiet', '--', `${part}/src`], {
    cwd: ROOT,
  })
  if (status !== 1) return []
  return [
    `warning: ${part}/src has been edited, and ${consequence}.\n` +
      `  If that was an experiment, undo it with: ${unbroken(`git restore ${part}/src`)}`,
  ]
}
