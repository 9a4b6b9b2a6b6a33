/** What the reader has chosen, and the rows and lanes that follow. It uses no DOM. */
import { fieldQuery } from '../../model/field-search.ts'
import type { LineSource } from '../../model/raw-lines.ts'
import { NONE, type Timeline } from '../../model/timeline.ts'
import { keyMoments, rowAtTime } from '../../narrative/key-moments.ts'
import {
  applyFilters,
  defaultFilters,
  EMPTY_FILTER_RESULT,
  type FilterResult,
  type Filters,
  NO_FILTERS,
} from './filter.ts'
import { RowLayout, type RowSpacing } from './layout.ts'
import { readHash, readTime, writeHash } from './url-hash.ts'
import { bestViewMode, rowHeightFor, type ViewMode } from './view-mode.ts'

/** The state without the methods that change it, for code that only reads it. */
export type View = Readonly<Omit<ViewState, Mutator>>
type Mutator = 'follow' | 'restore' | 'refilter' | 'filterRows' | 'layOut' | 'togglePin'

export class ViewState {
  timeline: Timeline
  rawLines: LineSource
  /** Whether the latest event is selected automatically. */
  isFollowing = false
  selected = NONE
  pinned = new Set<number>()
  filters: Filters
  spacing: RowSpacing = 'even'
  /** The user's chosen view mode, or null to pick whichever fits. */
  chosenViewMode: ViewMode | null = null

  filtered: FilterResult = EMPTY_FILTER_RESULT
  viewMode: ViewMode = 'columns'
  layout: RowLayout
  /** The filters as of the last layout. They lag while a search reads the raw lines. */
  shownFilters: Filters = NO_FILTERS
  /** Resolves once `filtered` reflects the latest filters. */
  filtering: Promise<void> = Promise.resolve()
  private hasTestLane = true
  /** By row, a 1 if its raw line matches a search for a field. */
  private fieldMatches: Uint8Array | null = null
  private readonly onFiltered: () => void

  constructor(timeline: Timeline, rawLines: LineSource, onFiltered: () => void) {
    this.timeline = timeline
    this.rawLines = rawLines
    this.onFiltered = onFiltered
    this.filters = defaultFilters(timeline)
    this.layout = new RowLayout(this.filtered.rows, timeline.times, this.spacing, 0)
  }

  /** Switches to a newer window of a live run. */
  follow(timeline: Timeline, rawLines: LineSource): void {
    this.timeline = timeline
    this.rawLines = rawLines
    this.isFollowing = true
    this.pinned.clear()
  }

  /** Adopts the choices in a URL hash. Without any, selects the failure. */
  restore(hash: string): { top: number | null; withSummary: boolean } {
    const { timeline } = this
    const saved = readHash(hash, timeline.rows, defaultFilters(timeline))
    const time = timeline.clock.parse(readTime(hash))
    const linked = time === null ? timeline.openingRow : rowAtTime(timeline, ...time)
    const selected = saved.selected ?? linked
    this.selected = Math.min(selected, timeline.rows - 1)
    this.pinned = new Set(saved.pinned)
    this.filters = saved.filters
    this.spacing = saved.spacing
    this.chosenViewMode = saved.look
    const isMoment = keyMoments(timeline).some(({ row }) => row === selected)
    return { top: saved.top, withSummary: selected === linked || isMoment }
  }

  /** @param top the first visible row. */
  toHash(top: number): string {
    const { spacing, filters, chosenViewMode: look } = this
    const selected = this.selected === NONE ? null : this.selected
    return writeHash({ selected, top, pinned: [...this.pinned], spacing, look, filters })
  }

  togglePin(row: number): void {
    if (!this.pinned.delete(row)) this.pinned.add(row)
  }

  /** Filters the rows, after reading the raw lines if the search names a field. */
  refilter(changes: Partial<Filters> = {}): Promise<void> {
    this.filters = { ...this.filters, ...changes }
    this.filtering = this.search(this.filters)
    return this.filtering
  }

  private async search(filters: Filters): Promise<void> {
    const query = fieldQuery(filters.text)
    const matches = query === null ? null : await this.rawLines.find(query)
    // A newer search has superseded this one.
    if (filters !== this.filters) return this.filtering
    this.fieldMatches = matches
    this.filterRows()
  }

  filterRows(): void {
    const { timeline, filters, fieldMatches, selected, pinned } = this
    // The reader didn't choose the row that a live run selects.
    const chosen = this.isFollowing ? [] : [selected, ...pinned]
    this.filtered = applyFilters(timeline, filters, fieldMatches, chosen)
    this.hasTestLane = needsTestLane(timeline, this.filtered.rows)
    this.onFiltered()
  }

  /** Positions the filtered rows in a table of this width. */
  layOut(width: number): void {
    const { timeline, filtered, spacing } = this
    this.viewMode = this.viewModeAt(width)
    const rowHeight = rowHeightFor(this.viewMode, width)
    this.layout = new RowLayout(filtered.rows, timeline.times, spacing, rowHeight)
    this.shownFilters = this.filters
  }

  /** Whether the layout also suits a table of this width. */
  fits(width: number): boolean {
    const viewMode = this.viewModeAt(width)
    return (
      viewMode === this.viewMode &&
      rowHeightFor(viewMode, width) === this.layout.rowHeight
    )
  }

  private viewModeAt(width: number): ViewMode {
    return this.chosenViewMode ?? bestViewMode(this.timeline, this.lanes, width)
  }

  /** The lanes that are shown. */
  get lanes(): number[] {
    return this.timeline.header.lanes.flatMap(({ kind, id }, lane) => {
      if (kind === 'test' && !this.hasTestLane) return []
      return kind === 'server' && this.shownFilters.servers.includes(id) ? [] : [lane]
    })
  }
}

/** A log without a test gets the test's column only if one of these rows needs it. */
function needsTestLane(
  { header, lane, isPartial }: Timeline,
  rows: Int32Array,
): boolean {
  const isTest = header.status !== 'log' && !isPartial
  return (
    isTest ||
    rows.length === 0 ||
    rows.some((row) => header.lanes[lane[row] ?? 0]?.kind === 'test')
  )
}
