/**
 * A reader's sources, with some bodies taken from the part. So unfinished code can be
 * tried, and a mistake is found by the body that makes it go away.
 */
import { join } from 'node:path'
import { transformSync } from 'esbuild'
import { readText } from '../cli/text.ts'
import { findSource } from '../parts/files.ts'
import { syntaxErrorIn } from '../source/definitions.ts'
import { bodyTexts, isWritten, withBodies } from './bodies.ts'
import { type Plan, placeOf } from './plan.ts'
import { withPrivateNames } from './rename.ts'
import { translatorFor } from './upgrade.ts'

/** The text that a file is to have, whatever is on disk. */
export interface Text {
  readonly path: string
  readonly text: string
}

interface Source extends Text {
  /** Relative to the part. */
  readonly file: string
  /** The reader's bodies and the part's, by their names. */
  readonly own: ReadonlyMap<string, string>
  readonly given: ReadonlyMap<string, string>
}

/** Bodies are named as in a plan: `src/raft.ts#ConsensusModule.requestVote`. */
export class Lender {
  /** The bodies that the reader has not written yet, in the order of the plan. */
  readonly missing: readonly string[]
  /** The bodies that differ from the part's, in the order of the plan. */
  readonly written: readonly string[]
  private readonly sources: readonly Source[]

  /** @returns null when a file cannot be read: loading it will tell why. */
  static of(root: string, part: string, folder: string, plan: Plan): Lender | null {
    const symbols = plan.stages.flatMap(({ write }) => write.map(({ symbol }) => symbol))
    const files = [...new Set(symbols.map((symbol) => placeOf(symbol).file))]
    const { upgrade } = translatorFor(folder)
    const sources = files.flatMap((file): Source[] => {
      const path = findSource(folder, file)
      const text = path === null ? null : upgrade(readText(join(folder, path)))
      if (path === null || text === null || syntaxErrorIn(text, path)) return []
      const ours = withPrivateNames(readText(join(root, part, file)), text, file)
      const given = bodyTexts(ours, file)
      return [
        { file, path: join(folder, path), text, own: bodyTexts(text, path), given },
      ]
    })
    return sources.length === files.length ? new Lender(sources, symbols) : null
  }

  private constructor(sources: readonly Source[], symbols: readonly string[]) {
    this.sources = sources
    const all = sources.flatMap(({ file, own, given }) =>
      [...own].flatMap(([name, body]) => {
        const theirs = given.get(name)
        return theirs === undefined ? [] : [{ symbol: `${file}#${name}`, body, theirs }]
      }),
    )
    const rank = ({ symbol }: { symbol: string }) =>
      symbols.includes(symbol) ? symbols.indexOf(symbol) : symbols.length
    all.sort((a, b) => rank(a) - rank(b))
    this.missing = all.filter(({ body }) => !isWritten(body)).map(({ symbol }) => symbol)
    this.written = all
      .filter(({ body, theirs }) => isWritten(body) && !isSame(body, theirs))
      .map(({ symbol }) => symbol)
  }

  /** The reader's files, with these bodies and all missing ones taken from the part. */
  with(symbols: readonly string[]): Text[] {
    const lent = new Set([...this.missing, ...symbols])
    return this.sources.map(({ file, path, text, own, given }) => {
      const names = [...own.keys()].filter((name) => lent.has(`${file}#${name}`))
      const bodies = names.map((name): [string, string] => {
        return [name, inPlaceOf(own.get(name) ?? '', given.get(name) ?? '')]
      })
      return { path, text: withBodies(text, path, new Map(bodies)) }
    })
  }
}

function isSame(one: string, other: string): boolean {
  if (one === other) return true
  const line = inOneLine(one)
  return line !== null && line === inOneLine(other)
}

/** As long as the body that it replaces, so that errors name the reader's own lines. */
function inPlaceOf(own: string, given: string): string {
  const line = inOneLine(given)
  if (line === null) return given
  return line.replace(/\}$/, `${'\n'.repeat(own.split('\n').length - 1)}}`)
}

const METHOD = 'class A { async *m()'

/** A body without types, comments and line breaks; null if it cannot compile alone. */
function inOneLine(body: string): string | null {
  try {
    const options = { loader: 'ts', minifyWhitespace: true, logLevel: 'silent' } as const
    const { code } = transformSync(`${METHOD} ${body} }`, options)
    return /^class A\{async\*m\(\)(\{.*\})\}\s*$/s.exec(code)?.[1] ?? null
  } catch {
    return null
  }
}
