/** Classifying mutants against the list of equivalent ones. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import {
  classifyMutants,
  type EquivalentMutant,
  readEquivalents,
} from '../../../src/repo/mutants/equivalents.ts'
import { type Mutant, symbolAt } from '../../../src/repo/mutants/mutant.ts'
import { runHere } from '../../support/run-here.ts'

const mutant = (changes: Partial<Mutant>): Mutant => ({
  file: 'part1/src/raft.ts',
  symbol: 'ConsensusModule.stop',
  line: 1,
  from: "if (this.role === 'Dead') return",
  to: 'if (false) return',
  diff: '',
  isNoticed: false,
  ...changes,
})

const equivalent = (changes: Partial<EquivalentMutant>): EquivalentMutant => ({
  files: ['part1/src/raft.ts'],
  symbol: 'ConsensusModule.stop',
  from: 'if (…) return',
  to: 'if (false) return',
  reason: 'a second stop does the same',
  ...changes,
})

const SOURCE = `const LIMIT = 1

export class Log {
  private readonly lines: string[] = []

  add(line: string): void {
    if (line) this.lines.push(line)
  }
}

function after(): void {
  call()
}
`

test('a mutant is attributed to its enclosing member or function', () => {
  const lines = SOURCE.split('\n')
  const symbolOf = (text: string) =>
    symbolAt(SOURCE, lines.findIndex((line) => line.includes(text)) + 1)
  expect(symbolOf('LIMIT')).toBe('LIMIT')
  expect(symbolOf('string[]')).toBe('Log.lines')
  expect(symbolOf('push')).toBe('Log.add')
  expect(symbolOf('call()')).toBe('after')
})

test('survivors are reported unless they are listed as equivalent', () => {
  const listed = mutant({})
  const other = mutant({ to: 'if (true) return' })
  const elsewhere = mutant({ symbol: 'ConsensusModule.start' })
  const killed = mutant({ symbol: 'ConsensusModule.submit', isNoticed: true })
  const mutants = [listed, other, elsewhere, killed]
  const { survivors, equivalents, problems } = classifyMutants(listed.file, mutants, [
    equivalent({}),
  ])
  expect(survivors).toEqual([other, elsewhere])
  expect(equivalents).toEqual([listed])
  expect(problems).toEqual([])
})

test('stale entries in the list are reported', () => {
  const mutants = [mutant({ isNoticed: true })]
  const list = [
    equivalent({}),
    equivalent({ from: 'if (gone) return' }),
    equivalent({ files: ['part2/src/raft.ts'], from: 'of another part' }),
  ]
  const { problems } = classifyMutants('part1/src/raft.ts', mutants, list)
  expect(problems).toEqual([
    expect.stringContaining('but a test kills it'),
    expect.stringContaining('but it no longer matches any mutant'),
  ])
})

test('every entry names existing files and gives a reason', () => {
  for (const { files, reason } of readEquivalents()) {
    for (const file of files) expect(existsSync(join(ROOT, file))).toBe(true)
    expect(reason).toMatch(/\w \w/)
  }
})

test.each([
  [['part9'], 'there is no part "part9"; there are part1'],
  [['part1', '--file', 'src/storage.ts'], 'part1 has no file "src/storage.ts"; it has'],
  [['part1', '--lines', '1-2'], '--lines needs --file'],
  [
    ['part1', '--file', 'src/raft.ts', '--lines', '1-2,9-8'],
    '"9-8" is not a range of lines',
  ],
  [
    ['part1', '--file', 'src/raft.ts', '--lines', 'all'],
    '"all" is not a range of lines',
  ],
])('%s is rejected with a clear error', async (args, message) => {
  const run = await runHere('tools/src/repo/mutants/cli.ts', ...args)
  expect(run.stderr).toContain(message)
  expect(run.exitCode).toBe(2)
})
