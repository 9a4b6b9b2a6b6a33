import { join, relative, resolve, sep } from 'node:path'
import { isSystemError } from '../cli/exit.ts'
import { ROOT } from '../cli/root.ts'
import { Packer } from './write/chunks.ts'
import { type Page, writeIndex } from './write/index-page.ts'
import { FileNames } from './write/names.ts'
import { type SharedAssets, writePage, writeSharedAssets } from './write/page.ts'
import { Run } from './write/run.ts'

const INDEX_FILE = 'index.html'

/**
 * How many finished runs stay in memory in case more of their lines turn up. Past this
 * limit, pages are written while the log is still being read, and they share one script
 * and stylesheet.
 */
const MOST_WAITING = 100
/** How many unfinished runs can be open at once. Past this, the oldest are closed. */
const MOST_OPEN = 1000

export interface PagesOptions {
  readonly outDir: string
  readonly matches: (test: string) => boolean
  readonly suffix?: string | undefined
  readonly openAt?: number | undefined
}

interface Waiting {
  readonly run: Run
  /** Called once the run can no longer accept lines. */
  readonly onClose: (run: Run) => void
  readonly number: number
  /** Null if the page was not requested. */
  readonly file: string | null
}

/** Tracks the runs in a log, and writes each run's page after it ends. */
export class Pages {
  /** The test name of every run, in starting order. */
  readonly tests: string[] = []
  readonly packer = new Packer()
  /** How many non-event lines have been skipped so far. */
  skipped = 0
  private readonly options: PagesOptions
  private readonly names = new FileNames()
  private waiting: Waiting[] = []
  private readonly written: (Page & { readonly number: number })[] = []
  private readonly unwritten: string[] = []
  private count = 0
  private shared: Promise<SharedAssets> | null = null

  constructor(options: PagesOptions) {
    this.options = options
  }

  begin(test: string, source: Run['source'], onClose: (run: Run) => void): Run {
    const run = new Run(test, source, this.packer)
    const { outDir, matches, suffix } = this.options
    const isAskedFor = matches(test)
    if (isAskedFor) this.count += 1
    const file = isAskedFor ? join(outDir, this.names.take(test, suffix)) : null
    this.waiting.push({ run, onClose, number: this.tests.length, file })
    this.tests.push(test)
    return run
  }

  /** Writes out the oldest runs once too many are buffered. */
  async writeFinished(): Promise<void> {
    if (this.waiting.length <= MOST_WAITING) return
    const isOver = ({ run }: Waiting) => run.status !== 'unfinished'
    const over = this.waiting.filter(isOver)
    const open = this.waiting.filter((one) => !isOver(one))
    const ready = new Set([
      ...over.slice(0, -MOST_WAITING),
      ...open.slice(0, -MOST_OPEN),
    ])
    this.waiting = this.waiting.filter((one) => !ready.has(one))
    for (const one of ready) await this.close(one)
  }

  /** Writes the remaining pages. @returns all pages, and any write errors. */
  async finish(): Promise<{ pages: Page[]; index: string | null; failures: string[] }> {
    for (let one = this.waiting.shift(); one; one = this.waiting.shift()) {
      await this.close(one)
    }
    const inOrder = this.written.sort((a, b) => a.number - b.number)
    const pages = inOrder.map(({ number: _, ...page }) => page)
    const { index, unwritten } = this
    if (index && pages.length > 0) await writeIndex(index, pages, this.skipped)
    // A full disk fails every page the same way, so report only the first error.
    const [first, ...more] = unwritten
    const others = more.length > 0 ? ` (${more.length} more also failed)` : ''
    return { pages, index, failures: first === undefined ? [] : [first + others] }
  }

  private sharedAssets(): Promise<SharedAssets> {
    this.shared ??= writeSharedAssets(this.options.outDir)
    return this.shared
  }

  /** Path of the index page, or null if there is only one page. */
  private get index(): string | null {
    return this.count > 1 ? join(this.options.outDir, INDEX_FILE) : null
  }

  private async close({ run, onClose, number, file }: Waiting): Promise<void> {
    onClose(run)
    if (file === null) return
    try {
      this.written.push({ number, ...(await this.write(run, file)) })
    } catch (error) {
      if (!isSystemError(error)) throw error
      this.unwritten.push(`${file} cannot be written: ${error.message}`)
    }
  }

  private async write(run: Run, file: string): Promise<Page> {
    const { outDir, openAt = null } = this.options
    run.skipped = this.skipped
    run.openAt = openAt
    const header = await writePage({
      run,
      file,
      packer: this.packer,
      shared: this.count > MOST_WAITING ? await this.sharedAssets() : null,
      indexHref: this.index && INDEX_FILE,
      chapterHref: chapterHref(run.part, outDir),
    })
    return {
      test: run.test,
      status: run.status,
      durationMs: run.durationMs,
      failure: run.failure?.message.split('\n')[0] ?? null,
      file: resolve(file),
      events: run.rows,
      terms: run.terms,
      leaderChanges: run.leaderChanges,
      openAt: header.openAt,
      source: run.source,
      analysis: run.analyze(),
    }
  }
}

/** The URL of a part's chapter, relative to the output directory. */
function chapterHref(part: string | null, outDir: string): string {
  const chapter = part !== null && /^part\d+$/.test(part) ? part : 'part1'
  const path = relative(resolve(outDir), join(ROOT, 'docs', `${chapter}.md`))
  return path.split(sep).map(encodeURIComponent).join('/')
}
