/** What the grader says of a failure, given the error of a test or what the explorer found. */
import { describe, expect, test } from 'vitest'
import { ROOT } from '../../src/cli/root.ts'
import { readPlan, type Stage } from '../../src/exercise/plan.ts'
import { failureOfSearch, failureOfTest } from '../../src/grade/failure.ts'
import type { Found } from '../../src/grade/protocol.ts'
import { junitOf } from '../../src/grade/report.ts'

const about = {
  ...{ root: ROOT, part: 'part1', exercise: 'exercises/part1', folder: '/of/a/reader' },
  stage: readPlan(ROOT, 'part1').stages[0] as Stage,
  outDir: '/of/a/reader/out',
}

/** An assertion of the test x, that failed. */
function failed(error: { message: string; diff?: string }) {
  return { name: 'x', seed: null, errors: [{ name: 'AssertionError', ...error }] }
}

describe('what fails', () => {
  test('is a cluster of some size, when the explorer found it', async () => {
    const violation = { invariant: 'Availability', message: 'nobody leads', atMs: 800 }
    const found = { seed: 17, servers: 1, violation, isLogged: false } as Found
    const { why } = await failureOfSearch(found, '', about)
    expect(why).toBe(
      'nobody leads (seed 17 of the explorer, in a cluster of 1, at 800 ms)',
    )
  })

  const list = (...lines: string[]) =>
    ['- Expected', '+ Received', '', ...lines].join('\n')
  test.each([
    [
      list('  [', '-   "a",', '    "b",', '+   "b",', '  ]'),
      'missing: a; not expected: b',
    ],
    [list('  [', '    "a",', '-   "b",', '  ]'), 'missing: b'],
    [list('  [', '    "a",', '-   "b",', '+   "c",', '  ]'), 'expected b, but it is c'],
    [
      list('  {', '-   "role": "L",', '+   "role": "F",', '  }'),
      'expected role: L, but it is role: F',
    ],
    [
      // As it is shown where an object is like the one after it.
      list(
        '    {',
        '+     "n": 1,',
        '+   },',
        '+   {',
        '+     "n": 2,',
        '+   },',
        '+   {',
      ),
      'not expected: n: 1; n: 2',
    ],
    [list('-   {', '-     "n": 1,', '-   },'), 'missing: n: 1'],
    [
      list(
        '-   "a": [],',
        '+   "a": [',
        '+     {',
        '+       "n": 1,',
        '+     },',
        '+   ],',
      ),
      'expected a: [], but it is a: [{n: 1}]',
    ],
    [
      list('-   "a",', `+   "${'a'.repeat(101)}",`),
      `expected a, but it is ${'a'.repeat(100)}…`,
    ],
    [list('  [', `-   "${'a'.repeat(101)}",`, '  ]'), `missing: ${'a'.repeat(100)}…`],
    ['- Expected:\nnull\n\n+ Received:\n1', 'as it said'],
    ['', 'as it said'],
  ])('is told of the difference %j', async (diff, sentence) => {
    const { why } = await failureOfTest(
      failed({ message: 'as it said', diff }),
      null,
      about,
    )
    expect(why).toBe(`“x” does not hold: ${sentence}`)
  })

  test('names no command that runs the part itself', async () => {
    const message = 'it is not\n  replay: ./dotest.sh part1 x --seed 1'
    const { why, details } = await failureOfTest(failed({ message }), null, about)
    expect(why).toBe('“x” does not hold: it is not')
    expect(details).toBe('')
  })

  test('stands in JUnit’s XML, with what was not reached', async () => {
    const xml = await junitOf({
      part: 'part1',
      exercise: 'exercises/part1',
      percent: 0,
      steps: [
        { title: 'a < b', state: 'fails', extent: '' },
        { title: 'c', state: 'not reached', extent: '' },
      ],
      failure: {
        ...{
          stage: 'a < b',
          why: '“x” & y',
          details: 'expected <1>',
          test: 'x',
          seed: 1,
        },
        ...{ rule: null, atMs: 1, command: './dotest.sh', read: '5.2', timeline: null },
      },
    })
    expect(xml).toContain('tests="2" failures="1" skipped="1"')
    expect(xml).toContain('<testcase classname="exercises/part1" name="a &lt; b">')
    expect(xml).toContain('<failure message="“x” &amp; y">expected &lt;1&gt;')
    expect(xml.match(/<skipped /g)).toHaveLength(1)
  })
})
