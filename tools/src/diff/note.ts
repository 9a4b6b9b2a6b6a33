import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import MarkdownIt from 'markdown-it'
import { parseHeadings } from '../markdown/read.ts'

/** The headings under which a part's README describes its changes. */
const CHANGES_HEADING =
  /^(?:what changes and why|what this part adds|what is new|what changes)\b/i

/** A part's own description of its changes. */
export interface ChangeNote {
  readonly part: string
  /** Safe to put into a page: markup in the README is shown as text. */
  readonly html: string
}

/** The note in a part's README; null when there is none. */
export function readChangeNote(root: string, part: string): ChangeNote | null {
  const markdown = readIfExists(join(root, part, 'README.md'))
  const section = markdown === null ? null : extractChangesSection(markdown)
  if (section === null) return null
  return { part, html: markdownToHtml(section, `${part}/`) }
}

function readIfExists(file: string): string | null {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    return null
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

/** Links in a README are relative to its folder, not the page, so they become text. */
function markdownToHtml(markdown: string, folder: string): string {
  const renderer = new MarkdownIt({ html: false, linkify: false })
  renderer.renderer.rules.link_open = (tokens, at) => {
    const href = String(tokens[at]?.attrGet('href') ?? '')
    const title = /^https?:/.test(href) ? href : `${folder}${href}`
    return `<span class="link" title="${renderer.utils.escapeHtml(title)}">`
  }
  renderer.renderer.rules.link_close = () => '</span>'
  renderer.renderer.rules.image = (tokens, at) =>
    renderer.utils.escapeHtml(tokens[at]?.content ?? '')
  return renderer.render(markdown)
}
