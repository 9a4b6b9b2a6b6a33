// @module-tag slow
/** Runs the real vitest configuration on a tiny checkout with glob syntax in its path. */
import { cpSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { beforeAll, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { sharedTempFolder, writeFiles } from '../../support/temp-folder.ts'

const PASSING_TEST = `import { test } from 'vitest'
  test('passes', () => {})`
const FLAKY_TEST = `import { describe, expect, test } from 'vitest'
  let attempts = 0
  describe('a suite', () => test('fails once', () => expect(++attempts).toBe(2)))`
const FAILS_ONCE = `import { test } from 'vitest'
  import { defineScenarios, TestRun } from '../../tools/src/sim/harness/index.ts'
  import { InvariantViolation } from '../../tools/src/sim/simulator/index.ts'
  const once = (error) => () => {
    const thrown = error
    error = null
    if (thrown) throw thrown
  }
  const unsafe = () => new InvariantViolation('Log Matching', 'logs differ')
  const checked = { found: { verdict: 'unknown' } }
  test('unsafe', once(unsafe()))
  test('slow', once(new InvariantViolation('Availability', 'no leader')))
  test('undecided', once(Object.assign(unsafe(), { checked })))
  test('loops', once(Object.assign(new Error('a loop'), { name: 'RunawayError' })))
  test('unsafe with its own retry', { retry: 2 }, once(unsafe()))
  const shutdown = once(unsafe())
  const scenario = defineScenarios(async (size) => ({ run: new TestRun({ size }), shutdown }))
  scenario('unsafe after a timeout', 3, once(new Error('no leader')))`
const PARTLY_SLOW_TESTS = `${PASSING_TEST}
  test('soaks', { tags: 'slow' }, () => {})`
/** In two pieces, or Vitest would apply the tag to this file. */
const tagged = (tag: string, source: string) => `// @module-${'tag'} ${tag}\n${source}`
const FILES = {
  'part1/test/election.test.ts': PARTLY_SLOW_TESTS,
  'part1/test/._election.test.ts': '\0\x05 left by macOS',
  'part1/test/operation/processes.test.ts': tagged('slow', PASSING_TEST),
  // Spare copies, which no run should include.
  'part1-mine/test/election.test.ts': PASSING_TEST,
  'part1 copy/test/election.test.ts': PASSING_TEST,
  'part2/test/rules.test.ts': FLAKY_TEST,
  'part2/test/server.test.ts': tagged('real-time', FLAKY_TEST),
  'part3/test/once.test.ts': tagged('real-time', FAILS_ONCE),
  'exercises/part1/test/own.test.ts': `import { test } from 'vitest'
    const scenario = test
    scenario('plain', () => {})
    for (const n of [3, 5]) scenario(\`\${n} servers\`, () => {})`,
}
const checkout = join(sharedTempFolder(), 'raft-main (1)')

beforeAll(() => {
  writeFiles(checkout, FILES)
  for (const name of ['package.json', 'vitest.config.ts', 'scripts']) {
    cpSync(join(ROOT, name), join(checkout, name), { recursive: true })
  }
  for (const name of ['node_modules', 'tools', 'playground']) {
    symlinkSync(join(ROOT, name), join(checkout, name))
  }
})

async function run(args: string[], env: Record<string, string> = {}): Promise<string> {
  const vitest = join(ROOT, 'node_modules/vitest/vitest.mjs')
  const { all } = await execa(process.execPath, [vitest, 'run', ...args], {
    cwd: checkout,
    env: { NO_COLOR: '1', CI: '', RAFT_TESTS: 'quick', ...env },
    all: true,
    reject: false,
  })
  return all
}

test('a quick run skips slow tests, and ends with their number', async () => {
  const output = await run(['part1'])
  expect(output).toContain('Tests  1 passed | 2 skipped (3)')
  expect(output).toMatch(/\n2 slow tests were left for npm run test:all\.$/)
  expect(output).not.toContain('.test.ts')
})

test.each([
  ['its file is named', ['part1/test/election'], {}, '2 passed (2)'],
  ['it is named', ['part1', '-t', 'soaks'], {}, '1 passed | 2 skipped (3)'],
  ['the run is not quick', ['part1'], { RAFT_TESTS: '' }, '3 passed (3)'],
])('a slow test runs when %s', async (_, args, env, totals) => {
  const output = await run(args, env)
  expect(output).toContain(`Tests  ${totals}`)
  expect(output).not.toContain('left for')
})

test('CI retries only real-time tests, and lists those that needed it', async () => {
  const output = await run(['part2'], { CI: 'true' })
  expect(output).toContain('Test Files  1 failed | 1 passed (2)')
  expect(output).toMatch(/Start with this failure:.*at part2\/test\/rules\.test\.ts/s)
  expect(output).toMatch(/only on a retry.*server\.test\.ts > a suite > fails once/)
})

test.each([
  ['in CI', { CI: 'true' }, '✓'],
  ['outside CI', {}, '×'],
])('a safety violation in any attempt fails the test %s', async (_, env, flaky) => {
  const output = await run(['part3', '--reporter=verbose'], env)
  expect(
    output.match(/[✓×] .*?> [a-z ]+(?= \d)/g)?.map((line) => line.replace(/ .*> /, ' ')),
  ).toEqual([
    '× unsafe',
    `${flaky} slow`,
    `${flaky} undecided`,
    '× loops',
    '× unsafe with its own retry',
    '× unsafe after a timeout',
  ])
})

test('only the editor extension lists exercises and their scenarios', async () => {
  const script = `import { createVitest } from 'vitest/node'
    const vitest = await createVitest('test', { watch: false, reporters: [{}] })
    const files = await vitest.globTestSpecifications(['exercises/part1/test/own'])
    const print = (modules) => {
      for (const module of modules)
        console.log(Array.from(module.children.allTests(), ({ name }) => name).join())
    }
    print(await vitest.experimental_parseSpecifications(files))
    if (files.length > 0) print((await vitest.runTestSpecifications(files)).testModules)
    await vitest.close()`
  writeFileSync(join(checkout, 'list.js'), script)
  const list = async (VITEST_VSCODE: string) =>
    (await execa('node', ['list.js'], { cwd: checkout, env: { VITEST_VSCODE } })).stdout
  expect(await list('true')).toBe('plain,%s servers\nplain,3 servers,5 servers')
  expect(await list('')).toBe('')
})

test('nothing is retried outside CI', async () => {
  expect(await run(['part2'])).toContain('Test Files  2 failed (2)')
})
