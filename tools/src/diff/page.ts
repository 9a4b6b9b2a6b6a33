import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import Handlebars from 'handlebars'
import { type ChapterPassage, type ExplainedRange, explainedRanges } from './chapter.ts'
import {
  type ChangedFile,
  enclosingDefinitionFinder,
  type PartComparison,
  type UnpairedFile,
} from './compare.ts'
import { foldSides } from './fold.ts'
import { highlight, highlightLines } from './highlight.ts'
import { splitLesson } from './lesson.ts'
import type { ChangeNote } from './note.ts'

interface Link {
  readonly text: string
  readonly href: string
}

/** What the page needs in order to be part of the site. */
interface SiteFrame {
  readonly home: Link
  readonly links: readonly Link[]
  readonly style: string
}

/** Renders a comparison as a self-contained HTML page. */
export function renderDiffPage(
  comparison: PartComparison,
  notes: readonly ChangeNote[],
  passages: readonly ChapterPassage[] = [],
  site?: SiteFrame,
): string {
  const { from, to } = comparison
  const [lesson, rest] = splitLesson(comparison)
  return Handlebars.compile(readAsset('page.hbs'))({
    from,
    to,
    notes,
    lesson: renderFiles(lesson, passages),
    rest: rest.paths.length > 0 && {
      files: renderFiles(rest, passages),
      unchanged: rest.unchanged,
      summary: summarizeComparison(rest),
    },
    summary: summarizeComparison(comparison),
    style: readAsset('style.css') + readAsset('highlight.css') + (site?.style ?? ''),
    site,
    script: PAGE_SCRIPT,
    scriptHash: createHash('sha256').update(PAGE_SCRIPT).digest('base64'),
  })
}

/** The data for each file that differs, in reading order. */
function renderFiles(comparison: PartComparison, passages: readonly ChapterPassage[]) {
  const { paths, changed, added, removed } = comparison
  const files = [
    ...changed.map((file) => ({
      path: file.path,
      id: anchorId(file.path),
      added: file.diff.addedLines,
      deleted: file.diff.deletedLines,
      sides: sideBySide(file, comparison, passages),
    })),
    ...added.map((file) => renderUnpaired(file, 'added')),
    ...removed.map((file) => renderUnpaired(file, 'deleted')),
  ]
  return files.sort((a, b) => paths.indexOf(a.path) - paths.indexOf(b.path))
}

/** "6 files changed, 2 new, 1 unchanged" */
export function summarizeComparison(comparison: PartComparison): string {
  const { changed, added, removed, unchanged } = comparison
  const counts = [
    `${changed.length} ${changed.length === 1 ? 'file' : 'files'} changed`,
    `${added.length} new`,
    removed.length > 0 ? `${removed.length} removed` : '',
    `${unchanged.length} unchanged`,
  ]
  return counts.filter((count) => count !== '').join(', ')
}

function sideBySide(
  { path, before, after, diff }: ChangedFile,
  { from, to }: PartComparison,
  passages: readonly ChapterPassage[],
): { label: string; html: string }[] {
  const explained = explainedRanges(after, path, passages)
  const colors = [highlight(path, before), highlight(path, after)] as const
  const sides = foldSides(diff, colors, anchorId(path), {
    definitionAt: enclosingDefinitionFinder(after, path),
    chapterLinks: (lines) => chapterLinksFor(explained, lines),
  })
  return sides.map((html, i) => ({ label: `${path} in ${i === 0 ? from : to}`, html }))
}

/** Links to the passages that explain lines. */
function chapterLinksFor(
  explained: readonly ExplainedRange[],
  lines: readonly number[],
): string {
  const links = explained
    .filter(({ firstLine, lastLine }) =>
      lines.some((line) => firstLine <= line && line <= lastLine),
    )
    .map(({ passage: { href, heading } }) => {
      const [url, text] = [href, heading].map(Handlebars.escapeExpression)
      return `<a href="${url}">${text}</a>`
    })
  return links.length > 0 ? `Chapter: ${[...new Set(links)].join(', ')}` : ''
}

function renderUnpaired(file: UnpairedFile, kind: 'added' | 'deleted') {
  return {
    path: file.path,
    id: anchorId(file.path),
    word: kind === 'added' ? 'new' : 'removed',
    [kind]: file.lines,
    html: highlightLines(file.path, file.text).join('\n'),
  }
}

/** Links to a file's place on the page; null if the page doesn't show that file. */
export function linkOnPage(comparison: PartComparison, target: string): string | null {
  const { to, changed, added } = comparison
  const file = [...changed, ...added].find(({ path }) => `${to}/${path}` === target)
  return file ? `#${anchorId(file.path)}` : null
}

function anchorId(path: string): string {
  return `file-${path.replace(/[^A-Za-z0-9]+/g, '-')}`
}

function readAsset(name: string): string {
  return readFileSync(new URL(name, import.meta.url), 'utf8')
}

const PAGE_SCRIPT = readAsset('page.js')
