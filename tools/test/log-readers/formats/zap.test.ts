import fc from 'fast-check'
import { expect, test } from 'vitest'
import { readZapBasics } from '../../../src/log-readers/formats/known/zap.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'

const plainValue = fc.constantFrom('"a"', '""', '"€ {,}"')
const unusualValue = fc.constantFrom(
  '"a\\"b"',
  '"\\\\"',
  '"\\u0041"',
  '"\\x"',
  '"\t"',
  '"a"b"',
  '"\\",\\"msg\\":\\"b"',
  '0',
  '12',
  '01',
  '1.5',
  'true',
  'nul',
  '{"msg":"b"}',
  '',
)
const value = fc.oneof({ arbitrary: plainValue, weight: 4 }, unusualValue)
const fieldName = fc.constantFrom('took', 'a-b', 'msgs', 'msg', 'ts', 'caller', 'error')
const extraFields = fc
  .array(fc.tuple(fieldName, fc.oneof(plainValue, unusualValue)), { maxLength: 1 })
  .map((fields) => fields.map(([key, text]) => `,"${key}":${text}`).join(''))
const lines = fc
  .tuple(
    value,
    extraFields,
    value,
    extraFields,
    value,
    extraFields,
    fc.constantFrom('}', '}', '', '}}'),
  )
  .map(
    ([ts, a, caller, b, msg, c, end]) =>
      `{"level":"info","ts":${ts}${a},"caller":${caller}${b},"msg":${msg}${c}${end}`,
  )

test('a zap line is either read as JSON.parse reads it, or left to it', () => {
  let parsedCount = 0
  const property = fc.property(lines, (line) => {
    const basics = readZapBasics(line)
    if (!basics) return
    parsedCount += 1
    const { ts, caller, msg, error } = JSON.parse(line)
    expect(basics).toEqual({ ts, caller, msg })
    expect(error).toBeUndefined()
  })
  fc.assert(property, seeded(3000))
  expect(parsedCount).toBeGreaterThan(100)
})
