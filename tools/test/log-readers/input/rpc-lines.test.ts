import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseTestLogLine } from '../../../src/base/events/ndjson.ts'
import { RpcLineParser } from '../../../src/log-readers/input/rpc-lines.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { eventfulLog } from '../../visualizer/real-logs.ts'

const lines = eventfulLog()
  .split('\n')
  .filter((line) => /"event":"(?:send|receive)"/.test(line))

/** @returns whether the shortcut applied. */
function expectSameEvent(parser: RpcLineParser, text: string): boolean {
  const line = Buffer.from(text)
  const fastResult = parser.parse(line, text)
  if (fastResult)
    expect(fastResult).toEqual({ ...parseTestLogLine(line), level: undefined })
  return fastResult !== null
}

test("the shortcut reads our logger's messages as the general path does", () => {
  const parser = new RpcLineParser()
  const fastPathLines = lines.filter((line) => expectSameEvent(parser, line))
  expect(fastPathLines.length).toBeGreaterThan(0.9 * lines.length)
})

test('the shortcut never misreads a changed line', () => {
  const parser = new RpcLineParser()
  const insertion = fc.constantFrom(
    '',
    '0',
    '9999999999',
    '"',
    '\\',
    '\t',
    'é',
    '}',
    '},"reason":{"a":{}',
  )
  const edit = fc.tuple(
    fc.constantFrom(...lines.slice(0, 40)),
    fc.nat(300),
    fc.nat(1),
    insertion,
  )
  const property = fc.property(edit, ([line, at, removedCount, text]) => {
    expectSameEvent(parser, line)
    expectSameEvent(parser, line.slice(0, at) + text + line.slice(at + removedCount))
  })
  fc.assert(property, seeded(1000))
})
