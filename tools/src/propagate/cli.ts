/** Makes a change across parts with one command. */
import { spawnSync } from 'node:child_process'
import { FINGERPRINT_FILE, recordDiffs } from '../checks/part-diffs.ts'
import { createProgram } from '../cli/command.ts'
import { runMain, UsageError } from '../cli/exit.ts'
import { printError, printLine } from '../cli/print.ts'
import { ROOT } from '../cli/root.ts'
import { listParts, resolvePart } from '../parts/find.ts'
import { editsIn, type Propagation, propagate } from './propagate.ts'
import { rebasePatches } from './rebase-patches.ts'

interface Options {
  readonly base: string
  readonly record: boolean
}

const HELP = `
Edit the earliest part that has the code, then run this command. It merges the edit into each
later part, rebases the patches in tools/gallery and tools/variations, records the new diffs
between parts, and updates the excerpts in the chapters.
Naming a part also accepts how its edited files differ from the previous part.

Examples:
  npm run propagate                       start from the earliest edited part
  npm run propagate -- part5              continue after resolving a conflict in part 5
  npm run propagate -- --base HEAD~1      the edit is already committed
  npm run propagate -- --record           the parts are meant to differ in this way

Exit codes:
  0  done
  1  a conflict, patch or excerpt needs your attention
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
    recordDiffs(ROOT, parts)
    printLine(`Recorded the diffs between parts in ${FINGERPRINT_FILE}.`)
    return 0
  }
  const startPart = findStartPart(parts, base, command.args[0])
  const propagation = propagate(ROOT, base, parts.slice(parts.indexOf(startPart)))
  // After a conflict, the first part's own diff has changed too.
  const resolvedFiles =
    command.args[0] === undefined ? [] : editsIn(ROOT, base, startPart)
  recordDiffs(ROOT, parts, [
    ...propagation.merged,
    ...resolvedFiles.map((f) => `${startPart}/${f}`),
  ])
  const resumeCommand = (path: string) => `npm run propagate -- ${path.split('/')[0]}`
  if (
    !reportResult(
      propagation,
      (path) => `resolve the conflict, then run ${resumeCommand(path)}`,
    )
  )
    return 1
  const patchesApply = reportResult(
    rebasePatches(ROOT, base),
    () =>
      'no longer applies; redo its change by hand and save the new diff in this file',
  )
  const { status } = spawnSync('npm', ['run', '-s', 'excerpts'], {
    cwd: ROOT,
    stdio: 'inherit',
  })
  return patchesApply && status === 0 ? 0 : 1
}

function findStartPart(
  parts: readonly string[],
  base: string,
  argument?: string,
): string {
  const part =
    argument === undefined
      ? parts.find((each) => editsIn(ROOT, base, each).length > 0)
      : resolvePart(argument, parts)
  if (part && parts.includes(part)) return part
  throw new UsageError(
    argument === undefined
      ? `no part differs from ${base}; edit one, or name an earlier commit with --base`
      : `unknown part "${argument}"; choose from ${parts.join(', ')}`,
  )
}

/** @returns whether there were no conflicts. */
function reportResult(result: Propagation, advice: (path: string) => string): boolean {
  for (const path of result.merged) printLine(`updated ${path}`)
  for (const path of result.conflicts) printError(`${path}: ${advice(path)}`)
  return result.conflicts.length === 0
}
