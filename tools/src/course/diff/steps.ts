/** Groups the changes between neighboring parts by idea, following outlines.ts. */
import { findSyntaxError } from '../../base/source/definitions.ts'
import { type Change, isChanged, splitChanges } from './changes.ts'
import type { PartComparison } from './compare.ts'
import {
  GROUPED_FILES,
  listSymbols,
  type Outline,
  type StepOutline,
  type Symbols,
} from './outline.ts'

export interface Step extends Pick<StepOutline, 'title' | 'chapter' | 'sentence'> {
  readonly number: number
  /** These may be unchanged, where a part puts old code to a new use. */
  readonly central: readonly Change[]
  /** The other changes that the step shows. */
  readonly rest: readonly Change[]
  /** The changes that it only links to. */
  readonly linked: readonly Change[]
}

export interface Grouping {
  readonly steps: readonly Step[]
  /** The changes in `GROUPED_FILES` that no step shows. */
  readonly other: readonly Change[]
}

/** Skips symbols that are missing, and steps with no change, since readers edit parts. */
export function groupByIdea(lesson: PartComparison, outline: Outline): Grouping {
  const all = [
    ...lesson.changed,
    ...lesson.added.map(({ path, text }) => ({ path, before: '', after: text })),
  ].flatMap(splitChanges)
  const find = (symbols?: Symbols) =>
    listSymbols(symbols).flatMap(({ path, name }) =>
      all.filter((each) => each.path === path && each.declaration?.name === name),
    )
  const steps = outline.steps
    .map((step) => {
      const central = find(step.central)
      const others = find(step.rest).filter(isChanged)
      // A step whose central code was renamed still has to show something.
      const rest = central.length > 0 ? others.filter(isGrouped) : others
      const linked = others.filter((change) => !rest.includes(change) && exists(change))
      return { ...step, central, rest, linked }
    })
    .filter((step) => changesOf(step).some(isChanged))
    .map((step, i) => ({ ...step, number: i + 1 }))
  const inSteps = new Set(steps.flatMap(changesOf))
  const other = all.filter(
    (change) => isGrouped(change) && isChanged(change) && !inSteps.has(change),
  )
  return { steps, other }
}

export function changesOf({ central, rest, linked }: Omit<Step, 'number'>): Change[] {
  return [...central, ...rest, ...linked]
}

/** The steps that a declaration serves besides this one. */
export function otherStepsWith(
  change: Change,
  step: Step,
  steps: readonly Step[],
): Step[] {
  return steps.filter((each) => each !== step && changesOf(each).includes(change))
}

/** A removed declaration has no line to link to. */
function exists({ rows }: Change): boolean {
  return rows.some(({ newLine }) => newLine)
}

function isGrouped({ path }: Change): boolean {
  return GROUPED_FILES.includes(path)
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
