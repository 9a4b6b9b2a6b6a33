/** The options, output and cleanup that all server benchmarks share. */
import type { ChildProcess } from 'node:child_process'
import { subscribe } from 'node:diagnostics_channel'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Command, Option } from 'commander'
import { ServerProcessError } from '../../part3/test/support/process-cluster.ts'
import { onExit, redirectTempDir } from '../src/base/cli/cleanup.ts'
import { integerOption } from '../src/base/cli/command.ts'
import { printError, printVerbatim } from '../src/base/cli/terminal/print.ts'
import { showProgress } from '../src/base/cli/terminal/progress.ts'

/** A benchmark couldn't complete its measurement. */
export class BenchError extends Error {}

/** Runs a benchmark with its arguments. @returns the exit code. */
export type BenchmarkMain = (
  command: Command,
  args: readonly string[],
) => Promise<number>

/** Reports what is being measured, and how many progress steps it counts for. */
export type OnStep = (label: string, steps?: number) => void

interface Benchmark<Options, Results> {
  /** Describes the method and gives examples. */
  readonly help: string
  readonly options: readonly Option[]
  readonly steps: (options: Options) => number
  readonly measure: (options: Options, onStep: OnStep) => Promise<Results>
  readonly describe: (results: Results, options: Options) => string
}

const EXIT_CODES = `
Exit codes:
  0  success
  1  a measurement failed
  2  invalid command line`

export function benchmark<Options, Results>({
  help,
  options,
  steps,
  measure,
  describe,
}: Benchmark<Options, Results>): BenchmarkMain {
  const run = async (parsed: Options & { readonly json: boolean }) => {
    cleanUpOnExit()
    let currentStep = ''
    const progress = await showProgress(steps(parsed), () => currentStep)
    let doneSteps = 0
    const results = await measure(parsed, (label, count = 1) => {
      currentStep = label
      progress.update(doneSteps)
      doneSteps += count
    }).finally(progress.stop)
    printVerbatim(
      parsed.json ? JSON.stringify(results, null, 2) : describe(results, parsed),
    )
  }
  return async (command, args) => {
    for (const option of options) command.addOption(option)
    command
      .option('--json', 'print JSON instead of a table', false)
      .addHelpText('after', `${help}\n${EXIT_CODES}`)
      .action(run)
    try {
      await command.parseAsync(args, { from: 'user' })
      return 0
    } catch (error) {
      if (!(error instanceof BenchError || error instanceof ServerProcessError))
        throw error
      printError(`error: ${error.message}`)
      return 1
    }
  }
}

/**
 * Ensures that child processes and temporary files are cleaned up on exit, even if we
 * are interrupted while a cluster is starting.
 */
function cleanUpOnExit(): void {
  redirectTempDir('raft-bench-')
  const children = new Set<ChildProcess>()
  subscribe('child_process', (message) => {
    const { process: child } = message as { readonly process: ChildProcess }
    children.add(child)
    child.once('exit', () => children.delete(child))
  })
  onExit(() => {
    for (const child of children) child.kill('SIGKILL')
  })
}

export function countOption(flags: string, help: string, value?: number, min = 1) {
  return new Option(flags, help).argParser(integerOption(min)).default(value)
}

/** An option that takes several counts. The first replaces the defaults. */
export function countsOption(flags: string, help: string, defaults: readonly number[]) {
  const add = (text: string, previous: readonly number[]) => {
    const count = integerOption(1)(text)
    return previous === defaults ? [count] : [...previous, count]
  }
  return new Option(flags, help).argParser(add).default(defaults)
}

/** Polls until the result isn't null. @throws BenchError after `forMs`. */
export async function eventually<T>(
  failureMessage: string,
  { everyMs, forMs }: { readonly everyMs: number; readonly forMs: number },
  poll: () => Promise<T | null>,
): Promise<T> {
  const deadline = performance.now() + forMs
  while (performance.now() < deadline) {
    const found = await poll()
    if (found !== null) return found
    await sleep(everyMs)
  }
  throw new BenchError(failureMessage)
}
