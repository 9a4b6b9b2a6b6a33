/** Implements dotest.sh: runs a part's tests, and shows their log and timeline. */
import { keepTemporaryFilesIn } from '../cli/ending.ts'
import { exitCodeOf } from '../cli/exit.ts'
import { openPage } from '../cli/open.ts'
import { say } from '../cli/print.ts'
import { ROOT } from '../cli/root.ts'
import { listParts } from '../parts/find.ts'
import { type Request, readRequest } from './options.ts'
import { sayError } from './print.ts'
import { Session } from './session.ts'
import { CancelledError, LoadError, PartTests } from './tests.ts'

process.exitCode = await exitCodeOf(main)

async function main(): Promise<number> {
  const request = readRequest(process.argv, listParts(ROOT))
  keepTemporaryFilesIn('raft-dotest-')
  const tests = await openTests(request)
  try {
    const open = async (address: string) => {
      if (request.open) await openPage(address)
    }
    if (!request.watch) return await run(request, tests, open)
    // Loaded lazily: the web server takes longer to load than most tests take to run.
    const { repeat } = await import('./watch.ts')
    return await repeat({
      root: ROOT,
      part: request.part,
      run: (show) => run(request, tests, show),
      open,
      onSave: (paths) => tests.renew(paths),
    })
  } finally {
    await tests.close()
  }
}

async function openTests({ part, inspect }: Request): Promise<PartTests> {
  if (!inspect) return await PartTests.open(ROOT, part)
  const { openForDebugging } = await import('./debug/open.ts')
  return await openForDebugging(ROOT, part, inspect)
}

async function run(
  request: Request,
  tests: PartTests,
  show: (address: string) => Promise<void>,
): Promise<number> {
  try {
    return await new Session(ROOT, request, tests, show).run()
  } catch (error) {
    if (error instanceof CancelledError) return 1
    if (!(error instanceof LoadError)) throw error
    say(`The tests of ${request.part} cannot be loaded:`)
    for (const cause of error.errors) sayError(ROOT, cause)
    return 1
  }
}
