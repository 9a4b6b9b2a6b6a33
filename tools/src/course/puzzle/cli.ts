import { redirectTempDir } from '../../base/cli/cleanup.ts'
import { runMain, UsageError } from '../../base/cli/exit.ts'
import { openPage } from '../../base/cli/open.ts'
import { ROOT } from '../../base/cli/root.ts'
import { describeMutedCall, muteConsole } from '../../base/cli/terminal/mute-console.ts'
import { printError, printLine, printVerbatim } from '../../base/cli/terminal/print.ts'
import { listParts } from '../../base/parts/find.ts'
import { formatMs } from '../../sim/explore/report.ts'
import { explainPuzzle } from './explanation.ts'
import { puzzleCodeDir, repoRelativePath, resolveGuess } from './folder.ts'
import { checkGuess, countGuess, type PuzzleSolution } from './judge.ts'
import { EXIT_UNSOLVED, type PuzzleOptions, puzzleCommand } from './options.ts'
import {
  formatSolvedCount,
  type PuzzleListRow,
  printExplanation,
  printGuessVerdict,
  printHints,
  printPuzzle,
  printPuzzleList,
} from './print.ts'
import { type Attempt, readProgress, resetProgress, saveAttempt } from './progress.ts'
import { type Puzzle, readPuzzles } from './puzzles.ts'
import { type PuzzleArtifacts, preparePuzzle, rerunPuzzle } from './run.ts'
import { hintsFor, solutionForBug } from './solution.ts'

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  const options = puzzleCommand().parse().opts<PuzzleOptions>()
  redirectTempDir('raft-puzzle-')
  muteConsole((call) => printError(describeMutedCall(call)))
  if (options.reset) return runReset(options)
  if (options.list) return listPuzzles(options)
  if (options.hint) return showHint(options)
  if (options.solve !== undefined) return submitGuess(options.solve, options)
  if (options.again) return runAgain(options)
  if (options.giveUp) return giveUp(options)
  return openPuzzle(options)
}

/** A puzzle, its solution, and the reader's progress. */
interface CurrentPuzzle {
  readonly puzzle: Puzzle
  readonly solution: PuzzleSolution
  readonly attempt: Attempt
}

/** @param requestedNumber the number of a puzzle opened earlier, to use instead. */
function currentPuzzle(requestedNumber?: number): CurrentPuzzle {
  const { attempts, ...progress } = readProgress()
  const puzzleNumber = requestedNumber ?? progress.current
  const attempt = attempts[String(puzzleNumber)]
  const puzzle = readPuzzles().find(({ number }) => number === puzzleNumber)
  if (!puzzle || !attempt) {
    throw new UsageError(
      requestedNumber === undefined
        ? 'no puzzle is open; npm run puzzle opens the next one'
        : `puzzle ${requestedNumber} has not been opened; omit --again to open it`,
    )
  }
  return { puzzle, solution: solutionForBug(puzzle.bug), attempt }
}

async function openPuzzle(options: PuzzleOptions): Promise<number> {
  const progress = readProgress()
  const puzzles = readPuzzles()
  const puzzle = choosePuzzle(puzzles, options)
  if (puzzle === null) {
    if (options.json) printVerbatim(JSON.stringify({ puzzle: null }))
    else
      printLine(
        'No matching puzzles are left. Use --list to see them all, or --reset to start over.',
      )
    return 0
  }
  const { number } = puzzle
  const lastAttempt = progress.attempts[number]
  const isOpen = lastAttempt?.state === 'open'
  const seed = options.seed ?? (isOpen ? lastAttempt.seed : puzzle.seed)
  const solution = solutionForBug(puzzle.bug)
  const artifacts = await preparePuzzle(puzzle, solution, seed)
  // A solved puzzle stays solved, even if it is opened again.
  const attempt: Attempt =
    isOpen || lastAttempt?.state === 'solved'
      ? { ...lastAttempt, seed }
      : { state: 'open', seed, hints: 0, tries: 0 }
  await saveAttempt(number, attempt)
  if (options.json) {
    printVerbatim(JSON.stringify(toJson({ puzzle, solution, attempt }, artifacts)))
    return 0
  }
  printPuzzle(puzzle, artifacts, formatSolvedCount(puzzles, progress))
  if (options.open) await openPage(artifacts.picture ?? artifacts.timeline)
  return 0
}

/** @returns null when all matching puzzles are done. @throws UsageError */
function choosePuzzle(
  puzzles: readonly Puzzle[],
  options: PuzzleOptions,
): Puzzle | null {
  const { current, attempts } = readProgress()
  const { puzzle: number, difficulty, part, next } = options
  if (number !== undefined) {
    const found = puzzles.find((puzzle) => puzzle.number === number)
    if (found) return found
    throw new UsageError(`there is no puzzle ${number}; use --list to see them all`)
  }
  if (part !== undefined && !listParts(ROOT).includes(part)) {
    throw new UsageError(
      `there is no ${part}; choose from ${listParts(ROOT).join(', ')}`,
    )
  }
  const matching = puzzles.filter(
    (puzzle) =>
      (difficulty === undefined || puzzle.difficulty === difficulty) &&
      (part === undefined || puzzle.bug.part === part),
  )
  const activePuzzle = matching.find((puzzle) => puzzle.number === current)
  if (activePuzzle && !next) return activePuzzle
  const untried = matching.find(({ number }) => attempts[number] === undefined)
  const skipped = matching.find(
    (puzzle) => puzzle !== activePuzzle && attempts[puzzle.number]?.state === 'open',
  )
  return untried ?? skipped ?? activePuzzle ?? null
}

function toJson(
  { puzzle, solution, attempt }: CurrentPuzzle,
  artifacts: PuzzleArtifacts,
): object {
  const { number, difficulty, bug } = puzzle
  const { log, timeline, picture } = artifacts
  const { schedule, violation } = artifacts.case
  const { state, seed, tries, hints } = attempt
  return {
    puzzle: number,
    part: bug.part,
    difficulty,
    state,
    seed,
    tries,
    hints: hintsFor(solution, bug).slice(0, hints),
    folder: repoRelativePath(puzzleCodeDir(puzzle)),
    log,
    timeline,
    picture,
    violation,
    schedule,
  }
}

async function showHint({ json }: PuzzleOptions): Promise<number> {
  const { puzzle, solution, attempt } = currentPuzzle()
  const allHints = hintsFor(solution, puzzle.bug)
  const hintCount = Math.min(attempt.hints + 1, allHints.length)
  await saveAttempt(puzzle.number, { ...attempt, hints: hintCount })
  const revealed = allHints.slice(0, hintCount)
  if (json)
    printVerbatim(
      JSON.stringify({ puzzle: puzzle.number, hints: revealed, of: allHints.length }),
    )
  else printHints(revealed, allHints.length)
  return 0
}

async function submitGuess(guess: string, { json }: PuzzleOptions): Promise<number> {
  const { puzzle, solution, attempt } = currentPuzzle()
  const location = resolveGuess(puzzle, solution, guess)
  const verdict = location ? checkGuess(solution, location.file, location.line) : 'wrong'
  const isRight = verdict === 'right'
  // A line that the reader added has no number in the puzzle's own text.
  const key = location ? `${location.file}:${location.line}` : `added ${guess}`
  const updated: Attempt = {
    ...attempt,
    ...countGuess(attempt, key),
    state: isRight ? 'solved' : attempt.state,
  }
  await saveAttempt(puzzle.number, updated, isRight)
  const explanation = isRight ? explainPuzzle(puzzle.bug, solution) : null
  if (json) {
    const { tries, hints } = updated
    printVerbatim(
      JSON.stringify({ puzzle: puzzle.number, verdict, tries, hints, explanation }),
    )
  } else {
    printGuessVerdict(verdict, guess, updated)
    if (explanation) printExplanation(explanation)
  }
  return isRight ? 0 : EXIT_UNSOLVED
}

async function giveUp({ json }: PuzzleOptions): Promise<number> {
  const { puzzle, solution, attempt } = currentPuzzle()
  const state = attempt.state === 'solved' ? 'solved' : 'given up'
  await saveAttempt(puzzle.number, { ...attempt, state }, true)
  const explanation = explainPuzzle(puzzle.bug, solution)
  if (json) printVerbatim(JSON.stringify({ puzzle: puzzle.number, explanation }))
  else printExplanation(explanation)
  return 0
}

async function runAgain(options: PuzzleOptions): Promise<number> {
  const { puzzle, attempt } = currentPuzzle(options.puzzle)
  const seed = options.seed ?? attempt.seed
  const { violation, shown: artifacts } = await rerunPuzzle(puzzle, seed)
  const pages = artifacts && { log: artifacts.log, timeline: artifacts.timeline }
  if (options.json) {
    printVerbatim(JSON.stringify({ puzzle: puzzle.number, violation, ...pages }))
  } else {
    printLine(
      violation
        ? `At ${formatMs(violation.atMs)} ${violation.message}`
        : 'This run passes now. Use --solve to check that you found the bug.',
    )
    if (artifacts)
      printVerbatim(`\ntest log  ${artifacts.log}\ntimeline  ${artifacts.timeline}`)
    if (artifacts && options.open) await openPage(artifacts.timeline)
  }
  return violation ? EXIT_UNSOLVED : 0
}

function listPuzzles({ json, part, difficulty }: PuzzleOptions): number {
  const progress = readProgress()
  const puzzles = readPuzzles()
  const rows = puzzles
    .map(({ number, bug, difficulty }): PuzzleListRow => {
      const state = progress.attempts[number]?.state ?? null
      return { puzzle: number, part: bug.part, difficulty, state }
    })
    .filter((row) => part === undefined || row.part === part)
    .filter((row) => difficulty === undefined || row.difficulty === difficulty)
  if (json) {
    printVerbatim(JSON.stringify(rows))
    return 0
  }
  printPuzzleList(rows)
  printLine(`\n${formatSolvedCount(puzzles, progress)}`)
  return 0
}

function runReset({ json }: PuzzleOptions): number {
  resetProgress()
  if (json) printLine('{}')
  else printLine('Progress reset. Your files in puzzles/ were kept.')
  return 0
}
