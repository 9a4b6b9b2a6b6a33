/**
 * Plots part 7 against etcd. The samples in benchmarks.json come from the `--json` output
 * of the commands in docs/measured.md.
 */
import { median } from '../../tools/bench/statistics.ts'
import PANELS from './benchmarks.json' with { type: 'json' }
import type { Figure } from './render.ts'
import { box, label, path, remark } from './shapes.ts'

interface Panel {
  readonly title: string
  readonly note: string
  readonly unit: string
  readonly part7: readonly number[]
  readonly etcd: readonly number[]
}

const COLUMNS = 2
const MARGIN = 24
const PANEL_WIDTH = 348
const PANEL_HEIGHT = 116
const NAME_WIDTH = 48
const MAX_BAR_WIDTH = 176
const BAR_HEIGHT = 20
const HEIGHT = Math.ceil(PANELS.length / COLUMNS) * PANEL_HEIGHT + 44
const LEGEND =
  'Bars show the median and whiskers the full range. Each panel has its own scale, starting at zero.'

export const BENCHMARK_FIGURES: readonly Figure[] = [
  {
    name: 'etcd-comparison',
    height: HEIGHT,
    title: 'Throughput, latency, failover time and restart time of part 7 and etcd',
    draw: () => [...PANELS.flatMap(drawPanel), remark(MARGIN, HEIGHT - 16, LEGEND)],
  },
]

function drawPanel({ title, note, unit, part7, etcd }: Panel, index: number): string[] {
  const x = MARGIN + (index % COLUMNS) * PANEL_WIDTH
  const y = 32 + Math.floor(index / COLUMNS) * PANEL_HEIGHT
  const left = x + NAME_WIDTH
  const widthOf = (value: number) =>
    Math.round((MAX_BAR_WIDTH * value) / Math.max(...part7, ...etcd))
  const drawBar = (
    name: string,
    samples: readonly number[],
    top: number,
    cssClass: string,
  ) => {
    const low = left + widthOf(Math.min(...samples))
    const high = left + widthOf(Math.max(...samples))
    const middle = top + BAR_HEIGHT / 2
    const whiskerCap = (at: number) => `M ${at} ${middle - 4} v 8`
    const value = median(samples).toLocaleString('en', { maximumSignificantDigits: 3 })
    return [
      label(x, middle + 5, name, '', 'start'),
      box(left, top, widthOf(median(samples)), BAR_HEIGHT, cssClass),
      path(
        `${whiskerCap(low)} ${whiskerCap(high)} M ${low} ${middle} H ${high}`,
        'wire',
      ),
      label(high + 8, middle + 5, `${value} ${unit}`, '', 'start'),
    ]
  }
  return [
    label(x, y, title, 'strong', 'start'),
    remark(x, y + 17, note),
    ...drawBar('part 7', part7, y + 28, 'leader'),
    ...drawBar('etcd', etcd, y + 54, 'follower'),
  ]
}
