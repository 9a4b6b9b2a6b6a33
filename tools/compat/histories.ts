// Released names under `tools/histories`; see docs/compatibility.md.

export {
  /** @deprecated */
  type Anomaly as Fault,
  /** @deprecated */
  invocationsAndReturns as momentsOf,
} from '../src/histories/anomaly.ts'
export {
  /** @deprecated */
  explainCheckResult as explain,
  explainCheckResult,
} from '../src/histories/explain.ts'
export type {
  Condition,
  History,
  /** @deprecated */
  ListItem as Pair,
  ListItem,
  Operation,
  /** @deprecated */
  OperationResponse as Answer,
  OperationResponse,
  StaleRead,
} from '../src/histories/history.ts'
export {
  /** @deprecated */
  acknowledgedVersions as versionsTold,
  acknowledgedVersions,
  /** @deprecated */
  keyValueModel as keyValue,
  keyValueModel,
  type Model,
  /** @deprecated */
  multiKeyModel as whole,
  multiKeyModel,
  /** @deprecated */
  registerModel as register,
  registerModel,
  /** @deprecated */
  type StoreState as Whole,
  type StoreState,
  /** @deprecated */
  writtenVersion as changedTo,
  writtenVersion,
} from '../src/histories/model.ts'
export {
  /** @deprecated */
  buildHistoryPicture as pictureOf,
  buildHistoryPicture,
  type CheckedHistory,
  /** @deprecated */
  type HistoryPicture as Picture,
  type HistoryPicture,
  /** @deprecated */
  type LinearizationStep as Step,
  type LinearizationStep,
  /** @deprecated */
  type OperationBar as Bar,
  type OperationBar,
  type Outcome,
} from '../src/histories/picture.ts'
export {
  checkHistory,
  type HistoryRow,
  /** @deprecated */
  historyFromRows as historyOf,
  historyFromRows,
  /** @deprecated */
  rowToEvent as eventOfRow,
  rowToEvent,
} from '../src/histories/rows.ts'
export {
  /** @deprecated */
  type LinearizationLimits as Limits,
  type LinearizationLimits,
  /** @deprecated */
  type LinearizationResult as Result,
  type LinearizationResult,
  /** @deprecated */
  searchLinearization as search,
  searchLinearization,
  type Verdict,
} from '../src/histories/search.ts'
export {
  /** @deprecated */
  noSkippedLines as nothingLeftOut,
  noSkippedLines,
  /** @deprecated */
  type SkippedLines as LeftOut,
  type SkippedLines,
} from '../src/histories/source.ts'
export {
  /** @deprecated */
  findStaleReadAnomaly as staleFault,
} from '../src/histories/stale-reads.ts'
export {
  /** @deprecated */
  findVersionAnomaly as versionFault,
  findVersionAnomaly,
} from '../src/histories/versions.ts'
export {
  /** @deprecated */
  VisitedSet as Seen,
} from '../src/histories/visited-set.ts'
export type { Found } from './histories-jepsen.ts'
export type { HistorySource } from './histories-readers.ts'
