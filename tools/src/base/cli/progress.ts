import { fstatSync } from 'node:fs'
import { onExit } from './cleanup.ts'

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
/** A line that wrapped couldn't be erased, so leave room for the terminal to echo ^C. */
const RIGHT_MARGIN = 3
const ERASE_LINE = '\r\u001b[K'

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
  // Imported lazily, because most runs never show a bar.
  const { Format } = (await import('cli-progress')).default
  const startedAt = performance.now()
  let done = 0
  const render = (width: number): string => {
    const rate = (done * 1000) / (performance.now() - startedAt)
    const secondsLeft = Math.ceil(((total ?? done) - done) / rate)
    const timeLeft =
      done > 0 ? Format.TimeFormat(secondsLeft, { autopaddingChar: '' }, 1) : '?'
    const text = describe({ done, rate: Math.round(rate), timeLeft })
    const barsize = Math.min(BAR_WIDTH, width - text.length - 1)
    if (!total || barsize < MIN_BAR_WIDTH) return text.slice(0, width)
    const bar = Format.BarFormat(Math.min(1, done / total), {
      barsize,
      barGlue: '',
      barCompleteString: '█'.repeat(barsize),
      barIncompleteString: '░'.repeat(barsize),
    })
    return `${bar} ${text}`
  }
  let hide: (() => void) | null = null
  return {
    update(count) {
      done = count
      hide ??= showLastLine(render)
    },
    stop() {
      hide?.()
      hide = null
    },
  }
}

/** The reader of a pipe, such as tee or less, writes to the terminal without telling us. */
function hasTerminalToItself(): boolean {
  if (!process.stderr.isTTY || process.env.TERM === 'dumb') return false
  // After a plain fstat of a pipe, Node 20 may not follow the symlinks of the next import.
  const stdout = fstatSync(1, { bigint: true })
  return !stdout.isFIFO() && !stdout.isSocket()
}

/**
 * Keeps a line below all other output. A learner's code and worker threads don't use our
 * printing functions, so this intercepts the streams themselves.
 *
 * @returns a function that removes the line.
 */
function showLastLine(render: (width: number) => string): () => void {
  const { stdout, stderr } = process
  const writeDirectly = stderr.write.bind(stderr)
  let [isDrawn, isMidLine] = [false, false]
  const draw = () => {
    if (isMidLine) return
    writeDirectly(ERASE_LINE + render((stderr.columns || 80) - RIGHT_MARGIN))
    isDrawn = true
  }
  const erase = () => {
    if (isDrawn) writeDirectly(ERASE_LINE)
    isDrawn = false
  }
  const originals = [stdout, stderr]
    .filter(({ isTTY }) => isTTY)
    .map((stream) => ({ stream, write: stream.write }))
  for (const { stream, write } of originals) {
    stream.write = (chunk: string | Uint8Array, ...rest: unknown[]) => {
      erase()
      if (chunk.length > 0) isMidLine = chunk.at(-1) !== '\n' && chunk.at(-1) !== 0x0a
      return Reflect.apply(write, stream, [chunk, ...rest])
    }
  }
  draw()
  const timer = setInterval(draw, REDRAW_MS).unref()
  const unregister = onExit(erase)
  return () => {
    clearInterval(timer)
    unregister()
    erase()
    for (const { stream, write } of originals) stream.write = write
  }
}
