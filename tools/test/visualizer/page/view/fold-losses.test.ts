import { expect, test } from 'vitest'
import {
  applyFilters,
  type Filters,
  NO_FILTERS,
} from '../../../../src/visualizer/page/view/filter.ts'
import { timelineOf } from '../../logs.ts'

const HEARTBEAT = { entries: [] }
const ENTRY = { entries: [{ term: 1, command: 'x' }] }

let lastId = 0

/** A request's send, and then each of its ends: 'drop' or 'receive'. */
function message(from: number, to: number, args: object, ...ends: string[]): object[] {
  lastId += 1
  const rpc = {
    id: `${lastId}`,
    method: 'AppendEntries',
    kind: 'request',
    from,
    to,
    args,
  }
  return ['send', ...ends].map((event) => ({
    event,
    server: event === 'receive' ? to : from,
    rpc,
    msg: `${event} of #${lastId}.`,
  }))
}

const lost = (from: number, to: number, args: object) => message(from, to, args, 'drop')

/** The rows shown, each with the number of losses that it stands for. */
async function show(
  events: object[][],
  filters: Partial<Filters> = {},
  chosen: number[] = [],
) {
  const timeline = await timelineOf(...events.flat())
  const all = { ...NO_FILTERS, foldLosses: true, ...filters }
  const { rows, losses, hidden } = applyFilters(timeline, all, null, chosen)
  const total = Object.values(hidden).reduce((sum, count) => sum + count, rows.length)
  expect(total).toBe(timeline.rows)
  const label = (row: number) =>
    `${row}${losses?.has(row) ? `×${losses.get(row)?.length}` : ''}`
  return [...rows].map(label).join(' ')
}

test('losses fold by link and label, until the link delivers again', async () => {
  const events = [
    lost(0, 1, HEARTBEAT),
    lost(0, 2, HEARTBEAT),
    lost(0, 1, ENTRY),
    message(1, 0, ENTRY, 'receive'),
    lost(0, 1, HEARTBEAT),
    message(0, 1, ENTRY, 'receive'),
    lost(0, 1, HEARTBEAT),
    lost(0, 2, HEARTBEAT),
  ]
  expect(await show(events)).toBe('0×2 2×2 4×1 6 7 10 11 12×1')
  expect(await show(events, { hideHeartbeats: true })).toBe('0×2 2×2 4×1 6 7 10 11')
  expect((await show(events, NO_FILTERS)).split(' ')).toHaveLength(16)
})

test('a duplicated message is lost only if no copy arrives', async () => {
  const events = [
    message(0, 1, ENTRY, 'drop', 'drop'),
    message(0, 2, ENTRY, 'drop', 'receive'),
    message(1, 2, ENTRY, 'receive', 'drop'),
  ]
  expect(await show(events)).toBe('0×1 3 4 5 6 7 8')
})

test('a search or a link gives a folded event its row', async () => {
  const events = [1, 2, 3].map(() => lost(0, 1, HEARTBEAT))
  expect(await show(events)).toBe('0×3')
  expect(await show(events, { text: `drop of #${lastId}.` })).toBe('0×2 4 5')
  expect(await show(events, { hideHeartbeats: true }, [4])).toBe('0×2 4×1')
  expect(await show(events, {}, [3])).toBe('0×2 2 3')
})
