/**
 * Runs `./dotest.sh` examples inside this process, against a copy of the repository.
 * Starting the real command for each would take several times as long; the docs' own
 * tests do that.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { listFilesRecursively } from '../../tools/src/base/parts/files.ts'
import { OUTSIDE_TESTS } from '../../tools/src/course/dotest/failure.ts'
import { parseDotestOptions } from '../../tools/src/course/dotest/options.ts'
import { selectTests } from '../../tools/src/course/dotest/select.ts'
import { guardPlugin } from '../../tools/src/course/dotest/vitest/guard-plugin.ts'
import {
  LoadError,
  PartTests,
  preparePart,
  type TestFailure,
} from '../../tools/src/course/dotest/vitest/tests.ts'
import { buildLibraries } from '../../tools/test/repo/docs/libraries.ts'
import type { ScratchRepo } from '../../tools/test/repo/docs/scratch.ts'
import type { Example } from './examples.ts'

/** In real time, a stalled machine can fail correct code, but not repeatedly. */
const REAL_TIME_ATTEMPTS = 3

/** A command with a pattern and no options. */
const PLAIN_COMMAND = /^\.\/dotest\.sh \w+ '[^']+'$/

const GUARD_SETUP_FILE = join(ROOT, 'tools/src/course/dotest/vitest/setup.ts')

interface TestResults {
  readonly failures: readonly TestFailure[]
  /** The test log; empty if no test started a cluster. */
  readonly log: string
  /** Set for storage tests, which have no timeline and so aren't run. */
  readonly isSkipped?: true
}

export class NoTestError extends Error {}

/** Examples must run as they do for a reader, whatever started this process. */
export function useReadersEnvironment(): void {
  for (const name of Object.keys(process.env)) {
    if (/^(RAFT_|VITEST|(NODE_ENV|TEST|FORCE_COLOR)$)/.test(name))
      delete process.env[name]
  }
  process.env.NO_COLOR = '1'
}

/** Runs one part's examples, one at a time: tests read settings from the environment. */
export class ExampleRunner {
  private readonly scratch: ScratchRepo
  private readonly part: string
  /** The examples that need to run, each with its test files. */
  private readonly examples: ReadonlyMap<Example, readonly string[]>
  private readonly isGuarded: boolean
  private tests: PartTests | null = null
  /** The test names; null if the test files have changed since they were collected. */
  private testNames: string[] | null = null
  private batchResults: TestResults | null = null

  /** @param isGuarded stops infinite loops, which a reader's code may have. */
  static async create(
    scratch: ScratchRepo,
    part: string,
    examples: readonly Example[],
    isGuarded = false,
  ): Promise<ExampleRunner> {
    const files = await findTestFiles(examples, join(scratch.folder, part))
    return new ExampleRunner(scratch, part, files, isGuarded)
  }

  private constructor(
    scratch: ScratchRepo,
    part: string,
    examples: ReadonlyMap<Example, readonly string[]>,
    isGuarded: boolean,
  ) {
    this.scratch = scratch
    this.part = part
    this.examples = examples
    this.isGuarded = isGuarded
  }

  /**
   * Returns the example's test log, which is empty if its tests start no cluster.
   *
   * @throws if the example passes where the docs say that it fails, or vice versa.
   */
  async run(example: Example): Promise<string> {
    if (!this.examples.has(example)) return ''
    const { command, changes, exitCode } = example
    const env = { ...process.env }
    try {
      for (const { file, lines, isNew } of changes) {
        if (isNew) this.scratch.write(file, lines)
        else this.scratch.change(file, lines)
      }
      await this.invalidate(example)
      let failures: readonly TestFailure[] = []
      for (let i = command.includes('grpc') ? REAL_TIME_ATTEMPTS : 1; i > 0; i -= 1) {
        const results = await this.runExample(example)
        failures = results.failures
        // An edit that breaks the syntax also fails, but outside any test.
        const hasFailedTest = failures.some(({ name }) => name !== OUTSIDE_TESTS)
        if (exitCode === 0 ? failures.length === 0 : hasFailedTest) return results.log
      }
      const problem =
        failures.length > 0 ? describeFailures(failures) : 'every test passed'
      throw new Error(
        `${command} should ${exitCode ? 'fail a test' : 'pass'}, but ${problem}`,
      )
    } catch (error) {
      if (!(error instanceof LoadError)) throw error
      throw new Error(
        describeFailures([{ name: command, seed: null, errors: error.errors }]),
      )
    } finally {
      for (const name of Object.keys(process.env)) {
        if (!(name in env)) delete process.env[name]
      }
      this.scratch.undo()
      for (const { file, isNew } of changes) {
        if (isNew) rmSync(join(this.scratch.folder, file), { force: true })
      }
      await this.invalidate(example)
    }
  }

  /**
   * Runs an example once, without making its edits or checking its outcome.
   *
   * @throws LoadError or NoTestError
   */
  async runAsIs(example: Example): Promise<TestResults> {
    if (!this.examples.has(example)) return { failures: [], log: '', isSkipped: true }
    return await this.runExample(example)
  }

  async close(): Promise<void> {
    await this.tests?.close()
  }

  /** Like `./dotest.sh`, finds the first failing seed before it turns the log on. */
  private async runExample(example: Example): Promise<TestResults> {
    const { pattern, seed, seeds, network, variables } = parseCommand(example)
    Object.assign(process.env, variables, { RAFT_NETWORK: network })
    const names = await this.matchingTests(example)
    if (names.length === 0) throw new NoTestError(`${example.command} matches no test`)
    if (isPlain(example)) return await this.runInBatch(names)
    if (seeds === null && pattern !== '') return await this.runLogged(names, seed)
    const seedEnv = seeds === null ? { RAFT_SEED: seed } : { RAFT_SEEDS: seeds }
    Object.assign(process.env, { RAFT_SEED: '', RAFT_LOG: '' }, seedEnv)
    const failures = await (await this.openTests()).run(names, {})
    if (failures.length === 0 && pattern !== '') return await this.runLogged(names, seed)
    const seededFailure = failures.find((failure) => failure.seed !== null)
    if (!seededFailure?.seed) return { failures, log: '' }
    return {
      ...(await this.runLogged([seededFailure.name], seededFailure.seed)),
      failures,
    }
  }

  /** Starting a run takes longer than most tests, so the plain examples share one. */
  private async runInBatch(names: readonly string[]): Promise<TestResults> {
    if (!this.batchResults) {
      const selections = [...this.examples.keys()]
        .filter(isPlain)
        .map((example) => this.matchingTests(example))
      this.batchResults = await this.runLogged((await Promise.all(selections)).flat(), 1)
    }
    const { failures, log } = this.batchResults
    const fields = names.map((name) => `"test":${JSON.stringify(name)}`)
    const lines = log.split('\n')
    return {
      failures: failures.filter(({ name }) => [OUTSIDE_TESTS, ...names].includes(name)),
      log: lines
        .filter((line) => fields.some((field) => line.includes(field)))
        .join('\n'),
    }
  }

  private async runLogged(names: readonly string[], seed: number): Promise<TestResults> {
    // Failure messages mention this folder, so it is the one that `./dotest.sh` uses.
    const file = join(
      this.scratch.folder,
      `timelines/${this.part}/seed-${seed}/site.log`,
    )
    rmSync(file, { force: true })
    Object.assign(process.env, { RAFT_SEED: seed, RAFT_LOG: file })
    const failures = await (await this.openTests()).run(names, {})
    return { failures, log: existsSync(file) ? readFileSync(file, 'utf8') : '' }
  }

  private async matchingTests(example: Example): Promise<string[]> {
    this.testNames ??= await (await this.openTests()).collect()
    return await selectTests(this.testNames, parseCommand(example).pattern)
  }

  private async openTests(): Promise<PartTests> {
    if (this.tests) return this.tests
    const config = preparePart(this.scratch.folder, this.part)
    // Entries for a temporary copy would only fill up the checkout's cache.
    const fsModuleCachePath = join(this.scratch.folder, 'module-cache')
    const plugins = this.isGuarded ? [guardPlugin(config.root, this.part)] : []
    this.tests = await PartTests.openWithConfig(
      {
        ...config,
        ...(await buildLibraries()),
        include: [...new Set([...this.examples.values()].flat())],
        experimental: { ...config.experimental, fsModuleCachePath },
        setupFiles: this.isGuarded ? [GUARD_SETUP_FILE] : [],
      },
      plugins,
    )
    return this.tests
  }

  private async invalidate({ changes }: Example): Promise<void> {
    const files = changes.map(({ file }) => join(this.scratch.folder, file))
    await this.tests?.invalidate(files)
    if (files.some((file) => file.endsWith('.test.ts'))) this.testNames = null
    // Vitest looks for test files only once.
    if (!changes.some(({ isNew }) => isNew)) return
    await this.close()
    this.tests = null
  }
}

function isPlain({ command, changes }: Example): boolean {
  return changes.length === 0 && PLAIN_COMMAND.test(command)
}

function parseCommand({ command, part }: Example) {
  const words =
    command.match(/'[^']*'|\S+/g)?.map((word) => word.replaceAll("'", '')) ?? []
  const start = words.indexOf('./dotest.sh')
  const variables: Record<string, string> = Object.fromEntries(
    words.slice(0, start).map((word) => word.split('=')),
  )
  return { ...parseDotestOptions(['node', ...words.slice(start)], [part]), variables }
}

/**
 * Finds the test files that each example names or edits, since loading all of them takes
 * longer than running the examples. Omits examples that only run storage tests, which
 * are slow and have no timeline.
 */
async function findTestFiles(
  examples: readonly Example[],
  folder: string,
): Promise<Map<Example, string[]>> {
  const files = listFilesRecursively(join(folder, 'test'))
    .filter((file) => file.endsWith('.test.ts'))
    .map((file) => {
      const text = readFileSync(join(folder, 'test', file), 'utf8')
      return {
        path: `test/${file}`,
        strings: text.match(/(['"`]).* .*\1/g) ?? [],
        isStorageOnly: file.startsWith('storage/') && !text.includes('/harness.ts'),
      }
    })
  const allStrings = files.flatMap(({ strings }) => strings)
  const filesByExample = new Map<Example, string[]>()
  for (const example of examples) {
    // Numbers in a test's name are often interpolated.
    const pattern = parseCommand(example).pattern.replace(/\d+/g, '')
    const matchedStrings = new Set(await selectTests(allStrings, pattern))
    const matching = files.filter(
      ({ path, strings }) =>
        strings.some((text) => matchedStrings.has(text)) ||
        // An edit may add the test itself.
        example.changes.some(({ file }) => file === `${example.part}/${path}`),
    )
    if (matching.length === 0) filesByExample.set(example, ['test/**/*.test.ts'])
    else if (!matching.every(({ isStorageOnly }) => isStorageOnly)) {
      filesByExample.set(
        example,
        matching.map(({ path }) => path),
      )
    }
  }
  return filesByExample
}

function describeFailures(failures: readonly TestFailure[]): string {
  return failures
    .map(({ name, errors }) => `"${name}" failed: ${errors[0]?.message}`)
    .join('\n')
}
