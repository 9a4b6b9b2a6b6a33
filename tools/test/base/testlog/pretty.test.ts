import { stripVTControlCharacters } from 'node:util'
import { expect, test } from 'vitest'
import { supportsColor } from '../../../src/base/cli/terminal/print.ts'
import type { Rpc, TestLogLine } from '../../../src/base/testlog/event.ts'
import { prettyLine } from '../../../src/base/testlog/pretty.ts'
import type { MatchedRequest } from '../../../src/base/testlog/requests.ts'
import { LogPrinter } from '../../../src/course/dotest/output/log-printer.ts'
import { captureOutput } from '../../support/capture-output.ts'

const LINE: TestLogLine = {
  time: 1193.278,
  test: 'a test',
  event: 'role',
  server: 1,
  term: 12,
  role: 'Candidate',
  state: { votedFor: 1 },
  msg: 'becomes Candidate in term 12',
}

const sendFields = (args: object): Partial<TestLogLine> => ({
  event: 'send',
  msg: 'sends AppendEntries to 2',
  rpc: {
    id: '1',
    method: 'AppendEntries',
    kind: 'request',
    from: 1,
    to: 2,
    args: args as Record<string, unknown>,
  },
})

test('a line shows the time, server, role, term and message', () => {
  expect(prettyLine(LINE)).toBe(
    '   1193.278  1       Candidate t12   becomes Candidate in term 12  votedFor=1',
  )
})

test.each([
  'no JSON',
  '7',
  'null',
  '[]',
  '{}',
  '{"time":1}',
  '{"time":"1","msg":"m"}',

  '{"time":1,"msg":"m","rpc":{}}',
  '{"time":1,"msg":"m","rpc":{"method":"a","args":null}}',
  '{"time":1,"msg":"m","rpc":7}',
])('an invalid line is printed verbatim: %s', (text) => {
  const output = captureOutput()
  for (const mode of ['verbose', 'brief'] as const) new LogPrinter(mode).add(text)
  expect(output()).toBe(`${text}\n${text}\n`)
})

test('times are relative to the start of the test', () => {
  const line = { ...LINE, time: 1_700_000_000_123.25 }
  expect(prettyLine(line, { startTime: 1_700_000_000_000 })).toMatch(
    /^ {4}123\.250 {2}1/,
  )
})

test('the harness’s own lines are labeled TEST', () => {
  const line: TestLogLine = { time: 0, test: 'a', event: 'fault', msg: 'a link is cut' }
  expect(prettyLine(line)).toBe(`      0.000  TEST                    a link is cut`)
})

test('an RPC shows its arguments in short form', () => {
  expect(prettyLine({ ...LINE, ...sendFields({ term: 12, leaderId: 1 }) })).toMatch(
    / {2}sends AppendEntries to 2 {2}term=12 leaderId=1$/,
  )
  const entries = [1, 2, 3, 4, 5].map((n) => ({ term: n, command: `set ${n}` }))
  expect(prettyLine({ ...LINE, ...sendFields({ entries }) })).toMatch(
    / {2}entries=\[set 1@t1, set 2@t2, set 3@t3, … 2 more\]$/,
  )
  expect(prettyLine({ ...LINE, ...sendFields({ entries: [] }) })).toMatch(
    / {2}entries=\[\]$/,
  )
  const long = prettyLine({ ...LINE, ...sendFields({ blob: 'x'.repeat(10_000) }) })
  expect(long.length).toBeLessThan(200)
  expect(long).toContain('…')
})

test('a custom event shows its kind and its own fields', () => {
  const line = { ...LINE, event: 'lease', msg: 'takes one', until: 40 }
  expect(prettyLine(line)).toMatch(/ {2}\[lease\] takes one {2}until=40$/)
})

test('newlines and control characters are escaped', () => {
  const evil = '\u001b[2Ja\nb\r\nc\u0007\u009b'
  const text = prettyLine({ ...LINE, msg: evil, ...sendFields({ [evil]: evil }) })
  expect(text).not.toMatch(/\p{Cc}/u)
  expect(prettyLine({ ...LINE, msg: evil })).toContain('a ⏎ b ⏎ c')
})

test('each role has its own color, and color does not change the text', () => {
  const roles = ['Follower', 'Candidate', 'Leader', 'Dead'] as const
  const colored = roles.map((role) => prettyLine({ ...LINE, role }, { color: true }))
  const codes = colored.map(
    (text) => text.match(/\p{Cc}\[[\d;]+m(?=(Fo|Ca|Le|De))/u)?.[0],
  )
  expect(new Set(codes).size).toBe(4)
  expect(codes).not.toContain(undefined)
  expect(stripVTControlCharacters(prettyLine(LINE, { color: true }))).toBe(
    prettyLine(LINE),
  )
})

test('color depends on the terminal, NO_COLOR and FORCE_COLOR', () => {
  const terminal = { isTTY: true }
  expect(supportsColor(terminal, {})).toBe(true)
  expect(supportsColor(terminal, { NO_COLOR: '1' })).toBe(false)
  expect(supportsColor(terminal, { NO_COLOR: '' })).toBe(true)
  expect(supportsColor(terminal, { TERM: 'dumb' })).toBe(false)
  expect(supportsColor({}, {})).toBe(false)
  expect(supportsColor({}, { FORCE_COLOR: '1' })).toBe(true)
  expect(supportsColor({}, { FORCE_COLOR: '1', NO_COLOR: '1' })).toBe(false)
})

test('a configuration entry shows the new members', () => {
  const configuration = { members: [{ id: 0 }, { id: 2 }], removed: [1] }
  const entries = [{ term: 1, command: null, configuration }]
  expect(prettyLine({ ...LINE, ...sendFields({ entries }) })).toContain(
    'entries=[(members 0, 2)@t1]',
  )
})

test('a reply names its request', () => {
  const output = captureOutput()
  const request = sendFields({ prevLogIndex: 3, prevLogTerm: 1, entries: [{}, {}] })
  const rpc = { ...request.rpc, kind: 'reply', from: 2, to: 1, args: { success: true } }
  const printer = new LogPrinter('verbose')
  printer.add(JSON.stringify({ ...LINE, ...request }))
  printer.add(JSON.stringify({ ...LINE, event: 'receive', rpc }))
  expect(output()).toContain('success=true (for entries 4–5 after 3@t1)')
})

test('a reply leaves out its latest request if that is no news, or has no room', () => {
  const format = (method: string, args: object, request: MatchedRequest) => {
    const rpc = { id: '1', method, kind: 'reply', from: 2, to: 1, args } as Rpc
    const msg = `receives ${method} reply from 2`
    return prettyLine({ ...LINE, event: 'receive', msg, rpc }, { before: {}, request })
  }
  const heartbeat = { name: 'heartbeat', prevLogIndex: 3, prevLogTerm: 1 }
  const rejection = { success: false, conflictTerm: 0, conflictIndex: 1 }
  expect(format('Register', {}, { name: 'register' })).not.toContain('(for')
  expect(format('AppendEntries', { success: true }, heartbeat)).toContain('(for')
  expect(format('AppendEntries', rejection, heartbeat)).toMatch(/conflictIndex=1$/)
  expect(format('AppendEntries', rejection, { ...heartbeat, ageMs: 80 })).toContain(
    'sent 80 ms ago',
  )
})
