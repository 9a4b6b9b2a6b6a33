// @module-tag slow
/** Runs the puzzle CLI in a scratch copy, so that real progress is left alone. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { readPuzzles } from '../../../src/course/puzzle/puzzles.ts'
import { solutionForBug } from '../../../src/course/puzzle/solution.ts'
import { ScratchRepo } from '../../repo/docs/scratch.ts'

let scratch: ScratchRepo
let folder: string
beforeAll(() => {
  scratch = new ScratchRepo(ROOT)
  folder = join(scratch.folder, 'puzzles', String(first.number), first.bug.part)
})
afterAll(() => scratch.remove())

const [first, secondPuzzle] = readPuzzles() as [Puzzle, Puzzle]
type Puzzle = ReturnType<typeof readPuzzles>[number]
const solution = solutionForBug(first.bug)

async function runPuzzle(args: string) {
  const { output, exitCode } = await scratch.run(
    `node --import tsx tools/src/course/puzzle/cli.ts ${args}`,
  )
  return { output, exitCode, json: () => JSON.parse(output) }
}

test('solving a puzzle moves on to a different one', async () => {
  const opened = await runPuzzle('')
  expect(opened.exitCode).toBe(0)
  expect(opened.output).toContain(`Puzzle ${first.number}: ${first.bug.part}, easy`)
  expect(opened.output).toContain(
    `code      puzzles/${first.number}/${first.bug.part}/src`,
  )
  const wrongGuess = await runPuzzle(`--solve ${solution.file}:1`)
  expect(wrongGuess).toMatchObject({ exitCode: 1 })
  expect(wrongGuess.output).toMatch(/^No: /)
  await runPuzzle(`--solve '${folder}/${solution.file}:1'`)
  const firstHint = await runPuzzle('--hint')
  expect(firstHint.output).toMatch(/^Hint 1 of 3 .*\n?$/)
  const secondHint = await runPuzzle('--hint --json')
  expect(secondHint.json()).toMatchObject({ puzzle: first.number, of: 3 })
  expect(secondHint.json().hints).toHaveLength(2)
  const rightGuess = await runPuzzle(
    `--solve '${folder}/${solution.file}:${solution.lines[0]}:5'`,
  )
  expect(rightGuess.exitCode).toBe(0)
  expect(rightGuess.output).toMatch(/^Right: .* with 2 tries and 2 hints\./)
  expect(rightGuess.output).toContain(first.bug.title)
  expect(rightGuess.output).toContain(first.bug.diff.trimEnd().split('\n').at(-1))
  // Reopening a solved puzzle leaves it solved.
  await runPuzzle(`--puzzle ${first.number} --json`)
  const rows = (await runPuzzle(`--list --part ${first.bug.part} --json`)).json()
  expect(rows).toContainEqual(
    expect.objectContaining({ puzzle: first.number, state: 'solved' }),
  )
  const parts = new Set(rows.map(({ part }: { part: string }) => part))
  expect([...parts]).toEqual([first.bug.part])
  const next = await runPuzzle('--next --json')
  expect(next.json()).toMatchObject({ state: 'open', tries: 0, hints: [] })
  expect(next.json().puzzle).not.toBe(first.number)
})

test('no file or page gives away the bug’s name', async () => {
  const { output, json } = await runPuzzle(`--puzzle ${first.number} --json`)
  const { log } = json()
  const page = `${log.slice(0, -'.log'.length)}.html`
  const { name, title } = first.bug
  for (const text of [
    output,
    readFileSync(join(scratch.folder, log), 'utf8'),
    readFileSync(join(scratch.folder, page), 'utf8'),
    readFileSync(join(folder, solution.file), 'utf8'),
  ]) {
    expect(text).not.toContain(name)
    expect(text).not.toContain(title)
  }
})

test('the same puzzle and seed produce the same run', async () => {
  const args = `--puzzle ${secondPuzzle.number} --seed 3 --json`
  const firstRun = await runPuzzle(args)
  const log = () => readFileSync(join(scratch.folder, firstRun.json().log), 'utf8')
  const before = log()
  await scratch.run(`rm -r puzzles/${secondPuzzle.number}`)
  expect((await runPuzzle(args)).output).toBe(firstRun.output)
  expect(log()).toBe(before)
})

test('the part’s tests and the explorer run in a puzzle’s directory', {
  timeout: 240_000,
}, async () => {
  const { output } = await runPuzzle(`--puzzle ${first.number} --json`)
  const { folder: name } = JSON.parse(output)
  expect(name).toBe(`puzzles/${first.number}/${first.bug.part}`)
  const listed = await scratch.run(`./dotest.sh ${name} nosuch`)
  expect(listed.output).toContain('half of an even cluster is not a majority')
  const laterPuzzle = JSON.parse((await runPuzzle('--next --part part6 --json')).output)
  const laterListed = await scratch.run(`./dotest.sh ${laterPuzzle.folder} nosuch`)
  expect(laterListed.output).toContain('half of an even cluster is not a majority')
  const run = await scratch.run(`./dotest.sh ${name} 'comes back' --no-open`)
  expect(run.output).toMatch(/^(PASS|FAIL) {2}/m)
  expect(run.output).toContain(`timelines/${name}`)
  const explored = await scratch.run(
    `node --import tsx tools/src/sim/explore/cli.ts ${name} --seeds 50 --no-open`,
  )
  expect(explored.exitCode).toBe(1)
  expect(explored.output).toContain(`npm run explore -- ${name}`)
})

test('a fixed copy passes the run', async () => {
  await runPuzzle(`--puzzle ${first.number}`)
  const unfixed = await runPuzzle('--again')
  expect(unfixed.exitCode).toBe(1)
  const file = join(folder, solution.file)
  const buggy = readFileSync(file, 'utf8')
  writeFileSync(file, readFileSync(join(scratch.folder, first.bug.path), 'utf8'))
  expect(await runPuzzle('--again')).toMatchObject({ exitCode: 0 })
  writeFileSync(file, `${buggy}}`)
  const broken = await runPuzzle('--again')
  expect(broken.exitCode).toBe(2)
  expect(broken.output).toMatch(
    /^error: puzzles\/\d+\/part\d+ cannot be compiled: puzzles\/\d+/,
  )
  // Lines that the reader adds shift the line numbers.
  writeFileSync(file, `// Where can it be?\n${buggy}`)
  const line = (solution.lines[0] ?? 0) + 1
  expect(await runPuzzle(`--solve ${solution.file}:${line}`)).toMatchObject({
    exitCode: 0,
  })
})

test('giving up reveals the bug, and the puzzle does not come back', async () => {
  const { number } = (await runPuzzle('--next --difficulty hard --json')).json()
  const gaveUp = await runPuzzle('--give-up --json')
  const { explanation } = gaveUp.json()
  expect(gaveUp.exitCode).toBe(0)
  expect(Object.keys(explanation)).toEqual([
    'mistake',
    'title',
    'story',
    'breaks',
    'seen',
    'sources',
    'file',
    'lines',
    'diff',
  ])
  const next = (await runPuzzle('--difficulty hard --json')).json()
  expect(next).toMatchObject({ difficulty: 'hard', state: 'open' })
  expect(next.puzzle).not.toBe(number)
  const rows = (await runPuzzle('--list --json')).json()
  expect(rows).toHaveLength(readPuzzles().length)
})

test.each([
  ['--solve src/raft.ts', 'expected FILE:LINE'],
  ['--solve src/none.ts:1', 'the puzzle has no src/none.ts'],
  ['--solve src/raft.ts:9999', 'there is no line 9999'],
  ['--puzzle 999', 'there is no puzzle 999'],
  ['--part part99', 'there is no part99'],
  ['--difficulty fiendish', 'Allowed choices are easy, medium, hard'],
  ['--hint --give-up', 'cannot be used with'],
])('puzzle %s fails with a clear error', async (args, message) => {
  const { output, exitCode } = await runPuzzle(args)
  expect(exitCode).toBe(2)
  expect(output).toContain(message)
  expect(output).not.toMatch(/\n\s+at /)
})

test('--reset clears progress but keeps the directories', async () => {
  await runPuzzle(`--puzzle ${first.number}`)
  expect(await runPuzzle('--reset')).toMatchObject({ exitCode: 0 })
  expect(existsSync(folder)).toBe(true)
  const hint = await runPuzzle('--hint')
  expect(hint.exitCode).toBe(2)
  expect(hint.output).toContain('no puzzle is open')
  await scratch.run('echo nonsense > puzzles/progress.json')
  const corrupt = await runPuzzle('')
  expect(corrupt.exitCode).toBe(2)
  expect(corrupt.output).toContain('start over with --reset')
  await runPuzzle('--reset')
})
