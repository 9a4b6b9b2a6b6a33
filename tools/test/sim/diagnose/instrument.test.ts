/** Loop guards must stop what never ends, and not change what correct code does. */
import { transformSync } from 'esbuild'
import { expect, test } from 'vitest'
import { installGuard } from '../../../src/sim/diagnose/guard.ts'
import { instrument } from '../../../src/sim/diagnose/instrument.ts'

installGuard()

function run(source: string) {
  const { code } = transformSync(source, { loader: 'ts', format: 'cjs' })
  const module = { exports: { result: null } }
  new Function('module', code)(module)
  return module.exports.result
}

test.each([
  'a: for (const x of [1, 2]) for (;;) { out.push(x); continue a }',
  'if (out.length) for (;;); else do out.push("≪🛶"); while (out.length < 3)',
  'for (const k in { a: 1 }) {out.push(k)}while (out.length < 99) out.push(0)',
  'for (let i = 0; i < 40; i++) for (let j = 0; j < 40; j++) out.push(i * j)',
  'function* g() { for (let i = 0; i < 3; i++) yield i }\nout.push(...g())',
  'const c = { setTimeout: (f) => f() }\nfor (const x of [1]) c.setTimeout(() => out.push(x))',
])('guards preserve the behavior and the lines of %s', (code) => {
  const source = `const out: unknown[] = []\n${code}\nexport const result = out`
  const guarded = instrument(source, 'src/a.ts')
  expect(guarded).toContain('__raftGuard.loop(')
  expect(run(guarded)).toEqual(run(source))
  expect(guarded.split('\n')[source.split('\n').length - 1]).toBe(
    'export const result = out',
  )
})

test('the endless loop is named, not a short one inside it', { tags: 'slow' }, () => {
  const source = `function spin() {
    while (true) {
      for (let i = 0; i < 3; i++);
    }
  }
  spin()`
  expect(() => run(instrument(source, 'src/a.ts'))).toThrow(
    'spin is stuck in an infinite loop, at src/a.ts:2',
  )
})

test('a loop that is paused uses no CPU time, and is not stopped', {
  tags: 'slow',
}, () => {
  // Like a breakpoint, this blocks the thread for longer than the limit.
  const source = `let i = 0
  for (; i < 100; i++) {
    const ms = i === 20 ? 10 : i === 40 ? 3_500 : 0
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
  }
  export const result = i`
  expect(run(instrument(source, 'src/a.ts'))).toBe(100)
})
