/** What the search box indexes. A glossary term leads to the section that teaches it. */
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { stemmer } from 'stemmer'
import type { MarkdownRenderer } from 'vitepress'
import { headingAnchor } from '../../tools/src/base/markdown/anchor.ts'
import { DOCS_DIR, searchSections } from './source-pages.ts'
import { BOOST, contentWords, type MiniSearch, toKeyword } from './theme/ranking.ts'

/** A glossary entry is a paragraph that starts with `**[Term](link).**`. */
const ENTRY_PATTERN = /^\*\*\[(.+?)\]\((.+?)\)\.\*\*(.+)/s

/** Returning undefined makes VitePress split by headings, though its types forbid it. */
const DEFAULT_SECTIONS = undefined as unknown as []

const GLOSSARY = readFileSync(join(DOCS_DIR, 'glossary.md'), 'utf8')
  .split(/\r?\n\r?\n/)
  .flatMap((paragraph) => parseEntry(paragraph) ?? [])

/** An entry may end with a sentence like `Also: *node*, *peer*.` */
export const SYNONYMS = GLOSSARY.flatMap(({ term, text }) =>
  (text.split('Also:')[1]?.split(',') ?? []).map((name) => ({ name, term })),
)

export const miniSearch: MiniSearch = {
  _splitIntoSections: (file) => {
    if (basename(file) !== 'glossary.md') return searchSections(file) ?? DEFAULT_SECTIONS
    return GLOSSARY.map((entry) => ({ ...entry, titles: ['Glossary', entry.term] }))
  },
  options: {
    // VitePress passes `fields` on to MiniSearch, though its types omit it.
    ...{ fields: Object.keys(BOOST) },
    extractField: (section, field) => {
      if (field === 'keywords') return namesDefinedIn(section).join('\n') || null
      if (field !== 'definitions') return section[field]
      const entries = entriesFor(section).flatMap(({ term, text }) => [term, text])
      return entries.join(' ') || null
    },
    // "Write-ahead log (WAL)" is two names.
    tokenize: (text, field) =>
      field === 'keywords' ? text.split(/[\n(]/).map(toKeyword) : contentWords(text),
    // The word itself is for a reader who has typed more than its stem, but not all of it.
    processTerm: (word) => [...new Set([stemmer(word), word])],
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

/** The names that a section defines or teaches. */
function namesDefinedIn(section: Section): string[] {
  const { id, title } = section
  if (id.includes('/glossary.html#')) return [title]
  if (title.endsWith('.ts')) return [basename(title)]
  return entriesFor(section).map(({ term }) => term)
}

/** The glossary entries that link to a section. A whole page means its introduction. */
function entriesFor({ id, titles }: Section): typeof GLOSSARY {
  const target = basename(id).replace('.html', '.md')
  const page = titles.length === 0 ? target.split('#')[0] : null
  return GLOSSARY.filter(({ link }) => link === target || link === page)
}
