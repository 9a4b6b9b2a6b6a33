/** What `dotest FILE:LINE` selects, and what it repeats. */
import { writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import fc from 'fast-check'
import { beforeEach, describe, expect, test, vi } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { resolveCursor } from '../../../src/course/dotest/editor/cursor.ts'
import { saveLastTest } from '../../../src/course/dotest/editor/last-run.ts'
import { testsAtLine } from '../../../src/course/dotest/editor/tests-at-line.ts'
import { type Cursor, parseDotestOptions } from '../../../src/course/dotest/options.ts'
import { rememberFailure } from '../../../src/course/grade/remember.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { captureOutput } from '../../support/capture-output.ts'
import { tempExercisesFolder, writeFiles } from '../../support/temp-folder.ts'

/** A line of code, the tests that it selects, and those that Vitest locates there. */
type Row = [code: string, selects: string, defines?: string]

const STATEMENTS: Row[][] = [
  [["import { scenario } from './harness.ts' // §5.2 😀", '']],
  [
    ['/** About the next test. */', 'one'],
    ["scenario('one', 3, async () => {", 'one', 'one'],
    ["  h.check('two', () => {})", 'one'],
    ['}) // About this test.', 'one'],
    ['', 'one'],
  ],
  [
    ['for (const n of [3, 5]) {', 'a3,a5,b3,b5'],
    [`  const name = \`a\${n}\``, 'a3,a5,b3,b5'],
    ['  scenario(name, n, body)', 'a3,a5', 'a3,a5'],
    ["  test('b' + n, () => {})", 'b3,b5', 'b3,b5'],
    ['}', 'a3,a5,b3,b5'],
  ],
  [
    ['test.each([', 'row 1'],
    ['  1,', 'row 1'],
    ["])('row %i', () => {})", 'row 1', 'row 1'],
  ],
  [
    ['function rule(name, body) {', ''],
    ["  test.each(['x'])(name, body)", '', 'g > x votes,g > x votes twice'],
    ['}', ''],
    ["describe('g', () => {", 'g > x votes,g > x votes twice'],
    ["  rule('%s votes', () => {})", 'g > x votes'],
    ["  rule('%s votes twice', () => {})", 'g > x votes twice'],
    ['})', 'g > x votes,g > x votes twice'],
  ],
  [
    ["const sized = (n) => test(n + ' servers', body)", '', '3 servers,5 servers'],
    ['sized(3)', '3 servers'],
    ['sized(5)', '5 servers'],
  ],
]

function fileOf(rows: Row[]) {
  const tests = rows.flatMap(([, , defines], i) =>
    (defines?.split(',') ?? []).map((name) => ({
      id: name,
      name,
      tags: [],
      line: i + 1,
    })),
  )
  return { text: rows.map(([code]) => code).join('\n'), tests }
}

test('each line selects its own tests, whatever surrounds it', () => {
  const property = fc.property(fc.shuffledSubarray(STATEMENTS), (statements) => {
    const rows = statements.flat()
    const { text, tests } = fileOf(rows)
    for (const [i, [code, selects]] of rows.entries()) {
      const names = testsAtLine(text, i + 1, tests).map(({ name }) => name)
      expect(names.join(), code).toBe(selects)
    }
  })
  fc.assert(property, seeded(25))
})

describe('in an exercise', () => {
  const { text, tests } = fileOf(STATEMENTS.flat())
  const [SOURCE, ONE, LOOP] = ['src/raft.ts:1', 'test/a.test.ts:3', 'test/a.test.ts:9']
  const COPY = '.graded/failure/part1'
  const failure = { test: 'a5', seed: 4, command: 'the command' }
  let exercise: string
  let printed: () => string

  beforeEach(() => {
    exercise = `${relative(ROOT, tempExercisesFolder())}/part1`
    const files = { 'src/raft.ts': text, 'test/lab.ts': text, 'test/a.test.ts': text }
    for (const copy of ['.', COPY]) writeFiles(join(ROOT, exercise, copy), files)
    vi.stubEnv('RAFT_SEED', '')
    return () => vi.unstubAllEnvs()
  })

  async function at(place: string, ...flags: string[]): Promise<string> {
    printed = captureOutput()
    const argv = ['node', 'dotest', `${exercise}/${place}`, ...flags]
    const options = parseDotestOptions(argv, ['part1'])
    const { names, seed } = await resolveCursor(options, options.cursor as Cursor, {
      list: async () => tests.map(({ name }) => name),
      inFile: () => tests,
      prefer() {},
    })
    return `${names} seed ${seed}`
  }

  test('with nothing to run, the error says what to do', async () => {
    await expect(at(SOURCE)).rejects.toThrow('Put the cursor in a test')
    await rememberFailure(exercise, { ...failure, test: 'deleted' })
    await expect(at(SOURCE)).rejects.toThrow('Put the cursor in a test')
    writeFileSync(join(ROOT, 'timelines', exercise, '.last-run.json'), '{"test":"one"}')
    await expect(at(SOURCE)).rejects.toThrow('Put the cursor in a test')
    await expect(at('test/a.test.ts:999')).rejects.toThrow('has no line 999')
  })

  test('a failed grade is repeated from a source file, and from its test', async () => {
    expect(await at(LOOP)).toBe('a3,a5 seed 1')
    expect(await at(LOOP, '--inspect-brk')).toBe('a3 seed 1')
    expect(printed()).toContain('one of the 2 tests')
    await rememberFailure(exercise, failure)
    expect(await at(SOURCE)).toBe('a5 seed 4')
    expect(printed()).toContain('“a5”, with seed 4')
    expect(await at(SOURCE, '--seed', '9')).toBe('a5 seed 9')
    expect(await at(LOOP, '--inspect-brk')).toBe('a5 seed 4')
    expect(await at(ONE)).toBe('one seed 1')
    await rememberFailure(exercise, null)
    expect(await at(SOURCE)).toBe('a5 seed 4')
  })

  test('a passing run keeps its seed and faults only from a source file', async () => {
    vi.stubEnv('RAFT_UNRELIABLE_RPC', '1')
    await saveLastTest(exercise, { test: 'one', seed: 7, hasFailed: false })
    vi.stubEnv('RAFT_UNRELIABLE_RPC', '')
    expect(await at(ONE)).toBe('one seed 1')
    expect(await at(SOURCE)).toBe('one seed 7')
    expect(process.env.RAFT_UNRELIABLE_RPC).toBe('1')
  })

  test('a failure in a copy is repeated from the copy', async () => {
    await rememberFailure(exercise, { ...failure, copy: `${exercise}/${COPY}` })
    await expect(at(SOURCE)).rejects.toThrow(/the.command.*\.graded\S+src\/raft\.ts/s)
    expect(await at(`${COPY}/${SOURCE}`)).toBe('a5 seed 4')
  })

  test('the explorer’s command is printed until a grade passes', async () => {
    await rememberFailure(exercise, { ...failure, test: null })
    await expect(at(SOURCE)).rejects.toThrow(/the.command/)
    await rememberFailure(exercise, null)
    await expect(at(SOURCE)).rejects.toThrow('no last test')
  })
})
