/** TypeScript syntax highlighting in the site's colors. */
import { typescriptLanguage } from '@codemirror/lang-javascript'
import { highlightCode, tagHighlighter, tags } from '@lezer/highlight'

/** Maps syntax tags to the style sheet's classes. */
export const HIGHLIGHT_STYLES = [
  { tag: [tags.keyword, tags.modifier, tags.operatorKeyword], class: 'code-keyword' },
  { tag: [tags.string, tags.number, tags.bool, tags.null], class: 'code-literal' },
  { tag: tags.comment, class: 'code-comment' },
  { tag: [tags.typeName, tags.className], class: 'code-type' },
]

export interface HighlightToken {
  readonly text: string
  /** A CSS class; empty for plain text. */
  readonly className: string
}

/** Splits source code into lines of highlighted tokens. */
export function highlightLines(text: string): HighlightToken[][] {
  const lines: HighlightToken[][] = [[]]
  highlightCode(
    text,
    typescriptLanguage.parser.parse(text),
    tagHighlighter(HIGHLIGHT_STYLES),
    (text, className) => lines.at(-1)?.push({ text, className }),
    () => lines.push([]),
  )
  return lines
}
