import { h } from './dom.ts'
import {
  abbreviate,
  formatCount,
  laneName,
  roleLetter,
  roleName,
  serverLabel,
} from './labels.ts'
import {
  type LogEntry,
  NON_MEMBER_LABELS,
  type ServerSnapshot,
  type Timeline,
} from './timeline.ts'

/** How many entries of each log to show. The latest ones matter most. */
const ENTRIES_SHOWN = 7
const ENTRIES_AFTER_COMMIT = 5
const TERM_COLORS = 6

/** The state of each server after a row: role, term, vote, commit index, and its log. */
export function renderStatePanel(timeline: Timeline, row: number): HTMLElement {
  const servers = timeline.header.lanes.flatMap((lane, i) =>
    lane.kind === 'server' && !timeline.isToCome(i, row)
      ? [
          {
            id: lane.id,
            label: serverLabel(timeline, lane.id),
            now: timeline.snapshot(i, row),
          },
        ]
      : [],
  )
  return h(
    'section',
    { class: 'states', 'aria-label': 'Every server at this event' },
    h(
      'h2',
      {},
      'Servers',
      h(
        'small',
        {},
        `${timeline.isPartial ? ' as last logged,' : ''} after event ${formatCount(row + 1)}`,
      ),
    ),
    serverTable(timeline, servers, row),
    ...renderMembers(timeline, servers),
    ...deposedNotes(timeline, row),
    timeline.hasLogs ? logTable(timeline, servers) : null,
  )
}

interface Server {
  readonly id: number
  readonly label: string
  readonly now: ServerSnapshot
}

/** Explains leaders that were deposed and have not noticed, and why they do no harm. */
function deposedNotes(timeline: Timeline, row: number): HTMLElement[] {
  return timeline.header.lanes.flatMap((_, lane) => {
    const deposed = timeline.deposedAt(lane, row)
    if (!deposed) return []
    const successor = laneName(timeline, deposed.by)
    if (timeline.isPartial) {
      const note =
        `${successor} was elected in term ${deposed.term}, but ${laneName(timeline, lane)} has ` +
        'not logged stepping down. It may be down, paused or partitioned.'
      return [h('p', { class: 'deposed-note' }, note)]
    }
    const text =
      `${laneName(timeline, lane)} still thinks it is the leader. It was deposed ` +
      `at event ${formatCount(deposed.fromRow + 1)}, when ${successor} won term ${deposed.term}. A ` +
      'majority has moved to that term and will reject its entries. It will step down ' +
      'as soon as it sees the higher term (§5.1).'
    return [h('p', { class: 'deposed-note' }, text)]
  })
}

/** Lists the latest configuration in each server's log. They can differ. */
function renderMembers(timeline: Timeline, servers: readonly Server[]): HTMLElement[] {
  const serversByConfig = new Map<string, string[]>()
  for (const { label, now } of servers) {
    const { members } = now.state
    if (!Array.isArray(members)) continue
    const names = members.map((id) => serverLabel(timeline, id)).join(', ') || 'none'
    serversByConfig.set(names, [...(serversByConfig.get(names) ?? []), label])
  }
  if (serversByConfig.size === 0) return []
  const list = [...serversByConfig].map(([names, ids]) => {
    const suffix = serversByConfig.size === 1 ? '' : ` according to ${ids.join(', ')}`
    return h('li', {}, h('b', {}, names), h('small', {}, suffix))
  })
  const title = 'A configuration takes effect as soon as it is in a server’s log'
  return [h('div', { class: 'members', title }, 'Members: ', h('ul', {}, ...list))]
}

function serverTable(
  timeline: Timeline,
  servers: readonly Server[],
  row: number,
): HTMLElement {
  const head = ['', 'Role', 'Term', 'Voted for']
  if (timeline.hasLogs) head.push('Commit', 'Applied')
  const rows = servers.map(({ id, label, now }) => {
    const { role, term, state } = now
    const roleLabel = h('span', { class: `role role-${roleName(role).toLowerCase()}` })
    roleLabel.append(
      h('b', { 'aria-hidden': 'true' }, roleLetter(role)),
      ` ${roleName(role)}`,
    )
    const lane = timeline.laneOfServer(id)
    if (timeline.deposedAt(lane, row)) roleLabel.classList.add('deposed')
    const nonMember = timeline.outsiderAt(lane, row)
    if (nonMember) {
      roleLabel.classList.add('outsider')
      roleLabel.append(h('small', {}, ` ${NON_MEMBER_LABELS[nonMember.kind]}`))
    }
    const cells = [
      h('th', { scope: 'row', title: label }, abbreviate(label)),
      h('td', {}, roleLabel),
      h(
        'td',
        { class: 'number' },
        timeline.isPartial && term === 0 ? '–' : String(term),
      ),
      h(
        'td',
        { class: 'number' },
        abbreviate(serverLabel(timeline, state.votedFor ?? '–')),
      ),
    ]
    if (timeline.hasLogs) {
      cells.push(h('td', { class: 'number' }, indexOrDash(state.commitIndex)))
      cells.push(h('td', { class: 'number' }, indexOrDash(state.lastApplied)))
    }
    return h('tr', {}, ...cells)
  })
  return h(
    'table',
    { class: 'servers' },
    h('thead', {}, h('tr', {}, ...head.map(columnHead))),
    h('tbody', {}, ...rows),
  )
}

/** Right-aligns every column except the ID and the role. */
function columnHead(text: string, column: number): HTMLElement {
  return h('th', { scope: 'col', class: column > 1 ? 'number' : '' }, text)
}

/** A restored cluster's indexes are too wide for a table. Null for any other. */
function abbreviateIndex(index = 0): string | null {
  return index < 1e9 ? null : `…${String(index).slice(-4)}`
}

function indexOrDash(index: number | undefined): string {
  return abbreviateIndex(index) ?? valueOrDash(index)
}

function valueOrDash(value: unknown): string {
  return value === undefined || value === null ? '–' : String(value)
}

/** Draws the logs like Figure 6 of the paper, as boxes under their indexes. */
function logTable(timeline: Timeline, servers: readonly Server[]): HTMLElement {
  const { first } = timeline
  const last = Math.max(first - 1, ...servers.map((s) => lastIndex(timeline, s.now)))
  const commit = Math.max(
    first - 1,
    ...servers.map(({ now }) => commitIndex(timeline, now)),
  )
  // Logs can diverge after the commit index, so show that part and a little before it.
  const to = Math.max(first, Math.min(last, commit + ENTRIES_AFTER_COMMIT))
  const from = Math.max(first, to - ENTRIES_SHOWN + 1)
  const indexes = Array.from({ length: to - from + 1 }, (_, i) => from + i)
  const leader = latestLeader(servers)
  const referenceNodes = leader
    ? nodesByIndex(timeline, leader, from, to)
    : mostCommonNodes(timeline, servers, from, to)
  const rows = servers.map((server) => {
    const { label, now } = server
    const nodes = nodesByIndex(timeline, server, from, to)
    const marks = {
      commit: commitIndex(timeline, now),
      applied: now.state.lastApplied ?? timeline.first - 1,
      snapshot: (now.state.firstLogIndex ?? timeline.first) - 1,
      reference: leader ? `the log of server ${leader.label}, the leader` : 'most logs',
    }
    const cells = indexes.map((index) => {
      const node = nodes.get(index)
      const entry = node === undefined ? null : timeline.entry(node)
      const isMissing = node === undefined
      // A missing entry isn't flagged without a leader, or if a dead server's log is
      // unknown.
      const isIgnorable = isMissing && (!leader || roleName(now.role) === 'Dead')
      const matchesReference = referenceNodes.get(index) === node || isIgnorable
      return index <= marks.snapshot
        ? snapshotCell(index, entry)
        : entryCell(entry, matchesReference, marks)
    })
    const omittedCount = lastIndex(timeline, now) - to
    const overflowCell = h(
      'td',
      { class: 'more' },
      omittedCount > 0 ? `+${formatCount(omittedCount)}` : '',
    )
    const name = `${leader === server ? '★ ' : ''}${abbreviate(label)}`
    return h('tr', {}, h('th', { scope: 'row' }, name), ...cells, overflowCell)
  })
  const hasSnapshot = servers.some(({ now }) => (now.state.firstLogIndex ?? 0) > from)
  const head = indexes.map((index) =>
    h('th', { scope: 'col' }, abbreviateIndex(index) ?? formatCount(index)),
  )
  return h(
    'div',
    { class: 'logs', tabindex: 0, role: 'group', 'aria-label': 'Logs' },
    h(
      'table',
      {},
      h('caption', {}, 'Logs', h('small', {}, logCaption(timeline, from, last))),
      h('thead', {}, h('tr', {}, h('td', {}), ...head, h('td', {}))),
      h('tbody', {}, ...rows),
    ),
    last < first ? null : h('p', { class: 'muted key' }, logLegend(leader, hasSnapshot)),
  )
}

function logLegend(leader: Server | null, hasSnapshot: boolean): string {
  const reference = leader ? `server ${leader.label}’s log (★)` : 'most logs'
  const snapshotNote = hasSnapshot ? ' ⛁: in a snapshot.' : ''
  return (
    `t2: term 2. Thick line: committed. ✓: applied.${snapshotNote} ` +
    `Red: missing, or differs from ${reference}.`
  )
}

/** The server whose log the others will adopt: the leader of the highest term. */
function latestLeader(servers: readonly Server[]): Server | null {
  const leaders = servers.filter(({ now }) => roleName(now.role) === 'Leader')
  return leaders.reduce<Server | null>(
    (latest, server) => (server.now.term > (latest?.now.term ?? -1) ? server : latest),
    null,
  )
}

/** Maps each index in a server's log to its log tree node. */
function nodesByIndex(
  timeline: Timeline,
  { now }: Server,
  from: number,
  to: number,
): Map<number, number> {
  const entries = timeline.entries(now.log, from, to)
  return new Map(entries.map(({ index, node }) => [index, node]))
}

function logCaption({ first, isPartial }: Timeline, from: number, last: number): string {
  if (last < first) return isPartial ? ' no entries logged yet' : ' all empty'
  return from > first ? ` entries before ${formatCount(from)} not shown` : ''
}

function lastIndex(timeline: Timeline, { log }: ServerSnapshot): number {
  return log === 0 ? timeline.first - 1 : timeline.entry(log).index
}

function commitIndex({ first }: Timeline, { state }: ServerSnapshot): number {
  return state.commitIndex ?? first - 1
}

/**
 * The most common entry at each index, used as the reference when there is no leader.
 */
function mostCommonNodes(
  timeline: Timeline,
  servers: readonly Server[],
  from: number,
  to: number,
): Map<number, number> {
  const counts = new Map<number, Map<number, number>>()
  for (const { now } of servers) {
    for (const { index, node } of timeline.entries(now.log, from, to)) {
      const nodes = counts.get(index) ?? new Map<number, number>()
      nodes.set(node, (nodes.get(node) ?? 0) + 1)
      counts.set(index, nodes)
    }
  }
  const commonNodes = new Map<number, number>()
  for (const [index, nodes] of counts) {
    const [mostCommon] = [...nodes].sort(([, a], [, b]) => b - a)
    if (mostCommon) commonNodes.set(index, mostCommon[0])
  }
  return commonNodes
}

interface LogMarkers {
  readonly commit: number
  readonly applied: number
  /** The last index in the snapshot. The log starts after it. */
  readonly snapshot: number
  /** Describes the log that entries are compared with. */
  readonly reference: string
}

/** A compacted entry. Its contents may be known from earlier rows or other logs. */
function snapshotCell(index: number, entry: LogEntry | null): HTMLElement {
  const box = h('div', { class: 'entry folded' }, h('b', {}, '⛁'))
  const detail = entry ? ` (term ${entry.term}: ${entry.command})` : ''
  box.title = `entry ${index} is in its snapshot${detail}`
  return h('td', {}, box)
}

/** Shortens a membership change to fit in an entry's box. */
function abbreviateChange(command: string): string {
  return command
    .replace(/^adds server (\d+)$/, '+ S$1')
    .replace(/^removes server (\d+)$/, '− S$1')
    .replace(/^members (\d+(, \d+)*)$/, '$1')
}

function entryCell(
  entry: LogEntry | null,
  matchesReference: boolean,
  { commit, applied, reference }: LogMarkers,
): HTMLElement {
  if (!entry) {
    if (matchesReference) return h('td', {})
    const placeholder = h('div', { class: 'entry lacks' }, h('b', {}, '–'))
    placeholder.title = `missing, compared with ${reference}`
    return h('td', {}, placeholder)
  }
  const isApplied = entry.index <= applied
  const box = h(
    'div',
    { class: `entry term-${entry.term % TERM_COLORS}` },
    h('b', {}, `t${entry.term}${isApplied ? ' ✓' : ''}`),
    h('span', {}, abbreviateChange(entry.command)),
  )
  const titleParts = [`entry ${entry.index}, term ${entry.term}: ${entry.command}`]
  if (entry.index <= commit) {
    box.classList.add('committed')
    titleParts.push(isApplied ? '(committed and applied)' : '(committed)')
  }
  if (!matchesReference) {
    box.classList.add('differs')
    titleParts.push(`(differs from ${reference})`)
  }
  box.title = titleParts.join(' ')
  return h('td', {}, box)
}
