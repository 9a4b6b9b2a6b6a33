/** The leaders in a story, and the campaigns that led nowhere. */
import { roleName } from './labels.ts'
import { type MomentList, rangeText, serverNames } from './moments.ts'
import { EVENT, floorIndex, NONE, type Timeline } from './timeline.ts'

/** One server's failed campaigns in a row, during which its faults stayed the same. */
interface Streak {
  readonly row: number
  readonly lane: number
  readonly condition: string
  lastRow: number
}

export function addElections(timeline: Timeline, moments: MomentList): void {
  const streaks: Streak[] = []
  for (const [lane, changes] of timeline.changes.entries()) {
    let streak = null as Streak | null
    for (const [i, row] of changes.entries()) {
      const [before, role, after] = [changes[i - 1], row, changes[i + 1]].map((at) =>
        roleName(at === undefined ? 0 : timeline.roleAt(lane, at)),
      )
      if (role === 'Leader' && timeline.changesRole(row))
        addLeader(timeline, moments, row)
      if (role === 'Follower' && before === 'Leader') {
        const term = timeline.term[row]
        const predicate = timeline.changesTerm(row)
          ? `learned of term ${term} and stepped down`
          : `stepped down, still in term ${term}`
        moments.addAbout('stepDown', row, lane, predicate)
      }
      if (role !== 'Candidate' || after === 'Leader') continue
      const condition = conditionAt(timeline, lane, row)
      if (streak?.condition === condition && isUnbroken(timeline, streak, row))
        streak.lastRow = row
      else {
        streak = { row, lane, condition, lastRow: row }
        streaks.push(streak)
      }
    }
  }
  for (const { row, lane, condition, lastRow } of streaks.sort(
    (a, b) => a.row - b.row,
  )) {
    const terms = rangeText('term', timeline.term[row] ?? 0, timeline.term[lastRow] ?? 0)
    const predicate = `${condition}campaigned in ${terms} without winning`
    const describe = (lanes: readonly number[]) =>
      serverNames(timeline, lanes) + predicate
    moments.group(predicate, 'campaign', row, 'stretch', describe, lastRow).push(lane)
  }
  addPreVotes(timeline, moments)
}

function addLeader(timeline: Timeline, moments: MomentList, row: number): void {
  const lane = timeline.lane[row] ?? 0
  const rivals = [...timeline.header.lanes.keys()].filter(
    (other) => other !== lane && roleName(timeline.roleAt(other, row)) === 'Leader',
  )
  const names = serverNames(timeline, rivals).toLowerCase()
  const suffix = rivals.length > 0 ? `, before ${names} had stepped down` : ''
  moments.addAbout(
    'leader',
    row,
    lane,
    `became leader of term ${timeline.term[row]}${suffix}`,
  )
}

/** Follows a server's name, and says why it is on its own, if it is. */
function conditionAt(timeline: Timeline, lane: number, row: number): string {
  const kinds = timeline.faultsAt(lane, row).map(({ kind }) => kind)
  if (kinds.includes('disconnect')) return ', isolated, '
  return kinds.includes('partition') ? ', partitioned, ' : ' '
}

/** A server that followed a leader in between starts a new streak. */
function isUnbroken(
  timeline: Timeline,
  { lane, lastRow }: Streak,
  row: number,
): boolean {
  const { marks, changes } = timeline
  const rows = changes[lane] ?? []
  const isNextChange = floorIndex(rows, row) === floorIndex(rows, lastRow) + 1
  return (
    isNextChange || floorIndex(marks.leader, lastRow) === floorIndex(marks.leader, row)
  )
}

/** A failed pre-vote changes no state, so only the timeouts and messages show it. */
function addPreVotes(timeline: Timeline, moments: MomentList): void {
  if (!timeline.header.methods.includes('PreVote')) return
  for (const [lane, rows] of timeline.laneRows.entries()) {
    let failed: number[] = []
    const endStreak = () => {
      const [first = NONE] = failed
      if (failed.length < 2) return
      const predicate = `asked for pre-votes ${failed.length} times, but stayed in term ${timeline.term[first]}`
      const subject = serverNames(timeline, [lane]) + conditionAt(timeline, lane, first)
      moments.add('campaign', first, subject + predicate, failed.at(-1))
    }
    for (const [i, row] of rows.entries()) {
      const event = timeline.event[row]
      if (
        event === EVENT.timer &&
        timeline.methodName(rows[i + 1] ?? NONE) === 'PreVote'
      )
        failed.push(row)
      const changesTerm = timeline.changesTerm(row)
      const hearsLeader =
        event === EVENT.receive && timeline.methodName(row) === 'AppendEntries'
      if (!changesTerm && !hearsLeader) continue
      // The last pre-vote won, or it brought news of a later term.
      if (changesTerm) failed.pop()
      endStreak()
      if (failed.length > 0) failed = []
    }
    endStreak()
  }
}
