/** No test generates its inputs from an unknown seed. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseSync, type Span, Visitor } from 'oxc-parser'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { listFilesRecursively } from '../../../src/base/parts/files.ts'

/** It advances the seed that it gets from `seeded`, and has its own tests. */
const FUZZ_HELPER = join('tools', 'test', 'support', 'fuzz.ts')
/** Their machines call Math.random on purpose, for the library to catch or to seed. */
const RANDOM_MACHINES = ['simulate/simulate', 'replica/stamp'].map((name) =>
  join('tools', 'test', 'library', `${name}.test.ts`),
)

function seedProblems(source: string): string[] {
  if (!/fast-check|\bfc\b|Math\.random/.test(source)) return []
  const problems: string[] = []
  const text = (node?: Span): string => (node ? source.slice(node.start, node.end) : '')
  const report = (node: Span, advice: string): void => {
    problems.push(`${source.slice(0, node.start).split('\n').length}: ${advice}`)
  }
  new Visitor({
    ImportDeclaration(node) {
      if (node.source.value !== 'fast-check' || node.importKind === 'type') return
      if (node.specifiers.every(({ local }) => local.name === 'fc')) return
      report(node, 'import fast-check as fc, so that its calls can be checked')
    },
    CallExpression(node) {
      const callee = text(node.callee)
      if (callee === 'Math.random')
        report(node, 'use randomStreams(seed) from tools/simulator')
      if (!/^fc\.(assert|check|sample)$/.test(callee)) return
      const parameters = text(node.arguments[1])
      if (/\bseeded\(/.test(parameters) && !/\bseed\b|TimeLimit/.test(parameters)) return
      report(node, 'pass seeded(runs) from tools/harness, and no seed or time limit')
    },
  }).visit(parseSync('test.ts', source).program)
  return problems
}

test('every property test has a fixed seed and a fixed number of runs', () => {
  const files = readdirSync(ROOT)
    .filter((name) => /^(part\d+|server|tools|playground)$/.test(name))
    .flatMap((name) =>
      listFilesRecursively(join(ROOT, name, 'test')).map((file) =>
        join(name, 'test', file),
      ),
    )
    .filter((file) => file.endsWith('.ts'))
  expect(files).toContain(FUZZ_HELPER)
  const problems = files
    .filter((file) => file !== FUZZ_HELPER && !RANDOM_MACHINES.includes(file))
    .flatMap((file) => {
      const source = readFileSync(join(ROOT, file), 'utf8')
      return seedProblems(source).map((problem) => `${file}:${problem}`)
    })
  expect(problems).toEqual([])
})

test.each([
  ['fc.assert(p, seeded(10))', 0],
  ['fc.assert(p, { ...seeded(10), timeout: 5 })', 0],
  ['fc.assert(p)', 1],
  ['fc.check(p, { numRuns: 10 })', 1],
  ['fc.sample(fc.nat(), 10)', 1],
  ['fc.assert(p, { ...seeded(10), seed: Date.now() })', 1],
  ['fc.assert(p, { ...seeded(10), interruptAfterTimeLimit: 5 })', 1],
  ["import { assert } from 'fast-check'", 1],
  ['const key = Math.random()', 1],
])('problems in %s: %i', (source, count) => {
  expect(seedProblems(source)).toHaveLength(count)
})
