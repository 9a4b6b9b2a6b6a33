/**
 * What the search box indexes, and how it ranks it. A glossary term leads to the section
 * that teaches it and to its definition. Prose outranks source files and the gallery.
 */
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { DefaultTheme, MarkdownRenderer } from 'vitepress'
import { headingAnchor } from '../../tools/src/base/markdown/anchor.ts'
import { DOCS_DIR, searchSections } from './source-pages.ts'

/** A glossary entry is a paragraph that starts with `**[Term](link).**`. */
const ENTRY_PATTERN = /^\*\*\[(.+?)\]\((.+?)\)\.\*\*(.+)/s

/** Returning undefined makes VitePress split by headings, though its types forbid it. */
const DEFAULT_SECTIONS = undefined as unknown as []

const GLOSSARY = readFileSync(join(DOCS_DIR, 'glossary.md'), 'utf8')
  .split(/\r?\n\r?\n/)
  .flatMap((paragraph) => parseEntry(paragraph) ?? [])

/**
 * VitePress sends these functions to the browser as text, so those that run during a
 * search can't refer to anything outside themselves.
 */
export const miniSearch: NonNullable<DefaultTheme.LocalSearchOptions['miniSearch']> = {
  _splitIntoSections: (file) => {
    if (basename(file) !== 'glossary.md') return searchSections(file) ?? DEFAULT_SECTIONS
    return GLOSSARY.map((entry) => ({ ...entry, titles: ['Glossary', entry.term] }))
  },
  options: {
    // VitePress passes `fields` on to MiniSearch, though its types omit it.
    ...{ fields: ['title', 'titles', 'text', 'keywords'] },
    extractField: (section, field) =>
      field === 'keywords' ? keywords(section) : section[field],
    // A plural matches its singular.
    processTerm: (word) =>
      word
        .toLowerCase()
        .replace(/(?<=..)ies$/, 'y')
        .replace(/(?<=..[^s])s$/, ''),
  },
  searchOptions: {
    // Also try the query as one word, which is how keywords and identifiers are spelled.
    tokenize: (query) => {
      const words = query.split(/[\s\p{P}]+/u).filter(Boolean)
      return words.length > 1 ? [...words, words.join('')] : words
    },
    boost: { keywords: 16, title: 4, text: 2, titles: 1 },
    boostDocument: (id) => {
      // The gallery's long sections contain most of the words of any question.
      if (/\/source\/[^/]+$/.test(id) || id.includes('/gallery.html#')) return 0.2
      // A glossary entry is so short that it would otherwise outscore its chapter.
      return id.includes('/glossary.html') ? 0.5 : 1
    },
  },
}

/** Gives each glossary entry the anchor that its search result links to. */
export function anchorGlossaryEntries(md: MarkdownRenderer): void {
  md.core.ruler.push('glossary-anchors', ({ tokens, env }) => {
    if (env.relativePath !== 'glossary.md') return
    for (const [i, token] of tokens.entries()) {
      const entry = parseEntry(token.content)
      if (entry) tokens[i - 1]?.attrSet('id', entry.anchor)
    }
  })
}

function parseEntry(paragraph: string) {
  const [, name, link = '', text = ''] = ENTRY_PATTERN.exec(paragraph) ?? []
  if (name === undefined) return null
  const term = name.replaceAll('`', '')
  return { term, anchor: headingAnchor(term), link, text }
}

/** What VitePress indexes: a heading, the headings above it, and the URL. */
interface Section {
  readonly id: string
  readonly title: string
  readonly titles: readonly string[]
}

/** The names that a section defines or teaches, each run together into one word. */
function keywords(section: Section): string | null {
  // "Write-ahead log (WAL)" is two names.
  const names = namesDefinedIn(section).flatMap((name) => name.split('('))
  return names.map((name) => name.replace(/[\W_]/g, '')).join(' ') || null
}

function namesDefinedIn({ id, title, titles }: Section): string[] {
  const target = basename(id).replace('.html', '.md')
  if (target.startsWith('glossary.md#')) return [title]
  // Identifiers that are also plain words, like `commit`, would crowd out the chapters.
  if (titles[0]?.includes('/src/')) return /[a-z][A-Z]/.test(title) ? [title] : []
  if (title.endsWith('.ts')) return [basename(title)]
  // A link to a whole page means its introduction.
  const page = titles.length === 0 ? target.split('#')[0] : null
  const entries = GLOSSARY.filter(({ link }) => link === target || link === page)
  return entries.map(({ term }) => term)
}
