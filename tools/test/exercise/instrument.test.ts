/** Loop guards must not change what correct code does. */
import { transformSync } from 'esbuild'
import { expect, test } from 'vitest'
import * as guard from '../../src/grade/guard.ts'
import { instrument } from '../../src/grade/instrument.ts'

function run(source: string) {
  const { code } = transformSync(source, { loader: 'ts', format: 'cjs' })
  const module = { exports: { result: null } }
  new Function('module', 'require', code)(module, () => guard)
  return module.exports.result
}

test.each([
  'a: for (const x of [1, 2]) for (;;) { out.push(x); continue a }',
  'if (out.length) for (;;); else do out.push("≪🛶"); while (out.length < 3)',
  'for (const k in { a: 1 }) {out.push(k)}while (out.length < 99) out.push(0)',
  'function* g() { for (let i = 0; i < 3; i++) yield i }\nout.push(...g())',
  'const c = { setTimeout: (f) => f() }\nfor (const x of [1]) c.setTimeout(() => out.push(x))',
])('guards preserve the behavior and the lines of %s', (code) => {
  const source = `const out: unknown[] = []\n${code}\nexport const result = out`
  const guarded = instrument(source, 'src/a.ts')
  expect(guarded).toContain('__loop.tick()')
  expect(run(guarded)).toEqual(run(source))
  expect(guarded.split('\n')[source.split('\n').length - 1]).toBe(
    'export const result = out',
  )
})
