/** Syntax highlighting for the diffs and the site. highlight.css has the colors. */
import Prism from 'prismjs'
import 'prismjs/components/prism-bash.js'
import 'prismjs/components/prism-diff.js'
import 'prismjs/components/prism-json.js'
import 'prismjs/components/prism-markdown.js'
import 'prismjs/components/prism-protobuf.js'
import 'prismjs/components/prism-typescript.js'
import 'prismjs/components/prism-yaml.js'

/** Prism's grammars, by file extension or code fence language. */
const GRAMMARS: ReadonlyMap<string, Prism.Grammar | undefined> = new Map([
  ...['ts', 'js', 'json', 'md', 'sh', 'yaml', 'diff'].map(
    (name) => [name, Prism.languages[name]] as const,
  ),
  ['proto', Prism.languages.protobuf],
])

/** The token types of each CSS class. Other tokens take the color of their parent. */
const TOKEN_TYPES = {
  kw: ['keyword', 'operator', 'important'],
  str: ['string', 'regex', 'url', 'interpolation-punctuation'],
  com: ['comment'],
  lit: ['number', 'boolean', 'constant', 'builtin', 'property', 'code', 'title'],
  fn: ['function', 'coord'],
  type: ['class-name', 'variable', 'list'],
  add: ['inserted', 'tag', 'key', 'blockquote'],
  cut: ['deleted'],
  '': ['interpolation'],
}
const STYLE_BY_TOKEN: ReadonlyMap<string, string> = new Map(
  Object.entries(TOKEN_TYPES).flatMap(([style, types]) =>
    types.map((type) => [type, style] as const),
  ),
)

/** A run of characters in one color. */
interface ColorSpan {
  length: number
  /** A CSS class, or empty for plain text. */
  readonly style: string
}

export type HighlightedLine = readonly ColorSpan[]

/**
 * Returns the colors of each line, or an empty list if the language is unknown.
 *
 * @param name a file's path, or just its extension.
 */
export function highlight(name: string, text: string): HighlightedLine[] {
  const grammar = GRAMMARS.get(name.slice(name.lastIndexOf('.') + 1))
  if (!grammar) return []
  let line: ColorSpan[] = []
  const lines = [line]
  const append = (length: number, style: string): void => {
    const last = line[line.length - 1]
    if (last?.style === style) last.length += length
    else if (length > 0) line.push({ length, style })
  }
  const visit = (token: Prism.TokenStream, style: string): void => {
    if (Array.isArray(token)) {
      for (const child of token) visit(child, style)
    } else if (typeof token !== 'string') {
      visit(token.content, styleOf(token) ?? style)
    } else {
      let start = 0
      for (let end = token.indexOf('\n'); end !== -1; end = token.indexOf('\n', start)) {
        append(end - start, style)
        line = []
        lines.push(line)
        start = end + 1
      }
      append(token.length - start, style)
    }
  }
  visit(Prism.tokenize(text, grammar), '')
  return lines
}

function styleOf({ type, alias }: Prism.Token): string | undefined {
  const styledAlias = Array.isArray(alias)
    ? alias.find((name) => STYLE_BY_TOKEN.has(name))
    : alias
  return STYLE_BY_TOKEN.get(type) ?? STYLE_BY_TOKEN.get(styledAlias ?? '')
}

/** Returns each line as escaped HTML. @param name as for `highlight`. */
export function highlightLines(name: string, text: string): string[] {
  const colors = highlight(name, text)
  return text
    .split('\n')
    .map((line, i) => highlightHtml(escapeCode(line), colors[i] ?? []))
}

/** Escapes text for use between tags, but not in an attribute. */
export function escapeCode(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
}

/**
 * Highlights a line of HTML that already contains entities and tags for inserted or
 * deleted words. A colored span is split wherever such a tag opens or closes.
 */
export function highlightHtml(html: string, line: HighlightedLine): string {
  let result = ''
  let offset = 0
  for (const { length, style } of line) {
    let start = offset
    for (let remaining = length; remaining > 0 && offset < html.length; ) {
      if (html[offset] === '<') {
        result += wrapInSpan(html.slice(start, offset), style)
        start = html.indexOf('>', offset) + 1
        result += html.slice(offset, start)
        offset = start
      } else {
        offset = html[offset] === '&' ? html.indexOf(';', offset) + 1 : offset + 1
        remaining -= 1
      }
    }
    result += wrapInSpan(html.slice(start, offset), style)
  }
  return result + html.slice(offset)
}

/** A comment, a string, a tag, an entity, or else a name in the code. */
const HIGHLIGHTED_TOKEN = /<span class="(?:com|str)">[^<]*|<[^>]*>|&\w+;|[\w$]+/g

/** Marks the uses of some names in a line of highlighted code. */
export function emphasize(html: string, names: readonly string[]): string {
  return html.replace(HIGHLIGHTED_TOKEN, (token) =>
    names.includes(token) ? `<mark>${token}</mark>` : token,
  )
}

function wrapInSpan(html: string, style: string): string {
  return style && html ? `<span class="${style}">${html}</span>` : html
}
