/**
 * Shared support for the parts' test harnesses: seeds, the test log and run settings.
 */
export { AddedFields } from './added-fields.ts'
export { checkAgainstProto } from './proto-check.ts'
export { isExercise, referenceOnly } from './reference-only.ts'
export {
  forceMoreReelections,
  type NetworkKind,
  settings,
  TestRun,
} from './run.ts'
export {
  defineScenarios,
  shutDownAfterTest,
} from './scenario.ts'
export { seeded } from './seeded.ts'
export {
  expectAbout,
  expectSpreadBetween,
  POLL_MS,
  TICK_MS,
} from './timer-tolerances.ts'
export { wording } from './wording.ts'
