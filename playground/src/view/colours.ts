/** TypeScript syntax highlighting in the site's colors. */
import { typescriptLanguage } from '@codemirror/lang-javascript'
import { highlightCode, tagHighlighter, tags } from '@lezer/highlight'

/** Maps syntax tags to the style sheet's classes. */
export const COLOURS = [
  { tag: [tags.keyword, tags.modifier, tags.operatorKeyword], class: 'code-keyword' },
  { tag: [tags.string, tags.number, tags.bool, tags.null], class: 'code-literal' },
  { tag: tags.comment, class: 'code-comment' },
  { tag: [tags.typeName, tags.className], class: 'code-type' },
]

export interface Piece {
  readonly text: string
  /** A CSS class; empty for plain text. */
  readonly colour: string
}

/** Splits source code into lines of highlighted tokens. */
export function colouredLines(text: string): Piece[][] {
  const lines: Piece[][] = [[]]
  highlightCode(
    text,
    typescriptLanguage.parser.parse(text),
    tagHighlighter(COLOURS),
    (text, colour) => lines.at(-1)?.push({ text, colour }),
    () => lines.push([]),
  )
  return lines
}
