/** The formula that turns test results into a mark. docs/exercises.md explains it. */

/** The test stages share the other 90 points. */
const EXPLORER_POINTS = 10

interface StageTally {
  readonly passed: number
  readonly total: number
}

export interface MarkInputs {
  /** Without the tests that an untouched exercise passes. */
  readonly stages: readonly StageTally[]
  readonly passesExplorer: boolean
  /** Whether anything failed, even a test that earns no points. */
  readonly hasFailure: boolean
}

/** @returns a whole number from 0 to 100. */
export function markFor({ stages, passesExplorer, hasFailure }: MarkInputs): number {
  const counted = stages.filter(({ total }) => total > 0)
  const stagePoints = (100 - EXPLORER_POINTS) / counted.length
  const points = counted.reduce(
    (sum, { passed, total }) => sum + (stagePoints * passed) / total,
    passesExplorer ? EXPLORER_POINTS : 0,
  )
  return Math.min(Math.round(points), hasFailure ? 99 : 100)
}
