// Released names under `tools/viz`; see docs/compatibility.md.

export {
  type CompareOptions,
  compareRuns,
  /** @deprecated */
  type RunComparison as Compared,
  type RunComparison,
} from '../src/viz/compare.ts'
export {
  type Difference,
  /** @deprecated */
  type DifferenceSide as Side,
  type DifferenceSide,
  /** @deprecated */
  findDifferences as differencesOf,
  findDifferences,
} from '../src/viz/differences.ts'
export {
  InputError,
  /** @deprecated */
  type LogInput as Input,
  type LogInput,
  type WriteOptions,
  /** @deprecated */
  type WrittenTimelines as Timelines,
  type WrittenTimelines,
  /** @deprecated */
  writeLogTimelines as timelinesOf,
  writeLogTimelines,
  writeTimelines,
} from '../src/viz/index.ts'
export {
  /** @deprecated */
  type ParsedGoLine as Prose,
  /** @deprecated */
  type ParsedGoRpc as ProseMessage,
  /** @deprecated */
  parseHarnessMessage as readHarnessProse,
  /** @deprecated */
  parseServerMessage as readServerProse,
} from '../src/viz/read/go-messages.ts'
export {
  /** @deprecated */
  GoRpcMatcher as GoMatcher,
} from '../src/viz/read/go-rpc-matcher.ts'
export {
  /** @deprecated */
  GoTestReader as GoReader,
} from '../src/viz/read/go-test-output.ts'
export {
  /** @deprecated */
  MAX_INT32 as MOST_COUNT,
  MAX_INT32,
  /** @deprecated */
  MAX_NESTING_DEPTH as MOST_DEPTH,
  MAX_NESTING_DEPTH,
} from '../src/viz/read/limits.ts'
export {
  type Fields,
  /** @deprecated */
  invalidEventReason as whyNoEvent,
  invalidEventReason,
  parseObject,
  parseTestLogLine,
  /** @deprecated */
  toTestLogEvent as testLogEvent,
  toTestLogEvent,
} from '../src/viz/read/ndjson.ts'
export {
  /** @deprecated */
  RunRegistry as Runs,
  RunRegistry,
  /** @deprecated */
  type RunSink as RunTaker,
  type RunSink,
} from '../src/viz/read/runs.ts'
export {
  /** @deprecated */
  UnrecognizedFile as OtherFile,
} from '../src/viz/read/unrecognized-file.ts'
export {
  /** @deprecated */
  LineUnwrapper as Wrapping,
} from '../src/viz/read/unwrap/terminal-wraps.ts'
export {
  type ColumnSpec,
  type FaultSpan,
  FLAG,
  /** @deprecated */
  type IntArray as Numbers,
  type Lane,
  type LaneKind,
  /** @deprecated */
  lengthsColumnName as lengthsOf,
  /** @deprecated */
  type NonMemberSpan as OutsiderSpan,
  /** @deprecated */
  NUMBER_TYPES as NUMBERS,
  type NumberType,
  type OperationSpan,
  ROLES,
  type RoleName,
  /** @deprecated */
  type RunFailure as Failure,
  /** @deprecated */
  type RunStatus as Status,
  type TableSpec,
  /** @deprecated */
  type TimelineHeader as Header,
} from '../src/viz/shared/page-format.ts'
export {
  /** @deprecated */
  escapeControlChars as visible,
  escapeControlChars,
  shorten,
  /** @deprecated */
  stringifyValue as textOfValue,
  stringifyValue,
} from '../src/viz/shared/text.ts'
export {
  type Assets,
  /** @deprecated */
  HISTORY_PAGE as HISTORY,
  HISTORY_PAGE,
  loadAssets,
  type PageKind,
  /** @deprecated */
  TIMELINE_PAGE as TIMELINE,
  TIMELINE_PAGE,
} from '../src/viz/write/assets.ts'
export {
  /** @deprecated */
  Compressor as Packer,
  Compressor,
  /** @deprecated */
  type CompressorLike as Packs,
  type CompressorLike,
  RawChunks,
} from '../src/viz/write/chunks.ts'
export {
  Column,
  type PackedColumns,
  /** @deprecated */
  packColumns as pack,
  packColumns,
  StringTable,
  TextColumn,
} from '../src/viz/write/columns.ts'
export {
  commandText,
  configurationText,
  /** @deprecated */
  type MembershipChangeLookup as ChangeAt,
  /** @deprecated */
  summarizeEvent as gistOf,
} from '../src/viz/write/event-summary.ts'
export {
  FileNames,
  /** @deprecated */
  slugify as slugOf,
} from '../src/viz/write/file-names.ts'
export {
  skippedText,
  /** @deprecated */
  summarizePages as summaryOf,
  summarizePages,
  /** @deprecated */
  type TimelinePage as Page,
  type TimelinePage,
  writeIndex,
} from '../src/viz/write/index-page.ts'
export {
  /** @deprecated */
  NonMemberSpans as Outsiders,
} from '../src/viz/write/non-members.ts'
export {
  /** @deprecated */
  OperationSpans as Operations,
  OperationSpans,
} from '../src/viz/write/operations.ts'
export {
  /** @deprecated */
  cspHashes as digestsOf,
  cspHashes,
  /** @deprecated */
  encodeRun as dataOf,
  encodeRun,
  loadTemplate,
  type PageOptions,
  render,
  type SharedAssets,
  /** @deprecated */
  withLiveReload as withNews,
  withLiveReload,
  writePage,
  writeSharedAssets,
} from '../src/viz/write/page.ts'
export {
  /** @deprecated */
  RpcTracker as Messages,
} from '../src/viz/write/rpc-tracker.ts'
export {
  /** @deprecated */
  RunBuilder as Run,
  RunBuilder,
} from '../src/viz/write/run.ts'
export {
  /** @deprecated */
  type LabelContext as Known,
  /** @deprecated */
  shortLabel as shortTextOf,
} from '../src/viz/write/short-labels.ts'
export {
  /** @deprecated */
  PrefixStripper as Prefix,
  PrefixStripper,
} from './viz-wrappers.ts'
