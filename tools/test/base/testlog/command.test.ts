import { expect, test } from 'vitest'
import { describeCommand, readableMessage } from '../../../src/base/testlog/command.ts'

test.each([
  [{ key: 'x', value: '1', op: 'put' }, 'put x "1"'],
  [{ nested: { op: 'put' } }, '{"nested":{"op":"put"}}'],
  [{ op: 'list', prefix: 'x', limit: 3 }, 'list x'],
  [{ op: 'keep', client: 2 }, 'keep'],
  [{ op: 'purge', prefix: 'x', limit: 3 }, 'purge x limit=3'],
  [{ op: 'lock', key: 'x', prefix: 'y', client: 2 }, 'lock x prefix="y" client=2'],
  [{ op: 'put', key: 'x', if: { version: 3 } }, 'put x if version 3'],
  [{ op: 'txn', if: { key: 'x', version: 3 } }, 'txn if {"key":"x","version":3}'],
])('%j is described as %s', (command, text) => {
  expect(describeCommand(JSON.stringify(command))).toBe(text)
})

test.each([
  [[], 'appends nothing'],
  [[{ index: 3, term: 1, command: 'a' }], 'appends entry 3'],
  [undefined, 'appends entry 3'],
])('an append of %j reads “%s”', (entries, text) => {
  const line = { event: 'append', msg: 'appends entry 3', ...(entries && { entries }) }
  expect(readableMessage(line)).toBe(text)
})
