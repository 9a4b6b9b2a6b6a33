/**
 * Sums up .ci/run: where the time went, what needed a retry, and on the last line the total.
 * Usage: total.ts DIRECTORY FAILED_STEPS [--full]
 */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { printLine } from '../../tools/src/base/cli/terminal/print.ts'
import type { FileResult } from './reporter.ts'

const SLOWEST_FILE_COUNT = 20

const [directory = '', failedSteps = '0', flag] = process.argv.slice(2)
const read = (name: string): string => readFileSync(join(directory, name), 'utf8')
const column = (seconds: number): string => `${Math.round(seconds)} s`.padStart(8)

const files = readdirSync(directory)
  .filter((name) => name.endsWith('.json'))
  .flatMap((report) => {
    const results: FileResult[] = JSON.parse(read(report))
    // Each run skips the tests of the others.
    const suffix = report === 'grpc.json' ? ' (gRPC)' : ''
    return results.map((result) => ({ ...result, file: result.file + suffix }))
  })
const tests = files.flatMap(({ file, tests }) =>
  tests.map((test) => ({ ...test, name: `${file} > ${test.name}` })),
)

printLine('\n Elapsed     CPU  Step')
for (const line of read('steps').split('\n')) {
  const [, elapsed, user, system, name] = /^([\d.]+) (\S+) (\S+) (.*)/.exec(line) ?? []
  const cpu = Number(user) + Number(system)
  if (name) printLine(`${column(Number(elapsed))}${column(cpu)}  ${name}`)
}
printLine('\n Elapsed  Slowest files')
const byTime = files.toSorted((a, b) => b.seconds - a.seconds)
for (const { seconds, file } of byTime.slice(0, SLOWEST_FILE_COUNT))
  printLine(`${column(seconds)}  ${file}`)
printLine('')

const passed = tests.filter(({ state }) => state === 'passed')
const failed = tests.filter(({ state }) => state === 'failed')
const ran = new Set([...passed, ...failed].map(({ name }) => name))
const expected = tests.filter(
  ({ tags }) => flag === '--full' || !tags.includes('exhaustive'),
)
const skipped = [...new Set(expected.map(({ name }) => name))].filter((n) => !ran.has(n))
for (const name of skipped) printLine(`Skipped: ${name}`)
for (const { name } of failed) printLine(`Failed: ${name}`)

const retried = passed.filter(({ retries }) => retries > 0)
for (const { name } of retried) printLine(`Flaky: ${name}`)
printLine(`${retried.length} passed only on a retry`)

// A skipped test proves nothing, so it counts as a failure. So does a step that fails
// without a failing test.
const isRoot = process.getuid?.() === 0
const unexpectedSkips = skipped.filter(
  (name) => isRoot || !name.includes('(needs root)'),
)
const failureCount =
  Math.max(failed.length, Number(failedSteps)) + unexpectedSkips.length
printLine(`${passed.length} passed, ${failureCount} failed`)
process.exitCode = failureCount > 0 ? 1 : 0
