/** Fits our versions of some methods into a student's files, without changing the folder. */

import {
  leavesByName,
  membersNeededBy,
  parseDeclarations,
  printWithout,
} from '../../base/source/declarations.ts'
import { replaceBodies } from './editing/bodies.ts'
import { withOwnImports } from './editing/imports.ts'
import { addedTypeErrors, type FileTexts } from './type-errors.ts'

/** A method, with the name and the file that it has in the exercise. */
export interface Target {
  readonly name: string
  readonly body: string
  readonly file: string
  readonly text: string
  /** The names of the helpers that our version of the method is split into. */
  readonly helpers: readonly string[]
  /** Our version of the file and of the body. */
  readonly solution: { readonly text: string; readonly body: string }
}

export interface Fit {
  readonly files: FileTexts
  /** The methods that don't fit, with the type errors that they would add. */
  readonly misfits: ReadonlyMap<Target, readonly string[]>
}

/** Tries the methods together, since one may need another's signature. */
export function fitSolutions(
  partDir: string,
  folder: string,
  targets: readonly Target[],
): Fit {
  let files: FileTexts = new Map()
  /** Takes the first version that adds no type errors. @returns null if there is one. */
  const tryToAdd = (some: readonly Target[]): string[] | null => {
    const before = edited(files, some, (text, each) =>
      withBody(text, each, '{ throw new Error() }'),
    )
    let fewest: string[] | undefined
    for (const after of candidates(files, some)) {
      const added = addedTypeErrors(partDir, folder, { before, after })
      if (added.length === 0) {
        files = after
        return null
      }
      if (!fewest || added.length < fewest.length) fewest = added
    }
    return fewest ?? []
  }
  const misfits = new Map<Target, string[]>()
  if (targets.length > 1 && tryToAdd(targets) === null) return { files, misfits }
  for (const target of targets) {
    const problems = tryToAdd([target])
    if (problems) misfits.set(target, problems)
  }
  return { files, misfits }
}

/** Only the bodies, and then what they depend on too. */
function candidates(files: FileTexts, targets: readonly Target[]): FileTexts[] {
  const all = [false, true].map((hasDependencies) =>
    edited(files, targets, (text, target) => {
      const { file, helpers, solution } = target
      // Our helpers take the place of any that have the same names.
      const given = printWithout(
        parseDeclarations(withBody(text, target, solution.body), file),
        helpers,
      )
      return hasDependencies ? withDependencies(given, solution.text, target) : given
    }),
  )
  return [...new Map(all.map((each) => [[...each].join(), each])).values()]
}

function edited(
  files: FileTexts,
  targets: readonly Target[],
  edit: (text: string, target: Target) => string,
): FileTexts {
  const result = new Map(files)
  for (const target of targets)
    result.set(target.file, edit(result.get(target.file) ?? target.text, target))
  return result
}

function withBody(text: string, { file, name }: Target, body: string): string {
  return replaceBodies(text, file, new Map([[name, body]]))
}

/**
 * Adds our signature for the method, and the imports and helper methods that the file
 * lacks. A missing field stays missing, since the student's code wouldn't keep it current.
 */
function withDependencies(
  text: string,
  solution: string,
  { name, file }: Target,
): string {
  const [own, ours] = [leavesByName(text, file), leavesByName(solution, file)]
  const [ownMethod, ourMethod] = [own.get(name), ours.get(name)]
  if (!ownMethod?.bodyStart || !ourMethod) return withOwnImports(text, solution, file)
  const helpers = membersNeededBy([ourMethod], (used) =>
    ours.get(used)?.bodyStart && !own.has(used) ? ours.get(used) : undefined,
  )
  const code = ourMethod.text + helpers.map((each) => each.lead + each.text).join('')
  const replaced = text.replace(ownMethod.text, () => code)
  return withOwnImports(replaced, solution, file)
}
