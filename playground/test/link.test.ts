/** A link encodes a whole run. Truncated or invalid links are rejected with a reason. */
import { expect, test } from 'vitest'
import type { Recording } from '../src/sim/action.ts'
import { fromHash, LinkError, toHash } from '../src/sim/link.ts'

const RECORDING: Recording = {
  part: 3,
  servers: 5,
  seed: 42,
  actions: [
    { do: 'timeout', at: 12.3, server: 4 },
    { do: 'submit', at: 200, server: 4, command: 'a=1;b,c&d=#é %' },
    { do: 'cut', at: 201.5, server: 0, other: 3 },
    { do: 'crash', at: 300, server: 1 },
    { do: 'ask', at: 310.5, what: 'put', key: 'k,1', value: '' },
    { do: 'align', at: 320 },
    { do: 'delay', at: 330, from: 100, to: 4, message: 'Put', nth: 2, ms: 100 },
  ],
}

test('a link encodes the part, servers, seed, time and actions', () => {
  const hash = toHash(RECORDING, 1234.9)
  expect(hash).toMatch(
    /^part=3&servers=5&seed=42&t=1234.9&do=12\.3,timeout,4;200,submit/,
  )
  expect(fromHash(`#${hash}`)).toEqual({ recording: RECORDING, time: 1234.9 })
})

test('a link preserves the lease setting', () => {
  const recording: Recording = { ...RECORDING, part: 5, lease: 'yes' }
  expect(fromHash(toHash(recording, 0))).toEqual({ recording, time: 0 })
})

test('a link never rounds its time down', () => {
  const actions = [{ do: 'crash', at: 908.9, server: 1 } as const]
  for (const time of [908.9, 908.8123, 1.1, 0.3]) {
    const target = fromHash(toHash({ ...RECORDING, actions }, time))
    const restoredTime = target && 'time' in target ? target.time : 0
    expect(restoredTime).toBeGreaterThanOrEqual(time)
    expect(restoredTime).toBeLessThan(time + 0.1)
  }
})

test('a link can name a scene, or nothing', () => {
  expect(fromHash('#scene=figure-8')).toEqual({ scene: 'figure-8' })
  expect(fromHash('')).toBeNull()
  expect(fromHash('#how-to-read-it')).toBeNull()
})

test.each([
  ['part=99', 'part must be one of'],
  ['part=', 'got ""'],
  ['part=1&servers=99', 'servers must be one of 3, 4, 5, 7, got "99"'],
  ['part=1&seed=-1', 'seed must be from 0 to 2147483647, got "-1"'],
  ['part=1&seed=1e9', 'seed must be from 0 to 2147483647, got "1e9"'],
  ['part=1&t=9999999', 'a time in ms, got "9999999"'],
  ['part=1&t=-1', 'a time in ms, got "-1"'],
  ['part=1&t=600000.1', 'a time in ms, got "600000.1"'],
  ['part=1&do=1,explode,0', 'unknown action "explode"'],
  ['part=1&do=1,crash,5', 'server must be from 0 to 4, got "5"'],
  ['part=1&do=x,crash,0', 'a time in ms, got "x"'],
  ['part=1&do=1,cut,0', 'server must be from 0 to 8, got ""'],
  ['part=1&do=1,submit,0', 'a command must have 1 to 40 characters'],
  ['part=1&do=1,ask,put,,1', 'a key must have 1 to 40 characters'],
  ['part=1&servers=3&do=1,crash,4', 'server must be from 0 to 2, got "4"'],
  ['part=1&do=1,drop,0,5,RequestVote,1', 'server must be from 0 to 4, got "5"'],
  ['part=1&do=1,delay,0,1,RequestVote,1,-5', 'delay must be from 0 to'],
  ['part=1&mistake=../x', 'invalid bug name'],
  ['part=5&lease=no', 'lease must be "yes" or omitted'],
  [`part=1&t=${'1'.repeat(100_000)}`, 'too long'],
  ['part=1&do=1,submit,0,%E0%A4%A', 'cannot decode'],
  [`part=1&do=${'1,crash,0;'.repeat(501)}`, 'more than 500 actions'],
])('%s is rejected', (hash, reason) => {
  expect(() => fromHash(hash)).toThrow(LinkError)
  expect(() => fromHash(hash)).toThrow(reason)
})
