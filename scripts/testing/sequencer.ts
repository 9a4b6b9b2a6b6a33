import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** These take minutes each. Longest first. */
const SLOWEST_FILES = [
  'site/site',
  'exercise/releases',
  'docs/commands',
  'exercise/grade',
]

/**
 * Without cached timings, Vitest sorts by file size, but a small file can keep one worker
 * busy for minutes after the others have finished.
 */
export class LongestFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b))
  }
}

function rank({ moduleId }: TestSpecification): number {
  const position = SLOWEST_FILES.findIndex((name) =>
    moduleId.endsWith(`/${name}.test.ts`),
  )
  return position === -1 ? SLOWEST_FILES.length : position
}
