/** Extracts elements from Markdown. Line numbers start at 1. */
import MarkdownIt, { type Token } from 'markdown-it'

const parser = new MarkdownIt({ html: true })

/** A fenced code block, with the marker comment on the preceding line, if any. */
export interface CodeBlock {
  /** The text of the comment: `run`, `excerpt: …`. */
  readonly marker: string
  /** The info string after the opening fence. */
  readonly language: string
  /** The contents, without the indentation of an enclosing list. */
  readonly lines: readonly string[]
  readonly indentation: string
  /** The line number just after the opening fence. */
  readonly firstLine: number
}

/** A code block has no closing fence, perhaps because of a typo. */
export class UnclosedBlockError extends Error {
  readonly line: number

  constructor(line: number) {
    super(`line ${line}: unclosed code block`)
    this.line = line
  }
}

/** @throws UnclosedBlockError */
export function parseCodeBlocks(text: string): CodeBlock[] {
  const lines = text.split('\n')
  return parser.parse(text, {}).flatMap((token) => {
    if (token.type !== 'fence') return []
    const [start, end] = lineRange(token)
    if (end - start < 2 || lines[end - 1]?.trim() !== token.markup) {
      throw new UnclosedBlockError(start + 1)
    }
    return {
      marker: commentText(lines[start - 1]?.trim() ?? '') ?? '',
      language: token.info,
      lines: token.content.split('\n').slice(0, -1),
      indentation: /^ */.exec(lines[start] ?? '')?.[0] ?? '',
      firstLine: start + 2,
    }
  })
}

/** An HTML comment, either inline or on its own lines. */
export interface MarkdownComment {
  /** Null unless the comment is alone on one line, as `<!-- … -->`. */
  readonly text: string | null
  readonly line: number
  /** Whether a block follows on the next line. */
  readonly hasBlock: boolean
}

export function parseComments(text: string): MarkdownComment[] {
  const tokens = parser.parse(text, {})
  return tokens.flatMap((token, index) => {
    if (!hasComment(token)) return []
    const [start, end] = lineRange(token)
    const next = tokens[index + 1]
    const hasBlock = next?.type === 'fence' && lineRange(next)[0] === end
    const text = token.type === 'html_block' ? commentText(token.content.trim()) : null
    return { text, line: start + 1, hasBlock }
  })
}

/** Includes inline and over-indented comments, which don't work as markers. */
function hasComment(token: Token): boolean {
  if (token.type === 'inline') return (token.children ?? []).some(hasComment)
  const isHtml = ['html_block', 'html_inline', 'code_block'].includes(token.type)
  return isHtml && token.content.includes('<!--')
}

function commentText(line: string): string | null {
  return /^<!-- (.*) -->$/.exec(line)?.[1] ?? null
}

export interface Heading {
  /** 1 for a title. */
  readonly level: number
  readonly text: string
  readonly line: number
}

export function parseHeadings(text: string): Heading[] {
  const tokens = parser.parse(text, {})
  return tokens.flatMap((token, index) => {
    if (token.type !== 'heading_open') return []
    const level = Number(token.tag.slice(1))
    return {
      level,
      text: tokens[index + 1]?.content ?? '',
      line: lineRange(token)[0] + 1,
    }
  })
}

export interface Link {
  readonly target: string
  readonly line: number
}

/** Finds links and images, including those in raw HTML. */
export function parseLinks(text: string): Link[] {
  let line = 1
  return parser.parse(text, {}).flatMap((token) => {
    if (token.map) line = token.map[0] + 1
    if (token.type === 'html_block') return linksInHtml(token.content, line)
    return token.type === 'inline' ? linksInline(token.children ?? [], line) : []
  })
}

function linksInline(tokens: readonly Token[], firstLine: number): Link[] {
  let line = firstLine
  return tokens.flatMap((token) => {
    if (token.type === 'softbreak' || token.type === 'hardbreak') line += 1
    if (token.type === 'html_inline') return linksInHtml(token.content, line)
    const target = token.attrGet('href') ?? token.attrGet('src')
    return target === null ? [] : [{ target: String(target), line }]
  })
}

function linksInHtml(html: string, firstLine: number): Link[] {
  return html.split('\n').flatMap((text, index) =>
    [...text.matchAll(/ (?:src|srcset|href)="([^"]+)"/g)].map(([, target = '']) => ({
      target,
      line: firstLine + index,
    })),
  )
}

/** A token's zero-based, half-open range of lines. */
function lineRange(token: Token): [start: number, end: number] {
  if (token.map) return token.map
  throw new Error(`Markdown token of type ${token.type} has no line number`)
}
