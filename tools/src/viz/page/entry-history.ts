/** What happened to an entry: who stored it, who committed it, and who lost it. */
import { membersAt } from './explanation.ts'
import { type LogEntry, NONE, type Timeline } from './timeline.ts'

/** A server's entry after a row. A crashed server has what is on its disk. */
export function entryAt(
  timeline: Timeline,
  lane: number,
  row: number,
  index: number,
): LogEntry | undefined {
  return timeline.entries(timeline.logAt(lane, row), index, index)[0]
}

/** Whether a server has an entry after a row, in its log or compacted. */
export function hasEntry(
  timeline: Timeline,
  lane: number,
  row: number,
  { index, term }: Pick<LogEntry, 'index' | 'term'>,
): boolean {
  const entry = entryAt(timeline, lane, row, index)
  if (entry) return entry.term === term
  return index < (timeline.stateAt(lane, row).firstLogIndex ?? 0)
}

/** The members according to the server at a row, and those that then had the entry. */
export function holdersAt(
  timeline: Timeline,
  row: number,
  entry: LogEntry,
): { holders: number[]; members: readonly number[]; isMajority: boolean } {
  const members = membersAt(timeline, row)
  const holders = members.filter((id) =>
    hasEntry(timeline, timeline.laneOfServer(id), row, entry),
  )
  return { holders, members, isMajority: 2 * holders.length > members.length }
}

/** The rows up to `end` at which a server's commit index reached or passed `index`. */
export function commitsOf(timeline: Timeline, index: number, end: number): number[] {
  return timeline.marks.commit.filter((row) => {
    const [before, after] = [row - 1, row].map(
      (at) => timeline.stateAt(timeline.lane[row] ?? 0, at).commitIndex ?? NONE,
    ) as [number, number]
    return row <= end && before < index && index <= after
  })
}

/** The log tree node that was first committed at an index while a majority had it. */
export function committedNode(
  timeline: Timeline,
  index: number,
  end: number,
): number | undefined {
  for (const row of commitsOf(timeline, index, end)) {
    const entry = entryAt(timeline, timeline.lane[row] ?? 0, row, index)
    if (entry && holdersAt(timeline, row, entry).isMajority) return entry.node
  }
  return undefined
}

/** The rows up to `end` at which a server gained, or lost, an entry. */
export function changesOf(
  timeline: Timeline,
  lane: number,
  entry: Pick<LogEntry, 'index' | 'term'>,
  change: 'gained' | 'lost',
  end: number,
): number[] {
  const has = (row: number) => hasEntry(timeline, lane, row, entry)
  const isGain = change === 'gained'
  return (timeline.logRows[lane] ?? []).filter(
    (row) => row <= end && has(row) === isGain && has(row - 1) !== isGain,
  )
}
