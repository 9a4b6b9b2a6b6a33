import fc from 'fast-check'
import { expect, test } from 'vitest'
import { rename } from '../../../src/course/exercise/editing/rename.ts'
import { seeded } from '../../../src/sim/harness/index.ts'

/** Statements before and after `limit` becomes `max`, and `A.size` becomes `count`. */
const STATEMENTS = [
  ['f({ limit }, ...limit)', 'f({ limit: max }, ...max)'],
  ['let x: typeof limit = a[limit]', 'let x: typeof max = a[max]'],
  ['f("ü🚢 limit this.size", /limit/) // limit'],
  ['f({ limit: 1, size: 2 }, a.limit, a?.size, this[size])'],
  ['f((limit) => limit)'],
  ['const limit = 2; f(limit)'],
  ['f(() => this\n.size, this?.size)', 'f(() => this\n.count, this?.count)'],
  ['const { size } = this; f(size)', 'const { count: size } = this; f(size)'],
  ['const { size: n = limit } = this', 'const { count: n = max } = this'],
  ['const self = this; self.size', 'const self = this; self.count'],
  ['f((other: A) => other.size)', 'f((other: A) => other.count)'],
  ['f({ size: 1, get() { return this.size } })'],
  ['class B { size = 1; twice = 2 * this.size }'],
]

test('a rename changes exactly the uses of that variable or member', () => {
  const renames = new Map([
    ['limit', 'max'],
    ['A.size', 'count'],
  ])
  const source = (variable: string, member: string, statements: unknown[]) =>
    `const ${variable} = 1\nclass A { ${member} = 0; run() { {${statements.join('\n}{')}\n} } }`
  fc.assert(
    fc.property(fc.shuffledSubarray(STATEMENTS), (pairs) => {
      const before = source(
        'limit',
        'size',
        pairs.map((pair) => pair[0]),
      )
      const after = source(
        'max',
        'count',
        pairs.map((pair) => pair.at(-1)),
      )
      expect(rename(before, 'a.ts', renames)).toBe(after)
    }),
    { ...seeded(10), examples: [[STATEMENTS]] },
  )
})

test.each([
  [
    { A: 'B', 'A.a': 'b' },
    'class A { static a = () => A.a }; new A()',
    'class B { static b = () => B.b }; new B()',
  ],
  [{ 'A.#a': 'a' }, 'class A { #a; f(o) { o.#a } }', 'class A { a; f(o) { o.a } }'],
  [
    { 'A.a': '#a' },
    'class A { private readonly a; f() { const { a, b } = this } }',
    'class A { readonly #a; f() { const { a, b } = { a: this.#a, b: this.b } } }',
  ],
])('renames %j', (renames, before, after) => {
  expect(rename(before, 'a.ts', new Map(Object.entries(renames)))).toBe(after)
})
