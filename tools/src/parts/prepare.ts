import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import { UsageError } from '../cli/exit.ts'
import { isWindows } from '../cli/platform.ts'
import { readText } from '../cli/read-text.ts'
import { unbroken } from '../cli/wrap.ts'
import { findSource } from './files.ts'
import { basePartName } from './find.ts'
import { linkPackages } from './packages.ts'

const PLATFORM_FILE = 'src/platform.ts'

/**
 * Gets an exercise or a puzzle ready to run.
 *
 * @param name like `exercises/part3`.
 * @throws UsageError if the code that we gave would fail here, and the learner be blamed.
 */
export function prepareCopy(root: string, name: string): void {
  const [part, folder] = [basePartName(name), join(root, name)]
  if (
    isWindows() &&
    existsSync(join(root, part, PLATFORM_FILE)) &&
    !supportsWindows(folder)
  ) {
    const advice = name.startsWith('puzzles/')
      ? `Rename ${posix.dirname(name)}, and open the puzzle again.`
      : 'To back it up and upgrade it, run:\n' +
        unbroken(`npm run exercise -- ${part} --force --from ${name}`)
    throw new UsageError(
      `${name} is from an earlier release, whose storage doesn't work on Windows. ${advice}`,
    )
  }
  linkPackages(root, folder)
}

/** Goes by the code, since people copy their old `src` into a new exercise. */
function supportsWindows(folder: string): boolean {
  const file = findSource(folder, PLATFORM_FILE)
  return file !== null && readText(join(folder, file)).includes('win32')
}
