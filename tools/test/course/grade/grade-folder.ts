import { basename, join } from 'node:path'
import { ROOT } from '../../../src/base/cli/root.ts'
import { type Grade, type GradeOptions, grade } from '../../../src/course/grade/grade.ts'

/** Grades a folder that is named after its part, as if it were in `exercises`. */
export function gradeFolder(
  folder: string,
  options: Partial<GradeOptions> = {},
): Promise<Grade> {
  return grade({
    root: ROOT,
    name: `exercises/${basename(folder)}`,
    folder,
    outDir: join(folder, 'out'),
    seeds: 5,
    // One seed is enough, since the part's own tests already run with ten.
    scenarioSeeds: 1,
    ...options,
  })
}
