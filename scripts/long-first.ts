import { relative } from 'node:path'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { isSlow } from './long-tests.ts'

/** These take minutes each. Longest first. */
const LONGEST = [
  'docs/commands',
  'site/site',
  'exercise/releases.slow',
  'exercise/grade',
  'diff/command',
]

/**
 * Starts the slowest test files first. Without cached timings, vitest sorts by file
 * size, but a small file can take minutes and keep one worker busy long after the others
 * have finished.
 */
export class LongestFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    const ranks = new Map(sorted.map((file) => [file, schedulingRank(file)]))
    const rank = (file: TestSpecification) => ranks.get(file) ?? 0
    return sorted.sort((a, b) => rank(a) - rank(b))
  }
}

/** Keeps each project's files together, since they share loaded modules. */
function schedulingRank({ project, moduleId }: TestSpecification): number {
  if (project.name !== 'tools') return LONGEST.length + 2
  const position = LONGEST.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`))
  if (position !== -1) return position
  const file = relative(project.vitest.config.root, moduleId)
  return LONGEST.length + (isSlow(file) ? 0 : 1)
}
