// @module-tag slow
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { describeCommand } from '../../../src/base/testlog/command.ts'
import { KNOWN_EVENTS } from '../../../src/base/testlog/event.ts'
import {
  LogPrinter,
  type PrintMode,
} from '../../../src/course/dotest/output/log-printer.ts'
import { seeded } from '../../../src/sim/harness/index.ts'
import { captureOutput } from '../../support/capture-output.ts'
import { logOf } from '../../visualizer/logs.ts'
import { eventfulLog } from '../../visualizer/real-logs.ts'

function print(log: string, mode: PrintMode = 'brief'): string[] {
  const output = captureOutput()
  const printer = new LogPrinter(mode)
  for (const line of log.trimEnd().split('\n')) printer.add(line)
  printer.finish()
  return output().trimEnd().split('\n')
}

const count = (lines: string[], pattern: RegExp) =>
  lines.filter((line) => pattern.test(line)).length
const asPart4 = (log: string) => log.replace('"part":"part3"', '"part":"part4"')
const PART3_LOG = eventfulLog()

test('a line has only the state that changed, unless it is verbose', () => {
  const lines = print(PART3_LOG)
  expect(count(lines, /commitIndex=|=\{\}/)).toBe(0)
  expect(count(lines, /persists term 1 {2}votedFor=1$/)).toBe(5)
  const verbose = print(PART3_LOG, 'verbose')
  expect(verbose.length).toBe(PART3_LOG.split('\n').length + 1)
  expect(count(verbose, /nextIndex=\{\}/)).toBeGreaterThan(0)
})

test('part 4 folds the rounds that part 3 shows, but no rejection, truncation or fault', () => {
  const [part3, part4] = [print(PART3_LOG), print(asPart4(PART3_LOG))]
  const round = /sends AppendEntries|persists its log|commits up to/
  expect(count(part3, round)).toBeGreaterThan(10)
  expect(count(part4, round)).toBe(0)
  expect(count(part4, /… entry 1 replicated to \{0, 2, 3, 4\}, committed/)).toBe(1)
  for (const news of [/success=false/, /voteGranted=false|truncates/, / TEST /]) {
    expect(count(part4, news)).toBe(count(print(PART3_LOG, 'verbose'), news))
    expect(count(part4, news)).toBeGreaterThan(0)
  }
})

test('a pipe gets every event but heartbeats, however many', () => {
  const log = asPart4(PART3_LOG).repeat(3)
  const [piped, verbose] = [print(log, 'piped'), print(log, 'verbose')]
  for (const event of [/entries=\[[^\]]/, /RequestVote/, /applies entry/, /Dead/]) {
    const isEvent = (line: string) => event.test(line) && !line.includes('is lost')
    expect(piped.filter(isEvent).length).toBe(verbose.filter(isEvent).length)
    expect(count(piped, event)).toBeGreaterThan(count(print(log), event))
  }
  expect(piped.length).toBeLessThan(verbose.length / 2)
})

test.each(KNOWN_EVENTS)('a field added to a %s event is printed', (event) => {
  const line = { event, server: 0, role: 'Leader', state: {}, msg: '', mine: 7 }
  const lines = [1, 2, 3].map((index) => ({ ...line, index }))
  const log = logOf({ event: 'test-start', part: 'part7', msg: '' }, ...lines)
  for (const mode of ['brief', 'verbose', 'piped'] as const)
    expect(count(print(log, mode), /mine=7/), mode).toBe(3)
})

test('failed campaigns are folded, and the one that wins is not', () => {
  const campaign = (term: number) => [
    { event: 'timer', server: 0, role: 'Follower', term: term - 1, msg: 'times out' },
    {
      event: 'role',
      server: 0,
      role: 'Candidate',
      term,
      state: {},
      msg: `runs in ${term}`,
    },
  ]
  const win = {
    event: 'role',
    server: 0,
    role: 'Leader',
    term: 4,
    state: {},
    msg: 'wins',
  }
  const start = { event: 'test-start', part: 'part4', msg: '' }
  const lines = print(logOf(start, ...[1, 2, 3, 4].flatMap(campaign), win))
  expect(lines.slice(3).map((line) => line.slice(37))).toEqual([
    '… 3 failed campaigns by 0 in terms 1–3',
    'times out',
    'runs in 4',
    'wins',
  ])
})

test('the events before a failure are not folded', () => {
  const failed = print(asPart4(eventfulLog('fails', new Error('no'))))
  expect(count(failed.slice(-20), /AppendEntries/)).toBeGreaterThan(15)
  expect(count(print(asPart4(PART3_LOG)).slice(-3), /AppendEntries/)).toBe(0)
})

test('a flood is cut, but keeps a learner’s lines and what led to a failure', () => {
  const flood = (name: string) =>
    Array.from({ length: 1000 }, (_, i) => ({
      event: 'timer',
      server: 0,
      msg: `${name} ${i}`,
    }))
  const log = logOf(
    ...flood('early'),
    { event: 'console', server: 0, msg: 'mine' },
    { event: 'commit', server: 0, msg: 'my trace' },
    ...flood('middle'),
    { event: 'check', invariant: 'Election Safety', msg: 'two leaders' },
    ...flood('late'),
  )
  const lines = print(log)
  expect(lines.length).toBeLessThan(400)
  expect(lines.join('\n')).toMatch(
    /early 0\n.*2,660 lines are left out.*--verbose.*mine.*my trace.*middle 999\n.*two leaders.*late 999$/s,
  )
  expect(print(log, 'verbose')).toHaveLength(3005)
})

test.each([
  ['{"op":"append","key":"x","value":"once ","session":[2,2,1]}', 'append x "once "'],
  [
    '{"op":"put","key":"a b","value":"","if":{"version":3}}',
    'put "a b" "" if version 3',
  ],
  ['{"op":"register"}', 'register'],
  ['{"op":', '{"op":'],
  [null, 'no-op'],
  ['3.1'.padEnd(2000, '.'), '3.1… (2,000 characters)'],
  [`{"op":"put","value":"${'x'.repeat(50)}"}`, 'put "x… (50 characters)"'],
  ['{"op":"add","key":"x","by":5,"session":[1,1,0],"elapsed":3}', 'add x by=5'],
  ['set x 100000000000000', 'set x 100000000000000'],
])('the command %s reads %s', (command, text) => {
  expect(describeCommand(command)).toBe(text)
})

test('any operation can be described on one line', () => {
  const fields = fc.dictionary(
    fc.constantFrom('key', 'value', 'if', 'a\nb'),
    fc.jsonValue(),
  )
  const property = fc.property(
    fc.string({ unit: 'binary-ascii' }),
    fields,
    (op, rest) => {
      expect(describeCommand(JSON.stringify({ op, ...rest }))).not.toContain('\n')
    },
  )
  fc.assert(property, seeded(200))
})
