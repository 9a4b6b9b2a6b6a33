import { type Command, InvalidArgumentError, Option } from 'commander'
import { createProgram, integerOption } from '../../base/cli/command.ts'
import { rejectLearnerCode } from '../../base/parts/find.ts'
import { DIFFICULTIES, type Difficulty } from './puzzles.ts'

export interface PuzzleOptions {
  readonly hint: boolean
  readonly solve?: string
  readonly again: boolean
  readonly giveUp: boolean
  readonly next: boolean
  readonly list: boolean
  readonly reset: boolean
  readonly puzzle?: number
  readonly difficulty?: Difficulty
  readonly part?: string
  readonly seed?: number
  readonly json: boolean
  readonly open: boolean
}

/** Mutually exclusive actions. */
const ACTIONS = ['hint', 'solve', 'again', 'giveUp', 'next', 'list', 'reset'] as const
/** Options that select a puzzle. They conflict with actions on the current one. */
const SELECTORS = ['puzzle', 'difficulty', 'part', 'seed'] as const

/** The exit code for a wrong guess, or for a run that still fails. */
export const EXIT_UNSOLVED = 1

const HELP = `
Each puzzle is a part with one real-world bug in it, plus a run in which that
bug violates an invariant. Your job is to find the line. Easier puzzles come
first, and none is repeated. Progress is saved in puzzles/progress.json.

Examples:
  npm run puzzle                             show the current puzzle, or open
                                             the next
  npm run puzzle -- --hint                   reveal the next of three hints
  npm run puzzle -- --solve src/raft.ts:120  guess a line
  npm run puzzle -- --again                  rerun with your edits
  npm run puzzle -- --give-up                show the bug and where it has been
                                             seen
  npm run puzzle -- --next --part part2      skip to another puzzle from part 2
  npm run puzzle -- --puzzle 7 --seed 100    open puzzle 7 with a different
                                             failing run

Exit codes:
  0  the puzzle was shown, the guess is right, or the run now passes
  1  the guess is close or wrong, or the run still fails
  2  unknown puzzle, location or option`

export function puzzleCommand(): Command {
  const command = createProgram('npm run puzzle --')
    .description('Find the line that makes a run fail.')
    .addOption(actionOption('--hint', 'reveal the next hint'))
    .addOption(
      new Option('--solve <file:line>', 'guess the line with the bug').conflicts(
        conflictingOptions('solve'),
      ),
    )
    .addOption(actionOption('--again', 'rerun the failing schedule on your edited copy'))
    .addOption(actionOption('--give-up', 'reveal the bug'))
    .addOption(
      actionOption('--next', 'skip this puzzle; it returns when no others are left'),
    )
    .addOption(actionOption('--list', 'list all puzzles and your progress'))
    .addOption(
      actionOption('--reset', 'reset your progress, but keep the puzzle directories'),
    )
    .addOption(
      new Option('--puzzle <n>', 'open this puzzle').argParser(integerOption(1)),
    )
    .addOption(
      new Option('--difficulty <how>', 'only puzzles of this difficulty').choices(
        DIFFICULTIES,
      ),
    )
    .option('--part <part>', 'only puzzles from this part', parsePart)
    .addOption(
      new Option(
        '--seed <n>',
        'search for a failing run starting at this seed',
      ).argParser(integerOption(0)),
    )
    .option('--json', 'print one JSON object instead of text', false)
    .option('--no-open', 'do not open the timeline in the browser')
    .addHelpText('after', HELP)
  return command
}

function actionOption(flag: string, description: string): Option {
  const name = flag.slice(2).replace('-u', 'U') as (typeof ACTIONS)[number]
  return new Option(flag, description).default(false).conflicts(conflictingOptions(name))
}

function conflictingOptions(name: (typeof ACTIONS)[number]): string[] {
  const allowsSelectors = name === 'next' || name === 'list'
  const filters = name === 'again' ? ['difficulty', 'part'] : SELECTORS
  const selectors = allowsSelectors ? [] : filters
  return [...ACTIONS.filter((action) => action !== name), ...selectors]
}

function parsePart(text: string): string {
  if (/^(part)?\d+$/.test(text)) return `part${text.replace('part', '')}`
  rejectLearnerCode(text, 'a puzzle is a bug in our code')
  throw new InvalidArgumentError('Expected a part such as part2.')
}
