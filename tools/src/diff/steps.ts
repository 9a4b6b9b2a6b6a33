/** Groups the changes between neighboring parts by idea, following outlines.ts. */
import { findSyntaxError } from '../source/definitions.ts'
import { type Change, splitChanges } from './changes.ts'
import type { PartComparison } from './compare.ts'
import { type Declaration, findDeclarations } from './declarations.ts'
import { GROUPED_FILES, listSymbols, type Outline } from './outlines.ts'

/** A declaration in a file that the page shows in file order. */
export interface Pointer extends Declaration {
  readonly path: string
}

export interface Step {
  readonly number: number
  readonly title: string
  readonly chapter: string
  readonly changes: readonly Change[]
  readonly pointers: readonly Pointer[]
}

export interface Grouping {
  readonly steps: readonly Step[]
  /** The changes in `GROUPED_FILES` that no step shows. */
  readonly other: readonly Change[]
}

/** Skips symbols that are missing or unchanged, since readers edit the parts. */
export function groupByIdea(lesson: PartComparison, outline: Outline): Grouping {
  const changes = lesson.changed
    .filter(({ path }) => GROUPED_FILES.includes(path))
    .flatMap(splitChanges)
  const pointers = findPointers(lesson)
  const steps = outline.steps
    .map(({ title, chapter, symbols }) => ({
      title,
      chapter,
      changes: listSymbols(symbols).flatMap(({ path, name }) =>
        changes.filter((each) => each.path === path && each.declaration?.name === name),
      ),
      pointers: listSymbols(symbols).flatMap(
        ({ path, name }) =>
          pointers.find((each) => each.path === path && each.name === name) ?? [],
      ),
    }))
    .filter((step) => step.changes.length + step.pointers.length > 0)
    .map((step, i) => ({ ...step, number: i + 1 }))
  const shown = new Set(steps.flatMap((step) => step.changes))
  return { steps, other: changes.filter((change) => !shown.has(change)) }
}

/** Steps can't find their declarations in a file that doesn't parse. */
export function findSyntaxErrors({
  from,
  to,
  added,
  changed,
}: PartComparison): string[] {
  return [
    ...added.map(({ path, text }) => ({ file: `${to}/${path}`, text })),
    ...changed.map(({ path, after }) => ({ file: `${to}/${path}`, text: after })),
    ...changed.map(({ path, before }) => ({ file: `${from}/${path}`, text: before })),
  ].flatMap(({ file, text }) => {
    const error = findSyntaxError(text, file)
    return error ? `${file}, ${error}` : []
  })
}

/** The declarations that gain lines, in the files that aren't grouped. */
function findPointers({ added, changed }: PartComparison): Pointer[] {
  const pointersIn = (path: string, text: string) =>
    findDeclarations(text, path).map((declaration) => ({ ...declaration, path }))
  const edited = changed
    .filter(({ path }) => !GROUPED_FILES.includes(path))
    .flatMap(({ path, after, diff }) => {
      const addedLines = diff.blocks
        .flatMap(({ lines }) => lines)
        .flatMap((line) => (line.oldNumber === undefined ? line.newNumber : []))
      return pointersIn(path, after).filter(({ firstLine, lastLine }) =>
        addedLines.some((line) => firstLine <= line && line <= lastLine),
      )
    })
  return [...added.flatMap(({ path, text }) => pointersIn(path, text)), ...edited]
}
