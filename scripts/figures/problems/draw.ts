/** Draws a problem as a stack of rows, and describes the same rows in words. */
import type { Figure } from '../render.ts'
import { box, label, path, remark, tile } from '../shapes.ts'
import type { Entry, Operation } from './data.ts'

export type Row =
  | { readonly heading: string }
  | { readonly name: string; readonly text: string | readonly string[] }
  | LogRow
  | { readonly history: readonly Operation[] }

interface LogRow {
  readonly name: string
  readonly log: readonly (number | Entry)[]
  /** How many entries at the start have been discarded. */
  readonly base?: number
  readonly note?: string
}

/** Narrow enough to read on a phone without scrolling. */
const WIDTH = 400
const LEFT = 12
/** Where a row's contents start, after its name. */
const INDENT = 72
const LINE_HEIGHT = 18

export function problemFigure(number: string, rows: readonly Row[]): Figure {
  const shapes: string[] = []
  let y = 10
  rows.forEach((row, i) => {
    const previous = rows[i - 1]
    if ('log' in row && !(previous && 'log' in previous)) {
      shapes.push(...indexes(y, rows.slice(i)))
      y += LINE_HEIGHT
    }
    const [height, drawn] = drawRow(row, y)
    shapes.push(...drawn)
    y += height
  })
  return {
    name: `problem-${number.replace('.', '-')}`,
    width: WIDTH,
    height: y + 8,
    title: `Problem ${number}. ${rows.map(describeRow).join(' ')}`,
    draw: () => shapes,
  }
}

function drawRow(row: Row, y: number): [height: number, shapes: string[]] {
  if ('heading' in row)
    return [28, [label(LEFT, y + 19, row.heading, 'strong', 'start')]]
  if ('history' in row) return drawHistory(row.history, y)
  if ('log' in row) return drawLog(row, y)
  const lines = [row.text].flat()
  const x = row.name.length > 1 ? INDENT : LEFT + 22
  return [
    lines.length * LINE_HEIGHT + 6,
    [
      remark(LEFT, y + 16, row.name),
      ...lines.map((line, i) => label(x, y + 16 + i * LINE_HEIGHT, line, '', 'start')),
    ],
  ]
}

function cellWidth({ log }: LogRow): number {
  return typeof log[0] === 'number' ? 38 : 52
}

/** The indexes above the logs that `rows` starts with. */
function indexes(y: number, rows: readonly Row[]): string[] {
  const end = rows.findIndex((row) => !('log' in row))
  const logs = (end === -1 ? rows : rows.slice(0, end)) as [LogRow, ...LogRow[]]
  const length = Math.max(...logs.map(({ log }) => log.length))
  const width = cellWidth(logs[0])
  return [
    remark(LEFT, y + 13, 'index'),
    ...Array.from({ length }, (_, i) =>
      label(INDENT + (i + 0.5) * width, y + 13, `${i + 1}`, 'small'),
    ),
  ]
}

function drawLog(row: LogRow, y: number): [number, string[]] {
  const { name, log, base = 0, note } = row
  const width = cellWidth(row)
  const height = typeof log[0] === 'number' ? 28 : 36
  const cells = log.flatMap((entry, i) => {
    const x = INDENT + i * width
    if (i < base) return []
    if (typeof entry === 'number')
      return [tile(x, y, width, height, `t${entry}`, `${entry}`, 'code')]
    return [
      box(x, y, width, height, `t${entry.term}`),
      label(x + width / 2, y + 15, `${entry.term}`, 'small'),
      label(x + width / 2, y + 30, contentsOf(entry), 'code'),
    ]
  })
  if (base > 0)
    cells.push(tile(INDENT, y, base * width, height, 'none', 'discarded', 'small'))
  if (note) cells.push(remark(INDENT, y + height + 15, note))
  return [height + (note ? 26 : 6), [remark(LEFT, y + height / 2 + 4, name), ...cells]]
}

/** One lane per client. Time runs from 0 to 10. */
function drawHistory(history: readonly Operation[], top: number): [number, string[]] {
  const at = (time: number) => Math.round(INDENT + time * 31.5)
  const clients = [...new Set(history.map(({ client }) => client))].sort()
  const lanes = clients.flatMap((client) => [
    remark(LEFT, top + client * 32 + 17, `client ${client}`),
    path(`M ${at(0)} ${top + client * 32 + 13} H ${at(10)}`, 'none'),
  ])
  const bars = history.map((operation) => {
    const { client, from, to, failure } = operation
    const kind = { done: 'follower', unknown: 'candidate', 'not done': 'box' }[
      failure ?? 'done'
    ]
    const text = operationText(operation)
    return tile(at(from), top + client * 32, at(to) - at(from), 26, kind, text)
  })
  return [clients.length * 32, [...lanes, ...bars]]
}

function contentsOf({ command, removes }: Entry): string {
  return command ?? (removes === undefined ? 'no-op' : `−${removes}`)
}

function operationText({ f, value, failure }: Operation): string {
  return f === 'get' ? `get: ${value}` : `${f} ${value}${failure ? `: ${failure}` : ''}`
}

function describeRow(row: Row): string {
  if ('heading' in row) return `${row.heading}.`
  if ('text' in row) return `${row.name}: ${[row.text].flat().join(' ')}.`
  if ('history' in row) {
    const describe = (each: Operation) =>
      `client ${each.client}, ${operationText(each)}, from time ${each.from} to ${each.to}`
    return `${row.history.map(describe).join('; ')}.`
  }
  const { name, log, base = 0, note } = row
  const entries = log
    .slice(base)
    .map((entry) =>
      typeof entry === 'number' ? entry : `${entry.term} (${contentsOf(entry)})`,
    )
  const start = base > 0 ? ` from index ${base + 1}` : ''
  return `${name}: terms ${entries.join(', ')}${start}${note ? `; ${note}` : ''}.`
}
