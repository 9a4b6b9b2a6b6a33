import fc from 'fast-check'
import { expect, test } from 'vitest'
import { RecordBuffer } from '../../../src/log-readers/servers/record-buffer.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'

const records = fc.record(
  {
    event: fc.constantFrom('other', 'other', 'role'),
    msg: fc.constantFrom('', 'a', '€'),
    time: fc.constantFrom(0, 1.5, 1e12),
    timeResolutionMs: fc.constantFrom(1, 1000),
    server: fc.constant('a'),
    command: fc.constantFrom<unknown>(-1, null, { a: [1] }),
  },
  { requiredKeys: ['event', 'msg'], noNullPrototype: true },
)
/** Such lines share a record, but only within a block. */
const plainRecords = fc.record({
  event: fc.constant('other'),
  msg: fc.constantFrom('a', 'b'),
  time: fc.nat(),
  timeResolutionMs: fc.constantFrom(1, 1000),
})
const lines = fc.record({
  record: fc.oneof(records, plainRecords),
  // The long lines fill a block.
  bytes: fc.constantFrom(
    ...[0, 1, 9, 9, 200_000].map((size) => Buffer.alloc(size, 'ab')),
  ),
  number: fc.maxSafeNat(),
})

test('a record buffer returns the lines that it was given', () => {
  const property = fc.property(fc.array(lines, { minLength: 30 }), (inputLines) => {
    const buffer = new RecordBuffer()
    for (const line of inputLines) buffer.push(line)
    const drained = [...buffer.drain()]
    const withText = ({ bytes, ...rest }: (typeof drained)[number]) => ({
      ...rest,
      text: bytes.toString(),
    })
    expect(drained.map(withText)).toEqual(inputLines.map((line) => withText(line)))
    expect([...buffer.drain()]).toEqual([])
  })
  fc.assert(property, seeded(15))
})
