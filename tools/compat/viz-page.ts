// Released names under `tools/viz/page`; see docs/compatibility.md.

export {
  App,
  /** @deprecated */
  type LiveOptions as Live,
  type LiveOptions,
} from '../src/viz/page/app.ts'
export {
  type Arrow,
  /** @deprecated */
  messageArrows as arrowsOf,
  messageArrows,
} from '../src/viz/page/arrows.ts'
export {
  /** @deprecated */
  renderBanner as banner,
  renderBanner,
} from '../src/viz/page/banner.ts'
export {
  /** @deprecated */
  findCause as causeOf,
  findCause,
  /** @deprecated */
  findEffects as effectsOf,
  findEffects,
  /** @deprecated */
  nextInChain as nextOf,
  nextInChain,
} from '../src/viz/page/causes.ts'
export {
  /** @deprecated */
  type CellOptions as Drawing,
  type CellOptions,
  headCells,
  rowCells,
  /** @deprecated */
  rowSubject as subjectOf,
  rowSubject,
} from '../src/viz/page/cells.ts'
export {
  /** @deprecated */
  bytesToStream as streamOf,
  bytesToStream,
  /** @deprecated */
  decodeTimeline as decode,
  decodeTimeline,
  /** @deprecated */
  inflateBase64 as unpack,
  inflateBase64,
  /** @deprecated */
  type TimelineData as Data,
  type TimelineData,
} from '../src/viz/page/decode.ts'
export {
  type DetailActions,
  /** @deprecated */
  renderDetails as details,
  renderDetails,
} from '../src/viz/page/details.ts'
export {
  /** @deprecated */
  type ArrowLine as Line,
  /** @deprecated */
  type ArrowPalette as Ink,
  drawArrows,
} from '../src/viz/page/draw-arrows.ts'
export {
  /** @deprecated */
  anchorForRow as placeOf,
  /** @deprecated */
  type EventAnchor as Place,
  /** @deprecated */
  findNearestRow as nearestTo,
} from '../src/viz/page/event-anchor.ts'
export {
  /** @deprecated */
  expandableText as textWithMore,
  /** @deprecated */
  expandableValue as unfolding,
  /** @deprecated */
  isLongValue as isLong,
} from '../src/viz/page/expandable.ts'
export {
  /** @deprecated */
  type EventExplanation as Told,
  /** @deprecated */
  explainEvent as tell,
  /** @deprecated */
  parseEventFields as fieldsOf,
  /** @deprecated */
  type QuorumMember as Counted,
  /** @deprecated */
  type RawEventFields as Fields,
} from '../src/viz/page/explanation.ts'
export {
  /** @deprecated */
  type ExplanationActions as TellingActions,
  /** @deprecated */
  renderExplanation as telling,
} from '../src/viz/page/explanation-panel.ts'
export {
  applyFilters,
  /** @deprecated */
  defaultFilters as firstFilters,
  defaultFilters,
  /** @deprecated */
  EMPTY_FILTER_RESULT as NOTHING_SHOWN,
  EMPTY_FILTER_RESULT,
  /** @deprecated */
  type FilterResult as Filtered,
  type FilterResult,
  type Filters,
  fieldQuery,
  /** @deprecated */
  HIDE_REASONS as REASONS,
  HIDE_REASONS,
  /** @deprecated */
  type HideReason as Reason,
  type HideReason,
  NO_FILTERS,
} from '../src/viz/page/filter.ts'
export { helpDialog } from '../src/viz/page/help.ts'
export {
  /** @deprecated */
  type BarBox as Box,
  type BarBox,
  type HistoryLayout,
  /** @deprecated */
  layOutHistory as layOut,
  layOutHistory,
} from '../src/viz/page/history-layout.ts'
export {
  /** @deprecated */
  type KeyCommand as Command,
  type KeyCommand,
  listenToKeys,
} from '../src/viz/page/keys.ts'
export {
  /** @deprecated */
  countWithNoun as counted,
  durationText,
  /** @deprecated */
  eventIcon as signOf,
  /** @deprecated */
  formatCount as count,
  laneName,
  roleLetter,
  roleName,
  rowText,
  stateText,
  timeText,
  unknownKind,
} from '../src/viz/page/labels.ts'
export {
  IDLE_MS,
  /** @deprecated */
  RowLayout as Layout,
  RowLayout,
  /** @deprecated */
  type RowSpacing as Spacing,
  type RowSpacing,
} from '../src/viz/page/layout.ts'
export {
  /** @deprecated */
  enableLiveReload as followRuns,
} from '../src/viz/page/live-reload.ts'
export {
  /** @deprecated */
  type LineSource as Lines,
  RawLines,
} from '../src/viz/page/raw-lines.ts'
export {
  /** @deprecated */
  renderStatePanel as statePanel,
} from '../src/viz/page/state-panel.ts'
export {
  /** @deprecated */
  markMatches as findIn,
  /** @deprecated */
  PackedStrings as Texts,
  TextColumn,
  toSearchable,
  utf8,
} from '../src/viz/page/string-table.ts'
export {
  /** @deprecated */
  EventTable as Table,
  EventTable,
  /** @deprecated */
  type SearchMatches as Found,
  type SearchMatches,
  type TableActions,
} from '../src/viz/page/table.ts'
export {
  Toolbar,
  type ToolbarActions,
  /** @deprecated */
  type ToolbarState as Shown,
  type ToolbarState,
} from '../src/viz/page/toolbar.ts'
export {
  readHash,
  /** @deprecated */
  type ViewState as View,
  writeHash,
} from '../src/viz/page/url-hash.ts'
export {
  /** @deprecated */
  bestViewMode as lookThatFits,
  isNarrow,
  /** @deprecated */
  LIFELINE_OFFSET as LIFELINE,
  /** @deprecated */
  maxSentenceLines as linesOf,
  /** @deprecated */
  rowHeightFor as rowHeightOf,
  /** @deprecated */
  type ViewMode as Look,
} from '../src/viz/page/view-mode.ts'
export {
  /** @deprecated */
  PageWriter as Pages,
  /** @deprecated */
  type PageWriterOptions as PagesOptions,
} from '../src/viz/page-writer.ts'
export {
  /** @deprecated */
  renderLegend as legend,
  renderLegend,
} from './viz-page-forms.ts'
