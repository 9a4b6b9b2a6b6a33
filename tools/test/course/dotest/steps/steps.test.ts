/** Which rows a test's statements get in its log. */
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { markSteps } from '../../../../src/course/dotest/steps/mark-steps.ts'
import { seeded } from '../../../../src/sim/harness/index.ts'
import { runSource, scenarioOf } from './run-marked.ts'

const rowsOf = async (body: string) => (await runSource(scenarioOf(body))).rows

test('an action precedes its events, and a check that waits follows them', async () => {
  const rows = await rowsOf(`const { id } = await h.checkLeader()
    const command = id + 1
    h.submit(command)
    await h.sleep(5)
    expect(
      command,
    ).toBeGreaterThan(id)`)
  expect(rows).toEqual([
    'times out',
    '1 ✓ const { id } = await h.checkLeader() → { id: 1 }',
    '3 h.submit(command) → 7 (command = 2)',
    'submits 2',
    '4 await h.sleep(5)',
    'times out',
    '5 ✓ expect(command).toBeGreaterThan(id) → 2 (id = 1)',
  ])
})

test('a statement of several lines is shown on one', async () => {
  const [row] = await rowsOf(`h
    .note({
      // A comment.
      a: 1,
      ...[
        2,
      ],
    })`)
  expect(row).toContain('1 h.note({ a: 1, ...[2] })')
})

test('a fault has one row, unless a helper function caused it', async () => {
  expect(await rowsOf('h.crash(2)')).toEqual(['1 2 crashes'])
  const helper = 'const both = () => [h.crash(0), h.crash(1)]; both()'
  expect((await rowsOf(helper)).slice(1)).toEqual(['0 crashes', '1 crashes'])
})

test('a check of a client’s request gets its mark when the response arrives', async () => {
  const rows = await rowsOf('expect(await h.get()).toBe(1)')
  expect(rows).toEqual([
    '1 invokes get',
    'times out',
    '1 ✓ expect(await h.get()).toBe(1) → 1',
  ])
})

test('a loop shows three rounds, and the round that fails', async () => {
  const rows = await rowsOf(`for (let i = 0; i < 50; i += 1) {
    expect(i).not.toBe(40)
  }`)
  expect(rows).toEqual([
    ...[0, 1, 2].map((i) => `2 ✓ expect(i).not.toBe(40) → ${i}`),
    '1 the loop goes on, but its steps are not shown',
    '2 ✕ expect(i).not.toBe(40) → 40',
  ])
})

describe('a tick', () => {
  test.each([
    'for (const id of [1, 2]) expect(id).toBeTruthy()',
    'await expect(h.checkLeader()).resolves.toBeTruthy()',
    'await expect(h.checkViolated()).rejects.toThrow()',
    'const leader = (await h.checkLeader()).id',
    'return h.note(1) && expect(1).toBe(1)',
    'return(expect(1).toBe(1))',
    'const checkAll = () => [1]; const [first] = checkAll()',
  ])('marks %s', async (body) => {
    expect((await rowsOf(body)).join()).toContain('1 ✓ ')
  })

  test.each([
    'if (h.note(false)) expect(1).toBe(1)',
    'for (const id of []) expect(id).toBe(1)',
    'h.note(false) && expect(1).toBe(1)',
    'void h.checkLeader()',
    'h.none?.checkLeader()',
    'h.note(() => expect(1).toBe(2))',
    'try { expect(1).toBe(2) } catch {}',
    'expect(1)',
    'console.assert(true)',
    'try { expect(1).toBe(1), h.none() } catch {} for (const a of []) {}',
    'expect.soft(await h.checkLeader()).toBeTruthy()',
  ])('does not mark %s', async (body) => {
    const { rows, error } = await runSource(scenarioOf(body))
    expect(error).toBeNull()
    expect(rows.join()).not.toMatch(/[✓✕]/)
  })
})

test.each([
  "if (h.note(1))\nthrow new Error('no')",
  '\nfor (const peer of h.none) { h.note(peer) }',
  '\nlabel: for (const { a } of [{}, null]) { for (;;) { if (a) continue label; break } }',
  '\nconst { a } = h.note(undefined)',
  '\nh.checkSoftly()\nh.note(1)',
  'try { h.none() } catch {}\nh.none()',
  'try {} finally { try { h.none() } catch {\nh.none() } finally {\nh.note(1) } }',
  'try { h.none() } finally { try {\nh.none() } finally {\nh.note(1) } }',
  'try {\nh.none() } finally {\ntry { h.none() } catch {} }',
])('only line 2 gets a cross in %j', async (body) => {
  const crossed = (await rowsOf(body)).filter((row) => row.includes('✕'))
  expect(crossed.map((row) => row[0])).toEqual(['2'])
})

test.each([
  'try { h.none() } catch { return }',
  'try { h.none() } finally { return }',
  'try { h.none() } catch {} for (let i = h.none.x; ; ) {}',
])('an error that the test got past leaves no mark in %s', async (body) => {
  expect((await rowsOf(body)).join()).not.toMatch(/✕|still running/)
})

test.each([
  'const { a } = h.none',
  'const { a } = h.note()',
  'const [a] = h.note()',
  'const { a } = await h.note()',
  'const [a] = await h.note()',
  'var a; [a] = h.note({})',
  'for (const a of h.note()) { h.note(a) }',
  'for (const a of await h.checkLeader()) { h.note(a) }',
  'h.note([...h.checkSoftly()])',
  'h.note(...(await h.checkLeader()))',
  '(await h.checkLeader())()',
  'const { a } = (await h.checkLeader()).none',
  '(await h.checkLeader()).id.none()',
])('the error of %s is the same as without markers', async (body) => {
  const source = scenarioOf(body)
  const [plain, marked] = [await runSource(source, false), await runSource(source)]
  expect(plain.error).toBeInstanceOf(TypeError)
  expect(marked.error?.message).toBe(plain.error?.message)
})

test('a destructured call shows its variables', async () => {
  const rows = await rowsOf('const { a, b: c = 3 } = h.note({ a: 1, d: 4 })')
  expect(rows.join()).toContain('→ { a: 1, c: 3 }')
})

test('a failing round of a loop without braces shows no earlier value', async () => {
  const rows = await rowsOf(
    "for (const { a } of [{ a: 'x' }, null]) expect(a).toBe('x')",
  )
  expect(rows).toEqual([expect.stringMatching(/^1 ✕ [^→]*$/)])
})

test('the loop that goes on is the one whose steps are left out', async () => {
  const rows = await rowsOf(`for (let i = 0; i < 4; i += 1) {
    h.note(i)
    for (let j = 0; j < 4; j += 1) {
      Number(h.note(j))
    }
  }`)
  const loops = rows.filter((row) => row.includes('goes on')).map((row) => row[0])
  expect(loops).toEqual(['3', '3', '3', '1'])
})

test('a violated invariant blames no statement', async () => {
  const { rows, error } = await runSource(scenarioOf('await h.checkViolated()'))
  expect(error).toMatchObject({ invariant: 'Election Safety' })
  expect(rows).toEqual(['times out', '1 await h.checkViolated() was still running'])
})

test('a failure is blamed on its statement, and not on the cleanup', async () => {
  const rows = await rowsOf(`try { expect(1).toBe(2) }
    finally { h.submit(3) }`)
  expect(rows.filter((row) => row.includes('✕'))).toEqual(['1 ✕ expect(1).toBe(2) → 1'])
})

test('showing a value runs no getter and no proxy', async () => {
  const { effects, rows } = await runSource(
    scenarioOf(`const spy = { get x() { return h.note('getter') } }
      const proxy = new Proxy({}, { ownKeys: () => h.note([]) })
      Array.of(spy, proxy)`),
  )
  expect(effects).toEqual([])
  expect(rows).toEqual(['3 Array.of(spy, proxy)'])
})

describe('a function in the same file', () => {
  const FUNCTIONS = `async function body(h) { h.submit(1); helper(h) }
    function helper(h) { h.note(2); h.note(3) }\n`

  test.each([
    scenarioOf('await body(h)'),
    "scenario('a test', 3, (h) => body(h))",
    "scenario('a test', 3, body)",
  ])('is the body of %s, but its own calls are not followed', async (definition) => {
    const { rows, lines } = await runSource(FUNCTIONS + definition)
    expect(rows).toEqual(['1 h.submit(1) → 7', 'submits 1', '1 helper(h)'])
    expect(lines[1]?.testSource?.excerpts.at(-1)?.text).toContain('async function body')
  })

  test('is not the body of a test that does more', async () => {
    const source = FUNCTIONS + scenarioOf('h.note(0); await body(h)')
    expect((await runSource(source)).rows.join()).not.toContain('h.submit')
  })
})

test('a file with a syntax error is left for the compiler to report', () => {
  const source = scenarioOf('h.submit(')
  expect(markSteps(source, 'a.test.ts').code).toBe(source)
})

const { statement } = fc.letrec<{ statement: string }>((tie) => {
  const format = (...templates: string[]) =>
    fc
      .tuple(fc.constantFrom(...templates), tie('statement'), tie('statement'))
      .map(([template, a, b]) => template.replace('$a', a).replace('$b', b))
  return {
    statement: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(
        'h.note("≪🛶");',
        'h.note(n += 1), h.note(n);',
        'expect(h.note(n)).toBeLessThan(4);',
        '{ const { id = n } = await h.checkLeader(), m = h.note(id) }',
        'h.note(...[n, n] as [number, number]) // a comment\r\n;',
        'void Promise.resolve().then(() => h.note("later"));',
        'await h.note(n ? n : -n);',
        'return h.note(n);',
        'throw new Error(h.note("thrown"));',
        'var[a]=h.note(n%2?[n]:null),b=a\n;',
        '{ const { c }=h.note(n%2?{}:null)\n}',
      ),
      format(
        '{ $a\n$b }',
        'if (h.note(n % 2)) $a else { $b }',
        'for (const i of [1, 2]) $a',
        'for(const { length }of["", n%2?"":null]){ $a }',
        'for (let i = 0; h.note(i) < 5; i += 1) { if (i === 1) continue; $a }',
        'do $a while (h.note(false));',
        'switch (h.note(n)) { case 0: $a default: $b }',
        'try { $a } catch { $b }',
        'try { $a } finally { $b }',
      ),
    ),
  }
})

test('markers change neither what a test does, nor its order, nor its lines', async () => {
  const property = fc.asyncProperty(
    fc.array(statement, { maxLength: 3 }),
    async (list) => {
      const source = scenarioOf(`let n = 0\n${list.join('\n')}`)
      const [plain, marked] = [await runSource(source, false), await runSource(source)]
      expect(marked.effects).toEqual(plain.effects)
      expect(marked.error?.message).toBe(plain.error?.message)
      const events = ({ lines }: typeof plain) =>
        lines.filter(({ event }) => event !== 'test-step')
      expect(events(marked)).toEqual(events(plain))
      const body = marked.marked.slice(0, marked.marked.indexOf('\nfunction __raftBody'))
      expect(body.split('\n').length).toBe(source.split('\n').length)
    },
  )
  await fc.assert(property, seeded(40))
})
