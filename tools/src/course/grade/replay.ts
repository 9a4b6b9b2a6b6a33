/**
 * Writes the test logs for the grader's pages, each with a command that reproduces it.
 * If the graded code or tests aren't those in the exercise, the command runs a copy.
 */

import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { readText } from '../../base/cli/files/read-text.ts'
import { isWritable } from '../../base/cli/files/writable.ts'
import { dotestCommand } from '../../base/cli/platform.ts'
import { fixTestImports, withImportsOfCopy } from '../../base/parts/copy.ts'
import { listFilesRecursively } from '../../base/parts/files.ts'
import { linkPackages, packageJsonFor } from '../../base/parts/packages.ts'
import { type FailingCase, saveCase } from '../../sim/explore/case.ts'
import { replayCaseCommand } from '../../sim/explore/report.ts'
import { hasSameTestFile } from './learner-tests.ts'
import type { FailingSeed } from './runner/protocol.ts'
import type { Trials } from './trials.ts'

/** The folder for the copies, inside the exercise. */
const COPIES_DIR = '.graded'

/** The failure that lowers the score, or the counterexample. */
type PageKind = 'failure' | 'run'

/** Reruns a scenario with logging on. @returns the log, or null if there is none. */
export async function logTest(
  trials: Trials,
  name: string,
  seed: number,
  fromSolution: readonly string[],
): Promise<string | null> {
  const { part, exercise, outDir } = trials.location
  const log = join(outDir, 'failure.log')
  rmSync(log, { force: true })
  const overrides = trials.textsWith(fromSolution)
  await trials.send({ kind: 'tests', names: [name], seed, log, texts: overrides })
  if (!existsSync(log)) return null
  // The tests are the part's own, so they name the part in the log.
  const folder = folderToReplay(trials, fromSolution, 'failure')
  const lines = readText(log)
    .split('\n')
    .map((line) => {
      if (!line.includes('"event":"test-start"')) return line
      const startEvent = JSON.parse(line)
      const replay = startEvent.replay.replace(
        `${dotestCommand(part)} `,
        `${dotestCommand(folder)} `,
      )
      return JSON.stringify({ ...startEvent, part: exercise, replay })
    })
  writeFileSync(log, lines.join('\n'))
  return log
}

/** Saves a schedule as a case, and reruns it with logging on. @returns the log. */
export async function logSchedule(
  trials: Trials,
  failure: FailingSeed,
  page: PageKind,
): Promise<string> {
  const { exercise, outDir } = trials.location
  const caseFile = join(outDir, `${page}.json`)
  mkdirSync(outDir, { recursive: true })
  await saveCase(caseFile, caseOf(failure, folderToReplay(trials, [], page)))
  const log = {
    file: join(outDir, `${page}.log`),
    title: `${exercise}, ${page === 'run' ? 'counterexample' : `seed ${failure.seed}`}`,
    command: replayCaseCommand(caseFile),
  }
  const failingCase = caseOf(failure, exercise)
  await trials.send({ kind: 'replay', failingCase, texts: trials.textsWith([]), log })
  return log.file
}

export function caseOf(
  { seed, violation, schedule }: FailingSeed,
  part: string,
): FailingCase {
  return { part, foundWithSeed: seed, violation, schedule }
}

/**
 * Where to rerun a failed test. The exercise itself is best, since it has the latest edits.
 *
 * @param fromSolution null if the test needs none of our methods.
 */
export function folderWithTest(
  trials: Trials,
  test: string,
  fromSolution: readonly string[] | null,
): string {
  const { root, part, exercise, folder } = trials.location
  const hasTest = (dir: string) =>
    listFilesRecursively(join(dir, 'test')).some((file) =>
      readText(join(dir, 'test', file)).includes(test),
    )
  const isTooOld =
    existsSync(join(folder, 'test')) && !hasTest(folder) && hasTest(join(root, part))
  return fromSolution || isTooOld
    ? folderToReplay(trials, fromSolution ?? [], 'failure')
    : exercise
}

/** @returns the name of a folder that has exactly the graded code and tests. */
function folderToReplay(
  trials: Trials,
  fromSolution: readonly string[],
  page: PageKind,
): string {
  const { part, exercise, folder } = trials.location
  // A saved case can't name a backup.
  const isExact =
    !trials.hasStubs &&
    fromSolution.length === 0 &&
    exercise.endsWith(part) &&
    hasCurrentTests(trials)
  if (isExact || !isWritable(folder)) return exercise
  writeCopy(trials, fromSolution, join(folder, COPIES_DIR, page, part))
  writeFileSync(join(folder, COPIES_DIR, '.gitignore'), '*\n')
  return `${exercise}/${COPIES_DIR}/${page}/${part}`
}

function hasCurrentTests({ location: { root, part, folder } }: Trials): boolean {
  const partDir = join(root, part)
  return testFilesOf(partDir).every((file) =>
    hasSameTestFile(folder, partDir, `test/${file}`),
  )
}

function testFilesOf(partDir: string): string[] {
  return listFilesRecursively(join(partDir, 'test')).filter(
    (file) => file.endsWith('.ts') && !file.endsWith('readme.test.ts'),
  )
}

function writeCopy(
  trials: Trials,
  fromSolution: readonly string[],
  copyDir: string,
): void {
  const { root, part, folder } = trials.location
  const write = (file: string, text: string) => {
    mkdirSync(dirname(join(copyDir, file)), { recursive: true })
    writeFileSync(join(copyDir, file), text)
  }
  rmSync(copyDir, { recursive: true, force: true })
  for (const file of listFilesRecursively(join(folder, 'src'))) {
    write(`src/${file}`, readText(join(folder, 'src', file)))
  }
  for (const [path, text] of trials.textsWith(fromSolution))
    write(relative(folder, path), text)
  for (const file of testFilesOf(join(root, part)).map((name) => `test/${name}`))
    write(file, withImportsOfCopy(copyDir, readText(join(root, part, file)), file))
  for (const file of ['raft.proto', 'run-tests.cjs'])
    cpSync(join(root, part, file), join(copyDir, file))
  const packageJson = readText(join(root, part, 'package.json'))
  write('package.json', packageJsonFor(root, packageJson, copyDir, part))
  fixTestImports(root, copyDir)
  linkPackages(root, copyDir)
}
