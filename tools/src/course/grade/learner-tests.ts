/** The grader runs our tests. An exercise has copies, which may be edited. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from '../../base/cli/files/read-text.ts'
import { relativePath, slashed } from '../../base/cli/platform.ts'
import type { TestError } from '../dotest/failure.ts'

/** @param file relative to both folders. */
export function hasSameTestFile(folder: string, partDir: string, file: string): boolean {
  // An exercise is deeper than its part, so its relative imports are longer.
  const read = (dir: string) => readText(join(dir, file)).replaceAll('../', '')
  return existsSync(join(folder, file)) && read(folder) === read(partDir)
}

/**
 * Points a stack trace at the learner's tests, where they match ours. An editor makes a
 * link of each path, and from our copy, "Go to Definition" would open the solution.
 */
export function inLearnerTests(
  error: TestError,
  { root, part, exercise }: Readonly<Record<'root' | 'part' | 'exercise', string>>,
): TestError {
  const [folder, partDir] = [join(root, exercise), join(root, part)]
  const stacks = (error.stacks ?? []).map((frame) => {
    const file = relativePath(partDir, frame.file)
    const isSame = file.startsWith('test/') && hasSameTestFile(folder, partDir, file)
    return isSame ? { ...frame, file: slashed(join(folder, file)) } : frame
  })
  return { ...error, stacks }
}
