/** The SVG shapes that figures are drawn with. `kind` is a CSS class from render.ts. */

/** A row of log entries, each with its term above its command. */
export function logCells(
  x: number,
  y: number,
  entries: [number, string][],
  width = 56,
): string[] {
  return entries.flatMap(([term, command], i) => [
    box(x + i * width, y, width, 36, `t${term}`),
    label(x + i * width + width / 2, y + 15, `${term}`, 'small'),
    label(x + i * width + width / 2, y + 30, command, 'code'),
  ])
}

export function box(
  x: number,
  y: number,
  width: number,
  height: number,
  kind: string,
): string {
  return `<rect class="${kind}" x="${x}" y="${y}" width="${width}" height="${height}" rx="3"/>`
}

/** A box with one line of text at its center. */
export function tile(
  x: number,
  y: number,
  width: number,
  height: number,
  kind: string,
  text: string,
  textKind = '',
): string {
  const caption = label(x + width / 2, y + height / 2 + 5, text, textKind)
  return box(x, y, width, height, kind) + caption
}

export function circle(x: number, y: number, radius: number, kind: string): string {
  return `<circle class="${kind}" cx="${x}" cy="${y}" r="${radius}"/>`
}

export function label(
  x: number,
  y: number,
  text: string,
  kind = '',
  anchor = 'middle',
): string {
  const escaped = text.replace(/&/g, '&amp;').replace(/</g, '&lt;')
  const classAttr = kind ? ` class="${kind}"` : ''
  return `<text${classAttr} x="${x}" y="${y}" text-anchor="${anchor}">${escaped}</text>`
}

/** Small text that starts at `x`. */
export function remark(x: number, y: number, text: string): string {
  return label(x, y, text, 'small', 'start')
}

export function path(d: string, kind: string): string {
  return `<path class="${kind}" d="${d}"/>`
}

/** A polyline with an arrowhead at its end. */
export function arrow(points: [number, number][]): string {
  const d = points.map(([x, y], i) => `${i === 0 ? 'M' : 'L'} ${x} ${y}`).join(' ')
  const [[x1, y1], [x2, y2]] = points.slice(-2) as [[number, number], [number, number]]
  return path(d, 'wire') + arrowhead(x2, y2, Math.atan2(y2 - y1, x2 - x1))
}

export function straightArrow(x1: number, y1: number, x2: number, y2: number): string {
  return arrow([
    [x1, y1],
    [x2, y2],
  ])
}

/** A Bézier curve `M … C …` with an arrowhead along its final tangent. */
export function curve(d: string): string {
  const [x1, y1, x2, y2] = (d.match(/-?\d+/g) ?? []).slice(-4).map(Number) as number[]
  const angle = Math.atan2((y2 ?? 0) - (y1 ?? 0), (x2 ?? 0) - (x1 ?? 0))
  return path(d, 'wire') + arrowhead(x2 ?? 0, y2 ?? 0, angle)
}

export function arrowhead(x: number, y: number, angle: number): string {
  const degrees = Math.round((angle * 180) / Math.PI)
  return `<path class="tip" d="M 0 0 L -9 -4.5 L -9 4.5 Z" transform="translate(${x} ${y}) rotate(${degrees})"/>`
}
