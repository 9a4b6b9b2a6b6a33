/** Every invariant has one definition, which the reports and the docs share. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import cases from '../../../../playground/src/explorer/cases.json' with { type: 'json' }
import { ROOT } from '../../../src/base/cli/root.ts'
import {
  DEFINITIONS,
  defineInvariant,
  invariantIn,
} from '../../../src/base/testlog/invariants.ts'
import type { Part } from '../../../src/sim/simulator/part.ts'

const definitionFor = (message: string) => defineInvariant(invariantIn(message))

test('the docs list each definition', () => {
  const page = readFileSync(join(ROOT, 'docs/invariants.md'), 'utf8')
  const listed = page.replaceAll('\n  ', ' ').matchAll(/^- \*\*(.+?)\*\*: (.+?)\./gm)
  expect(Object.fromEntries([...listed].map(([, name, text]) => [name, text]))).toEqual(
    DEFINITIONS,
  )
})

test('the last part’s own invariants have the same definitions', {
  tags: 'slow',
}, async () => {
  const { part }: { part: Part } = await import(join(ROOT, 'part7/test/lab.ts'))
  const invariants = part.rules?.filter(({ text }) => !text.includes('coverage')) ?? []
  expect(invariants.map(({ name }) => name)).toContain('Clean Step-Down')
  for (const { name, text } of invariants)
    expect(DEFINITIONS).toHaveProperty([name], text)
})

test('the violation of every saved gallery run has a definition', () => {
  const messages = Object.values(cases).map(({ violation }) => violation.message)
  expect(messages.length).toBeGreaterThan(0)
  expect(messages.filter((message) => definitionFor(message) === null)).toEqual([])
})

test.each(['My Own Rule: broken', 'constructor: x', 'Election Safety', ''])(
  'the message %j gets no definition',
  (message) => expect(definitionFor(message)).toBeNull(),
)
