/** MessageStream: chunking and flow control over a simulated link. */
import { VirtualClock } from 'tools/simulator'
import { expect, test } from 'vitest'
import { type EncodedMessage, MessageStream, type Piece } from '../../src/stream.ts'

/** The initial and maximum windows, in bytes. */
const MIN_WINDOW = 32 * 1024
const MAX_WINDOW = 64 * 1024
/** Typical for two processes on one machine. */
const LATENCY_MS = 0.1

/**
 * Two ends of a stream. Each direction carries `bytesPerMs`, one chunk at a time. `sent`
 * holds the chunks that one end wrote, and `arrived` the messages that the other
 * received.
 */
function createLink(bytesPerMs: number) {
  const clock = new VirtualClock()
  const sent: Piece[] = []
  const arrived: EncodedMessage[] = []
  const sender = createEndpoint()
  const receiver = createEndpoint()
  let longestWaitMs = 0

  function createEndpoint() {
    const listeners: ((chunk: Piece) => void)[] = []
    return {
      listeners,
      on: (_event: 'data', listener: (chunk: Piece) => void) => listeners.push(listener),
      write: (_chunk: Piece) => true,
    }
  }

  function connect(from: typeof sender, to: typeof sender) {
    let freeAtMs = 0
    from.write = (chunk) => {
      if (from === sender) sent.push(chunk)
      freeAtMs = Math.max(freeAtMs, clock.now()) + chunk.bytes.length / bytesPerMs
      const waitMs = freeAtMs - clock.now() + LATENCY_MS
      longestWaitMs = Math.max(longestWaitMs, waitMs)
      clock.setTimeout(() => {
        for (const listener of to.listeners) listener(chunk)
      }, waitMs)
      return true
    }
  }

  connect(sender, receiver)
  connect(receiver, sender)
  const stream = new MessageStream(sender, clock, () => {})
  new MessageStream(receiver, clock, (message) => arrived.push(message))
  return { clock, stream, sent, arrived, longestWaitMs: () => longestWaitMs }
}

function makeMessage(id: string, length: number): EncodedMessage {
  const bytes = new Uint8Array(length)
  for (let i = 0; i < length; i += 1) bytes[i] = i * 31 + length
  return { id, method: 'AppendEntries', bytes }
}

test('messages of any length arrive complete and in order', () => {
  const { clock, stream, arrived } = createLink(10_000)
  const lengths = [0, 1, 16_383, 16_384, 16_385, 3_000_000, 8_192, 500_000]
  const messages = lengths.map((length, i) => makeMessage(`${i}`, length))
  for (const each of messages) stream.send(each)
  clock.advance(10_000)
  expect(arrived.map(({ id }) => id)).toEqual(messages.map(({ id }) => id))
  for (const [i, { bytes }] of arrived.entries()) {
    expect(Buffer.compare(bytes, messages[i]?.bytes ?? new Uint8Array())).toBe(0)
  }
})

test('an urgent message overtakes the remaining chunks of a long one', () => {
  const { clock, stream, arrived } = createLink(500)
  stream.send(makeMessage('long', 1_000_000))
  stream.send(makeMessage('behind it', 10))
  clock.advance(500)
  stream.sendAhead(makeMessage('ahead', 10))
  clock.advance(100)
  expect(arrived.map(({ id }) => id)).toEqual(['ahead'])
  clock.advance(10_000)
  expect(arrived.map(({ id }) => id)).toEqual(['ahead', 'long', 'behind it'])
})

for (const megabytesPerSecond of [0.5, 2, 8, 40]) {
  test(`a ${megabytesPerSecond} MB/s link is kept busy without delaying urgent messages`, () => {
    const { clock, stream, arrived, longestWaitMs } = createLink(
      megabytesPerSecond * 1_000,
    )
    stream.send(makeMessage('long', 6_000_000))
    const idealMs = 6_000 / megabytesPerSecond
    clock.advance(1.2 * idealMs + 20)
    expect(arrived).toHaveLength(1)
    // Less than an election timeout, with a heartbeat interval to spare.
    expect(longestWaitMs()).toBeLessThan(100)
  })
}

test('the window shrinks when the link slows down', () => {
  const { clock, stream, sent } = createLink(Number.MIN_VALUE)
  stream.send(makeMessage('long', 6_000_000))
  const written = () => sent.reduce((sum, { bytes }) => sum + bytes.length, 0)
  expect(written()).toBe(MIN_WINDOW)
  for (let i = 0; i < 10_000; i += 1) stream.sendAhead(makeMessage(`${i}`, 1_000))
  clock.advance(1_000)
  expect(written()).toBeLessThan(3 * MAX_WINDOW)
})
