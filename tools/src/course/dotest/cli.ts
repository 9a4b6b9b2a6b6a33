/** Implements dotest.sh: runs a part's tests, and shows their log and timeline. */
import { redirectTempDir } from '../../base/cli/cleanup.ts'
import { runMain } from '../../base/cli/exit.ts'
import { openPage } from '../../base/cli/open.ts'
import { ROOT } from '../../base/cli/root.ts'
import { printLine } from '../../base/cli/terminal/print.ts'
import { listParts } from '../../base/parts/find.ts'
import { type DotestOptions, parseDotestOptions } from './options.ts'
import { printTestErrors } from './output/print.ts'
import { DotestSession, type ShowTimeline } from './session.ts'
import { CancelledError, LoadError, PartTests } from './vitest/tests.ts'

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  let options = parseDotestOptions(process.argv, listParts(ROOT))
  redirectTempDir('raft-dotest-')
  const tests = await openTests(options)
  const run = (show: ShowTimeline) =>
    reportLoadErrors(options.part, async () => {
      // Only once, so that --watch stays with its test when an edit moves it.
      if (options.cursor) {
        const { resolveCursor } = await import('./editor/cursor.ts')
        options = await resolveCursor(options, options.cursor, tests)
      }
      return await new DotestSession(ROOT, options, tests, show).run()
    })
  try {
    const open = async (url: string, mayOpen = true) => {
      if (options.open && mayOpen) await openPage(url)
    }
    if (!options.watch) return await run(open)
    // Loaded lazily: the web server takes longer to load than most tests take to run.
    const { rerunOnSave } = await import('./watch/watch.ts')
    return await rerunOnSave({
      root: ROOT,
      part: options.part,
      run,
      open,
      onSave: (paths) => tests.invalidate(paths),
    })
  } finally {
    await tests.close()
  }
}

async function openTests({ part, inspect }: DotestOptions): Promise<PartTests> {
  if (!inspect) return await PartTests.open(ROOT, part)
  const { openForDebugging } = await import('./debug/open.ts')
  return await openForDebugging(ROOT, part, inspect)
}

async function reportLoadErrors(
  part: string,
  run: () => Promise<number>,
): Promise<number> {
  try {
    return await run()
  } catch (error) {
    if (error instanceof CancelledError) return 1
    if (!(error instanceof LoadError)) throw error
    printLine(`The tests of ${part} cannot be loaded:`)
    // Every test file that imports a broken module reports the same error.
    const causes = new Map(error.errors.map((cause) => [cause.message, cause]))
    printTestErrors(ROOT, [...causes.values()])
    return 1
  }
}
