import { expect, test, vi } from 'vitest'
import { nextMark, nextMatch } from '../../../../src/visualizer/page/view/navigation.ts'
import { ViewState } from '../../../../src/visualizer/page/view/view-state.ts'
import { leader, logOf, pageOf } from '../../logs.ts'

const WIDE = 1400
const NARROW = 400

const HEARTBEAT = {
  event: 'send',
  server: 0,
  rpc: {
    id: '1',
    method: 'AppendEntries',
    kind: 'request',
    from: 0,
    to: 1,
    args: { entries: [] },
  },
  msg: 'sends a heartbeat',
}

/** Server 0 leads and sends a heartbeat, and then servers 1 and 2 lead. */
async function openView() {
  const log = logOf(leader(0, 1), HEARTBEAT, leader(1, 2), leader(2, 3))
  const { timeline, raw } = await pageOf(log)
  const view: ViewState = new ViewState(timeline, raw, () => view.layOut(WIDE))
  return view
}

test('a view restored from a hash writes the same hash', async () => {
  const view = await openView()
  const hash = '#e=3&top=2&pin=4&space=time&look=lanes&hb=0&q=leads&hs=1'
  expect(view.restore(hash).top).toBe(1)
  expect(view.selected).toBe(2)
  expect(view.toHash(1)).toBe(hash)
})

test('a pinned heartbeat stays when heartbeats are hidden', async () => {
  const view = await openView()
  await view.refilter({ hideHeartbeats: true })
  expect([...view.layout.rows]).toEqual([0, 2, 3])
  view.togglePin(1)
  view.filterRows()
  expect([...view.layout.rows]).toEqual([0, 1, 2, 3])
})

test('a selected heartbeat stays too, unless a live run selected it', async () => {
  const view = await openView()
  view.selected = 1
  await view.refilter({ hideHeartbeats: true })
  expect(view.layout.has(1)).toBe(true)
  view.follow(view.timeline, view.rawLines)
  await view.refilter()
  expect(view.layout.has(1)).toBe(false)
})

test('a slow search does not overwrite a newer one', async () => {
  const view = await openView()
  vi.spyOn(view.rawLines, 'find').mockResolvedValue(Uint8Array.of(1, 1, 1, 1))
  const slowSearch = view.refilter({ text: 'term:1' })
  await view.refilter({ text: 'nowhere' })
  await slowSearch
  expect(view.rawLines.find).toHaveBeenCalledOnce()
  expect([...view.filtered.found]).toEqual([])
})

test('the width picks the view mode, until the user has', async () => {
  const view = await openView()
  await view.refilter()
  expect(view.viewMode).toBe('columns')
  expect(view.fits(NARROW)).toBe(false)
  view.chosenViewMode = 'columns'
  expect(view.fits(NARROW)).toBe(true)
})

test('a search wraps around at the end, but a jump to the next leader stops', async () => {
  const view = await openView()
  await view.refilter({ text: 'leads' })
  view.selected = 3
  expect(nextMatch(view, -1)).toEqual({ row: 2 })
  expect(nextMatch(view, 1)).toEqual({
    row: 0,
    notice: 'The search continues from the top.',
  })
  expect(nextMark(view, 'leader', -1)).toEqual({ row: 2 })
  expect(nextMark(view, 'leader', 1)).toEqual({
    notice: 'There is no leader after this event.',
  })
})
