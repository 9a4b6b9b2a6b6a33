// Released names under `tools/exercise`; see docs/compatibility.md.

export {
  /** @deprecated */
  copyToBackup as copyAside,
  /** @deprecated */
  moveToBackup as moveAside,
} from '../src/exercise/backup.ts'
export {
  /** @deprecated */
  type CarriedFile as Carried,
  type CarriedFile,
  carryFile,
  /** @deprecated */
  type FileVersions as Versions,
  type FileVersions,
} from '../src/exercise/carry.ts'
export {
  /** @deprecated */
  type GivenMethod as Given,
  type GivenMethod,
  giveMethod,
} from '../src/exercise/give.ts'
export {
  /** @deprecated */
  type CreatedExercise as Made,
  type CreatedExercise,
  type ExerciseOptions,
  linkPackages,
  makeExercise,
} from '../src/exercise/make.ts'
export {
  /** @deprecated */
  type FileOverride as Text,
  /** @deprecated */
  SolutionPatcher as Lender,
} from '../src/exercise/solution-patcher.ts'
