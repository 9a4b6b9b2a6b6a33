import { fstatSync, writeSync } from 'node:fs'
import type { Options, Spinner } from 'yocto-spinner'
import { onExit } from '../cleanup.ts'

export interface Progress {
  update(done: number): void
  stop(): void
}

interface ProgressState {
  readonly done: number
  /** Items per second. */
  readonly rate: number
  /** An estimate, such as `1m20s`. */
  readonly timeLeft: string
}

const REDRAW_MS = 100
const BAR_WIDTH = 30
const MIN_BAR_WIDTH = 5
/** Columns for the spinner, and for the terminal to echo ^C without wrapping the line. */
const MARGINS = 5
const SHOW_CURSOR = '\u001b[?25h'

/**
 * Shows progress on a terminal's last line, from the first update until the task stops.
 * Whatever the process prints in the meantime goes above that line.
 *
 * @param total null if it is unknown, which leaves out the bar.
 */
export async function showProgress(
  total: number | null,
  describe: (state: ProgressState) => string,
): Promise<Progress> {
  if (!hasTerminalToItself()) return { update: () => {}, stop: () => {} }
  // Imported lazily, because most runs never show progress.
  const { default: createSpinner } = await import('yocto-spinner')
  const startedAt = performance.now()
  let done = 0
  let isStopped = false
  let spinner: Spinner | undefined
  const render = (): string => {
    const rate = (done * 1000) / (performance.now() - startedAt)
    const timeLeft = total && done > 0 ? formatSeconds((total - done) / rate) : '?'
    const text = describe({ done, rate: Math.round(rate), timeLeft })
    const width = (process.stderr.columns || 80) - MARGINS
    const barWidth = Math.min(BAR_WIDTH, width - text.length - 1)
    if (!total || barWidth < MIN_BAR_WIDTH) return text.slice(0, width)
    const filled = Math.round(barWidth * Math.min(1, done / total))
    return `${'█'.repeat(filled).padEnd(barWidth, '░')} ${text}`
  }
  const timer = setInterval(() => {
    if (spinner) spinner.text = render()
  }, REDRAW_MS).unref()
  const unregister = onExit(() => spinner?.stop())
  return {
    update(count) {
      done = count
      if (!isStopped) spinner ??= startSpinner(createSpinner, render())
    },
    stop() {
      isStopped = true
      clearInterval(timer)
      unregister()
      spinner?.stop()
    },
  }
}

function startSpinner(create: (options: Options) => Spinner, text: string): Spinner {
  // With CI set, the spinner would print a line for each update, even to a terminal.
  const { CI } = process.env
  delete process.env.CI
  const spinner = create({ handleSignals: false }).start(text)
  if (CI !== undefined) process.env.CI = CI
  // The spinner has hidden the cursor, which would stay hidden after Ctrl-Z or a kill.
  writeSync(process.stderr.fd, SHOW_CURSOR)
  return spinner
}

function hasTerminalToItself(): boolean {
  if (!process.stderr.isTTY || process.env.TERM === 'dumb') return false
  // The reader of a pipe, such as tee or less, writes to the terminal without telling us.
  // Without `bigint`, Node 20 reuses the pipe's stats when it resolves the next import.
  const stdout = fstatSync(1, { bigint: true })
  return !stdout.isFIFO() && !stdout.isSocket()
}

function formatSeconds(exact: number): string {
  const seconds = Math.max(0, Math.ceil(exact))
  const minutes = Math.floor(seconds / 60)
  if (minutes >= 60) return `${Math.floor(minutes / 60)}h${minutes % 60}m`
  return minutes > 0 ? `${minutes}m${seconds % 60}s` : `${seconds}s`
}
