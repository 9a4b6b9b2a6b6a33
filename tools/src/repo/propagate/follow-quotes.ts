/** Updates the files that point to code by quoting its names or a fragment of it. */

import { markdownFiles } from '../../base/markdown/files.ts'
import { listParts } from '../../base/parts/find.ts'
import {
  definitionsWith,
  QUOTE_CALL,
  quotedFile,
  quotingTests,
  unquote,
} from '../checks/quotes.ts'
import { EQUIVALENTS_FILE, type EquivalentMutant } from '../mutants/equivalents.ts'
import { type Edit, format } from './edit.ts'
import type { Rename } from './renames.ts'
import type { Workspace } from './workspace.ts'

const PLAYGROUND_RULES = 'playground/src/sim/rules.ts'
const EXCERPT_MARKER = /(?<=<!-- excerpt: )(\S+?)#(\S+)(.*)(?= -->)/g

/** @param sources the edited files. */
export function followQuotes(workspace: Workspace, sources: readonly string[]): void {
  const edits = new Map(sources.map((path) => [path, workspace.editOf(path)]))
  const update = (file: string, change: (text: string) => string): void => {
    const text = workspace.read(file)
    const changed = text && change(text)
    if (changed && changed !== text)
      workspace.write(file, file.endsWith('.md') ? changed : format(changed, file))
  }
  for (const file of markdownFiles(workspace.root))
    update(file, (text) => followExcerpts(text, edits))
  for (const file of quotingTests(workspace.root))
    update(file, (text) => followQuoteCalls(text, edits))
  update(EQUIVALENTS_FILE, (text) => followEquivalents(text, edits))
  for (const { path, renames } of edits.values()) {
    const part = listParts(workspace.root).find((name) => path.startsWith(`${name}/`))
    for (const { from, to } of renames.filter(({ from }) => from.isMember)) {
      const symbol = wordPattern(from.owner, '#')
      const name = wordPattern(from.name, "symbol: '|this\\.")
      update(`${part}/exercise.json`, (text) =>
        text.replace(symbol, renameSymbol(from.owner, renames)),
      )
      update(PLAYGROUND_RULES, (text) => text.replace(name, to))
    }
  }
}

type Edits = ReadonlyMap<string, Edit>

function followExcerpts(markdown: string, edits: Edits): string {
  return markdown.replace(EXCERPT_MARKER, (marker, path, symbol, range: string) => {
    const edit = edits.get(path)
    if (!edit) return marker
    const quoted = /(?<=(?:from|to) ").+?(?="(?: to "|$))/g
    const followed = follow(edit, symbol, range.match(quoted) ?? [])
    return `${path}#${followed.symbol}${range.replace(quoted, followed.rename)}`
  })
}

function followQuoteCalls(test: string, edits: Edits): string {
  return test.replace(QUOTE_CALL, (call, source: string, literal: string) => {
    const path = quotedFile(source)
    const edit = edits.get(path)
    if (!edit || edit.after.includes(unquote(literal))) return call
    const symbols = definitionsWith(edit.before, path, [unquote(literal)])
    const { rename } = follow(edit, symbols.at(-1) ?? '', [unquote(literal)])
    return call.replace(literal, rename)
  })
}

/** An entry for several parts is split if the edit hasn't reached all of them. */
function followEquivalents(json: string, edits: Edits): string {
  const entries: EquivalentMutant[] = JSON.parse(json)
  const followed = entries.flatMap(({ files, ...entry }) => {
    const filesByEntry = new Map<string, string[]>()
    for (const file of files) {
      const edit = edits.get(file)
      const { symbol, rename } = edit
        ? follow(edit, entry.symbol, [entry.from])
        : { symbol: entry.symbol, rename: String }
      const [from, to] = [rename(entry.from), rename(entry.to)]
      const key = JSON.stringify({ ...entry, symbol, from, to })
      filesByEntry.set(key, [...(filesByEntry.get(key) ?? []), file])
    }
    return [...filesByEntry].map(([key, files]) => ({ files, ...JSON.parse(key) }))
  })
  const isSame = JSON.stringify(followed) === JSON.stringify(entries)
  return isSame ? json : JSON.stringify(followed, null, 2)
}

/** Where fragments of a definition are after the edit, and how to spell them there. */
function follow(
  { path, before, after, renames }: Edit,
  oldSymbol: string,
  fragments: readonly string[],
): { readonly symbol: string; readonly rename: (fragment: string) => string } {
  const symbol = renameSymbol(oldSymbol, renames)
  const holders = (source: string, texts: readonly string[]): string[] =>
    definitionsWith(source, path, texts)
  if (holders(after, fragments).includes(symbol)) return { symbol, rename: String }
  const visible = renames.filter(
    ({ from }) => from.owner === oldSymbol || from.owner === from.name || from.isMember,
  )
  const rename = (fragment: string): string =>
    visible.reduce((text, { from, to }) => {
      const prefix = from.isMember ? '' : '(?<![^.]\\.)'
      return text.replace(wordPattern(from.name, prefix), to)
    }, fragment)
  const known = holders(before, [])
  const found = holders(after, fragments.map(rename))
  const extracted = found.find((name) => !known.includes(name))
  return { symbol: found.includes(symbol) ? symbol : (extracted ?? symbol), rename }
}

function renameSymbol(symbol: string, renames: readonly Rename[]): string {
  const rename = renames.find(
    ({ from }) => from.owner === symbol && symbol.split('.').at(-1) === from.name,
  )
  return rename ? symbol.replace(/[^.]+$/, rename.to) : symbol
}

/** Matches a whole word, if the regular expression `prefix` precedes it. */
function wordPattern(word: string, prefix: string): RegExp {
  return new RegExp(`(?<=${prefix})\\b${word.replace(/[.$]/g, '\\$&')}\\b`, 'g')
}
