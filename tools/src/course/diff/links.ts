/** How a diff refers to the repository's files. */

import { join } from 'node:path'
import Handlebars from 'handlebars'
import { readOptionalText } from '../../base/cli/files/optional-file.ts'
import { headingAnchor } from '../../base/markdown/anchor.ts'
import { type Heading, parseHeadings } from '../../base/markdown/read.ts'
import type { PartComparison } from './compare.ts'
import type { Step } from './steps.ts'

/**
 * Returns the HTML to put before and after the text of a link.
 *
 * @param target a path in the repository, with an optional `#anchor`.
 */
export type Linker = (target: string) => readonly [open: string, close: string]

/**
 * Links to a file on the page, or else to its page on the site. Off the site, it gives
 * the file and line instead: a browser would show raw Markdown, from the first line.
 */
export function createLinker(
  root: string,
  { to, changed, added }: PartComparison,
  siteUrl?: (target: string) => string,
): Linker {
  const headings = new Map<string, Heading[]>()
  return (target) => {
    const shown = [...changed, ...added].find(({ path }) => `${to}/${path}` === target)
    if (shown) return linkTo(`#${fileAnchor(shown.path)}`)
    if (siteUrl) return linkTo(siteUrl(target))
    const [file = '', anchor] = target.split('#')
    if (anchor && !headings.has(file)) headings.set(file, readHeadings(root, file))
    const heading = headings.get(file)?.find(({ text }) => anchorFor(text) === anchor)
    const place = Handlebars.escapeExpression(heading ? `${file}:${heading.line}` : file)
    return ['', ` <span class="muted">(${place})</span>`]
  }
}

/** Sends a link to a section of the part's chapter to the step that has its code. */
export function linkToSteps(link: Linker, part: string, steps: readonly Step[]): Linker {
  return (target) => {
    const step = steps.find(({ chapter }) => sectionPath(part, chapter) === target)
    return step ? linkTo(`#step-${step.number}`) : link(target)
  }
}

export function linkTo(url: string): ReturnType<Linker> {
  return [`<a href="${Handlebars.escapeExpression(url)}">`, '</a>']
}

/** Refers to a section of a part's chapter, as HTML. */
export function citeChapter(link: Linker, part: string, heading: string): string {
  const tags = link(sectionPath(part, heading))
  return `Chapter: ${tags.join(Handlebars.escapeExpression(heading))}`
}

export function fileAnchor(path: string): string {
  return `file-${path.replace(/[^A-Za-z0-9]+/g, '-')}`
}

export function readHeadings(root: string, file: string): Heading[] {
  return parseHeadings(readMarkdown(root, file))
}

/** Returns an empty string for a missing file: a reader's own part has no chapter. */
export function readMarkdown(root: string, file: string): string {
  return readOptionalText(join(root, file))
}

function sectionPath(part: string, heading: string): string {
  return `docs/${part}.md#${anchorFor(heading)}`
}

function anchorFor(heading: string): string {
  return encodeURIComponent(headingAnchor(heading))
}
