/**
 * Runs the tools' programs one after another in a single process, so that Node, the
 * modules and Vitest load only once. `ScratchRepo` starts this in its copy.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { getEachMessage, sendMessage } from 'execa'
import { listFilesRecursively } from '../../../src/base/parts/files.ts'
import { DotestSession } from '../../../src/course/dotest/session.ts'
import { PartTests } from '../../../src/course/dotest/vitest/tests.ts'
import { firstMismatch } from './command-blocks.ts'
import { buildLibraries } from './libraries.ts'
import type { CommandResult, ProgramInvocation } from './scratch.ts'

const originalEnv = { ...process.env }
const openParts = new Map<string, PartTests>()
let runCount = 0
/** Whether the caller ignores the rest of the current program's output. */
let isRestIgnored = () => false

// These steps take longer than most tests, and only add to the output.
for (const name of ['printDiagnosis', 'printBlame', 'writeTimelines'] as const) {
  const step = DotestSession.prototype[name]
  DotestSession.prototype[name] = async function (
    this: DotestSession,
    ...args: unknown[]
  ) {
    if (!isRestIgnored()) await Reflect.apply(step, this, args)
  }
}

const { open, openWithConfig } = PartTests
PartTests.openWithConfig = async (config, ...rest) =>
  openWithConfig({ ...config, ...(await buildLibraries()) }, ...rest)
PartTests.open = async (root, part) => {
  // The folder of a puzzle or an exercise may be replaced by another before the next run.
  if (!/^part\d+$/.test(part)) return open(root, part)
  // Stay out of node_modules, which links to caches that other processes are writing.
  const files = ['src', 'test'].flatMap((name) => {
    const folder = join(root, part, name)
    if (!existsSync(folder)) return []
    return listFilesRecursively(folder).map((file) => join(folder, file))
  })
  // Vitest looks for test files only once, so a new file needs a new instance.
  const key = files.join()
  const existing = openParts.get(key)
  if (existing) {
    // Any source may have changed since the last run.
    await existing.invalidate(files)
    return existing
  }
  const tests = await open(root, part)
  tests.close = async () => {}
  openParts.set(key, tests)
  return tests
}

for await (const message of getEachMessage()) {
  await sendMessage({ ...(await run(message as unknown as ProgramInvocation)) })
}
process.exit()

async function run({
  program,
  args,
  banner,
  expected = [],
}: ProgramInvocation): Promise<CommandResult> {
  const streams = [process.stdout, process.stderr]
  const originalWrites = streams.map(({ write }) => write)
  let output = banner
  isRestIgnored = () =>
    expected.at(-1) === '…' && firstMismatch(expected, output) === null
  for (const stream of streams) {
    stream.write = (text) => {
      output += text
      return true
    }
  }
  process.argv = [process.execPath, program, ...args]
  process.exitCode = 0
  runCount += 1
  try {
    // A module only runs again if its URL is new.
    await import(`../../../../${program}?run=${runCount}`)
  } catch (error) {
    output += inspect(error)
    process.exitCode = 1
  }
  const exitCode = Number(process.exitCode)
  for (const [i, stream] of streams.entries()) {
    stream.write = originalWrites[i] as typeof stream.write
    stream.removeAllListeners('error')
  }
  for (const name of Object.keys(process.env)) delete process.env[name]
  Object.assign(process.env, originalEnv)
  return { output, exitCode }
}
