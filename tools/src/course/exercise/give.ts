/** Copies the solution for some methods into the student's exercise. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { UsageError } from '../../base/cli/exit.ts'
import { writeFilesAtomic } from '../../base/cli/files/atomic-write.ts'
import { readText } from '../../base/cli/files/read-text.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import { findSource } from '../../base/parts/files.ts'
import { memberName } from '../../base/source/declarations.ts'
import type { ExerciseLocation } from './added-code.ts'
import { copyToBackup } from './backup.ts'
import { hasOwnCode } from './carry/marks.ts'
import { pendingUpdates } from './carry/pending-updates.ts'
import { bodyTexts, isWritten } from './editing/bodies.ts'
import { withPrivateNames } from './editing/rename.ts'
import { firstSyntaxError, readSourceFiles } from './editing/sources.ts'
import { type Fit, fitSolutions, type Target } from './fit-solutions.ts'
import { fingerprintsOfFile, GIVEN_CODE, recordWith } from './given-code.ts'
import { helperOwners, methodsOf, parseSymbol, readPlan, shortName } from './plan.ts'

export interface GivenMethod {
  /** The file that now has the body, relative to the exercise. */
  readonly file: string
  /** The backup folder; null if there was no work to lose. */
  readonly kept: string | null
  /** The full names of the other methods that matched, if there were any. */
  readonly otherMatches?: readonly string[]
}

type Exercise = Omit<ExerciseLocation, 'exercise'>

/**
 * Fills in methods like `sync` or `FileStorage.sync`: all of them, with one backup, or none.
 * @throws UsageError if there is no such method, or our code doesn't fit the exercise.
 */
export function giveMethods(
  exercise: Exercise,
  methods: readonly string[],
): GivenMethod[] {
  const { root, part, folder } = exercise
  const choices = methods.map((method) => chooseTarget(exercise, method))
  const targets = choices.map(({ target }) => target)
  const { files, misfits } = fitSolutions(join(root, part), folder, targets)
  if (misfits.size > 0) throw misfitError(exercise, targets, misfits)
  const kept = targets.some(hasWork) ? copyToBackup(folder, [...files.keys()]) : null
  const given = targets.flatMap(({ file, solution }) =>
    fingerprintsOfFile(solution.text, file),
  )
  const texts = new Map([[GIVEN_CODE, recordWith(folder, given)], ...files])
  writeFilesAtomic([...texts].map(([file, text]) => [join(folder, file), text]))
  return choices.map(({ target: { file }, matches }) => {
    const otherMatches = matches
      .map(({ name }) => name)
      .filter((name) => targets.every((target) => target.name !== name))
    return { file, kept, ...(otherMatches.length > 0 && { otherMatches }) }
  })
}

function chooseTarget(
  exercise: Exercise,
  method: string,
): { target: Target; matches: Target[] } {
  const symbols = matchingSymbols(exercise, method)
  checkSources(exercise)
  const matches = symbols.flatMap((symbol) => findTarget(exercise, symbol) ?? [])
  const target =
    matches.find(({ body }) => !isWritten(body)) ?? matches.find(hasWork) ?? matches[0]
  if (target) return { target, matches }
  const { file } = parseSymbol(symbols[0] ?? '')
  throw new UsageError(
    `exercises/${exercise.part}/${file} no longer has a method ${method}; restore its signature ` +
      'with an empty body',
  )
}

function givableSymbols({ root, part, folder }: Exercise): string[] {
  const plan = readPlan(root, part)
  const symbols = [
    ...pendingUpdates(folder).map(({ file, name }) => `${file}#${name}`),
    ...methodsOf(plan).map(({ symbol }) => symbol),
    ...(plan.plumbing ?? []),
  ]
  return [...new Set(symbols)]
}

/** What to type after `--give`, by each method's full name. */
export function givableNames(exercise: Exercise): Map<string, string> {
  const names = givableSymbols(exercise).map((symbol) => parseSymbol(symbol).name)
  return new Map(
    names.map((name) => {
      const sameName = names.filter((other) => memberName(other) === memberName(name))
      // To a shell, a leading # starts a comment.
      return [name, sameName.length > 1 || name.includes('#') ? name : memberName(name)]
    }),
  )
}

/** @throws UsageError if nothing matches. */
function matchingSymbols(exercise: Exercise, method: string): string[] {
  const matches = givableSymbols(exercise).filter(
    (symbol) => method === shortName(symbol) || method === parseSymbol(symbol).name,
  )
  if (matches.length > 0) return matches
  const choices = [...givableNames(exercise).values()]
  throw new UsageError(
    `the ${exercise.part} exercise has no method ${method}; choose from ${choices.join(', ')}`,
  )
}

/** A syntax error in any file would hide the type errors in all of them. */
function checkSources({ part, folder }: Exercise): void {
  if (!existsSync(join(folder, 'src'))) {
    throw new UsageError(
      `exercises/${part} does not exist yet; create it with ${unbroken(`npm run exercise -- ${part}`)}`,
    )
  }
  const broken = firstSyntaxError(folder)
  if (broken)
    throw new UsageError(
      `exercises/${part}/${broken.file} has a syntax error at ${broken.error}`,
    )
}

function findTarget({ root, part, folder }: Exercise, symbol: string): Target | null {
  const ours = parseSymbol(symbol)
  const name = ours.name
  const helpers = [...helperOwners(root, part)]
    .filter(([, owner]) => owner === symbol)
    .map(([helper]) => parseSymbol(helper).name)
  const current = readText(join(root, part, ours.file))
  // The student may have moved the method's class to another file.
  const sources = readSourceFiles(folder)
  const usual = sources.filter(({ file }) => file === findSource(folder, ours.file))
  for (const { file, text: student } of [...usual, ...sources]) {
    const body = bodyTexts(student, file).get(name)
    if (body === undefined) continue
    const text = withPrivateNames(current, student, file)
    const solution = { text, body: bodyTexts(text, file).get(name) ?? '' }
    return { name, body, file, text: student, helpers, solution }
  }
  return null
}

function hasWork({ name, file, text, helpers, solution }: Target): boolean {
  const own = bodyTexts(text, file)
  return [name, ...helpers].some((each) => {
    const body = own.get(each)
    if (body === undefined) return false
    const isOurs = bodyTexts(solution.text, file).get(each) === body
    return !isOurs && (isWritten(body) || hasOwnCode(body))
  })
}

function misfitError(
  exercise: Exercise,
  targets: readonly Target[],
  misfits: Fit['misfits'],
): UsageError {
  const { part } = exercise
  const names = givableNames(exercise)
  const nameOf = ({ name }: Target) => names.get(name) ?? memberName(name)
  const others = targets.filter((target) => !misfits.has(target)).map(nameOf)
  const command = (options: string) =>
    `  ${unbroken(`npm run exercise -- ${part} ${options}`)}`
  const lines = [
    ...[...misfits].flatMap(([target, problems]) => [
      `our ${nameOf(target)} does not fit exercises/${part}/${target.file}, so nothing was changed`,
      ...problems.map((problem) => `  ${problem}`),
    ]),
    `If you changed something that it uses, restore that, or adapt our code from ${part}/src.`,
    'If you copied in files from an earlier release, upgrade them and try again:',
    command(`--force --from exercises/${part}`),
  ]
  if (others.length > 0)
    lines.push(
      'To fill in only the methods that fit:',
      command(`--give ${others.join()}`),
    )
  return new UsageError(lines.join('\n'))
}
