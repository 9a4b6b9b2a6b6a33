/** Prints puzzles, hints and answers. */

import {
  colorize,
  colorizeDiff,
  printLine,
  printRow,
  printVerbatim,
} from '../../base/cli/terminal/print.ts'
import { pluralize } from '../../base/testlog/plural.ts'
import { formatMs, showDefinition } from '../../sim/explore/report.ts'
import {
  describeSchedule,
  describeScheduleSize,
} from '../../sim/explore/schedules/describe.ts'
import { puzzleCodeDir, repoRelativePath } from './folder.ts'
import type { GuessVerdict, PuzzleExplanation } from './judge.ts'
import type { Attempt, Progress } from './progress.ts'
import type { Puzzle } from './puzzles.ts'
import type { PuzzleArtifacts } from './run.ts'

export function printPuzzle(
  puzzle: Puzzle,
  artifacts: PuzzleArtifacts,
  solvedText: string,
): void {
  const { bug, difficulty, number } = puzzle
  const { schedule, violation } = artifacts.case
  printLine(
    `${colorize('bold', `Puzzle ${number}`)}: ${bug.part}, ${difficulty} (${solvedText})\n`,
  )
  printLine('This code has one bug, which violates an invariant in the following run')
  printLine(`with ${describeScheduleSize(schedule)}:\n`)
  for (const line of describeSchedule(schedule)) printLine(`  ${line}`)
  const message = violation.message.replaceAll('\n', '\n    ')
  printLine(`  at ${formatMs(violation.atMs)} ${message}`)
  showDefinition(violation.invariant)
  printLine('')
  printVerbatim(`code      ${repoRelativePath(puzzleCodeDir(puzzle))}/src`)
  printVerbatim(`test log  ${artifacts.log}`)
  printVerbatim(`timeline  ${artifacts.timeline}`)
  if (artifacts.picture) printVerbatim(`picture   ${artifacts.picture}`)
  printLine('\nWhich line is it?')
  printVerbatim('  npm run puzzle -- --solve FILE:LINE   for example, src/raft.ts:120')
  printVerbatim('  npm run puzzle -- --hint              reveal the next of three hints')
  printVerbatim('  npm run puzzle -- --again             rerun with your edits')
  printVerbatim('  npm run puzzle -- --give-up')
}

export function printHints(hints: readonly string[], total: number): void {
  for (const [i, hint] of hints.entries()) {
    printRow(`${colorize('bold', `Hint ${i + 1} of ${total}`)}  `, hint)
  }
}

export function printGuessVerdict(
  verdict: GuessVerdict,
  guess: string,
  attempt: Attempt,
): void {
  if (verdict === 'right') {
    const { tries, hints } = attempt
    printLine(
      `${colorize('green', 'Right')}: ${guess}, with ${pluralize(tries, 'try', 'tries')} ` +
        `and ${pluralize(hints, 'hint', 'hints')}.\n`,
    )
    return
  }
  printLine(
    verdict === 'close'
      ? `${colorize('yellow', 'Close')}: not ${guess}, but it is in that function.`
      : `${colorize('red', 'No')}: the bug is not near ${guess}.`,
  )
}

export function printExplanation(explanation: PuzzleExplanation): void {
  const {
    mistake: bugName,
    title,
    story: description,
    breaks,
    seen,
    sources,
    diff,
  } = explanation
  printLine(`${colorize('bold', title)}\n\n${description}\n`)
  printRow('Violates  ', breaks)
  printRow('Seen      ', seen)
  for (const url of sources) printLine(`          ${url}`)
  printLine(`\n${colorizeDiff(diff)}\n`)
  printVerbatim(`More runs with this bug: npm run gallery -- run ${bugName}`)
  printLine('Next puzzle: npm run puzzle')
}

export function formatSolvedCount(
  puzzles: readonly Puzzle[],
  { attempts }: Progress,
): string {
  const states = puzzles.map(({ number }) => attempts[number]?.state)
  const solved = states.filter((state) => state === 'solved').length
  return `${solved} of ${puzzles.length} solved`
}

export function printPuzzleList(rows: readonly PuzzleListRow[]): void {
  printLine(colorize('bold', 'puzzle  part   difficulty  state'))
  for (const { puzzle, part, difficulty, state } of rows) {
    const paddedNumber = String(puzzle).padStart(6)
    printLine(
      `${paddedNumber}  ${part}  ${difficulty.padEnd(10)}  ${state ?? ''}`.trimEnd(),
    )
  }
}

export interface PuzzleListRow {
  readonly puzzle: number
  readonly part: string
  readonly difficulty: string
  /** Null if the puzzle was never opened. */
  readonly state: Attempt['state'] | null
}
