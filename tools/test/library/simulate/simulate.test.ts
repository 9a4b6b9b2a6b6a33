// @module-tag slow
import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { counter } from '../../../../examples/counter.ts'
import { encode } from '../../../src/library/replica/values/encoding.ts'
import type { Step } from '../../../src/library/simulate/checker.ts'
import { simulate } from '../../../src/library/simulate/index.ts'
import { MachineRun } from '../../../src/library/simulate/machine-run.ts'
import { findReducer } from '../../../src/library/simulate/reducer.ts'
import { run as runCommand, scriptCommand } from '../../support/start-command.ts'
import { tempFolder } from '../../support/temp-folder.ts'

type Apply = (state: { n: number; x: unknown }, digit: number) => unknown

const command = (random: () => number) => Math.floor(random() * 10)
const run = (apply: Apply, options = {}) =>
  simulate(
    { name: 'test', initial: { n: 0, x: null }, apply },
    { command, outDir: tempFolder(), ...options },
  )
const fail = () => {
  throw new Error('no')
}
const IDLE = Object.freeze({ kind: 'idle' })
const outside = { n: 0, last: 0, calls: 0, isClosed: false }
const days = new Intl.DateTimeFormat('en-CA', { timeZone: 'UTC' })

test.each<[string, Apply, RegExp, object?]>([
  ['a clock that is only compared', () => Date.now() > 0, /^Deterministic.*Date.now/],
  ['the current year', () => new Date().getFullYear(), /^Deterministic.*new Date/],
  ['a rare coin', () => Math.random() < 1e-9, /^Deterministic.*Math.random/],
  ['a stopwatch', () => process.hrtime.bigint() > 0, /^Deterministic.*hrtime/],
  ['a formatted today', () => days.format(), /^Deterministic.*format\(\)/],
  ['a promise timer', () => void sleep(1).then(fail), /^Deterministic.*a promise/],
  [
    'a handmade promise timer',
    () => void new Promise((resolve) => setTimeout(() => resolve(1))),
    /^Deterministic.*a promise/,
  ],
  [
    'a chain of timers that changes the state',
    (s) => void setImmediate((a) => setInterval((b) => b.n++, 1e6, a), s),
    /^Deterministic.*timer that changes state.n/,
  ],
  [
    'an outside flag',
    (s, d) =>
      d === 3
        ? Reflect.set(outside, 'isClosed', true)
        : void (outside.isClosed || s.n++),
    /^No Outside.*state.n/,
  ],
  ['a reducer', (s, d) => ({ ...s, x: d }), /^Apply in Place/, { seeds: 1 }],
  ['untrapped randomness', (s) => (s.n = randomInt(2)), /^No Outside.*state.n is \d on/],
  [
    'an outside counter',
    () => outside.n++,
    /^No Outside.*result is 1 on server \d, but 2/,
  ],
  [
    'an outside register',
    (_, d) => (d < 5 ? Reflect.set(outside, 'last', d) : outside.last),
    /^No Outside/,
  ],
  [
    'a class instance',
    (s) => Reflect.set(s, 'x', new (class Job {})()),
    /^Snapshots.*state.x is an instance of Job/,
  ],
  [
    'an object’s identity',
    (s) => (s.x === IDLE ? s.n++ : Reflect.set(s, 'x', IDLE)),
    /^Snapshots.*state.n is 1.*but 0/,
  ],
  [
    'a throw after a change',
    (s) => ++s.n > 2 && fail(),
    /^Atomic.*state.n from 2 to 3.*\n.* at fail .*simulate.test.ts:\d+/,
  ],
  ['an unstorable result', () => [fail], /^Storable.*result\[0\] is a function/],
  ['a promise', () => Promise.reject(1), /must be synchronous/],
  [
    'a false invariant',
    (s) => s.n++,
    /^Your.*false for \{ n: 4/,
    { invariant: ({ n }: { n: number }) => n < 4 },
  ],
  [
    'a throwing invariant',
    () => 1,
    /^Your.*before any command.*"no"/,
    { invariant: fail },
  ],
  [
    'an async invariant',
    () => 1,
    /must be synchronous/,
    { invariant: async () => fail() },
  ],
  [
    'an unstorable command',
    () => 1,
    /command.fail is a function/,
    { command: () => ({ fail }) },
  ],
  [
    'commands that all throw',
    fail,
    /no command ever succeeded.*"no"\n.*simulate.test.ts:\d+.*\nreplay/,
    { seed: 2 },
  ],
])('catches %s', async (_, apply, message, options) => {
  const globals = () => [
    Date,
    Date.now,
    Math.random,
    process.hrtime,
    performance.now,
    days.format,
  ]
  const before = globals()
  const error = await run(apply, options).catch((error) => error)
  expect(error?.message).toMatch(message)
  expect(error.seed).toBeTypeOf('number')
  expect(existsSync(error.timeline)).toBe(true)
  expect(globals()).toEqual(before)
})

test.each<[string, Apply]>([
  ['validation that throws first', (s, d) => (d < 5 ? fail() : s.n++)],
  [
    'dates, maps and big integers',
    (s, d) => (s.x = new Map([[BigInt(d), new Date(Date.UTC(2000, d))]])),
  ],
  [
    'a shared constant in a cyclic state',
    (s) => (s.x = { root: s, jobs: [IDLE, Object(s.x).jobs?.[0]] }),
  ],
  ['a timer that is cleared', (s) => clearTimeout(setTimeout(() => s.n++))],
  [
    'a test of a value’s constructor',
    (s, d) => (new Date(d).constructor === Date ? s.n++ : fail()),
  ],
  ['a lookup table', (s, d) => ({ ...s, day: days.format(d) })],
])('accepts %s', async (_, apply) => {
  await expect(run(apply, { seeds: 2 })).resolves.toBeUndefined()
})

test('tells a reducer that starts empty from a stateless machine', async () => {
  const options = { command, seeds: 1, outDir: tempFolder() }
  const runWith = (apply: (state: object, digit: number) => object) =>
    simulate({ name: 'test', initial: {}, apply }, options)
  await expect(runWith((s, d) => ({ ...s, [d]: 1 }))).rejects.toThrow('Apply in Place')
  await expect(runWith((_, d) => ({ [d]: 1 }))).resolves.toBeUndefined()
})

test('timers may notify, throw and repeat, and none outlives the run', async () => {
  const notify = vi.fn(async (_time?: number) => void setImmediate(notify, Date.now()))
  await run(
    (s) => {
      setImmediate(notify)
      setInterval(fail, 1)
      return s.n++
    },
    { seeds: 1 },
  )
  expect(notify.mock.calls.length).toBeGreaterThan(0)
  notify.mockClear()
  await new Promise(setImmediate)
  expect(notify.mock.calls.length).toBe(0)
})

test('a timer that would exit never makes a failing run pass', async () => {
  const runWith = (callback: string, limit: number) => {
    const script = `import { exit } from 'node:process'
      import { simulate } from './tools/src/library/simulate/index.ts'
      const apply = (state) => void setTimeout(${callback}, 60_000, state.n++ * 0)
      await simulate({ name: 'test', initial: { n: 0 }, apply }, {
        command: () => 1, invariant: ({ n }) => n < ${limit}, seeds: 1,
        outDir: ${JSON.stringify(tempFolder())},
      }).then(() => console.log('passed'), (error) => console.log(error.message))`
    return runCommand(scriptCommand(script))
  }
  expect(
    await Promise.all([
      runWith('() => process.exit(0)', 3),
      runWith('process.exit', Infinity),
      runWith('() => exit(0)', 3),
    ]),
  ).toMatchObject([
    { stdout: expect.stringMatching(/^Your Invariant/) },
    { stdout: 'passed', exitCode: 0 },
    { stderr: expect.stringContaining('ended the process'), exitCode: 1 },
  ])
})

test('tells a reducer from a machine that only reorders its state', () => {
  const isReducer = <S extends object>(initial: S, apply: (state: S) => unknown) => {
    const [before, result] = [initial, apply(initial)].map((each) => encode(each, ''))
    const step = { before, command: encode(0, ''), outcome: { result } } as Step
    return findReducer({ name: 'test', initial, apply }, [step, step]) !== null
  }
  const items = [2, 3, 1]
  const ring = items.map((id) => ({ id, next: {} }))
  for (const [i, node] of ring.entries()) node.next = ring.at(i - 1) ?? {}
  const tree = { children: [] as object[] }
  tree.children.push({ parent: tree })
  expect([
    isReducer(tree, (s) => ({ ...structuredClone(s), extra: 1 })),
    isReducer(tree, (s) => Object.assign(structuredClone(s), { extra: 1 })),
    isReducer({ ring }, (s) => {
      const copy = structuredClone(s)
      return { last: copy.ring.at(-1), ...copy }
    }),
    isReducer(items, (s) => s.toSorted()),
    isReducer(ring, (s) => s.toReversed()),
    isReducer(new Set(items), (s) => new Set([...s].sort())),
    isReducer(new Map(items.entries()), (s) => new Map([...s].reverse())),
    isReducer({ items }, (s) => ({ items: s.items.toReversed(), count: 3 })),
  ]).not.toContain(true)
  expect([
    isReducer(items, (s) => [...s, 1].sort()),
    isReducer({ ring, n: 0 }, (s) => ({ ...s, n: 1 })),
    isReducer([1, 1, 2], (s) => s.with(0, 2)),
    isReducer({ todo: items, done: [0] }, (s) => ({ todo: s.done, done: s.todo })),
  ]).not.toContain(false)
})

test('a seed replays its failure', async () => {
  const options = { invariant: ({ n }: { n: number }) => n < 30, outDir: tempFolder() }
  const add: Apply = (state, digit) => (state.n += digit)
  const { seed, message } = await run(add, options).catch((error) => error)
  await expect(run(add, { ...options, seed })).rejects.toMatchObject({ seed, message })
})

test('the log of a failure that never repeats ends in it, and shows the user’s commands', async () => {
  const machine = { ...counter, apply: () => (++outside.calls === 24 ? 'odd' : 'fine') }
  const subject = {
    machine,
    initial: encode({}, ''),
    command: () => ({ add: 1 }),
    invariant: undefined,
  }
  const run = new MachineRun(subject, 1)
  const violation = await run.run()
  const lines = (await run.log(violation as never)).map(String)
  expect(lines.slice(-5).map((line) => JSON.parse(line))).toMatchObject([
    { event: 'apply', command: '{ add: 1 }' },
    { event: 'send', rpc: { kind: 'reply' } },
    { event: 'check', msg: violation?.message },
    { teardown: true },
    { event: 'test-end', status: 'fail' },
  ])
  expect(lines.join('')).toContain(`"result":"'fine'"`)
  expect(lines.filter((line) => /\bput\b|previous|1:\[/i.test(line))).toEqual([])
})

test.each([{ seeds: 0 }, { seed: 1.5 }, { command: 1 }, { invariants: fail }])(
  'rejects the option %o',
  async (options) => {
    await expect(run(() => 1, options)).rejects.toThrow(Object.keys(options)[0])
  },
)
