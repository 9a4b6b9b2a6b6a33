// Released names under `tools/puzzle`; see docs/compatibility.md.

export {
  /** @deprecated */
  findFailingRun as findRun,
  findFailingRun,
} from '../src/puzzle/find.ts'
export {
  /** @deprecated */
  createPuzzleDir as layOut,
  createPuzzleDir,
  /** @deprecated */
  type GuessLocation as Place,
  type GuessLocation,
  /** @deprecated */
  originalLineNumber as lineBefore,
  originalLineNumber,
  /** @deprecated */
  puzzleCodeDir as codeOf,
  puzzleCodeDir,
  /** @deprecated */
  puzzleRunsDir as runsOf,
  puzzleRunsDir,
  /** @deprecated */
  repoRelativePath as shortPath,
  repoRelativePath,
  /** @deprecated */
  resolveGuess as placeIn,
  resolveGuess,
} from '../src/puzzle/folder.ts'
export {
  /** @deprecated */
  EXIT_UNSOLVED as EXIT_NOT_YET,
  EXIT_UNSOLVED,
  type PuzzleOptions,
  puzzleCommand,
} from '../src/puzzle/options.ts'
export {
  /** @deprecated */
  formatSolvedCount as doneOf,
  /** @deprecated */
  type PuzzleListRow as ListRow,
  /** @deprecated */
  printExplanation as tellExplanation,
  /** @deprecated */
  printGuessVerdict as tellVerdict,
  /** @deprecated */
  printHints as tellHints,
  /** @deprecated */
  printPuzzle as tellPuzzle,
  /** @deprecated */
  printPuzzleList as tellList,
} from '../src/puzzle/print.ts'
export {
  type Attempt,
  type Progress,
  PUZZLES_FOLDER,
  readProgress,
  resetProgress,
  /** @deprecated */
  saveAttempt as keep,
  saveAttempt,
} from '../src/puzzle/progress.ts'
export {
  /** @deprecated */
  type PuzzleArtifacts as Shown,
  type PuzzleArtifacts,
  /** @deprecated */
  preparePuzzle as prepare,
  preparePuzzle,
  /** @deprecated */
  rerunPuzzle as again,
  rerunPuzzle,
} from '../src/puzzle/run.ts'
export {
  hintsFor,
  /** @deprecated */
  solutionForBug as riddleOf,
  /** @deprecated */
  solutionFromDiff as riddleFrom,
} from '../src/puzzle/solution.ts'
