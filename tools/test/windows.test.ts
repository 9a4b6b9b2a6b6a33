/** Feeds Windows' paths and shell syntax to the tools, on any system. */
import fc from 'fast-check'
import { beforeEach, expect, test, vi } from 'vitest'
import {
  dotestCommand,
  quoteTestName,
  relativePath,
  slashed,
  unquotePattern,
} from '../src/cli/platform.ts'
import { commandFor, formatTestError } from '../src/dotest/failure.ts'
import { selectTests } from '../src/dotest/select.ts'
import { seeded } from '../src/harness/seeded.ts'
import { asException, evidenceOf } from '../src/simulator/evidence.ts'
// Loaded now, while the platform is still the real one.
import '../src/cli/pattern.ts'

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
  const stacks = ['tools/src/harness/run.ts', 'part1/src/raft.ts'].map((file) => ({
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
