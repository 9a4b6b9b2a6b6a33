/** The chapters' experiments edit a part, which is also its exercise's solution. */
import { ROOT } from '../../base/cli/root.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { undoCommand } from '../../base/parts/edited.ts'

export function warnIfSolutionIsEdited(
  part: string,
  consequence = 'the grader relies on it',
): string[] {
  return [`${part}/src`, `${part}/test`].flatMap((folder) => {
    const command = undoCommand(ROOT, folder)
    if (command === null) return []
    return (
      `warning: ${folder} has been edited, and ${consequence}.\n` +
      `  If that was an experiment, undo it with: ${unbroken(command)}`
    )
  })
}
