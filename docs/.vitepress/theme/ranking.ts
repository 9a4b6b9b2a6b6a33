/** How the search box reads a question, and ranks the sections that search.ts indexed. */
import { stopwords } from '@orama/stopwords/english'
import { stemmer } from 'stemmer'
import type { DefaultTheme } from 'vitepress'

export type MiniSearch = NonNullable<DefaultTheme.LocalSearchOptions['miniSearch']>
type Synonym = Readonly<Record<'name' | 'term', string>>

const STOP_WORDS = new Set(['a', ...stopwords].flatMap(splitWords))
// These mean something here, as in "step down", "at most once" and "not done".
for (const word of ['down', 'most', 'once', 'not']) STOP_WORDS.delete(word)
export const BOOST = { keywords: 30, title: 2, text: 2, definitions: 4, titles: 1 }

function splitWords(text: string): string[] {
  return text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? []
}

export function contentWords(text: string): string[] {
  return splitWords(text).filter((word) => !STOP_WORDS.has(word))
}

/** Matches only a query that is this whole name, however it's spaced or inflected. */
export function toKeyword(name: string): string {
  return `=${contentWords(name).map(stemmer).join('')}`
}

export function searchOptions(synonyms: Synonym[]): MiniSearch['searchOptions'] {
  const phrase = (text: string) => ` ${splitWords(text).map(stemmer).join(' ')} `
  return {
    boost: BOOST,
    tokenize: (query) => {
      const used = synonyms.filter(({ name }) => phrase(query).includes(phrase(name)))
      const words = [...used.map(({ term }) => term), query].flatMap(contentWords)
      return [...new Set([toKeyword(query), ...words.map(stemmer)])]
    },
    processTerm: (term) => term,
    // An unfinished or misspelled word finds something, but counts for little.
    prefix: (_, i, terms) => i > 0 && i === terms.length - 1,
    fuzzy: (term, i) => i > 0 && term.length > 4 && 0.2,
    weights: { prefix: 0.1, fuzzy: 0.1 },
    boostDocument: (id, term, { title } = {}) => {
      // An identifier leads to its declaration, unless it's a plain word like `commit`.
      if (/[a-z][A-Z]/.test(`${title}`) && term === stemmer(`${title}`)) return 3
      if (id.includes('/algorithm.html')) return 1.3
      if (/\/part\d\.html/.test(id)) return 1
      // Code and the gallery's long sections contain most of the words of any question.
      return /\/source\/[^/]+(?<!-md)\.html|\/gallery\.html#/.test(id) ? 0.2 : 0.7
    },
  }
}
