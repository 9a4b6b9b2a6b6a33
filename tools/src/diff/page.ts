import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { html } from 'diff2html'
import { ColorSchemeType } from 'diff2html/lib/types.js'
import Handlebars from 'handlebars'
import { type ChapterPassage, type ExplainedRange, explainedRanges } from './chapter.ts'
import {
  type ChangedFile,
  enclosingDefinitionFinder,
  type PartComparison,
  splitOperation,
  type UnpairedFile,
} from './compare.ts'
import { foldSides } from './fold.ts'
import { highlightHtml, Palette } from './highlight.ts'
import type { ChangeNote } from './note.ts'

/** Renders a comparison as a self-contained HTML page. */
export async function renderDiffPage(
  comparison: PartComparison,
  notes: readonly ChangeNote[],
  passages: readonly ChapterPassage[] = [],
): Promise<string> {
  const { from, to } = comparison
  const palette = new Palette()
  const [lesson, operation] = splitOperation(comparison)
  const context = { palette, passages }
  return template()({
    from,
    to,
    notes,
    lesson: { ...lesson, files: await renderFiles(lesson, context) },
    operation: operation.paths.length > 0 && {
      ...operation,
      files: await renderFiles(operation, context),
      summary: summarizeComparison(operation),
      isOpen: lesson.paths.length === 0,
    },
    summary: summarizeComparison(comparison),
    style: style() + palette.css(),
    script: SCRIPT,
    scriptHash: createHash('sha256').update(SCRIPT).digest('base64'),
  })
}

interface RenderContext {
  readonly palette: Palette
  readonly passages: readonly ChapterPassage[]
}

/** The data for each file that differs, in reading order. */
async function renderFiles(comparison: PartComparison, context: RenderContext) {
  const { to, paths, changed, added, removed } = comparison
  const files = await Promise.all([
    ...changed.map(async (file) => ({
      path: file.path,
      id: anchorId(file.path),
      added: file.diff.addedLines,
      deleted: file.diff.deletedLines,
      isChanged: true,
      html: await sideBySide(file, comparison, context),
    })),
    ...added.map((file) => renderUnpaired(file, 'added', `new in ${to}`, context)),
    ...removed.map((file) =>
      renderUnpaired(file, 'deleted', `no longer in ${to}`, context),
    ),
  ])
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

async function sideBySide(
  { path, before, after, diff }: ChangedFile,
  { from, to }: PartComparison,
  { palette, passages }: RenderContext,
): Promise<string> {
  const page = html([diff], {
    outputFormat: 'side-by-side',
    drawFileList: false,
    matching: 'lines',
    diffStyle: 'word',
    colorScheme: ColorSchemeType.AUTO,
  })
  const [head = '', ...tables] = page.split('<div class="d2h-file-side-diff">')
  const [left = '', right = ''] = tables
  const explained = explainedRanges(after, path, passages)
  const sides = foldSides(
    [
      { table: left, colors: await palette.highlight(path, before) },
      { table: right, colors: await palette.highlight(path, after) },
    ],
    anchorId(path),
    {
      definitionAt: enclosingDefinitionFinder(after, path),
      chapterLinks: (lines) => chaptersOn(explained, lines),
    },
  )
  // Long lines can be scrolled, also with the keyboard.
  const opened = sides.map((side, i) => {
    const label = Handlebars.escapeExpression(`${path} in ${i === 0 ? from : to}`)
    return `<div class="d2h-file-side-diff" role="group" tabindex="0" aria-label="${label}">${side}`
  })
  return head + opened.join('')
}

/** Links to the passages that explain lines. */
function chaptersOn(
  explained: readonly ExplainedRange[],
  lines: readonly number[],
): string {
  const links = explained
    .filter(({ firstLine, lastLine }) =>
      lines.some((line) => firstLine <= line && line <= lastLine),
    )
    .map(({ passage: { href, heading } }) => {
      const [address, text] = [href, heading].map(Handlebars.escapeExpression)
      return `<a href="${address}">${text}</a>`
    })
  return links.length > 0 ? `Chapter: ${[...new Set(links)].join(', ')}` : ''
}

type UnpairedKind = 'added' | 'deleted'

async function renderUnpaired(
  file: UnpairedFile,
  kind: UnpairedKind,
  label: string,
  { palette }: RenderContext,
) {
  const colors = await palette.highlight(file.path, file.text)
  const lines = file.text.split('\n').map((line, i) => {
    return highlightHtml(Handlebars.escapeExpression(line), colors[i] ?? [])
  })
  return {
    ...file,
    id: anchorId(file.path),
    kind,
    word: kind === 'added' ? 'new' : 'removed',
    // A new source is part of the lesson; nobody reads a new test from top to bottom.
    isOpen: kind === 'added' && file.path.startsWith('src/'),
    label: `${label}, ${file.lines} lines`,
    [kind]: file.lines,
    html: lines.join('\n'),
  }
}

function anchorId(path: string): string {
  return `file-${path.replace(/[^A-Za-z0-9]+/g, '-')}`
}

function template(): Handlebars.TemplateDelegate {
  return Handlebars.compile(readAsset(new URL('page.hbs', import.meta.url)))
}

/** The library's style, and ours after it. */
function style(): string {
  const library = createRequire(import.meta.url).resolve(
    'diff2html/bundles/css/diff2html.min.css',
  )
  return readFileSync(library, 'utf8') + readAsset(new URL('style.css', import.meta.url))
}

function readAsset(url: URL): string {
  return readFileSync(fileURLToPath(url), 'utf8')
}

const SCRIPT = readAsset(new URL('page.js', import.meta.url))
