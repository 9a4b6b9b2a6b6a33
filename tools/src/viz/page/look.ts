import type { LaneKind } from '../shared/format.ts'

/**
 * How the table is laid out: a text column per server, or a narrow lane of icons per
 * server with each event's full sentence alongside.
 */
export type Look = 'columns' | 'lanes'

/** All in px. */
const TIME_WIDTH = 76
/** Any narrower, and the text gets truncated. */
const SERVER_COLUMN = 212
/** The width of the test's or a client's column, relative to a server's. */
const OTHER_SHARE = 0.6
/** Below this width, sentences wrap onto more lines. */
const NARROW_TABLE = 640

/** Picks the view mode that keeps these lanes readable at this table width. */
export function lookThatFits(width: number, lanes: readonly LaneKind[]): Look {
  const servers = lanes.filter((kind) => kind === 'server').length
  const shares = servers + (lanes.length - servers) * OTHER_SHARE
  return width - TIME_WIDTH >= shares * SERVER_COLUMN ? 'columns' : 'lanes'
}

const LINE_HEIGHT = 14
const ROW_PADDING = 3
const COLUMN_ROW_HEIGHT = 26

export function isNarrow(width: number): boolean {
  return width < NARROW_TABLE
}

/** How many lines a sentence may take. Narrow tables clip the longest field lists. */
export function linesOf(width: number): number {
  return isNarrow(width) ? 3 : 2
}

/** All rows have the same height, so that none has to be measured. */
export function rowHeightOf(look: Look, lines: number): number {
  return look === 'columns' ? COLUMN_ROW_HEIGHT : lines * LINE_HEIGHT + ROW_PADDING
}

/**
 * Distance in px from a lane's left edge to its lifeline's center. Must match the CSS.
 */
export const LIFELINE: Readonly<Record<Look, number>> = { columns: 8, lanes: 4 }
