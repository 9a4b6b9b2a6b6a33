/** The one canvas that lies over the rendered rows and shows their messages. */
import { RPC_COLOR_COUNT } from '../../../base/testlog/rpc.ts'
import { NONE } from '../../model/timeline.ts'
import { LIFELINE_OFFSET } from '../view/view-mode.ts'
import type { View } from '../view/view-state.ts'
import { messageArrows } from './arrows.ts'
import { type ArrowLine, type ArrowPalette, drawArrows } from './draw-arrows.ts'
import { textBoxes } from './text-boxes.ts'

/** The rows in the DOM: those from position `first` to `last`, placed from `originY`. */
interface RenderedRows {
  readonly head: HTMLElement
  readonly body: HTMLElement
  readonly first: number
  readonly last: number
  readonly originY: number
}

export function paintArrowCanvas(
  canvas: HTMLCanvasElement,
  view: View,
  rendered: RenderedRows,
): void {
  const { timeline, layout, lanes, selected } = view
  const { head, body, first, last, originY } = rendered
  const baseY = layout.top(first)
  const height = layout.top(last) + layout.rowHeight - baseY
  const cells = [...head.children].slice(1, 1 + lanes.length) as HTMLElement[]
  const lastCell = cells.at(-1)
  const width = lastCell ? lastCell.offsetLeft + lastCell.offsetWidth : 0
  const ratio = window.devicePixelRatio || 1
  const pixelWidth = Math.round(width * ratio)
  const pixelHeight = Math.round(height * ratio)
  // The canvas only grows, because reallocating it costs a frame.
  if (canvas.width !== pixelWidth || canvas.height < pixelHeight) {
    canvas.width = pixelWidth
    canvas.height = pixelHeight
    canvas.style.width = `${width}px`
    canvas.style.height = `${pixelHeight / ratio}px`
  }
  canvas.style.top = `${baseY - originY}px`
  const context = canvas.getContext('2d')
  if (!context) return
  context.setTransform(ratio, 0, 0, ratio, 0, 0)
  context.clearRect(0, 0, canvas.width, canvas.height)
  const lines = arrowLines(view, rendered, cells)
  const rpc = selected === NONE ? 0 : (timeline.rpc[selected] ?? 0)
  const textRects = lines.length > 0 ? textBoxes(body, context) : []
  drawArrows(context, lines, readPalette(canvas), rpc, textRects)
  canvas.dataset.arrows = String(lines.length)
  canvas.dataset.lost = String(lines.filter(({ arrow }) => arrow.end === 'lost').length)
}

/** Positions the arrows for the rendered rows, using the lane headers' offsets. */
function arrowLines(
  { timeline, layout, lanes, viewMode, filtered }: View,
  { first, last }: RenderedRows,
  headerCells: readonly HTMLElement[],
): ArrowLine[] {
  const rows = layout.rows.subarray(first, last + 1)
  const xs = new Map<number, number>()
  for (const [i, lane] of lanes.entries()) {
    xs.set(lane, (headerCells[i]?.offsetLeft ?? 0) + LIFELINE_OFFSET[viewMode])
  }
  const lines: ArrowLine[] = []
  for (const arrow of messageArrows(timeline, rows)) {
    const x0 = xs.get(arrow.fromLane)
    const x1 = xs.get(arrow.toLane)
    const from = layout.positionOf(arrow.fromRow)
    const toRow = filtered.losses?.has(arrow.fromRow) ? arrow.fromRow : arrow.toRow
    const to = layout.positionOf(toRow)
    const isShown = layout.rows[from] === arrow.fromRow && layout.rows[to] === toRow
    if (x0 === undefined || x1 === undefined || !isShown) continue
    const centerY = (position: number) =>
      layout.top(position) - layout.top(first) + layout.rowHeight / 2
    // A message with no known arrival points a short way toward its receiver.
    const isUnknown = arrow.end === 'unknown'
    lines.push({
      arrow,
      x0,
      y0: centerY(from),
      x1: isUnknown ? x0 + (x1 - x0) * 0.3 : x1,
      y1: centerY(to) + (isUnknown ? layout.rowHeight / 2 - 2 : 0),
    })
  }
  return lines
}

function readPalette(element: HTMLElement): ArrowPalette {
  const style = getComputedStyle(element)
  const color = (name: string) => style.getPropertyValue(name).trim()
  return {
    vote: color('--ink-vote'),
    append: color('--ink-append'),
    others: Array.from({ length: RPC_COLOR_COUNT }, (_, n) => color(`--ink-other-${n}`)),
    lost: color('--ink-lost'),
  }
}
