import { BaseSequencer, type TestSpecification, type Vitest } from 'vitest/node'

/** These take minutes each. Longest first. */
const SLOWEST_FILES = ['site/site', 'docs/commands', 'grade/grade']

/** Many of these need a Unix shell, so on Windows they run only if they are named. */
export const TOOL_TESTS = '{tools,playground}/**'

/** Whether a file has a part's scenarios or rule tests, rather than tests of its plumbing. */
export function isLesson({ moduleId }: { readonly moduleId: string }): boolean {
  return /\/part\d+\/test\/[^/]+$/.test(moduleId)
}

/** Whether this is `npm test` without named tests or files. */
export function isQuickRun({ config }: Vitest): boolean {
  return config.tagsFilter?.includes('!slow') ?? false
}

/**
 * A quick run starts with the lessons, so that it can stop if one fails. Other runs start
 * with the slowest files, which would keep one worker busy after the others have finished.
 */
export class TestSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = (file: TestSpecification) =>
      isQuickRun(this.ctx) ? Number(!isLesson(file)) : rankByDuration(file)
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b))
  }
}

function rankByDuration({ moduleId }: TestSpecification): number {
  const position = SLOWEST_FILES.findIndex((name) =>
    moduleId.endsWith(`/${name}.test.ts`),
  )
  return position === -1 ? SLOWEST_FILES.length : position
}
