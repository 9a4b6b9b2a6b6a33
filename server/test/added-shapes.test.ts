/** What the compiler and the server make of the shapes in a part's `ADDED`. */
import fc from 'fast-check'
import { seeded } from 'tools/harness'
import { expect, test } from 'vitest'
import type { Shapes } from '../../part7/src/kv/shapes.ts'
import { type Condition, holds } from '../../part7/src/kv.ts'
import { parseAdded } from '../src/http/added.ts'
import { HttpError } from '../src/http/request.ts'

type Example =
  | { op: 'add'; key: string; by: number; if?: Condition }
  | { op: 'swap'; pairs: readonly { key: string; value: string | null }[] }
  | { op: 'push'; side: 'left' | 'right'; isQuiet?: boolean }
  | { op: 'clear' }
  | { op: 'expire'; session: number }
  | { op: 'internal' }

const SHAPES: Shapes<Example> = {
  add: { key: 'string', by: 'number', if: 'condition?' },
  swap: { pairs: [{ key: 'string', value: 'string or null' }] },
  push: {
    side: (side) => side === 'left' || side === 'right',
    isQuiet: 'boolean?',
  },
  clear: {},
  expire: { session: 'number' },
}

const parse = (body: string) => parseAdded(JSON.parse(body), SHAPES)

test.each([
  '{"op":"add","key":"x","by":-1.5}',
  '{"by":0,"key":"","op":"add","if":{"not":{"anyOf":[{"version":3},{"absent":true}]}}}',
  '{"op":"swap","pairs":[]}',
  '{"op":"swap","pairs":[{"key":"a","value":null},{"key":"\\ud800","value":"1"}]}',
  '{"op":"push","side":"left"}',
  '{"op":"push","side":"right","isQuiet":false}',
  '{"op":"clear"}',
])('%s passes unchanged', (body) => {
  expect(parse(body)).toEqual(JSON.parse(body))
})

test.each([
  ['{}', 'op must be'],
  ['{"op":["clear"]}', 'op must be'],
  [
    '{"op":"internal"}',
    'unknown operation "internal"; this route takes only those declared in ADDED',
  ],
  ['{"op":"register"}', 'unknown operation'],
  ['{"op":"toString"}', 'unknown operation'],
  ['{"op":"__proto__"}', 'unknown operation'],
  ['{"op":"clear","elapsed":1e9}', 'only a server may set elapsed'],
  ['{"op":"expire","session":1}', 'only a server may set session'],
  ['{"op":"clear","__proto__":{"if":5}}', 'clear has no field "__proto__"'],
  ['{"op":"add","key":"x"}', 'add.by must be a number'],
  ['{"op":"add","key":null,"by":1}', 'add.key must be a string'],
  ['{"op":"add","key":"x","by":1e999}', 'too large'],
  ['{"op":"add","key":"x","by":1,"if":null}', 'add.if must be a condition'],
  ['{"op":"add","key":"x","by":1,"if":{"not":5,"absent":true}}', 'add.if must be'],
  ['{"op":"swap","pairs":{"length":0}}', 'swap.pairs must be a list'],
  ['{"op":"swap","pairs":[[]]}', 'swap.pairs[0] must be an object'],
  [
    '{"op":"swap","pairs":[{"key":"a"}]}',
    'swap.pairs[0].value must be a string or null',
  ],
  ['{"op":"push","side":"up"}', 'push.side is not valid'],
  ['{"op":"push"}', 'push.side is missing'],
])('%s is refused', (body, message) => {
  expect(() => parse(body)).toThrow(message)
})

test('the leader gets the operation that the followers will read from the log', () => {
  expect(parse('{"op":"add","key":"x","by":-0}')).toEqual({ op: 'add', key: 'x', by: 0 })
})

test('a condition passes only if the store can evaluate it', () => {
  const { condition } = fc.letrec((tie) => ({
    condition: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(true, false, null, 1, 'x', { absent: true }, { version: 1 }),
      fc.array(tie('condition'), { maxLength: 2 }),
      fc.dictionary(
        fc.constantFrom('not', 'anyOf', 'absent', 'version', 'x'),
        tie('condition'),
        { maxKeys: 2 },
      ),
    ),
  }))
  const counts = { passed: 0, refused: 0 }
  const property = fc.property(condition, (each) => {
    try {
      parseAdded({ op: 'add', key: 'x', by: 1, if: each }, SHAPES)
    } catch (error) {
      expect(error).toBeInstanceOf(HttpError)
      counts.refused += 1
      return
    }
    counts.passed += 1
    expect(holds(each as Condition, 1)).toBeTypeOf('boolean')
  })
  fc.assert(property, seeded(2_000))
  expect(Math.min(counts.passed, counts.refused)).toBeGreaterThan(100)
})

// The compiler rejects a shape that differs from its type.
void ([
  // @ts-expect-error: no such operation
  { subtract: {} },
  // @ts-expect-error: `if` is missing
  { add: { key: 'string', by: 'number' } },
  // @ts-expect-error: `by` is a number
  { add: { key: 'string', by: 'string', if: 'condition?' } },
  // @ts-expect-error: `by` is required
  { add: { key: 'string', by: 'number?', if: 'condition?' } },
  // @ts-expect-error: no such field
  { add: { key: 'string', by: 'number', if: 'condition?', to: 'string' } },
  // @ts-expect-error: a key can't be null
  { swap: { pairs: [{ key: 'string or null', value: 'string or null' }] } },
  // @ts-expect-error: not every string is a side
  { push: { side: 'string', isQuiet: 'boolean?' } },
] satisfies Shapes<Example>[])
