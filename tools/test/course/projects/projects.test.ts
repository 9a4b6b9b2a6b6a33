// @module-tag slow
/** Each project's acceptance tests must tell right solutions from wrong ones. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import type { JsonTestResults } from 'vitest/reporters'
import { ROOT } from '../../../src/base/cli/root.ts'
import { ScratchRepo } from '../../repo/docs/scratch.ts'
import { type Edit, PROJECTS } from './edits.ts'

const EXHAUSTIVE = { tags: 'exhaustive' }
const MAX_BRIEF_WORDS = 300

const sections = readFileSync(join(ROOT, 'docs/projects.md'), 'utf8').split(/^## /m)

let scratch: ScratchRepo
beforeAll(() => {
  scratch = new ScratchRepo(ROOT)
})
afterAll(() => scratch.remove())

async function expectSuccess(command: string): Promise<string> {
  const { output, exitCode } = await scratch.run(command)
  expect(exitCode, `${command}\n${output.slice(-2_000)}`).toBe(0)
  return output
}

/** Each run compiles only what has changed since the last. Both caches go by content. */
const VITEST =
  'node --no-turbo-inlining --single-threaded-gc node_modules/vitest/vitest.mjs run ' +
  '--experimental.fsModuleCache --experimental.fsModuleCachePath="$PWD/dist/vitest"'

function expectToCompile(part: string): Promise<string> {
  const cache = `--incremental --tsBuildInfoFile ${part}/dist/types.json`
  return expectSuccess(`node_modules/.bin/tsc -p ${part} --singleThreaded ${cache}`)
}

/** @param filter Vitest's arguments. */
async function runTests(part: string, filter: string, environment = '') {
  const report = join(scratch.folder, 'report.json')
  const vitest = `${VITEST} ${filter} --reporter=json --outputFile='${report}'`
  await scratch.run(`rm -f '${report}'; cd ${part} && ${environment} ${vitest}`)
  const { testResults }: JsonTestResults = JSON.parse(readFileSync(report, 'utf8'))
  for (const { name, message } of testResults) expect(message, name).toBe('')
  const all = testResults.flatMap(({ assertionResults }) => assertionResults)
  expect(all.some(({ status }) => status !== 'skipped')).toBe(true)
  const failures = all
    .filter(({ status }) => status === 'failed')
    .map(({ title, failureMessages }) => ({
      title,
      message: stripVTControlCharacters(failureMessages?.[0] ?? ''),
    }))
  return { count: all.length, failures }
}

describe.each(PROJECTS)('$name', ({ name, part, bugs, designs }) => {
  const brief = sections.find((text) => text.toLowerCase().startsWith(`${name}\n`)) ?? ''
  const [copyCommand = '', testCommand = ''] = brief.match(/(?<=^\$ ).*/gm) ?? []

  beforeAll(async () => {
    await expectSuccess(copyCommand)
    return () => expectSuccess(`rm ${part}/test/${name}.test.ts`)
  })

  /** Applies our solution until the test ends. */
  async function solve(edits: readonly Edit[] = []): Promise<void> {
    const apply = `git apply -p0 tools/projects/${name}.diff`
    await expectSuccess(apply)
    onTestFinished(async () => {
      scratch.undo()
      await expectSuccess(`${apply} --reverse`)
    })
    for (const { file, lines } of edits) scratch.change(file, lines)
  }

  test('has a short brief', () => {
    const words = brief.replace(/<!--.*-->/g, '').split(/\s+/)
    expect(words.length).toBeLessThanOrEqual(MAX_BRIEF_WORDS)
  })

  test('before any work, the tests compile, and each says where to start', async () => {
    await expectToCompile(part)
    const { count, failures } = await runTests(part, name)
    expect(failures.map(({ message }) => message)).toEqual(
      Array(count).fill(expect.stringMatching(/^Error: Start in /)),
    )
  })

  test('our solution compiles, and passes', async () => {
    await solve()
    await expectToCompile(part)
    // The next test has many seeds.
    expect((await runTests(part, name, 'RAFT_SEEDS=2')).failures).toEqual([])
  })

  test("our solution passes with the page's command", EXHAUSTIVE, async () => {
    await solve()
    await expectSuccess(`npx biome check ${part}`)
    await expectSuccess(`${testCommand} --seeds 100 --no-open`)
  })

  test('our solution passes over gRPC', {
    tags: ['exhaustive', 'real-time'],
  }, async () => {
    await solve()
    expect((await runTests(part, name, 'RAFT_NETWORK=grpc')).failures).toEqual([])
  })

  test('our solution passes 1,000 seeds of the explorer', EXHAUSTIVE, async () => {
    await solve()
    expect(
      await expectSuccess(`npm run -s explore -- ${part} --seeds 1000 --no-open`),
    ).toContain('1,000 seeds, no violations')
  })

  test(
    "the brief names the part's tests that our solution fails",
    EXHAUSTIVE,
    async () => {
      await solve()
      const others = "--exclude 'test/{storage,operation}/**'"
      const { failures } = await runTests(part, others, 'RAFT_SEEDS=3')
      const [paragraph = ''] = /\*\*Obsolete tests:.*?\n\n/s.exec(brief) ?? []
      const named = paragraph.replaceAll('\n', ' ').match(/"[^"]+"/g) ?? []
      expect(failures.map(({ title }) => `"${title}"`).sort()).toEqual(named.sort())
    },
  )

  if (part === 'part5')
    test('the explorer lists what it could not check', EXHAUSTIVE, async () => {
      const explore = () => expectSuccess('npm run -s explore -- part5 --seeds 20')
      expect(await explore()).not.toContain('not checked')
      await solve()
      expect(await explore()).toMatch(/^Stale Reads was not checked in \d+ seeds?;/m)
    })

  for (const [bug, [number, ...edits]] of Object.entries(bugs)) {
    test(`test ${number} catches a bug: ${bug}`, EXHAUSTIVE, async () => {
      await solve(edits)
      const { failures } = await runTests(part, `${name} -t '${name} ${number}:'`)
      expect(failures[0]?.message ?? 'no failure').toMatch(
        /^(AssertionError|\w*Violation|Error: no single leader)/,
      )
    })
  }

  for (const [design, edits] of Object.entries(designs)) {
    test(`the tests accept another design: ${design}`, EXHAUSTIVE, async () => {
      await solve(edits)
      expect((await runTests(part, name, 'RAFT_SEEDS=20')).failures).toEqual([])
    })
  }
})
