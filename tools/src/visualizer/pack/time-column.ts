import { Column } from './columns.ts'

const MICROSECONDS_PER_MS = 1000
/** About 36 minutes in µs: the range of one column. */
const COLUMN_RANGE = 2 ** 31
/** Keeps the arithmetic exact; about 140 years in µs. */
const MAX_OFFSET = 2 ** 52

/** Each row's time, stored as the µs since the previous row, which compresses well. */
export class TimeColumn {
  /** The first row's time in ms. */
  startTime = 0
  private previousOffset = 0
  private readonly elapsed = new Column()
  /** The few rows whose gap overflows `elapsed`, and the overflow in units of 2³¹ µs. */
  private readonly gapRow = new Column()
  private readonly gapHigh = new Column()

  push(timeMs: number): void {
    const row = this.elapsed.length
    if (row === 0) this.startTime = timeMs
    // Measured from the start, so that rounding errors don't accumulate.
    const rawOffset = Math.round((timeMs - this.startTime) * MICROSECONDS_PER_MS)
    const offset = Math.max(-MAX_OFFSET, Math.min(MAX_OFFSET, rawOffset))
    const gap = offset - this.previousOffset
    const high = Math.trunc(gap / COLUMN_RANGE)
    this.previousOffset = offset
    this.elapsed.push(gap - high * COLUMN_RANGE)
    if (high === 0) return
    this.gapRow.push(row)
    this.gapHigh.push(high)
  }

  toColumns(): Record<'elapsed' | 'gapRow' | 'gapHigh', Int32Array> {
    return {
      elapsed: this.elapsed.toArray(),
      gapRow: this.gapRow.toArray(),
      gapHigh: this.gapHigh.toArray(),
    }
  }
}
