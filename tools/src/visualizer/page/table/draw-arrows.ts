import { rpcColorIndex, rpcFamily } from '../../../base/testlog/rpc.ts'
import type { Arrow } from './arrows.ts'

/** An arrow's endpoints, in canvas pixels. */
export interface ArrowLine {
  readonly arrow: Arrow
  readonly x0: number
  readonly y0: number
  readonly x1: number
  readonly y1: number
}

export interface ArrowPalette {
  readonly vote: string
  readonly append: string
  readonly others: readonly string[]
  readonly lost: string
}

const ARROWHEAD_PX = 7
const CROSS_PX = 5

/** Draws message arrows, highlighting the selected RPC and fading the rest. */
export function drawArrows(
  context: CanvasRenderingContext2D,
  lines: readonly ArrowLine[],
  palette: ArrowPalette,
  selectedRpc: number,
  textRects: readonly DOMRect[] = [],
): void {
  const isSelected = ({ arrow }: ArrowLine) =>
    selectedRpc !== 0 && arrow.rpc === selectedRpc
  const ordered = [...lines].sort(
    (a, b) => Number(isSelected(a)) - Number(isSelected(b)),
  )
  for (const line of ordered) {
    const { arrow } = line
    context.globalAlpha = arrowOpacity(arrow, isSelected(line), selectedRpc !== 0)
    context.lineWidth = isSelected(line) ? 2.2 : 1.2
    const color = arrow.end === 'lost' ? palette.lost : arrowColor(arrow, palette)
    context.strokeStyle = color
    context.fillStyle = color
    drawArrow(context, line)
  }
  context.globalAlpha = 1
  // The canvas lies over the rows, so a gap is what puts an arrow behind their text.
  for (const { x, y, width, height } of textRects) {
    const [left, top] = [Math.floor(x), Math.floor(y)]
    context.clearRect(
      left,
      top,
      Math.ceil(x + width) - left,
      Math.ceil(y + height) - top,
    )
  }
}

function arrowOpacity(arrow: Arrow, isSelected: boolean, anySelected: boolean): number {
  if (isSelected) return 1
  if (arrow.end === 'lost') return 0.85
  if (arrow.isHeartbeat) return anySelected ? 0.25 : 0.4
  return anySelected ? 0.4 : 0.7
}

function arrowColor({ method }: Arrow, palette: ArrowPalette): string {
  const family = rpcFamily(method)
  return family === 'other'
    ? (palette.others[rpcColorIndex(method)] ?? '')
    : palette[family]
}

function drawArrow(context: CanvasRenderingContext2D, line: ArrowLine): void {
  const { arrow, x0, y0, x1, y1 } = line
  context.setLineDash(arrow.isGuess ? [1, 3] : arrow.isReply ? [5, 3] : [])
  context.beginPath()
  context.moveTo(x0, y0)
  context.lineTo(x1, y1)
  context.stroke()
  context.setLineDash([])
  drawDot(context, x0, y0)
  if (arrow.end === 'lost') drawCross(context, x1, y1)
  else if (arrow.end === 'unknown') drawOpenEnd(context, x1, y1)
  else drawArrowhead(context, x1, y1, Math.atan2(y1 - y0, x1 - x0))
}

function drawDot(context: CanvasRenderingContext2D, x: number, y: number): void {
  context.beginPath()
  context.arc(x, y, 2.2, 0, 2 * Math.PI)
  context.fill()
}

function drawArrowhead(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  angle: number,
): void {
  context.beginPath()
  context.moveTo(x, y)
  context.lineTo(
    x - ARROWHEAD_PX * Math.cos(angle - 0.42),
    y - ARROWHEAD_PX * Math.sin(angle - 0.42),
  )
  context.lineTo(
    x - ARROWHEAD_PX * Math.cos(angle + 0.42),
    y - ARROWHEAD_PX * Math.sin(angle + 0.42),
  )
  context.closePath()
  context.fill()
}

function drawOpenEnd(context: CanvasRenderingContext2D, x: number, y: number): void {
  context.beginPath()
  context.arc(x, y, 3.5, 0, 2 * Math.PI)
  context.stroke()
}

function drawCross(context: CanvasRenderingContext2D, x: number, y: number): void {
  context.lineWidth = 2.4
  context.beginPath()
  context.moveTo(x - CROSS_PX, y - CROSS_PX)
  context.lineTo(x + CROSS_PX, y + CROSS_PX)
  context.moveTo(x + CROSS_PX, y - CROSS_PX)
  context.lineTo(x - CROSS_PX, y + CROSS_PX)
  context.stroke()
}
