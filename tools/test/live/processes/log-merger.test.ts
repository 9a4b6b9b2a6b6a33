import { expect, test } from 'vitest'
import { LogMerger } from '../../../src/live/processes/log-merger.ts'

/** Late enough that every buffered line is emitted. */
const FLUSH_AT_MS = 1_000

/** Merges lines given in arrival order, and returns their messages in output order. */
function mergeLines(...lines: readonly (readonly [source: string, fields: object])[]) {
  const out: string[] = []
  const merger = new LogMerger(({ event }) => out.push(event.msg))
  for (const [source, fields] of lines) {
    merger.add(source, Buffer.from(JSON.stringify({ test: 'a', ...fields })), 0)
  }
  merger.flush(FLUSH_AT_MS)
  return out
}

function rpcLine(event: string, msg: string, time: number, kind = 'request') {
  const rpc = { id: '0-1', method: 'RequestVote', kind, from: 0, to: 1, args: {} }
  return { event, msg, time, rpc }
}

test('orders lines from several processes by timestamp', () => {
  const out = mergeLines(
    ['0', { time: 1, msg: 'a' }],
    ['0', { time: 4, msg: 'd' }],
    ['1', { time: 2, msg: 'b' }],
    ['2', { time: 3, msg: 'c' }],
  )
  expect(out).toEqual(['a', 'b', 'c', 'd'])
})

test('puts a send before its receive even if the clocks disagree', () => {
  const out = mergeLines(
    ['1', rpcLine('receive', 'arrives', 5)],
    ['1', { time: 6, msg: 'then' }],
    ['0', { time: 7, msg: 'before' }],
    ['0', rpcLine('send', 'is sent', 8)],
  )
  expect(out).toEqual(['before', 'is sent', 'arrives', 'then'])
})

test('orders a request and its reply independently', () => {
  const out = mergeLines(
    ['0', rpcLine('send', 'asks', 1)],
    ['0', rpcLine('receive', 'hears', 2, 'reply')],
    ['1', rpcLine('receive', 'is asked', 3)],
    ['1', rpcLine('send', 'answers', 4, 'reply')],
  )
  expect(out).toEqual(['asks', 'is asked', 'answers', 'hears'])
})

test('emits a receive that has no matching send', () => {
  expect(mergeLines(['1', rpcLine('receive', 'arrives', 1)])).toEqual(['arrives'])
})

test('buffers a line in case an earlier one arrives late', () => {
  const out: string[] = []
  const merger = new LogMerger(({ event }) => out.push(event.msg))
  const add = (source: string, time: number, now: number) => {
    const line = JSON.stringify({ test: 'a', time, msg: String(time) })
    merger.add(source, Buffer.from(line), now)
  }
  add('0', 2, 100)
  merger.flush(150)
  expect(out).toEqual([])
  add('1', 1, 160)
  merger.flush(300)
  expect(out).toEqual(['1', '2'])
})
