/** Plots time series as stacked charts in an SVG. */
import { formatInteger } from './report.ts'

export type Point = readonly [hours: number, value: number]

export interface Chart {
  readonly title: string
  readonly lines: Readonly<Record<string, readonly Point[]>>
  readonly text: (value: number) => string
}

/** A time range to highlight, in hours. */
interface Highlight {
  readonly name: string
  readonly from: number
  readonly to: number
}

const WIDTH = 900
const HEIGHT = 150
const LEFT_MARGIN = 90
const GAP = 50
const COLORS = ['#0072b2', '#d55e00', '#009e73']

export function renderPlot(
  title: string,
  hours: number,
  highlight: Highlight,
  charts: readonly Chart[],
): string {
  const height = charts.length * (HEIGHT + GAP) + GAP
  const toX = (at: number) => LEFT_MARGIN + (WIDTH * at) / hours
  const [from, to] = [toX(highlight.from), toX(highlight.to)]
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH + 2 * LEFT_MARGIN} ${height}">
<style>
  :root { background: #fff; color: #222; font: 13px sans-serif }
  text { fill: currentColor }
  polyline { fill: none; stroke-width: 1.5 }
  line { stroke: #8888; }
  @media (prefers-color-scheme: dark) { :root { background: #1b1b1f; color: #ddd } }
</style>
<title>${title}</title>
<rect x="${from}" y="${GAP / 2}" width="${Math.max(1, to - from)}" height="${height - GAP}" fill="#8883"/>
${charts.map((chart, i) => renderChart(chart, GAP + i * (HEIGHT + GAP), toX)).join('\n')}
<text x="${LEFT_MARGIN}" y="${height - 12}">0 min</text>
<text x="${toX(hours)}" y="${height - 12}" text-anchor="end">${formatInteger(60 * hours)} min</text>
<text x="${from}" y="${height - 12}">${highlight.name}</text>
</svg>
`
}

function renderChart(
  { title, lines, text }: Chart,
  top: number,
  toX: (hours: number) => number,
): string {
  const values = Object.values(lines).flatMap((points) => points.map(([, y]) => y))
  const max = Math.max(...values, 1e-9)
  const bottom = top + HEIGHT
  const toY = (value: number) => bottom - (HEIGHT * value) / max
  const polylines = Object.entries(lines).map(([name, points], i) => {
    const coordinates = points.map(
      ([x, y]) => `${toX(x).toFixed(1)},${toY(y).toFixed(1)}`,
    )
    const position = `x="${LEFT_MARGIN + 320 + 110 * i}" y="${top - 10}"`
    return `<polyline stroke="${COLORS[i]}" points="${coordinates.join(' ')}"/>
<text ${position} style="fill: ${COLORS[i]}">${name}</text>`
  })
  return `<text x="${LEFT_MARGIN}" y="${top - 10}">${title}</text>
<line x1="${LEFT_MARGIN}" x2="${LEFT_MARGIN + WIDTH}" y1="${bottom}" y2="${bottom}"/>
<text x="${LEFT_MARGIN - 8}" y="${top + 10}" text-anchor="end">${text(max)}</text>
<text x="${LEFT_MARGIN - 8}" y="${bottom}" text-anchor="end">0</text>
${polylines.join('\n')}`
}
