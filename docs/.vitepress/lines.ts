/** Links each excerpt in a chapter to its source line. */
import { findExcerptLine, sourcePageFor } from './source-pages.ts'

/** The subset of markdown-it that we use, in the version that VitePress bundles. */
export interface Markdown {
  readonly core: {
    readonly ruler: { push(name: string, rule: (state: State) => void): void }
  }
}

interface State {
  tokens: Token[]
  readonly Token: new (type: string, tag: string, nesting: -1 | 0 | 1) => Token
}

interface Token {
  readonly type: string
  content: string
  children: Token[] | null
  attrSet(name: string, value: string): void
}

const EXCERPT_COMMENT = /<!-- excerpt: ([\w./-]+)/

export function addLineLinks(md: Markdown): void {
  md.core.ruler.push('excerpt-links', (state) => {
    state.tokens = state.tokens.flatMap((token, index) => {
      const comment = state.tokens[index - 1]
      const file =
        comment?.type === 'html_block' && EXCERPT_COMMENT.exec(comment.content)?.[1]
      const isExcerpt = token.type === 'fence' && typeof file === 'string'
      return isExcerpt
        ? [token, ...sourceLinkTokens(state, file, token.content)]
        : [token]
    })
  })
}

/** Builds the link paragraph that goes below an excerpt. */
function sourceLinkTokens({ Token }: State, file: string, excerpt: string): Token[] {
  const page = sourcePageFor(`../${file}`)
  const line = findExcerptLine(file, excerpt)
  if (!page || line === null) return []
  const open = new Token('paragraph_open', 'p', 1)
  open.attrSet('class', 'excerpt-source')
  const link = new Token('link_open', 'a', 1)
  link.attrSet('href', `/source/${page.slug}#L${line}`)
  const text = new Token('text', '', 0)
  text.content = `${file}, line ${line}`
  const inline = new Token('inline', '', 0)
  inline.content = text.content
  inline.children = [link, text, new Token('link_close', 'a', -1)]
  return [open, inline, new Token('paragraph_close', 'p', -1)]
}
