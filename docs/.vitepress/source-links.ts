/** Markdown rules for links between the site's pages and the rest of the repository. */
import type { Token } from './images.ts'
import { asLinkInDocs, isMarkdown, sourcePageAt, sourcePageFor } from './source-pages.ts'

interface State {
  readonly tokens: Token[]
  readonly env: { readonly relativePath?: string }
}

/** A README's links start from its own directory, but its page is in `source`. */
export function rebaseLinks({ tokens, env }: State): void {
  const file = sourcePageAt(env.relativePath ?? '')?.file
  if (!file || !isMarkdown(file)) return
  for (const token of tokens.flatMap((token) => token.children ?? token)) {
    if (token.type.startsWith('html_')) {
      token.content = token.content.replace(/(?<= (?:src|srcset)=")[^"]+/g, (source) =>
        asLinkInDocs(file, source),
      )
    }
    const source = token.attrGet('src')
    if (source) token.attrSet('src', asLinkInDocs(file, source))
    const href = token.attrGet('href')
    if (!href) continue
    const link = asLinkInDocs(file, href)
    const isInDocs = /^([\w-]+\.md|public\/)/.test(link)
    token.attrSet('href', isInDocs ? `/${link.replace(/^public\//, '')}` : link)
  }
}

/** Rewrites links to repository files and directories to point at their source pages. */
export function linkToSource({ tokens }: State): void {
  for (const token of tokens.flatMap(({ children }) => children ?? [])) {
    if (token.type !== 'link_open') continue
    const href = token.attrGet('href') ?? ''
    const page = sourcePageFor(href)
    const anchor = /#L\d+|#.+/.exec(href)?.[0] ?? ''
    if (page) token.attrSet('href', `/source/${page.slug}${anchor}`)
  }
}
