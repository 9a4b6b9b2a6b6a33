import { basename } from 'node:path'
import { writeWhole } from '../../cli/whole.ts'
import type { Analysis } from '../shared/analysis.ts'
import type { Header, Status } from '../shared/format.ts'
import { shorten, visible } from '../shared/text.ts'
import { render } from './page.ts'

const LONGEST_FAILURE = 300

/** A written page with the timeline of one run. */
export interface Page {
  readonly test: string
  readonly status: Status
  readonly durationMs: number | null
  /** The first line of the failure's message. */
  readonly failure: string | null
  /** The page's path. */
  readonly file: string
  readonly events: number
  readonly terms: number
  readonly leaderChanges: number
  /** The row of the event that failed the test. */
  readonly openAt: number | null
  readonly source: Header['source']
  readonly analysis: Analysis
}

/** Writes the index page, which lists all runs. */
export async function writeIndex(
  file: string,
  pages: readonly Page[],
  skipped: number,
): Promise<void> {
  const html = await render('index', {
    summary: summaryOf(pages),
    skipped: skipped > 0 ? skippedText(skipped) : '',
    pages: pages.map(rowOf),
  })
  await writeWhole(file, [html])
}

function rowOf(page: Page): object {
  const { test, status, failure, durationMs, openAt } = page
  const violated = new Set(page.analysis.violations.map(({ invariant }) => invariant))
  return {
    status,
    tone: violated.size > 0 ? 'fail' : status,
    violated: [...violated].join(', '),
    test: visible(test),
    failure: failure && shorten(visible(failure), LONGEST_FAILURE),
    href: `${basename(page.file)}${openAt === null ? '' : `#e=${openAt + 1}`}`,
    duration: durationMs === null ? '' : `${durationMs.toLocaleString('en')} ms`,
    events: page.events.toLocaleString('en'),
    terms: page.terms,
    leaderChanges: page.leaderChanges,
  }
}

/** "3 tests: 2 pass, 1 fail; 1 cluster log; 1 with invariant violations". */
export function summaryOf(
  pages: readonly (Pick<Page, 'status'> & Partial<Page>)[],
): string {
  const tests = pages.filter(({ status }) => status !== 'log')
  const logs = pages.length - tests.length
  const violated = pages.filter(({ analysis }) => analysis?.violations.length).length
  const parts = tests.length > 0 ? [testCounts(tests)] : []
  if (logs > 0) parts.push(logs === 1 ? '1 cluster log' : `${logs} cluster logs`)
  if (violated > 0) parts.push(`${violated} with invariant violations`)
  return parts.join('; ')
}

function testCounts(pages: readonly Pick<Page, 'status'>[]): string {
  const counts = (['pass', 'fail', 'skip', 'unfinished'] as const)
    .map((status) => [status, pages.filter((page) => page.status === status).length])
    .filter(([, count]) => count !== 0)
    .map(([status, count]) => `${count} ${status}`)
  const tests = pages.length === 1 ? '1 test' : `${pages.length} tests`
  return `${tests}: ${counts.join(', ')}`
}

export function skippedText(lines: number): string {
  const what = lines === 1 ? '1 non-event line' : `${lines} non-event lines`
  return `${what} skipped`
}
