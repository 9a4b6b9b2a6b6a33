import { existsSync, readdirSync, realpathSync } from 'node:fs'
import { basename, join, sep } from 'node:path'
import { removeIfPossible } from '../../base/cli/cleanup.ts'
import { UsageError } from '../../base/cli/exit.ts'
import { withAdvice } from '../../base/cli/files/atomic-write.ts'
import { relativePath } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { basePartName, isExercise, resolvePart } from '../../base/parts/find.ts'
import { prepareCopy } from '../../base/parts/prepare.ts'
import { partsWithExercise } from '../exercise/plan.ts'
import { addSupportFiles } from '../exercise/support-files.ts'
import { exerciseTarget, isOutdated } from '../exercise/upgrade/upgrade.ts'

/** Resolves a command-line argument to an exercise. @throws UsageError */
export function resolveExercise(argument: string): string {
  const parts = partsWithExercise(ROOT)
  completeIfSourcesOnly(argument, parts)
  const name = resolvePart(argument, parts)
  if (name !== null && isExercise(name)) return name
  const part = parts.find((each) => each === basename(argument)) ?? parts[0]
  throw new UsageError(
    isExercise(`exercises/${part}`)
      ? `${argument} is not an exercise; did you mean exercises/${part}?`
      : `there is no exercise ${argument}; create one with ${unbroken(`npm run exercise -- ${part}`)} ` +
          '(folders must be named exercises/partN or exercises/partN-before-M)',
  )
}

/** The grader needs only `src`, but the commands in its report need a whole exercise. */
function completeIfSourcesOnly(argument: string, parts: readonly string[]): void {
  if (!existsSync(join(argument, 'src/raft.ts')) || existsSync(join(argument, 'test')))
    return
  const folder = realpathSync(argument)
  const part = basePartName(folder)
  if (!folder.startsWith(join(ROOT, 'exercises', sep)) || !parts.includes(part)) return
  if (isOutdated(folder, exerciseTarget(ROOT, part, folder)))
    prepareCopy(ROOT, relativePath(ROOT, folder))
  else addSupportFilesOrNone(part, folder)
}

/** With only some of them, the folder would look complete to the next run. */
function addSupportFilesOrNone(part: string, folder: string): void {
  const own = readdirSync(folder)
  try {
    addSupportFiles(ROOT, part, folder)
  } catch (error) {
    const added = readdirSync(folder).filter((name) => !own.includes(name))
    for (const name of added) removeIfPossible(join(folder, name))
    throw withAdvice(error, folder)
  }
}

/** Resolves the argument that goes with `--class`. @throws UsageError */
export function resolveMarkedPart(argument: string): string {
  const parts = partsWithExercise(ROOT)
  if (parts.includes(basename(argument))) return basename(argument)
  throw new UsageError(`with --class, name the part to mark: ${parts.join(', ')}`)
}

/** The command that replays one seed in the explorer. */
export function explorerReplayCommand(exercise: string, seed: number): string {
  return `npm run explore -- ${exercise} --seeds 1 --from ${seed}`
}
