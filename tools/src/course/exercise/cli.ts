/** `npm run exercise`: creates a copy of a part for the student to complete. */
import { join, resolve } from 'node:path'
import { Option } from 'commander'
import { createProgram, integerOption } from '../../base/cli/command.ts'
import { runMain, UsageError } from '../../base/cli/exit.ts'
import { relativePath } from '../../base/cli/platform.ts'
import { ROOT } from '../../base/cli/root.ts'
import {
  colorize,
  printError,
  printLine,
  printVerbatim,
} from '../../base/cli/terminal/print.ts'
import { unbroken } from '../../base/cli/terminal/wrap.ts'
import {
  basePartName,
  isExercise,
  rejectLearnerCode,
  resolvePart,
} from '../../base/parts/find.ts'
import { prepareCopy } from '../../base/parts/prepare.ts'
import type { ExerciseLocation } from './added-code.ts'
import type { CarryReport } from './carry/carry-folder.ts'
import { type Plumbing, pendingPlumbing } from './carry/plumbing.ts'
import { warnIfSolutionIsEdited } from './edited-solution.ts'
import { giveMethods } from './give.ts'
import { type CreatedExercise, makeExercise } from './make.ts'
import { prepareOwnRepository } from './own-repository.ts'
import { parseSymbol, partsWithExercise, shortName } from './plan.ts'
import { describeUpgrade } from './upgrade/in-place.ts'

interface Options {
  readonly stage: number
  readonly from?: string
  readonly fresh: boolean
  readonly give?: string
  readonly force: boolean
}

const HELP = `
Creates exercises/PART, a copy of the part whose key methods are stubs that
throw "not yet". Their signatures and doc comments remain. The folder is yours:
git ignores it, and only --force, --give and an upgrade change it. Each makes a
backup first, such as exercises/PART-before-1.

Examples:
  npm run exercise -- part1                      write all of part 1
  npm run exercise -- part1 --stage 3            start with stages 1 and 2
                                                 solved
  npm run exercise -- part2                      build on your code from part 1
  npm run exercise -- part2 --fresh              build on the tutorial's code
  npm run exercise -- part1 --give becomeLeader  fill in one method from the
                                                 solution
  npm run exercise -- part1 --give majority,isStill
                                                 fill in several
  npm run exercise -- part3 --give FileStorage.sync
                                                 choose among methods with one
                                                 name
  npm run grade -- exercises/part1               show progress and the first
                                                 failure

Exit codes:
  0  the folder was created, or the methods were filled in
  2  unknown part or option, the folder already exists, or a method doesn't fit
     your code`

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  const parts = partsWithExercise(ROOT)
  const command = createProgram('npm run exercise --')
    .description('Creates a copy of a part with stubs for you to fill in.')
    .argument('<part>', parts.join(', '))
    .option(
      '--stage <n>',
      'start at this stage, with earlier ones solved',
      integerOption(1),
      1,
    )
    .option(
      '--from <exercise>',
      'carry over your code from this folder (default: the latest earlier part in exercises/)',
    )
    .option('--fresh', 'do not carry over any code', false)
    .addOption(
      new Option(
        '--give <methods>',
        'fill in methods from the solution (separated by commas)',
      )
        // These options make a new folder.
        .conflicts(['stage', 'from', 'fresh', 'force']),
    )
    .option('--force', 'back up the existing folder and start over', false)
    .addHelpText('after', HELP)
    .parse()
  const [argument = ''] = command.args
  const { stage, fresh, give, force, ...options } = command.opts<Options>()
  const part = (resolvePart(argument, parts) ?? argument).replace(/^exercises\//, '')
  if (!parts.includes(part)) {
    rejectLearnerCode(argument, 'this command only changes exercises/partN')
    throw new UsageError(
      `there is no exercise for "${argument}"; choose from ${parts.join(', ')}`,
    )
  }
  const name = `exercises/${part}`
  const location = { root: ROOT, part, exercise: name, folder: join(ROOT, name) }
  if (give !== undefined) {
    if (isExercise(name)) prepareCopy(ROOT, name)
    fillIn(location, give)
    warnAboutExperiments([part], 'Then run this command again.')
    return 0
  }
  const from = options.from ?? (fresh ? undefined : latestEarlierExercise(part, parts))
  const created = makeExercise({
    root: ROOT,
    part,
    folder: join(ROOT, name),
    stage,
    force,
    ...(from !== undefined && { from: resolve(from) }),
  })
  printSummary(location, created)
  if (prepareOwnRepository(ROOT)) recommendOwnRepository()
  if (created.upgrade) return 0
  // Carrying code over reads the earlier part too.
  const sources = new Set([basePartName(resolve(from ?? part)), part])
  warnAboutExperiments([...sources], 'Then run this command again, with --force.')
  return 0
}

function recommendOwnRepository(): void {
  printLine(
    '\nGit ignores exercises/, so commits leave it out and git clean can delete it. ' +
      'Give it its own repository. Only a push protects it if you lose this clone.',
  )
  printVerbatim('  git init exercises')
}

/** Comes last, so that a long summary can't scroll it out of sight. */
function warnAboutExperiments(parts: readonly string[], nextStep: string): void {
  const warnings = parts.flatMap((part) =>
    warnIfSolutionIsEdited(part, 'your exercise gets its code from there'),
  )
  if (warnings.length > 0) printError(`\n${warnings.join('\n')}\n  ${nextStep}`)
}

function latestEarlierExercise(
  part: string,
  parts: readonly string[],
): string | undefined {
  const names = parts.slice(0, parts.indexOf(part)).map((each) => `exercises/${each}`)
  const last = names.findLast(isExercise)
  return last && join(ROOT, last)
}

function printBackup(backup: string | null): void {
  if (backup !== null)
    printLine(`Backed up your folder to ${relativePath(ROOT, backup)}`)
}

function fillIn(location: ExerciseLocation, list: string): void {
  const methods = [...new Set(list.match(/[^\s,]+/g))]
  if (methods.length === 0) throw new UsageError('--give needs the name of a method')
  if (methods.length > 1)
    printLine(`Type-checking ${methods.length} methods with your code …`)
  const given = giveMethods(location, methods)
  for (const file of new Set(given.map((each) => each.file))) {
    const names = methods.filter((_, i) => given[i]?.file === file).join(', ')
    printLine(`Filled in ${names} from the solution in ${location.exercise}/${file}.`)
  }
  for (const other of given.flatMap(({ otherMatches = [] }) => otherMatches))
    printLine(
      `Another method has that name. To fill it in, use ${unbroken(`--give ${other}`)}`,
    )
  printBackup(given[0]?.kept ?? null)
}

function printSummary(
  location: ExerciseLocation,
  { toWrite, kept, upgrade, ...carried }: CreatedExercise,
): void {
  const name = location.exercise
  printBackup(kept)
  if (upgrade)
    printLine(['Carried your work over.', ...describeUpgrade(upgrade), ''].join('\n'))
  // First, since this list is long and needs no action.
  if (carried.own.length > 0)
    printLine(`Your code, carried over unchanged: ${formatNames(carried.own)}\n`)
  const instruction = toWrite.length > 0 ? ' Write these methods, in order:' : ''
  printLine(`${colorize('bold', name)} is ready.${instruction}`)
  const fileLengths = toWrite.map(({ symbol }) => parseSymbol(symbol).file.length)
  for (const { symbol, sections } of toWrite) {
    const { file } = parseSymbol(symbol)
    printLine(
      `  ${file.padEnd(Math.max('src/service.ts'.length, ...fileLengths))}  ${shortName(symbol)} (${sections})`,
    )
  }
  printCarried(carried, pendingPlumbing(location))
  printLine('\nIts README describes the stages. To check your progress:')
  printVerbatim(`  npm run grade -- ${name} --watch`)
}

function printCarried(report: CarryReport, plumbing: Plumbing): void {
  const { changed, begun, dropped, renamed, typeErrors, changedFields = [] } = report
  const updates = changed.filter(
    (name) => !begun.includes(name) && !plumbing.methods.includes(name),
  )
  const newNames = renamed.map(([from, to]) => `${formatNames([from])} is now ${to}`)
  const rows = [
    ['Your code, to update first (search for TODO)', formatNames(updates)],
    [
      'Of those, plumbing that depends on fields you added',
      formatNames(plumbing.entangled),
    ],
    ['Your code, to extend in its stage', formatNames(begun)],
    ...changedFields.map(({ why, users }) => [
      `Your code, to check (${why.replace(/\.$/, '')})`,
      formatNames(users),
    ]),
    ['Type errors marked with TODO', typeErrors > 0 ? `${typeErrors}` : ''],
    ['Renamed, because this part uses the name', newNames.join(', ')],
    ['Left in your old folder (unfinished, or no longer used)', formatNames(dropped)],
    [
      'Files left in your old folder (copy any that you need)',
      report.leftFiles?.join(', ') ?? '',
    ],
  ].filter(([, names]) => names !== '')
  if (rows.length > 0) printLine('')
  for (const [label, names] of rows) printLine(`${label}: ${names}`)
  if (plumbing.command === null) return
  printLine(
    '\nThese updates are only plumbing. Follow their TODOs, or take our versions:',
  )
  printVerbatim(`  ${plumbing.command}`)
}

/** Leaves out the class of each member. */
function formatNames(names: readonly string[]): string {
  return names.map((name) => name.replace(/^[\w$]+\./, '')).join(', ')
}
