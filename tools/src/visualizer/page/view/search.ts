/**
 * Finds text as the rows display it, in either view mode. A row is put together from
 * several columns, and doing that for a million rows on each keystroke would be slow. So
 * we search the columns, and assemble only the rows where a match could span two.
 */
import { wholeValuePattern } from '../../model/field-search.ts'
import { searchable } from '../../model/string-table.ts'
import { EVENT, NONE, type Timeline } from '../../model/timeline.ts'
import { roleLetter, subjectParts, unknownKind } from '../../narrative/labels.ts'

/** What a row puts between its message and its summary of fields. */
const SEPARATOR = /[:·]/
const DOT = searchable(' · ')
const CHIP = /^(?:([fcl†]) ?t?|t)(\d+)$/

/** The words before a row's message, such as "Server 1 ", and how they match. */
interface Opening {
  readonly isMatch: boolean
  /** For each match that could begin here, what the rest of the row must start with. */
  readonly continuations: readonly string[]
}

/** A 1 for each row that shows this text, in any case. */
export function findShownText(timeline: Timeline, text: string): Uint8Array {
  const found = timeline.find(text)
  findInSentences(timeline, text, found)
  findInLanes(timeline, text.toLowerCase(), found)
  timeline.clock.find(text, found)
  const whole = wholeValuePattern(text)
  if (!whole) return found
  const showsWhole = (row: number) =>
    whole.test(timeline.summary.searchableAt(row)) ||
    bodiesOf(timeline, row, true).some((body) => whole.test(body))
  return found.map((hit, row) => (hit && showsWhole(row) ? 1 : 0))
}

function findInSentences(timeline: Timeline, text: string, found: Uint8Array): void {
  const needle = searchable(text)
  const { lanes, events } = timeline.header
  // Only a row that has the words before the first separator can match across it.
  const hasSeparator = SEPARATOR.test(text)
  const beginning = text.split(SEPARATOR, 1)[0]?.trim()
  const hasBeginning = hasSeparator && beginning ? timeline.find(beginning) : null
  const sharedLane = lanes.findIndex(({ kind, id }) => kind === 'client' && id === NONE)
  // Indexed by everything that an opening depends on.
  const openings: Opening[] = []
  for (let row = 0; row < timeline.rows; row += 1) {
    if (found[row] === 1) continue
    const lane = timeline.lane[row] ?? 0
    const author = lane === sharedLane ? lanes.length + timeline.clientAt(row) + 1 : lane
    const kind = author * events.length + (timeline.event[row] ?? 0)
    const key = 2 * kind + (timeline.rpc[row] === 0 ? 0 : 1)
    openings[key] ??= openingOf(timeline, row, needle)
    const opening = openings[key]
    const maySpan =
      opening.continuations.length > 0 || (hasSeparator && hasBeginning?.[row] !== 0)
    if (opening.isMatch) found[row] = 1
    else if (maySpan) {
      for (const body of bodiesOf(timeline, row, hasSeparator)) {
        const continues = opening.continuations.some((rest) => body.startsWith(rest))
        if (continues || body.includes(needle)) found[row] = 1
      }
    }
  }
}

function openingOf(timeline: Timeline, row: number, needle: string): Opening {
  const [initial, roomy, label] = subjectParts(timeline, row) ?? ['', '', '']
  const kind = unknownKind(timeline, row)
  const spellings = [initial + roomy + label, initial + label].map((subject) =>
    searchable([subject, kind].map((word) => (word ? `${word} ` : '')).join('')),
  )
  const continuations = [...needle.matchAll(/ /g)]
    .map(({ index }) => index + 1)
    .filter((at) => spellings.some((text) => text.endsWith(needle.slice(0, at))))
    .map((at) => needle.slice(at))
  return { isMatch: spellings.some((text) => text.includes(needle)), continuations }
}

/** The searchable text after the opening, as `cells.ts` draws it in lanes and in columns. */
function bodiesOf(timeline: Timeline, row: number, withSummary: boolean): string[] {
  const author = timeline.header.lanes[timeline.lane[row] ?? 0]?.label ?? ''
  const logged = timeline.message.searchableAt(row)
  const named = timeline.memberIds.toNames(logged, author)
  const message = named === logged ? logged : named.toLowerCase()
  const label = timeline.short.searchableAt(row) || message
  const summary = withSummary ? timeline.summary.searchableAt(row) : ''
  const hasDetail = withSummary && timeline.short.numberAt(row) !== 0
  const detail = hasDetail ? timeline.detail.searchableAt(row) : summary
  const isViolation = timeline.event[row] === EVENT.check && !message.includes(label)
  const sentence = isViolation ? `${label}: ${message}` : message
  return [
    message.includes(summary) ? sentence : `${sentence}: ${summary}`,
    label.includes(detail) ? label : label + DOT + detail,
  ]
}

/** The marks of faults and membership changes, and role chips such as "L t2". */
function findInLanes(timeline: Timeline, needle: string, found: Uint8Array): void {
  const mark = (row: number, text: string | null): void => {
    if (row < timeline.rows && text?.toLowerCase().includes(needle)) found[row] = 1
  }
  for (const { lane, fromRow, toRow, label, endLabel } of timeline.header.faults) {
    if (!timeline.isServer(lane)) continue
    mark(fromRow, label)
    mark(toRow, endLabel)
  }
  for (const { lane, fromRow, toRow } of timeline.header.outsiders)
    for (const row of [fromRow, toRow]) mark(row, timeline.standingChangedAt(lane, row))
  const [, letter, term] = CHIP.exec(needle) ?? []
  if (term === undefined) return
  for (let row = 0; row < timeline.rows; row += 1) {
    if (
      timeline.term[row] !== Number(term) ||
      !timeline.isServer(timeline.lane[row] ?? 0)
    )
      continue
    if (!letter || roleLetter(timeline.role[row] ?? 0) === letter.toUpperCase())
      found[row] = 1
  }
}
