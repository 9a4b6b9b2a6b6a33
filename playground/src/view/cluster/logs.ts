import type { Entry } from 'tools/simulator/view'
import { describeCommand } from 'tools/testlog/command'
import { describeMembers, entryMembers } from 'tools/testlog/entry'
import type { Role } from 'tools/testlog/event'
import { h } from 'tools/web/dom'
import type { Run, ServerCondition } from '../../sim/simulation/simulation.ts'
import type { StoredKey } from '../../sim/simulation/state-machines.ts'

/** Showing more entries than this wouldn't help. */
const MAX_ENTRIES_SHOWN = 40
const TERM_COLOR_COUNT = 6
/** Empty slots make an empty log look like a log. */
const MIN_COLUMNS = 7

interface LogRow {
  readonly id: number
  readonly role: Role
  readonly isConnected: boolean
  readonly log: readonly (Entry | undefined)[]
  readonly commitIndex: number
  readonly firstIndex: number
  readonly snapshotIndex: number
  readonly lastApplied: number
  readonly skipped: ServerCondition['skipped']
  /** The state machine's contents; null if the part has none. */
  readonly keys: string | null
  /** The leader's nextIndex and matchIndex for this server. */
  readonly next: number | undefined
  readonly match: number | undefined
}

/** Every server's log, one per row, for easy comparison. */
export class LogTable {
  readonly element = h('section', { class: 'logs' })
  private readonly scroller = h('div', { class: 'scroller', role: 'group', tabindex: 0 })
  private renderKey = ''
  private extent = ''

  constructor(title = 'Logs') {
    this.element.setAttribute('aria-label', title)
    this.scroller.setAttribute('aria-label', `${title}: entries by server`)
    const item = (symbol: HTMLElement, ...label: (string | HTMLElement)[]) => {
      symbol.setAttribute('aria-hidden', 'true')
      return h('li', {}, symbol, h('span', {}, ...label))
    }
    const legend = h(
      'ul',
      { class: 'legend' },
      item(h('span', { class: 'entry committed' }), 'committed'),
      item(
        h('span', { class: 'entry' }),
        'uncommitted',
        h('span', { class: 'scene-only' }, ', as far as that server knows'),
      ),
      item(h('span', { class: 'entry differs' }), 'not in the newest leader’s log'),
      item(h('span', { class: 'pointer' }, '●'), 'matchIndex'),
      item(h('span', { class: 'pointer' }, '▲'), 'nextIndex'),
    )
    this.element.append(this.scroller, legend)
  }

  render(simulation: Run): void {
    const { leader, ids } = simulation
    const progress = leader === null ? null : simulation.condition(leader).progress
    const rows = ids.map((id): LogRow => {
      const view = simulation.view(id)
      const { commitIndex, firstIndex, lastIndex, lastApplied, role } = view
      const keys = simulation.keysAt(id)
      const log = Array.from({ length: lastIndex }, (_, i) => view.entryAt(i + 1))
      const [next, match] = [progress?.nextIndex?.[id], progress?.matchIndex?.[id]]
      const { isConnected, isCrashed, skipped } = simulation.condition(id)
      return {
        id,
        role,
        isConnected,
        log,
        commitIndex,
        firstIndex,
        snapshotIndex: view.snapshots?.lastIndex ?? 0,
        lastApplied,
        skipped,
        keys: keys ? describeKeys(keys, isCrashed) : null,
        next,
        match,
      }
    })
    const renderKey = JSON.stringify([leader, rows])
    if (renderKey === this.renderKey) return
    this.renderKey = renderKey
    const hasKeys = rows.some(({ keys }) => keys !== null)
    // One more column, for a nextIndex that points past the end.
    const lastColumn = Math.max(...rows.map(({ log }) => log.length)) + 1
    const hiddenCount = Math.max(0, lastColumn - 1 - MAX_ENTRIES_SHOWN)
    const columns = Array.from(
      { length: Math.max(lastColumn - hiddenCount, MIN_COLUMNS) },
      (_, i) => hiddenCount + i + 1,
    )
    const head = h(
      'tr',
      {},
      h('th', { scope: 'col' }, 'Logs'),
      ...columns.map((index) => h('th', { scope: 'col' }, String(index))),
      hasKeys ? h('th', { scope: 'col', class: 'store' }, 'Keys') : null,
    )
    const leaderRow = rows.find(({ id }) => id === leader)
    const body = rows.map((row) => {
      const name = h(
        'span',
        { class: `name role-${row.role.toLowerCase()}` },
        `${row.id}`,
      )
      name.classList.toggle('disconnected', !row.isConnected)
      const compacted = columns.filter((index) => index < row.firstIndex)
      const cells = [
        compacted.length > 0 ? snapshotCell(row, compacted) : null,
        ...columns
          .slice(compacted.length)
          .map((index) => logCell(row, index, entryBox(row, index, leaderRow, rows))),
        row.keys === null
          ? null
          : h('td', { class: 'store' }, h('span', { title: row.keys }, row.keys)),
      ]
      return h('tr', {}, h('th', { scope: 'row' }, name), ...cells)
    })
    this.element.style.setProperty('--rows', String(rows.length))
    this.scroller.replaceChildren(
      h('table', {}, h('thead', {}, head), h('tbody', {}, ...body)),
    )
    // A new value or a skipped entry widens a column, and pushes the end out of view.
    const extent = `${lastColumn} ${hasKeys ? head.offsetWidth : 0}`
    if (extent !== this.extent) {
      const { offsetLeft, offsetWidth } = head.cells[lastColumn - hiddenCount] ?? head
      const keysWidth = head.querySelector('.store')?.clientWidth ?? 0
      this.scroller.scrollLeft =
        offsetLeft + offsetWidth + keysWidth - this.scroller.clientWidth
    }
    this.extent = extent
  }
}

/** Logs that share an entry share what precedes it, even if some have compacted that. */
function entryLabel(entry: Entry, rows: readonly LogRow[], index: number): string {
  const ids = entryMembers(entry)
  if (!ids) return describeCommand(entry.command)
  const previous = rows
    .filter(({ log }) => log[index - 1]?.term === entry.term)
    .map(({ log }) => log.slice(0, index - 1).findLast(entryMembers))
    .find(Boolean)
  return describeMembers(ids, entryMembers(previous) ?? undefined)
}

/** The latest change is first, since there may not be room for all. */
function describeKeys(keys: readonly StoredKey[], isCrashed: boolean): string {
  if (isCrashed) return 'crashed'
  const pairs = keys
    .toSorted((a, b) => b.version - a.version)
    .map(({ key, value }) => `${key}=${JSON.stringify(value)}`)
  return pairs.join(' ') || 'none'
}

/** Stands in for the compacted entries. The block continues around any that were kept. */
function snapshotCell(row: LogRow, indexes: readonly number[]): HTMLElement {
  const label = h('span', { class: 'range' }, `snapshot 1–${row.snapshotIndex}`)
  const attributes = { colspan: indexes.length, class: 'snapshot' }
  return h('td', attributes, label, pointers(row, indexes))
}

function logCell(row: LogRow, index: number, box: HTMLElement): HTMLElement {
  const cell = h('td', {}, box, pointers(row, [index]))
  if (index <= row.snapshotIndex) cell.className = 'snapshot'
  return cell
}

function pointers({ match, next }: LogRow, indexes: readonly number[]): HTMLElement {
  const pointer = (name: string, sign: string, index = 0) => {
    if (!indexes.includes(index)) return null
    const label = `the leader’s ${name}: ${index}`
    const text = indexes.length > 1 ? sign + index : sign
    return h('span', { role: 'img', 'aria-label': label, title: label }, text)
  }
  return h(
    'span',
    { class: 'pointer' },
    pointer('matchIndex', '●', match),
    pointer('nextIndex', '▲', next),
  )
}

function entryBox(
  row: LogRow,
  index: number,
  leader: LogRow | undefined,
  rows: readonly LogRow[],
): HTMLElement {
  const entry = row.log[index - 1]
  if (!entry) return h('span', { class: 'slot' })
  const isCommitted = index <= row.commitIndex
  const differs =
    leader !== undefined &&
    index >= leader.firstIndex &&
    leader.log[index - 1]?.term !== entry.term
  const classes = ['entry', `term-${entry.term % TERM_COLOR_COUNT}`]
  if (isCommitted) classes.push('committed')
  if (differs) classes.push('differs')
  const reason = index <= row.lastApplied && row.skipped[index]
  if (reason) classes.push('skipped')
  const label = entryLabel(entry, rows, index)
  const status = isCommitted ? ', committed' : ', not committed'
  return h(
    'span',
    { class: classes.join(' '), title: `${label}, from term ${entry.term}` },
    h('span', { class: 'command' }, label),
    h('small', {}, ` t${entry.term}`),
    reason ? h('em', {}, ` ${reason}: skipped`) : null,
    h(
      'span',
      { class: 'unseen' },
      differs ? `${status}, not in the newest leader’s log` : status,
    ),
  )
}
