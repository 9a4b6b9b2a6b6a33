import { type Filters, NO_FILTERS } from './filter.ts'
import type { RowSpacing } from './layout.ts'
import type { ViewMode } from './view-mode.ts'

/** The view state stored in the URL hash, so that a shared link shows the same thing. */
interface SavedView {
  /** Rows are zero-based. */
  readonly selected: number | null
  /** The first visible row. */
  readonly top: number | null
  readonly pinned: readonly number[]
  readonly spacing: RowSpacing
  /** The user's chosen view mode, or null to pick whichever fits. */
  readonly look: ViewMode | null
  readonly filters: Filters
}

/** Serializes a view. Defaults are omitted, except for the heartbeat setting. */
export function writeHash(view: SavedView): string {
  const { selected, top, pinned, spacing, look, filters } = view
  const fields = new URLSearchParams()
  if (selected !== null) fields.set('e', String(selected + 1))
  if (top !== null) fields.set('top', String(top + 1))
  if (pinned.length > 0) fields.set('pin', pinned.map((row) => row + 1).join(','))
  if (spacing === 'time') fields.set('space', 'time')
  if (look !== null) fields.set('look', look)
  fields.set('hb', filters.hideHeartbeats ? '0' : '1')
  if (filters.hideTeardown === false) fields.set('td', '1')
  if (filters.foldLosses === false) fields.set('lost', '1')
  if (filters.text) fields.set('q', filters.text)
  if (filters.onlyFound) fields.set('only', '1')
  if (filters.servers.length > 0) fields.set('hs', filters.servers.join(','))
  for (const method of filters.methods) fields.append('hm', method)
  if (filters.events.length > 0) fields.set('he', filters.events.join(','))
  return `#${fields}`
}

/** Parses a hash for a run with this many rows, ignoring anything invalid. */
export function readHash(hash: string, rowCount: number, defaults: Filters): SavedView {
  const fields = new URLSearchParams(hash.replace(/^#/, ''))
  const parseRow = (text: string | null) => {
    const number = Number(text)
    return Number.isInteger(number) && number >= 1 && number <= rowCount
      ? number - 1
      : null
  }
  const parseList = (name: string) => fields.get(name)?.split(',').filter(Boolean) ?? []
  const heartbeatParam = fields.get('hb')
  return {
    selected: parseRow(fields.get('e')),
    top: parseRow(fields.get('top')),
    pinned: parseList('pin')
      .map(parseRow)
      .filter((pin) => pin !== null),
    spacing: fields.get('space') === 'time' ? 'time' : 'even',
    look: parseViewMode(fields.get('look')),
    filters: {
      ...NO_FILTERS,
      text: fields.get('q') ?? '',
      onlyFound: fields.get('only') === '1',
      hideHeartbeats:
        heartbeatParam === null ? defaults.hideHeartbeats : heartbeatParam === '0',
      hideTeardown: fields.get('td') !== '1',
      foldLosses: fields.get('lost') !== '1',
      servers: parseList('hs').map(Number).filter(Number.isInteger),
      methods: fields.getAll('hm'),
      // `writeHash` always writes `hb`, so without it the defaults apply.
      events:
        heartbeatParam === null && !fields.has('he') ? defaults.events : parseList('he'),
    },
  }
}

/** The time that a link names with `at`, as it was written. */
export function readTime(hash: string): string {
  return new URLSearchParams(hash.replace(/^#/, '')).get('at') ?? ''
}

function parseViewMode(text: string | null): ViewMode | null {
  return text === 'lanes' || text === 'columns' ? text : null
}
