/** Turns a file into the highlighted rows of a one-column diff. */
import { html } from 'diff2html'
import { type DiffFile, LineType } from 'diff2html/lib/types.js'
import type { ChangedFile, UnpairedFile } from './compare.ts'
import { escapeCode, highlight, highlightHtml, highlightLines } from './highlight.ts'

export interface Row {
  /** The row's CSS class; empty for an unchanged line. */
  readonly kind: 'ins' | 'del' | ''
  readonly oldLine?: number | undefined
  readonly newLine?: number | undefined
  readonly html: string
}

const ROW_KINDS = { insert: 'ins', delete: 'del', context: '' } as const

/** diff2html pairs the lines and marks changed words. We only want its rows, as data. */
const ROW_TEMPLATES = {
  'generic-wrapper': '{{{content}}}',
  'generic-block-header': '',
  'generic-line': '{{lineNumber}}|{{{content}}}\n',
  'line-by-line-numbers': '{{oldNumber}},{{newNumber}}',
  'line-by-line-file-diff': '{{{diffs}}}',
}
const MARKED_ROW = /^(\d*,\d*)\|([^\n]*<(?:ins|del)>[^\n]*)/gm
const SPACE_BETWEEN_MARKS = /<\/(ins|del)> <\1>/g

export function changedRows({ path, before, after, diff }: ChangedFile): Row[] {
  const oldColors = diff.deletedLines > 0 ? highlight(path, before) : []
  const newColors = highlight(path, after)
  const marked = markWords(diff)
  return diff.blocks
    .flatMap(({ lines }) => lines)
    .map(({ type, content, noNewline, oldNumber: oldLine, newNumber: newLine }) => {
      const code =
        marked.get(`${oldLine ?? ''},${newLine ?? ''}`) ?? escapeCode(content.slice(1))
      const colors =
        type === LineType.DELETE ? oldColors[oldLine - 1] : newColors[newLine - 1]
      const remark = noNewline ? ' <i class="muted">(no newline at the end)</i>' : ''
      const html = highlightHtml(code, colors ?? []) + remark
      return { kind: ROW_KINDS[type], oldLine, newLine, html }
    })
}

export function unpairedRows({ path, text }: UnpairedFile, kind: 'ins' | 'del'): Row[] {
  return highlightLines(path, text.replace(/\n$/, '')).map((html, i) =>
    kind === 'ins' ? { kind, newLine: i + 1, html } : { kind, oldLine: i + 1, html },
  )
}

/** The HTML of the lines with changed words, by their old and new numbers. */
function markWords(diff: DiffFile): Map<string, string> {
  // Only deleted lines and their replacements get marks, and the rest would cost time.
  let isReplacing = false
  const blocks = diff.blocks.map((block) => ({
    ...block,
    lines: block.lines.filter(({ type }) => {
      const wasReplacing = isReplacing
      if (type !== LineType.INSERT) isReplacing = type === LineType.DELETE
      return isReplacing || wasReplacing
    }),
  }))
  const rows = html([{ ...diff, blocks }], {
    drawFileList: false,
    matching: 'lines',
    diffStyle: 'word',
    rawTemplates: ROW_TEMPLATES,
  })
  return new Map(
    [...rows.matchAll(MARKED_ROW)].map(([, numbers = '', code = '']) => [
      numbers,
      code.replace(SPACE_BETWEEN_MARKS, ' '),
    ]),
  )
}
