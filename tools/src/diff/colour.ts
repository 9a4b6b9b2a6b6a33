/** Syntax highlighting with Shiki. It uses CSS classes to keep the page small. */
import { type BundledLanguage, getSingletonHighlighter } from 'shiki'
import { rememberLines } from './lines.ts'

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
interface Stretch {
  readonly length: number
  readonly style: string
}

export type ColouredLine = readonly Stretch[]

/** Highlights code, and collects the CSS classes that the page must define. */
export class Palette {
  /** Maps a pair of light and dark colors to its class name. */
  private readonly names = new Map<string, string>()

  /** Returns an empty list if the file's language is unknown. */
  async colour(path: string, text: string): Promise<ColouredLine[]> {
    const lang = LANGUAGES[path.slice(path.lastIndexOf('.') + 1)]
    if (!lang) return []
    const highlighter = await getSingletonHighlighter({
      langs: [lang],
      themes: Object.values(THEMES),
    })
    rememberLines(highlighter)
    const { tokens } = highlighter.codeToTokens(text, {
      lang,
      themes: THEMES,
      colorReplacements: DARKER,
    })
    return tokens.map((line) =>
      line.map(({ content, htmlStyle }) => ({
        length: content.length,
        style: this.nameOf(htmlStyle as Record<string, string>),
      })),
    )
  }

  css(): string {
    const rules = [...this.names].map(([colours, name]) => {
      return `.${name}{color:light-dark(${colours})}`
    })
    return rules.join('\n')
  }

  private nameOf(style: Record<string, string>): string {
    const colours = `${style.color},${style['--shiki-dark']}`
    const name = this.names.get(colours) ?? `s${this.names.size}`
    this.names.set(colours, name)
    return name
  }
}

/**
 * Highlights a line of HTML that already contains entities and tags for inserted or
 * deleted words. A colored span is split wherever such a tag opens or closes.
 */
export function paint(html: string, line: ColouredLine): string {
  const pieces = html.match(/<[^>]*>|&[^;]*;|[^<&]/gu) ?? []
  let painted = ''
  let open = ''
  let stretch = 0
  let left = line[0]?.length ?? 0
  const close = () => {
    if (open) painted += '</span>'
    open = ''
  }
  for (const piece of pieces) {
    if (piece.startsWith('<')) {
      close()
      painted += piece
      continue
    }
    while (left <= 0 && stretch < line.length) {
      stretch += 1
      left = line[stretch]?.length ?? 0
    }
    const style = line[stretch]?.style ?? ''
    if (style !== open) {
      close()
      if (style) painted += `<span class="${style}">`
      open = style
    }
    painted += piece
    left -= piece.startsWith('&') ? 1 : piece.length
  }
  close()
  return painted
}
