/** Syntax highlighting with Shiki. It uses CSS classes to keep the page small. */
import { type BundledLanguage, getSingletonHighlighter } from 'shiki'
import { cacheTokenizedLines } from './token-cache.ts'

const THEMES = {
  light: 'github-light-high-contrast',
  dark: 'github-dark-high-contrast',
} as const

/** Comments in the light theme are too pale on the background of changed words. */
const DARKER = { 'github-light-high-contrast': { '#66707b': '#454c54' } }

const LANGUAGES: Readonly<Record<string, BundledLanguage>> = {
  ts: 'typescript',
  proto: 'proto',
  md: 'markdown',
}

/** A run of characters in one color. */
interface ColorSpan {
  readonly length: number
  readonly style: string
}

export type HighlightedLine = readonly ColorSpan[]

/** Highlights code, and collects the CSS classes that the page must define. */
export class Palette {
  /** Maps a pair of light and dark colors to its class name. */
  private readonly classNames = new Map<string, string>()

  /** Returns an empty list if the file's language is unknown. */
  async highlight(path: string, text: string): Promise<HighlightedLine[]> {
    const lang = LANGUAGES[path.slice(path.lastIndexOf('.') + 1)]
    if (!lang) return []
    const highlighter = await getSingletonHighlighter({
      langs: [lang],
      themes: Object.values(THEMES),
    })
    cacheTokenizedLines(highlighter)
    const { tokens } = highlighter.codeToTokens(text, {
      lang,
      themes: THEMES,
      colorReplacements: DARKER,
    })
    return tokens.map((line) =>
      line.map(({ content, htmlStyle }) => ({
        length: content.length,
        style: this.classNameFor(htmlStyle as Record<string, string>),
      })),
    )
  }

  css(): string {
    const rules = [...this.classNames].map(([colors, name]) => {
      return `.${name}{color:light-dark(${colors})}`
    })
    return rules.join('\n')
  }

  private classNameFor(style: Record<string, string>): string {
    const colors = `${style.color},${style['--shiki-dark']}`
    const name = this.classNames.get(colors) ?? `s${this.classNames.size}`
    this.classNames.set(colors, name)
    return name
  }
}

/**
 * Highlights a line of HTML that already contains entities and tags for inserted or
 * deleted words. A colored span is split wherever such a tag opens or closes.
 */
export function highlightHtml(html: string, line: HighlightedLine): string {
  const pieces = html.match(/<[^>]*>|&[^;]*;|[^<&]/gu) ?? []
  let result = ''
  let open = ''
  let spanIndex = 0
  let remaining = line[0]?.length ?? 0
  const close = () => {
    if (open) result += '</span>'
    open = ''
  }
  for (const piece of pieces) {
    if (piece.startsWith('<')) {
      close()
      result += piece
      continue
    }
    while (remaining <= 0 && spanIndex < line.length) {
      spanIndex += 1
      remaining = line[spanIndex]?.length ?? 0
    }
    const style = line[spanIndex]?.style ?? ''
    if (style !== open) {
      close()
      if (style) result += `<span class="${style}">`
      open = style
    }
    result += piece
    remaining -= piece.startsWith('&') ? 1 : piece.length
  }
  close()
  return result
}
