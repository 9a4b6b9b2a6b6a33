/** Formats benchmark results. */
import { availableParallelism } from 'node:os'
import { median } from './statistics.ts'

/** The environment that results depend on, for JSON and for table headings. */
export const MACHINE_INFO = { node: process.version, cores: availableParallelism() }
export const MACHINE_SUMMARY = `Node ${MACHINE_INFO.node}, ${MACHINE_INFO.cores} cores`

/** Left-aligns the first column and right-aligns the rest. */
export function formatTable(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) =>
    Math.max(...rows.map((row) => row[column]?.length ?? 0)),
  )
  const lines = rows.map((row) =>
    row
      .map((cell, i) =>
        (i === 0 ? cell.padEnd : cell.padStart).call(cell, widths[i] ?? 0),
      )
      .join('  '),
  )
  return lines.join('\n')
}

/** A table with a line per row. @param columns each column's cell, by its heading. */
export function formatColumns<Row>(
  rows: readonly Row[],
  columns: Readonly<Record<string, (row: Row) => string>>,
): string {
  const lines = rows.map((row) => Object.values(columns).map((cell) => cell(row)))
  return formatTable([Object.keys(columns), ...lines])
}

export function formatInteger(value: number): string {
  return Math.round(value).toLocaleString('en')
}

export function formatMs(value: number): string {
  return `${value >= 100 ? formatInteger(value) : value.toPrecision(3)} ms`
}

export function formatMedianAndRange(times: readonly number[]): string {
  return `${formatMs(median(times))} (${formatMs(Math.min(...times))}–${formatMs(Math.max(...times))})`
}

export function formatMiB(bytes: number): string {
  return `${formatInteger(bytes / 2 ** 20)} MiB`
}

export function formatMB(bytes: number, digits = 1): string {
  return `${(bytes / 1e6).toFixed(digits)} MB`
}
