/** Links each `./dotest.sh` example to its timeline, and each chapter to its diff. */
import {
  blockExamples,
  type Example,
  inlineExample,
} from '../../scripts/site/examples.ts'
import { chapterDiff } from '../../scripts/site/pages.ts'
import type { GeneratedPages } from './generated-pages.ts'

/** The subset of markdown-it's parser state that we use. */
export interface State {
  readonly src: string
  readonly env: { readonly relativePath?: string }
  tokens: Token[]
  readonly Token: new (type: string, tag: string, nesting: 0) => Token
}

interface Token {
  readonly type: string
  readonly tag: string
  readonly map: [number, number] | null
  content: string
  children: Token[] | null
}

export function addGeneratedLinks(state: State, pages: GeneratedPages): void {
  const file = state.env.relativePath ?? ''
  // The links are relative, which works under any base path, but only at the top level.
  if (!/^[\w-]+\.md$/.test(file)) return
  const examples = blockExamples(state.src).filter(({ path }) => pages.has(path))
  const diff = chapterDiff(file)
  let line = 1
  state.tokens = state.tokens.flatMap((token) => {
    // A table's cells have no lines of their own.
    if (token.map) line = token.map[0] + 1
    if (token.children)
      token.children = linkCodeSpans(state, token.children, line, pages)
    if (diff && token.type === 'heading_close' && token.tag === 'h1') {
      const text = `See the code changes since part ${diff.from.slice('part'.length)}`
      return [token, linkParagraph(state, 'diff-link', diff.path, text)]
    }
    if (token.type !== 'fence' || !token.map) return [token]
    const [start, end] = token.map
    const inBlock = examples.filter(({ line }) => start < line && line <= end)
    const links = inBlock.map((example, i) => {
      const suffix = inBlock.length > 1 ? ` (${i + 1} of ${inBlock.length})` : ''
      return linkParagraph(
        state,
        'timeline-link',
        example.path,
        timelineLabel(example) + suffix,
        example.fragment,
      )
    })
    return [token, ...links]
  })
}

function timelineLabel({ seed, exitCode }: Example): string {
  const run = exitCode === 0 ? 'this run' : 'this failing run'
  return `Open the timeline of ${seed === null ? run : `seed ${seed}`}`
}

function linkCodeSpans(
  state: State,
  tokens: Token[],
  line: number,
  pages: GeneratedPages,
): Token[] {
  let isInLink = false
  return tokens.flatMap((token) => {
    if (token.type.startsWith('link_')) isInLink = token.type === 'link_open'
    const example =
      token.type === 'code_inline' && inlineExample(token.content, state.src, line)
    if (!example || isInLink || !pages.has(example.path)) return [token]
    const title = 'Open the timeline of this test'
    const openTag = `<a ${linkAttributes(example.path)} title="${title}">`
    return [
      htmlToken(state, 'html_inline', openTag),
      token,
      htmlToken(state, 'html_inline', '</a>'),
    ]
  })
}

function linkParagraph(
  state: State,
  className: string,
  path: string,
  text: string,
  fragment = '',
): Token {
  const link = `<a ${linkAttributes(path, fragment)}>${text}</a>`
  return htmlToken(state, 'html_block', `<p class="${className}">${link}</p>\n`)
}

/** The target stops VitePress's router from treating the page as one of its own. */
function linkAttributes(path: string, fragment = ''): string {
  return `href="${path}/index.html${fragment}" target="_self"`
}

function htmlToken({ Token }: State, type: string, content: string): Token {
  return Object.assign(new Token(type, '', 0), { content })
}
