/**
 * Marks the changed words in lines that clearly correspond. A wrong mark misleads, while
 * a missing one only leaves the reader to compare two lines.
 */
import { diffArrays } from 'diff'
import type { DiffLine } from './compare.ts'
import { escapeCode } from './highlight.ts'

/** The fraction of the longer line that two corresponding lines have in common. */
const MIN_SHARED = 0.5
/** These two limits bound the time spent on a rewritten or generated file. */
const MAX_PAIRS = 2_500
const MAX_TOKENS = 200

const TOKEN = /[\p{L}\p{N}_]+|\s+|./gu

interface Candidate {
  readonly line: DiffLine
  /** Without the indentation and the newline. */
  readonly tokens: string[]
}

/** The HTML of the lines that have marks. */
export function markWords(lines: readonly DiffLine[]): Map<DiffLine, string> {
  const marked = new Map<DiffLine, string>()
  let block: DiffLine[] = []
  for (const line of [...lines, undefined]) {
    if (line?.kind) block.push(line)
    else if (block.length > 0) {
      for (const [each, html] of markBlock(block)) marked.set(each, html)
      block = []
    }
  }
  return marked
}

/** @param block deleted lines, and the lines that replace them. */
function markBlock(block: readonly DiffLine[]): [DiffLine, string][] {
  const deleted = block.filter(({ kind }) => kind === 'del')
  const pairs = deleted.length * (block.length - deleted.length)
  if (pairs === 0 || pairs > MAX_PAIRS) return []
  const oldLines = deleted.map(tokenize)
  const newLines = block.filter(({ kind }) => kind === 'ins').map(tokenize)
  const [oldPaired, newPaired]: [Candidate[], Candidate[]] = [[], []]
  let at = 0
  for (const run of diffArrays(oldLines, newLines, { comparator: areSimilar })) {
    if (run.added) continue
    if (!run.removed) {
      oldPaired.push(...oldLines.slice(at, at + run.count))
      newPaired.push(...run.value)
    }
    at += run.count
  }
  const all = [...oldLines, ...newLines]
  return oldPaired.flatMap((old, i) => markPair(old, newPaired[i] as Candidate, all))
}

function tokenize(line: DiffLine): Candidate {
  return { line, tokens: line.text.trim().match(TOKEN) ?? [] }
}

function areSimilar({ tokens: a }: Candidate, { tokens: b }: Candidate): boolean {
  if (Math.max(a.length, b.length) > MAX_TOKENS) return false
  const shared = diffArrays(a, b).flatMap((run) =>
    run.added || run.removed ? [] : run.value,
  )
  const lengthOf = (tokens: string[]) => tokens.join('').replace(/\s/g, '').length
  return lengthOf(shared) > MIN_SHARED * Math.max(lengthOf(a), lengthOf(b))
}

/** Marks nothing if a change only moved to or from another line, as in a wrapped call. */
function markPair(
  before: Candidate,
  after: Candidate,
  block: readonly Candidate[],
): [DiffLine, string][] {
  const runs = diffArrays(before.tokens, after.tokens).map(
    ({ added, removed, value }) => ({
      kind: added ? 'ins' : removed ? 'del' : '',
      tokens: value,
    }),
  )
  const others = block.filter((each) => each !== before && each !== after)
  const hasMoved = runs.some(({ kind, tokens }) => {
    const elsewhere = others.flatMap((each) =>
      each.line.kind === kind ? [] : each.tokens,
    )
    const visible = kind ? tokens.filter((token) => token.trim() !== '') : []
    return visible.length > 0 && visible.every((token) => elsewhere.includes(token))
  })
  if (hasMoved) return []
  return [before, after].map(({ line }) => {
    const html = runs
      .map(({ kind, tokens }) => {
        const code = escapeCode(tokens.join(''))
        if (kind === '') return code
        return kind === line.kind ? `<${kind}>${code}</${kind}>` : ''
      })
      .join('')
      .replace(/<\/(ins|del)> <\1>/g, ' ')
    return [line, line.text.replace(line.text.trim(), () => html)]
  })
}
