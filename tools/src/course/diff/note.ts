import { posix } from 'node:path'
import MarkdownIt from 'markdown-it'
import { parseHeadings } from '../../base/markdown/read.ts'
import { type Linker, linkTo, readMarkdown } from './links.ts'

/** The headings under which a part's README describes its changes. */
const CHANGES_HEADING =
  /^(?:what changes and why|what this part adds|what is new|what changes)\b/i

/** The first table, with the paragraph that introduces it if that ends in a colon. */
const FIRST_TABLE = /(?<=\n\n)(?:(?:.+\n)*.+:\n\n)?\|/

/** A part's own description of its changes. Markup in the README is shown as text. */
interface ChangeNote {
  readonly part: string
  readonly html: string
  /** Reference material: everything from the first table on. */
  readonly detailsHtml: string
}

/** The note in a part's README; null when there is none. */
export function readChangeNote(
  root: string,
  part: string,
  link: Linker,
): ChangeNote | null {
  const section = extractChangesSection(readMarkdown(root, `${part}/README.md`))
  if (section === null) return null
  const render = (text: string) =>
    markdownToHtml(text, (href) =>
      link(posix.join(part, href.startsWith('#') ? `README.md${href}` : href)),
    )
  const end = FIRST_TABLE.exec(section)?.index ?? section.length
  return {
    part,
    html: render(section.slice(0, end)),
    detailsHtml: render(section.slice(end)),
  }
}

/** The text under the changes heading, up to the next heading at its level or higher. */
export function extractChangesSection(markdown: string): string | null {
  const headings = parseHeadings(markdown)
  const start = headings.find(({ text }) => CHANGES_HEADING.test(text))
  if (!start) return null
  const end = headings.find(({ line, level }) => {
    return line > start.line && level <= start.level
  })
  const section = markdown.split('\n').slice(start.line, end && end.line - 1)
  return section.join('\n').trim() || null
}

/** Links in a README are relative to its folder, so they have to be rewritten. */
function markdownToHtml(markdown: string, link: Linker): string {
  const renderer = new MarkdownIt({ html: false, linkify: false })
  let closingHtml = ''
  renderer.renderer.rules.link_open = (tokens, at) => {
    const href = String(tokens[at]?.attrGet('href') ?? '')
    const [open, close] = URL.canParse(href) ? linkTo(href) : link(href)
    closingHtml = close
    return open
  }
  renderer.renderer.rules.link_close = () => closingHtml
  renderer.renderer.rules.image = (tokens, at) =>
    renderer.utils.escapeHtml(tokens[at]?.content ?? '')
  return renderer.render(markdown)
}
