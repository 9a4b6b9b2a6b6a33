/** Finds the table's text on the screen, so that arrows can pass behind it. */

/** The cells that have text and that an arrow can cross, and the texts in them. */
const CELL_SELECTOR = '.cell.on, .cell:has(.mark, > .loss)'
const TEXT_SELECTOR =
  '.chip, .sign, .mark, .loss, .kind, .text, .field-summary, .line-number'
/** The label of an idle period, in px. Must match the CSS. */
const BREAK_LABEL = { height: 22, indent: 10, font: '11.5px', letterSpacing: 0.23 }

/** The box of each text in the rows, relative to the canvas that lies over them. */
export function textBoxes(
  rows: HTMLElement,
  context: CanvasRenderingContext2D,
): DOMRect[] {
  const boxes: DOMRect[] = []
  for (const cell of rows.querySelectorAll(CELL_SELECTOR)) boxes.push(...lineBoxes(cell))
  for (const step of rows.querySelectorAll('.step'))
    boxes.push(step.getBoundingClientRect())
  context.font = `${BREAK_LABEL.font} ${getComputedStyle(rows).fontFamily}`
  for (const row of rows.querySelectorAll<HTMLElement>('[data-break]')) {
    const label = row.dataset.break ?? ''
    const width =
      context.measureText(label).width + label.length * BREAK_LABEL.letterSpacing
    const { x, y } = row.getBoundingClientRect()
    boxes.push(
      new DOMRect(
        x + BREAK_LABEL.indent,
        y - BREAK_LABEL.height + 3,
        width,
        BREAK_LABEL.height - 6,
      ),
    )
  }
  const { x, y } = context.canvas.getBoundingClientRect()
  return boxes.map((box) => new DOMRect(box.x - x, box.y - y, box.width, box.height))
}

/** Joins texts that sit side by side: bits of arrow between them look like dashes. */
function lineBoxes(cell: Element): DOMRect[] {
  const lines: DOMRect[] = []
  const range = document.createRange()
  for (const element of cell.querySelectorAll(TEXT_SELECTOR)) {
    range.selectNodeContents(element)
    const { left, top, right, bottom } = range.getBoundingClientRect()
    // Text that doesn't fit is cut off, or wraps onto a hidden line.
    const clip = (element.closest('.words') ?? cell).getBoundingClientRect()
    if (top >= clip.bottom || left === right) continue
    const box = new DOMRect(left, top, Math.min(right, clip.right) - left, bottom - top)
    const middle = (top + bottom) / 2
    const i = lines.findIndex((line) => line.top < middle && middle < line.bottom)
    if (i === -1) lines.push(box)
    else lines[i] = union(lines[i] ?? box, box)
  }
  return lines
}

function union(a: DOMRect, b: DOMRect): DOMRect {
  const [x, y] = [Math.min(a.x, b.x), Math.min(a.y, b.y)]
  return new DOMRect(
    x,
    y,
    Math.max(a.right, b.right) - x,
    Math.max(a.bottom, b.bottom) - y,
  )
}
