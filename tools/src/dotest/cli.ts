/** Implements dotest.sh: runs a part's tests, and shows their log and timeline. */
import { redirectTempDir } from '../cli/cleanup.ts'
import { runMain } from '../cli/exit.ts'
import { openPage } from '../cli/open.ts'
import { printLine } from '../cli/print.ts'
import { ROOT } from '../cli/root.ts'
import { listParts } from '../parts/find.ts'
import { type DotestOptions, parseDotestOptions } from './options.ts'
import { printTestError } from './print.ts'
import { DotestSession } from './session.ts'
import { CancelledError, LoadError, PartTests } from './tests.ts'

process.exitCode = await runMain(main)

async function main(): Promise<number> {
  const options = parseDotestOptions(process.argv, listParts(ROOT))
  redirectTempDir('raft-dotest-')
  const tests = await openTests(options)
  try {
    const open = async (url: string) => {
      if (options.open) await openPage(url)
    }
    if (!options.watch) return await runSession(options, tests, open)
    // Loaded lazily: the web server takes longer to load than most tests take to run.
    const { rerunOnSave } = await import('./watch.ts')
    return await rerunOnSave({
      root: ROOT,
      part: options.part,
      run: (show) => runSession(options, tests, show),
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

async function runSession(
  options: DotestOptions,
  tests: PartTests,
  showTimeline: (url: string) => Promise<void>,
): Promise<number> {
  try {
    return await new DotestSession(ROOT, options, tests, showTimeline).run()
  } catch (error) {
    if (error instanceof CancelledError) return 1
    if (!(error instanceof LoadError)) throw error
    printLine(`The tests of ${options.part} cannot be loaded:`)
    // Every test file that imports a broken module reports the same error.
    const causes = new Map(error.errors.map((cause) => [cause.message, cause]))
    for (const cause of causes.values()) printTestError(ROOT, cause)
    return 1
  }
}
