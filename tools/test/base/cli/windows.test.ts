/** Feeds Windows' paths and shell syntax to the tools, on any system. */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import fc from 'fast-check'
import { beforeEach, expect, test, vi } from 'vitest'
import {
  dotestCommand,
  expandWildcards,
  quoteArgument,
  quoteTestName,
  relativePath,
  slashed,
  unquotePattern,
} from '../../../src/base/cli/platform.ts'
import { commandFor, formatTestError } from '../../../src/course/dotest/failure.ts'
import { selectTests } from '../../../src/course/dotest/select.ts'
import { serverSteps } from '../../../src/course/grade/next-steps.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { asException, evidenceOf } from '../../../src/sim/simulator/evidence.ts'
import { runHere } from '../../support/run-here.ts'
import { tempFolder } from '../../support/temp-folder.ts'
// Loaded now, while the platform is still the real one.
import '../../../src/base/cli/pattern.ts'
import 'oxc-parser'
import 'tinyglobby'

const require = createRequire(import.meta.url)
const {
  findDeletionProblem,
  withoutStrayQuote,
} = require('../../../../scripts/windows.cjs')

const ROOT = 'C:\\my code\\raft'

const pretend = (platform: NodeJS.Platform) =>
  vi.spyOn(process, 'platform', 'get').mockReturnValue(platform)

beforeEach(() => {
  const spy = pretend('win32')
  return () => spy.mockRestore()
})

test.each([
  ['C:\\my code\\raft\\part1\\src', 'part1/src'],
  ['c:/my code/raft/part1/src', 'part1/src'],
  ['C:\\my code\\räft\\', '../räft'],
  ['D:\\logs\\a.log', 'D:/logs/a.log'],
])('from the checkout, %s is %s', (path, expected) => {
  expect(relativePath(ROOT, path)).toBe(expected)
})

test('a failure keeps its file and line', () => {
  const stacks = ['tools/src/sim/harness/run.ts', 'part1/src/raft.ts'].map((file) => ({
    file: `C:/my code/raft/${file}`,
    method: '',
    line: 7,
    column: 1,
  }))
  expect(
    formatTestError(ROOT, { name: 'TypeError', message: 'oops', stacks }),
  ).toContain('oops\nat part1/src/raft.ts:7')
  const stack = `    at ConsensusModule.start (${ROOT}\\part1\\src\\raft.ts:7:1)`
  expect(evidenceOf(asException(new Error()), stack)).toMatchObject([
    { at: 'start (src/raft.ts:7)' },
  ])
})

test('commands suit cmd.exe and PowerShell', () => {
  expect(commandFor('part1', "it's (5.2)", 7)).toBe(
    `node dotest part1 "it's (5.2)" --seed 7`,
  )
  expect(dotestCommand('part1', ['RAFT_A=1'])).toBe('node dotest RAFT_A=1 part1')
  expect(quoteArgument('C:/my code/a.json')).toBe('"C:/my code/a.json"')
  expect(unquotePattern("'comes back'")).toBe('comes back')
})

test('on other systems, backslashes and quotes are text', () => {
  pretend('linux')
  expect(slashed('a\\b')).toBe('a\\b')
  expect(unquotePattern("'a'")).toBe("'a'")
  expect(commandFor('part1', "it's", null)).toBe(`./dotest.sh part1 'it'\\''s'`)
  expect(dotestCommand('part1', ['RAFT_A=1'])).toBe('RAFT_A=1 ./dotest.sh part1')
})

test('a quoted name has nothing for a shell to expand, and selects only its test', async () => {
  const unit = fc.constantFrom(...'aé "“”$`%!\\\n\'&|<^.*+?(){}[]')
  const property = fc.asyncProperty(fc.string({ unit, minLength: 1 }), async (name) => {
    const quoted = quoteTestName(name)
    expect(quoted).toMatch(/^"[^"“”$`%!\n]+(?<!\\)"$/)
    const pattern = unquotePattern(quoted.slice(1, -1))
    expect(await selectTests([`b${name}`, name, `${name}b`], pattern)).toEqual([name])
  })
  await fc.assert(property, seeded(100))
})

const read = (file: string) =>
  readFileSync(join(import.meta.dirname, '../../../..', file), 'utf8')

test('exactly the scripts that the setup page lists need WSL', () => {
  const { scripts } = JSON.parse(read('package.json'))
  const table = read('docs/setup.md')
    .match(/^\| (Readers|Contributors) \|.*/gm)
    ?.join()
  for (const name of Object.keys(scripts)) {
    const isListed = table?.includes(`\`${name}\``)
    expect(scripts[name].includes('run.cjs --unix '), name).toBe(isListed)
  }
})

test('marking a class needs WSL', { tags: 'slow' }, async () => {
  const run = await runHere('tools/src/course/grade/cli.ts', 'part1', '--class=work')
  expect(run).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('WSL 2') })
})

test('the grader suggests only commands that run', () => {
  const steps = serverSteps('exercises/part4').join('\n')
  expect(steps).toContain('node raft exercises/part4 serve')
  expect(steps).not.toMatch(/cluster|chaos|raft\.sh/)
})

test('wildcards are expanded, and brackets are text', async () => {
  const folder = slashed(tempFolder({ 'b/[1].log': '', 'a/[1].log': '', 'a/1.log': '' }))
  const args = [`${folder}\\*\\[1].l?g`, `${folder}\\*.edn`, '.\\c.log']
  expect(await expandWildcards(args)).toEqual([
    `${folder}/a/[1].log`,
    `${folder}/b/[1].log`,
    ...args.slice(1),
  ])
  pretend('linux')
  expect(await expandWildcards([`${folder}/*`])).toEqual([`${folder}/*`])
})

test('the quote that PowerShell leaves after a folder is removed', () => {
  const folder = join(tempFolder({ 'a\\my code/file': '' }), 'a\\my code')
  expect(withoutStrayQuote(`${folder}"`)).toBe(folder)
  expect(withoutStrayQuote('a\\b "c"')).toBe('a\\b "c"')
})

test('only some versions of Node fail to delete an accented path', () => {
  const affected = ['23.0.0', '24.2.0', '24.13.0', '25.3.0']
  const versions = [...affected, '22.23.0', '24.13.1', '24.20.0', '25.4.0', '25.10.0']
  const hasProblem = (version: string) => findDeletionProblem('C:\\', ['C:\\é'], version)
  expect(versions.filter(hasProblem)).toEqual(affected)
  expect(findDeletionProblem('C:\\', ['é', 'C:\\e'], '24.2.0')).toBeNull()
})
