import { join } from 'node:path'
import { diffArrays } from 'diff'
import { readText } from '../../base/cli/files/read-text.ts'
import { parseHeadings } from '../../base/markdown/read.ts'
import { findDefinitions } from '../../base/source/definitions.ts'
import { listSourceFiles } from './files.ts'
import { inReadingOrder } from './order.ts'

export interface DiffLine {
  /** Also the row's CSS class; empty for an unchanged line. */
  readonly kind: 'ins' | 'del' | ''
  readonly oldLine?: number | undefined
  readonly newLine?: number | undefined
  /** With its newline, if it has one. */
  readonly text: string
}

/** A file that both parts have, and that differs. */
export interface ChangedFile {
  readonly path: string
  readonly before: string
  readonly after: string
  readonly diff: {
    /** Including the unchanged ones. */
    readonly lines: readonly DiffLine[]
    readonly addedLines: number
    readonly deletedLines: number
  }
}

/** A file that only one of the two parts has. */
export interface UnpairedFile {
  readonly path: string
  readonly text: string
  readonly lines: number
}

export interface PartComparison {
  readonly from: string
  readonly to: string
  /** The paths of all files that were compared, in reading order. */
  readonly paths: readonly string[]
  readonly changed: readonly ChangedFile[]
  readonly added: readonly UnpairedFile[]
  readonly removed: readonly UnpairedFile[]
  readonly unchanged: readonly string[]
  /** Files and folders that weren't read; see `SKIP_REASON`. */
  readonly leftOut: readonly string[]
}

/**
 * Compares the source files of two parts.
 *
 * @param only limits the comparison to these paths.
 */
export function compareParts(
  root: string,
  from: string,
  to: string,
  only?: readonly string[],
): PartComparison {
  const listings = [from, to].map((part) => listSourceFiles(join(root, part)))
  const leftOut = [...new Set(listings.flatMap(({ leftOut }) => leftOut))].sort()
  const isWanted = (path: string) => only?.includes(path) ?? true
  // A file that is left out of one part must not look new in the other.
  const read = (part: string, side: number) =>
    new Map(
      listings[side]?.paths
        .filter((path) => isWanted(path) && !leftOut.includes(path))
        .map((path) => [path, readText(join(root, part, path))]),
    )
  const [before, after] = [read(from, 0), read(to, 1)]
  const paths = inReadingOrder(new Set([...before.keys(), ...after.keys()]))
  const commonPaths = paths.filter((path) => before.has(path) && after.has(path))
  const unpaired = (files: Map<string, string>, otherFiles: Map<string, string>) =>
    paths
      .filter((path) => !otherFiles.has(path))
      .map((path) => unpairedFile(path, files.get(path) ?? ''))
  const isSame = (path: string) => before.get(path) === after.get(path)
  return {
    from,
    to,
    paths,
    changed: commonPaths
      .filter((path) => !isSame(path))
      .map((path) => changedFile(path, before.get(path) ?? '', after.get(path) ?? '')),
    added: unpaired(after, before),
    removed: unpaired(before, after),
    unchanged: commonPaths.filter(isSame),
    leftOut: leftOut.filter(
      (entry) => only?.some((path) => path.startsWith(entry)) ?? true,
    ),
  }
}

/** Reduces a comparison to some of its files, in the given order. */
export function filterComparison(
  comparison: PartComparison,
  paths: readonly string[],
): PartComparison {
  const isWanted = ({ path }: { path: string }) => paths.includes(path)
  return {
    ...comparison,
    paths,
    changed: comparison.changed.filter(isWanted),
    added: comparison.added.filter(isWanted),
    removed: comparison.removed.filter(isWanted),
    unchanged: comparison.unchanged.filter((path) => paths.includes(path)),
    leftOut: [],
  }
}

function unpairedFile(path: string, text: string): UnpairedFile {
  return { path, text, lines: text.split('\n').length - 1 }
}

/** @param scopes a name for each line of both texts. Lines match only if those do. */
export function changedFile(
  path: string,
  before: string,
  after: string,
  scopes: readonly (readonly string[])[] = [],
): ChangedFile {
  const [oldKeys = [], newKeys = []] = [before, after].map((text, side) =>
    text
      .match(/[^\n]*\n|[^\n]+/g)
      ?.map((line, i) => `${scopes[side]?.[i] ?? ''}\n${line}`),
  )
  let [oldLine, newLine] = [0, 0]
  const lines = diffArrays(oldKeys, newKeys).flatMap(({ added, removed, value }) =>
    value.map(
      (key): DiffLine => ({
        kind: added ? 'ins' : removed ? 'del' : '',
        oldLine: added ? undefined : ++oldLine,
        newLine: removed ? undefined : ++newLine,
        text: key.slice(key.indexOf('\n') + 1),
      }),
    ),
  )
  const diff = {
    lines,
    addedLines: lines.length - oldKeys.length,
    deletedLines: lines.length - newKeys.length,
  }
  return { path, before, after, diff }
}

/** Returns the definition or heading that a line belongs to. Lines count from 1. */
export function enclosingDefinitionFinder(
  text: string,
  path: string,
): (line: number) => string {
  const headings = headingsIn(text, path)
  const lines = text.split('\n')
  return (line) => {
    const heading = headings.findLast((headingLine) => headingLine <= line)
    return nameIn(lines[(heading ?? 0) - 1] ?? '')
  }
}

/** The line numbers, from 1, where definitions or Markdown headings start. */
function headingsIn(text: string, path: string): number[] {
  if (path.endsWith('.md')) return parseHeadings(text).map(({ line }) => line)
  if (!/\.(ts|proto)$/.test(path)) return []
  const lines = text.split('\n')
  const isMethod = (lastLine: number) => lines[lastLine - 1] === '  }'
  return findDefinitions(text, path)
    .filter(({ name, lastLine }) => !/^\w+\./.test(name) || isMethod(lastLine))
    .map(({ firstLine }) => firstLine)
}

function nameIn(line: string): string {
  return line.trim().replace(/\s*[{(]+$/, '')
}
