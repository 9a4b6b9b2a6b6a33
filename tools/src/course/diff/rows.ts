/** Turns a file into the highlighted rows of a one-column diff. */
import type { ChangedFile, DiffLine, UnpairedFile } from './compare.ts'
import { escapeCode, highlight, highlightHtml, highlightLines } from './highlight.ts'
import { markWords } from './words.ts'

export interface Row extends Omit<DiffLine, 'text'> {
  readonly html: string
}

export function changedRows({ path, before, after, diff }: ChangedFile): Row[] {
  const oldColors = diff.deletedLines > 0 ? highlight(path, before) : []
  const newColors = highlight(path, after)
  const marked = markWords(diff.lines)
  return diff.lines.map((line) => {
    const { kind, oldLine, newLine, text } = line
    const code = (marked.get(line) ?? escapeCode(text)).replace('\n', '')
    const colors = newLine ? newColors[newLine - 1] : oldColors[(oldLine ?? 0) - 1]
    const isUnterminated = kind !== '' && !text.endsWith('\n')
    const remark = isUnterminated ? ' <i class="muted">(no newline at the end)</i>' : ''
    return { kind, oldLine, newLine, html: highlightHtml(code, colors ?? []) + remark }
  })
}

export function unpairedRows({ path, text }: UnpairedFile, kind: 'ins' | 'del'): Row[] {
  return highlightLines(path, text.replace(/\n$/, '')).map((html, i) =>
    kind === 'ins' ? { kind, newLine: i + 1, html } : { kind, oldLine: i + 1, html },
  )
}
