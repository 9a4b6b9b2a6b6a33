/** Detects the renames in an edit, and repeats them in another version of the file. */

import { type Binding, findBindings, renameEdits } from '../../base/source/bindings.ts'
import { findDefinitions, nameAt } from '../../base/source/definitions.ts'
import { lineAt, type TextEdit, withEdits } from '../../base/source/text.ts'

const MAX_LINE_LENGTH = 100
const NEARBY_CHARS = 12

/** A binding, with what identifies it in another version of its file. */
interface Traits extends Binding {
  /** The definition that declares it, such as `ConsensusModule.submit`. */
  readonly owner: string
  /** The code around its uses, without the names of bindings of its kind. */
  readonly shapes: ReadonlySet<string>
  /** What precedes the name in its declaration, such as `for (const `. */
  readonly prefix: string
}

export interface Rename {
  readonly from: Traits
  readonly to: string
  /** All the bindings that `from` must not be confused with. */
  readonly among: readonly Traits[]
}

export function findRenames(before: string, after: string, file: string): Rename[] {
  const [old, current] = [describeBindings(before, file), describeBindings(after, file)]
  return old.flatMap((from) => {
    const match = counterpart(from, current)
    if (!match || match.name === from.name || counterpart(match, old) !== from) return []
    // A binding that is still there wasn't renamed, even if another took over its lines.
    const count = (bindings: readonly Traits[]): number =>
      bindings.filter((b) => b.name === from.name && b.owner === from.owner).length
    return count(current) < count(old) ? [{ from, to: match.name, among: old }] : []
  })
}

/** Skips a rename whose new name is taken, since that could change what the code does. */
export function applyRenames(
  text: string,
  file: string,
  renames: readonly Rename[],
): string {
  if (renames.length === 0) return text
  const bindings = describeBindings(text, file)
  const replacements = renames.flatMap(({ from, to, among }) => {
    const namesakes = bindings.filter(({ name }) => name === from.name)
    const binding = counterpart(from, namesakes)
    if (!binding || counterpart(binding, among) !== from) return []
    const isTaken = bindings.some(
      (other) =>
        other.name === to &&
        other.isMember === from.isMember &&
        (other.isMember || other.owner === binding.owner) &&
        !renames.some((rename) => rename.from.name === to),
    )
    if (isTaken) return []
    return renameEdits(binding, to).map((edit) => asShorthand(text, edit))
  })
  return withEdits(text, replacements)
}

/** `{ index: i }` becomes `{ index }`, as its author would write it. */
function asShorthand(text: string, edit: Required<TextEdit>): TextEdit {
  const { start, end } = edit
  const isValueOfKey =
    text.endsWith(` ${edit.text}: `, start) && /^(?:,|\s*\})/.test(text.slice(end))
  return isValueOfKey ? { start: start - ': '.length, end, text: '' } : edit
}

/** The candidate that is used in the most similar code. Other traits break ties. */
function counterpart(binding: Traits, candidates: readonly Traits[]): Traits | null {
  let best: Traits | null = null
  let bestScore = 0
  for (const candidate of candidates) {
    if (candidate.isMember !== binding.isMember) continue
    const shared = [...binding.shapes].filter((shape) => candidate.shapes.has(shape))
    const hasName = candidate.name === binding.name
    const hasOwner = candidate.owner === binding.owner
    if (shared.length === 0 && !(hasName && hasOwner)) continue
    const hasPrefix = candidate.prefix === binding.prefix
    const score =
      shared.length +
      (4 * Number(hasOwner) + 2 * Number(hasName) + Number(hasPrefix)) / 8
    if (score > bestScore) [best, bestScore] = [candidate, score]
  }
  return best
}

function describeBindings(text: string, file: string): Traits[] {
  const { declared } = findBindings(text, file)
  if (declared.length === 0) return []
  const definitions = findDefinitions(text, file)
  const variables = blankOut(
    text,
    declared.filter(({ isMember }) => !isMember),
  )
  const members = blankOut(
    text,
    declared.filter(({ isMember }) => isMember),
  )
  return declared.map((binding) => {
    const chars = binding.isMember ? members : variables
    const uses = binding.uses.map(({ offset }) => surroundings(chars, offset))
    const owner = nameAt(definitions, lineAt(text, binding.uses[0]?.offset ?? 0))
    const shapes = new Set(uses.flatMap(({ shapes }) => shapes))
    return { ...binding, owner, shapes, prefix: uses[0]?.prefix ?? '' }
  })
}

/** The text's characters, with empty strings in place of the bindings' names. */
function blankOut(text: string, bindings: readonly Binding[]): string[] {
  const chars = text.split('')
  for (const { name, uses } of bindings) {
    for (const { offset, isShorthand } of uses) {
      chars.fill('', offset, offset + name.length)
      // After a rename, `{ term }` has to be spelled out as `{ term: newName }`.
      if (isShorthand) chars[offset - 1] += `${name}: `
    }
  }
  return chars
}

/** One shape is the line. The other is the nearby code, however its lines are wrapped. */
function surroundings(
  chars: readonly string[],
  offset: number,
): { readonly prefix: string; readonly shapes: readonly string[] } {
  const left = chars.slice(Math.max(0, offset - MAX_LINE_LENGTH), offset).join('')
  const right = chars.slice(offset, offset + MAX_LINE_LENGTH).join('')
  const prefix = left.slice(left.lastIndexOf('\n') + 1).trimStart()
  const squeeze = (code: string): string => code.replace(/[\s,]/g, '')
  const nearby = [
    squeeze(left).slice(-NEARBY_CHARS),
    squeeze(right).slice(0, NEARBY_CHARS),
  ]
  return { prefix, shapes: [`${prefix}\0${right.split('\n')[0]}`, nearby.join('\0')] }
}
