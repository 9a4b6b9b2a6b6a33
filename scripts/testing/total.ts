/**
 * Adds up the JSON reports of .ci/run, and prints its last line.
 * Usage: total.ts DIRECTORY FAILED_STEPS
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { JsonTestResults } from 'vitest/node'

const [directory = '', failedSteps = '0'] = process.argv.slice(2)

const tests = readdirSync(directory).flatMap((report) => {
  const run: JsonTestResults = JSON.parse(readFileSync(join(directory, report), 'utf8'))
  // Each run skips the tests of the others.
  const nameSuffix = report === 'grpc.json' ? ' (gRPC)' : ''
  return run.testResults.flatMap(({ name, assertionResults }) =>
    assertionResults.map(({ fullName, status }) => ({
      name: `${name} > ${fullName}${nameSuffix}`,
      status,
    })),
  )
})

function namesWith(status: string): string[] {
  return tests.filter((test) => test.status === status).map(({ name }) => name)
}

const passed = namesWith('passed')
const failed = namesWith('failed')
const ran = new Set([...passed, ...failed])
const skipped = [...new Set(tests.map(({ name }) => name))].filter((n) => !ran.has(n))
for (const name of skipped) process.stdout.write(`Skipped: ${name}\n`)

// A skipped test proves nothing, so it counts as a failure. So does a step that fails
// without a failing test.
const isRoot = process.getuid?.() === 0
const unexpectedSkips = skipped.filter(
  (name) => isRoot || !name.includes('(needs root)'),
)
const failureCount =
  Math.max(failed.length, Number(failedSteps)) + unexpectedSkips.length
process.stdout.write(`\n${passed.length} passed, ${failureCount} failed\n`)
process.exitCode = failureCount > 0 ? 1 : 0
