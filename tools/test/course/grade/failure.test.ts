/** How the grader explains test errors and invariant violations. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { readPlan, type Stage } from '../../../src/course/exercise/plan.ts'
import {
  explainTestFailure,
  explainViolation,
} from '../../../src/course/grade/failure.ts'
import { formatJUnit } from '../../../src/course/grade/report.ts'
import type { FailingSeed } from '../../../src/course/grade/runner/protocol.ts'
import { createExercise } from '../exercise/copy.ts'

const context = {
  root: ROOT,
  part: 'part1',
  exercise: 'exercises/part1',
  folder: '/student',
  stage: readPlan(ROOT, 'part1').stages[0] as Stage,
  outDir: '/student/out',
}

/** A failed assertion in a test named x. */
function failedTest(error: { message: string; diff?: string; replayNote?: string }) {
  return { name: 'x', seed: null, errors: [{ name: 'AssertionError', ...error }] }
}

describe('a failure report', () => {
  test('includes the seed and cluster size of an explorer failure', async () => {
    const violation = { invariant: 'Availability', message: 'nobody leads', atMs: 800 }
    const found = { seed: 17, schedule: { servers: 1 }, violation } as FailingSeed
    const { why } = await explainViolation(found, null, context)
    expect(why).toBe('nobody leads (explorer seed 17, 1-server cluster, at 800 ms)')
  })

  test('points at the learner’s copy of a test, unless it differs', async () => {
    const folder = createExercise('part1')
    const [exercise, file] = [relative(ROOT, folder), 'test/rules.test.ts']
    const stacks = [{ file: join(ROOT, 'part1', file), line: 9, column: 3, method: '' }]
    const error = { message: 'no', stacks }
    const text = readFileSync(join(folder, file), 'utf8')
    for (const [copy, shown] of [
      [text.replaceAll('\n', '\r\n'), exercise],
      [`\n${text}`, 'part1'],
    ] as const) {
      writeFileSync(join(folder, file), copy)
      const own = { ...context, exercise, folder }
      const { details } = await explainTestFailure(failedTest(error), null, own)
      expect(details).toContain(`at ${shown}/${file}:9:3`)
    }
  })

  const diffOf = (...lines: string[]) =>
    ['- Expected', '+ Received', '', ...lines].join('\n')
  test('keeps an assertion’s label beside its diff', async () => {
    const error = { message: 'a Leader: expected 1 to be 2', diff: diffOf('- 2', '+ 1') }
    const { why } = await explainTestFailure(failedTest(error), null, context)
    expect(why).toBe('“x” failed: a Leader: expected 2, but got 1')
  })

  test.each([
    [
      diffOf('  [', '-   "a",', '    "b",', '+   "b",', '  ]'),
      'missing: a; unexpected: b',
    ],
    [diffOf('  [', '    "a",', '-   "b",', '  ]'), 'missing: b'],
    [diffOf('  [', '    "a",', '-   "b",', '+   "c",', '  ]'), 'expected b, but got c'],
    [
      diffOf('  {', '-   "role": "L",', '+   "role": "F",', '  }'),
      'expected role: L, but got role: F',
    ],
    [
      // Vitest aligns a diff this way when adjacent objects are similar.
      diffOf(
        '    {',
        '+     "n": 1,',
        '+   },',
        '+   {',
        '+     "n": 2,',
        '+   },',
        '+   {',
      ),
      'unexpected: n: 1; n: 2',
    ],
    [diffOf('-   {', '-     "n": 1,', '-   },'), 'missing: n: 1'],
    [
      diffOf(
        '-   "a": [],',
        '+   "a": [',
        '+     {',
        '+       "n": 1,',
        '+     },',
        '+   ],',
      ),
      'expected a: [], but got a: [{n: 1}]',
    ],
    [
      diffOf('-   "a",', `+   "${'a'.repeat(101)}",`),
      `expected a, but got ${'a'.repeat(100)}…`,
    ],
    [diffOf('  [', `-   "${'a'.repeat(101)}",`, '  ]'), `missing: ${'a'.repeat(100)}…`],
    ['- Expected:\nnull\n\n+ Received:\n1', 'original message'],
    ['', 'original message'],
  ])('summarizes the diff %j', async (diff, summary) => {
    const { why } = await explainTestFailure(
      failedTest({ message: 'original message', diff }),
      null,
      context,
    )
    expect(why).toBe(`“x” failed: ${summary}`)
  })

  test('omits the replay command that would run the solution', async () => {
    const replayNote = '\n  replay: ./dotest.sh part1 x --seed 1'
    const { why, details } = await explainTestFailure(
      failedTest({ message: 'wrong value', replayNote }),
      null,
      context,
    )
    expect(why).toBe('“x” failed: wrong value')
    expect(details).toBe('')
  })

  test('appears in the JUnit XML, along with skipped stages', async () => {
    const xml = await formatJUnit({
      part: 'part1',
      exercise: 'exercises/part1',
      percent: 0,
      steps: [
        { title: 'a < b', state: 'fails', extent: '' },
        { title: 'c', state: 'not reached', extent: '' },
      ],
      failure: {
        stage: 'a < b',
        why: '“x” & y',
        details: 'expected <1>',
        test: 'x',
        seed: 1,
        rule: null,
        atMs: 1,
        command: './dotest.sh',
        read: '5.2',
        timeline: null,
      },
    })
    expect(xml).toContain('tests="2" failures="1" skipped="1"')
    expect(xml).toContain('<testcase classname="exercises/part1" name="a &lt; b">')
    expect(xml).toContain('<failure message="“x” &amp; y">expected &lt;1&gt;')
    expect(xml.match(/<skipped /g)).toHaveLength(1)
  })
})
