// @module-tag slow
// @module-tag real-time
/** The commands in the chapters and READMEs must print what the text says they do. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { markdownFiles } from '../../../src/base/markdown/files.ts'
import { type DocCommand, firstMismatch, parseDocCommands } from './command-blocks.ts'
import { COMMAND_TIMEOUT_MS, ScratchRepo } from './scratch.ts'

/** How much of a mismatched output to show. The end is the most useful part. */
const MAX_SHOWN_LENGTH = 2_000

let scratch: ScratchRepo
beforeAll(() => {
  scratch = new ScratchRepo(ROOT)
})
afterAll(() => scratch.remove())

for (const file of markdownFiles(ROOT)) {
  const steps = parseDocCommands(readFileSync(join(ROOT, file), 'utf8'))
  if (steps.length === 0) continue
  const name = `the commands in ${file} print the documented output`
  const timeout = steps.length * COMMAND_TIMEOUT_MS
  test(name, { timeout }, () => checkCommands(file, steps, false))
  if (steps.some(({ command }) => command.startsWith('./dotest.sh')))
    test(`${name}, and finish what it leaves out`, { timeout, tags: 'exhaustive' }, () =>
      checkCommands(file, steps, true),
    )
}

/** @param isThorough has dotest.sh explain a run even if the text quotes none of that. */
async function checkCommands(
  file: string,
  steps: readonly DocCommand[],
  isThorough: boolean,
): Promise<void> {
  try {
    for (const step of steps) {
      for (const { file, lines, isNew } of step.changes) {
        if (isNew) scratch.write(file, lines)
        else scratch.change(file, lines)
      }
      const { output, exitCode } = await scratch.run(
        step.command,
        isThorough ? [] : step.output,
      )
      scratch.undo()
      const location = `${file}:${step.line}: ${step.command}`
      const outputTail = output.slice(-MAX_SHOWN_LENGTH)
      expect(firstMismatch(step.output, output), `${location}\n${outputTail}`).toBeNull()
      expect(exitCode, `exit code of ${location}\n${outputTail}`).toBe(step.exitCode)
      // Readers don't see the exit code in the marker.
      if (step.changes.length > 0 && exitCode !== 0)
        expect(step.output.join('\n'), `${location} must quote its failure`).toMatch(
          /FAIL|fails:|1 failed|Error|Violation|violated/,
        )
    }
  } finally {
    scratch.undo()
    scratch.clean()
  }
}

test('a new exercise comes with a warning if an experiment is left over', {
  timeout: 3 * COMMAND_TIMEOUT_MS,
}, async () => {
  const create = async () =>
    (await scratch.run('npm run exercise -- part1 --force')).output
  await scratch.run('git add part1/src')
  expect(await create()).not.toContain('warning')
  await scratch.run('echo >>part1/src/raft.ts')
  expect(await create()).toMatch(/warning: part1.*git restore part1\/src.*--force/s)
  await scratch.run('git restore part1/src')
  scratch.clean()
})

describe('a console block', () => {
  const fence = '```'

  test('is parsed into commands and expected output', () => {
    const text = `<!-- run exit 1 -->\n${fence}console\n$ one\na\n…\n$ two\n${fence}\n`
    expect(parseDocCommands(text)).toEqual([
      { changes: [], command: 'one', output: ['a', '…'], exitCode: 1, line: 3 },
      { changes: [], command: 'two', output: [], exitCode: 1, line: 6 },
    ])
  })

  test('can be nested in a list', () => {
    const text = `- a\n\n  <!-- run -->\n  ${fence}console\n  $ one\n    b\n  ${fence}\n`
    expect(parseDocCommands(text)).toEqual([
      { changes: [], command: 'one', output: ['  b'], exitCode: 0, line: 5 },
    ])
  })

  test('picks up the edits that precede it', () => {
    const change = `<!-- change: part1/src/raft.ts -->\n${fence}diff\n-a\n+b\n${fence}\n`
    const text = `${change}\n<!-- run -->\n${fence}console\n$ one\n${fence}\n`
    expect(parseDocCommands(text)[0]?.changes).toEqual([
      { file: 'part1/src/raft.ts', lines: ['-a', '+b'] },
    ])
    expect(() => parseDocCommands(change)).toThrow(
      'the last change is not followed by a command',
    )
  })

  test('keeps additions, fixes and their new files, but not changes', () => {
    const edit = (marker: string) => `<!-- ${marker} -->\n${fence}diff\n+a\n${fence}\n`
    const run = `<!-- run -->\n${fence}console\n$ one\n${fence}\n`
    const first = ['file: a', 'add: b', 'change: c', 'file: d'].map(edit)
    const steps = parseDocCommands([...first, run, edit('fix: b'), run].join('\n'))
    expect(steps.map(({ changes }) => changes.map(({ file }) => file).join(''))).toEqual(
      ['abcd', 'bdb'],
    )
  })

  test('must say whether it is run', () => {
    const block = `${fence}console\n$ one\n${fence}\n`
    expect(() => parseDocCommands(block)).toThrow(
      'line 1: a console block must be preceded by',
    )
    expect(parseDocCommands(`<!-- not run: it takes an hour -->\n${block}`)).toEqual([])
  })
})

test.each([
  [['a', 'b'], 'a\nb\n', null],
  [['a'], 'a\nb\n', 'unexpected extra output: b'],
  [['a', '…'], 'a\nb\n', null],
  [['…', 'b'], 'a\nb\n', null],
  [['…', 'c', '…'], 'a\nb\n', 'c'],
  [['b', '…'], 'a\nb\n', 'b'],
  [['a (… ms)'], 'a (12 ms)\n', null],
  [['a+ … b'], 'aa x b\n', 'a+ … b'],
  [[], 'whatever\n', null],
])('matching %j against %j gives %j', (expected, output, mismatch) => {
  expect(firstMismatch(expected, output)).toBe(mismatch)
})
