/** Makes a change across parts with one command. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { createProgram } from '../../base/cli/command.ts'
import { runMain, UsageError } from '../../base/cli/exit.ts'
import { writeFilesAtomic } from '../../base/cli/files/atomic-write.ts'
import { ROOT } from '../../base/cli/root.ts'
import { printError, printLine } from '../../base/cli/terminal/print.ts'
import { listParts, rejectLearnerCode, resolvePart } from '../../base/parts/find.ts'
import { readGallery } from '../../base/parts/gallery-bugs.ts'
import { currentFileList, FILE_LIST } from '../../base/parts/released-part.ts'
import { FINGERPRINT_FILE, withDiffsRecorded } from '../checks/part-diffs.ts'
import { editsIn, propagate } from './propagate.ts'
import { hasConflictMarkers, Workspace } from './workspace.ts'

interface Options {
  readonly base: string
  readonly record: boolean
}

const HELP = `
Edit the earliest part that has the code, then run this command. It merges the
edit into each later part, following renamed variables and moved lines. Then it
updates what depends on the parts: the patches in tools/gallery,
tools/variations and tools/projects, the chapters' excerpts and changes, other
quotes of the code, and the gallery's stored runs. A conflict leaves markers in
its file. Resolve it, and run the command again.

Examples:
  npm run propagate                   start from the earliest edited part
  npm run propagate -- part5          ignore the edits in parts 1 to 4
  npm run propagate -- --base HEAD~1  the edit is already committed
  npm run propagate -- --record       the parts are meant to differ in this way

Exit codes:
  0  done
  1  a conflict, excerpt or stored run needs your attention
  2  bad usage`

process.exitCode = await runMain(async () => main())

function main(): number {
  const command = createProgram('npm run propagate --')
    .description('Carries an edit through the later parts by three-way merge.')
    .argument('[part]', 'the part to start from (default: the earliest edited one)')
    .option('--base <commit>', 'the commit before your edit', 'HEAD')
    .option('--record', 'only accept the current diffs between parts as intended', false)
    .addHelpText('after', HELP)
    .parse()
  const { base, record } = command.opts<Options>()
  const parts = listParts(ROOT)
  if (record) {
    writeFilesAtomic([
      [join(ROOT, FINGERPRINT_FILE), withDiffsRecorded(ROOT, parts)],
      [join(ROOT, FILE_LIST), currentFileList(ROOT)],
    ])
    printLine(`Recorded the diffs between parts in ${FINGERPRINT_FILE}.`)
    return 0
  }
  const workspace = new Workspace(ROOT, base)
  const edited = parts.find((part) => editsIn(workspace, part).length > 0)
  const [argument] = command.args
  if (argument)
    rejectLearnerCode(argument, 'only npm run exercise carries your code over')
  const start = argument === undefined ? edited : resolvePart(argument, parts)
  if (!start || !parts.includes(start)) {
    throw new UsageError(
      argument === undefined
        ? `no part differs from ${base}; edit one, or name an earlier commit with --base`
        : `unknown part "${argument}"; choose from ${parts.join(', ')}`,
    )
  }
  propagate(workspace, parts, start)
  for (const path of workspace.updated) printLine(`updated ${path}`)
  for (const path of workspace.conflicts) printError(describeConflict(workspace, path))
  if (workspace.conflicts.size > 0) {
    printError('Then run this command again.')
    return 1
  }
  writeFilesAtomic([[join(ROOT, FILE_LIST), currentFileList(ROOT)]])
  const refreshed = [runScript('excerpts'), refreshStoredRuns(workspace, parts)]
  if (refreshed.includes(false)) return 1
  printLine('Next, run npm run check and npm test.')
  return 0
}

function describeConflict(workspace: Workspace, path: string): string {
  if (hasConflictMarkers(workspace.read(path)))
    return `${path}: resolve the conflict between the markers`
  return path.startsWith('part')
    ? `${path}: the previous part's version was deleted; delete this one too`
    : `${path}: its diff no longer applies, or changes nothing; rewrite or delete it`
}

function refreshStoredRuns(workspace: Workspace, parts: readonly string[]): boolean {
  const edited = parts.filter((part) =>
    editsIn(workspace, part).some((path) => !path.endsWith('.test.ts')),
  )
  const bugs = readGallery().bugs.filter(({ part }) => edited.includes(part))
  return bugs.length === 0 || runScript('mistake-runs', ...bugs.map(({ name }) => name))
}

/** @returns whether it succeeded. */
function runScript(name: string, ...args: string[]): boolean {
  const options = { cwd: ROOT, stdio: 'inherit' } as const
  return spawnSync('npm', ['run', '-s', name, '--', ...args], options).status === 0
}
