// @module-tag slow
import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  fingerprintOf,
  leafDeclarations,
  parseDeclarations,
  printBlock,
} from '../../../src/base/source/declarations.ts'
import { findSyntaxError } from '../../../src/base/source/definitions.ts'
import { carryFile } from '../../../src/course/exercise/carry/carry.ts'
import { isWritten, stubOutBodies } from '../../../src/course/exercise/editing/bodies.ts'
import { shortName } from '../../../src/course/exercise/plan.ts'
import { seeded } from '../../../src/sim/harness/index.ts'

const baseSource = `import { a } from 'a'

export class Counter {
  private total = 0

  add(n: number): void {
    this.total += n
  }

  private double(n: number): number {
    return 2 * n
  }
}
`
const changedSource = baseSource.replace('+= n\n', '+= n\n    this.save()\n')
const studentVersion = baseSource.replace(
  'this.total += n',
  'this.total = n + this.total',
)

function carryOver(studentCode: string, after = baseSource, overrides = {}) {
  const parts = { from: 'part1', to: 'part2' }
  const carried = carryFile({
    file: 'a.ts',
    own: studentCode,
    before: baseSource,
    after,
    exercise: after,
    parts,
    ...overrides,
  })
  expect(findSyntaxError(carried.text, 'a.ts')).toBeNull()
  return carried
}

function withMember(text: string, member: string): string {
  return text.replace('  private double', `  ${member}\n\n  private double`)
}

function withStub(text: string): string {
  const symbol = { symbol: 'src/a.ts#Counter.add', sections: '1.2', rule: 'Save it.' }
  return stubOutBodies(text, 'a.ts', [symbol])
}

test('methods, fields, helpers and constants stay where the student put them', () => {
  const studentCode = withMember(
    studentVersion,
    '/** Mine. */\n  get #one() { return ONE } // why',
  )
    .replace('private total = 0', 'private total: number = 1 - ONE')
    .replace('export class', 'const { ONE } = a\n\nexport class')
  const carried = carryOver(studentCode)
  expect(carried.text).toBe(studentCode)
  expect(carried.own.map((name) => shortName(`a.ts#${name}`))).toEqual(
    expect.arrayContaining(['total', 'add', '#one']),
  )
})

test('a method that the next part changes is kept, and marked with that change', () => {
  const carried = carryOver(studentVersion, changedSource)
  expect(carried).toMatchObject({ changed: ['Counter.add'], begun: [], dropped: [] })
  expect(carried.text).toMatch(
    /TODO\(part2\).*\n.*false type errors.*\n.*\n +\/\/ \+ +this\.save\(\)\n.*\n.*not yet: add.*\n.*Your version from part1:\n {4}this\.total = n \+ this\.total\n {2}\}/,
  )
})

test('a change to a helper that the student lacks is marked in its caller', () => {
  const before = baseSource.replace('+= n', '+= this.double(n)')
  const after = before.replace('2 * n', 'n + n')
  const inlined = studentVersion.replace(/\n {2}private double.*?\}\n/s, '')
  const carried = carryOver(inlined, after, { before })
  expect(carried.changed).toEqual(['Counter.add'])
  expect(carried.text).toMatch(/\/\/ \+ +return n \+ n\n/)
  expect(carryOver(inlined, before, { before }).changed).toEqual([])
})

test('a method to write again gets the stub’s text, not the solution', () => {
  const carried = carryOver(studentVersion, changedSource, {
    exercise: withStub(changedSource),
  })
  expect(carried.begun).toEqual(['Counter.add'])
  expect(carried.text).toMatch(/Save it\.\n.*not yet: add.*\n.*Your version.*\n.*= n \+/)
  expect(carried.text).not.toContain('this.save()')
})

test('our own code is never labeled as the student’s', () => {
  const formatted = baseSource.replace('+= n', '+= n; // a note')
  const carried = carryOver(formatted, changedSource, {
    exercise: withStub(changedSource),
  })
  expect(carried).toMatchObject({ own: [], changed: [], begun: [] })
  expect(carried.text).toContain("The tutorial's version from part1")
  expect(carried.text).not.toContain('Your version')
})

test('our code from an earlier release is replaced by the current code', () => {
  const old = withMember(studentVersion, 'private gone(): void {}')
  const fingerprints = leafDeclarations(parseDeclarations(old, 'a.ts')).map(
    (d) => d.fingerprint,
  )
  expect(carryOver(old, changedSource, { released: new Set(fingerprints) }).text).toBe(
    changedSource,
  )
})

test('an edited statement takes the place of ours, and an added one does not', () => {
  const before = `${baseSource}\ntry {\n  a()\n} catch {}\n`
  const edited = before.replace('a()', 'a(1)')
  for (const text of [edited, `${before}try {\n  a(2)\n} catch {}\n`]) {
    const own = ['`try {` in a.ts']
    expect(carryOver(text, before, { before })).toMatchObject({ text, own })
  }
})

test('a student’s field stays in an interface, though we have such a line elsewhere', () => {
  const before = 'interface Reply {\n  term: number\n}\n'
  const own = before.replace('}', '  id: number\n}')
  const released = new Set([fingerprintOf('id: number')])
  expect(carryOver(own, before, { before, released }).text).toBe(own)
  released.add(fingerprintOf(own))
  expect(carryOver(own, before, { before, released }).text).toBe(before)
})

test('our code keeps the student’s comments, but not an earlier mark', () => {
  const noted = baseSource.replace('+= n', '+= n // a note')
  const marked = noted.replace('return', '// TODO(part1): a type error\n    return')
  expect(carryOver(marked).text).toBe(noted)
})

test('a helper is renamed when the next part uses its name', () => {
  const studentCode = withMember(
    studentVersion,
    'private save(): number { return 7 }',
  ).replace('2 * n', 'this.save() * n')
  const { text, renamed } = carryOver(
    studentCode,
    withMember(baseSource, 'private save(): void {}'),
  )
  expect(renamed).toEqual([['Counter.save', 'saveFromPart1']])
  expect(text).toContain('private saveFromPart1(): number { return 7 }')
  expect(text).toContain('return this.saveFromPart1() * n')
  expect(text).toContain('private save(): void {}')
})

test('the next part’s code uses a field that the student made #private', () => {
  const toPrivate = (text: string) =>
    text.replace('private total', '#total').replaceAll('this.total', 'this.#total')
  const after = withMember(changedSource, 'save(): void { a(this.total) }')
  expect(carryOver(toPrivate(baseSource), after).text).toBe(toPrivate(after))
})

test('a deleted method stays deleted unless the next part calls it', () => {
  const studentCode = baseSource.replace(/\n {2}private double[^}]*\}\n/, '')
  expect(carryOver(studentCode).text).toBe(studentCode)
  const after = baseSource.replace('+= n', '+= this.double(n)')
  expect(carryOver(studentCode, after).text).toBe(after)
})

test('code that is not carried over is reported', () => {
  const after = baseSource.replace(/\n {2}private double[^}]*\}\n/, '')
  expect(carryOver(baseSource.replace('2 * n', 'n + n'), after).dropped).toEqual([
    'Counter.double',
  ])
  const unfinished = carryOver(studentVersion, changedSource).text
  expect(isWritten(unfinished)).toBe(false)
  expect(carryOver(unfinished).dropped).toEqual(['Counter.add'])
})

test('imports come along with the code that uses them', () => {
  const studentCode = baseSource
    .replace("{ a } from 'a'", "{ a, b as c, unused } from 'a'\nimport d from 'd'")
    .replace('2 * n', 'c(d)')
  expect(carryOver(studentCode).text).toMatch(
    /^import \{ b as c \} from 'a'\nimport d from 'd'\nimport \{ a \} from 'a'\n/,
  )
})

test('any mix of members is parsed and carried over without losing a character', () => {
  const member = fc.constantFrom(
    'x$ = "ü🚢"; // }',
    '#y = () => {}',
    'static {}',
    '/* } */ [a]() {}',
    'get z() { return 1 }',
    'set z(v) {}',
    '// a\n  async *w() { /* b */ }',
  )
  fc.assert(
    fc.property(fc.uniqueArray(member), (members) => {
      const studentCode = members.reduce(
        (text, added) => withMember(text, `${added};`),
        studentVersion,
      )
      expect(printBlock(parseDeclarations(studentCode, 'a.ts'))).toBe(studentCode)
      expect(carryOver(studentCode).text).toBe(studentCode)
    }),
    seeded(50),
  )
})

test.each([
  ['a string', "'no helper here'", false],
  ['a comment', '0 // helper', false],
  ['a property', '{ helper: Math.helper }', false],
  ['a call', 'helper()', true],
  ['a shorthand property', '{ helper }', true],
  ['a type', 'n as helper.Count', true],
])('an import that is named in %s', (_, code, isCarried) => {
  const own = `import { helper } from 'h'\n${baseSource.replace('2 * n', code)}`
  expect(carryOver(own).text.includes("from 'h'")).toBe(isCarried)
})

test.each([
  ['ours', baseSource],
  ['rewritten', baseSource.replace('2 * n', 'n + n')],
  [
    '#private',
    baseSource
      .replace('private double', '#double')
      .replace('+= n', '+= this.#double(n)'),
  ],
])('a method that the next part makes public becomes public, if it is %s', (_, own) => {
  const { text } = carryOver(own, baseSource.replace('private double', 'double'))
  expect(text).toMatch(/^ {2}double\(/m)
  expect(text).not.toContain('#double')
  expect(text).toContain('private total')
})

test('a TODO does not show our version of a deleted helper that is a stub again', () => {
  const withHelper = (body: string) =>
    `class A {\n  run() {\n    this.send()\n  }\n  private send() {\n    ${body}\n  }\n}\n`
  const { text } = carryFile({
    file: 'a.ts',
    own: 'class A {\n  run() {\n    mine()\n  }\n}\n',
    before: withHelper('old()'),
    after: withHelper('solution()'),
    exercise: withHelper("throw new Error('not yet: send (5.3)')"),
  })
  expect(text).toContain('not yet: send')
  expect(text).not.toContain('solution')
})

test.each([
  ['ours', '+= step'],
  ['the student’s', '-= -step'],
])('a variable of %s makes way for a new parameter', (_, code) => {
  const before = baseSource.replace(
    'this.total += n',
    'const { step } = a\n    this.total += step',
  )
  const after = baseSource.replace('add(n: number', 'add(n: number, step: number')
  const { text } = carryOver(before.replace('+= step', code), after, {
    before,
    exercise: withStub(after),
  })
  expect(text).toContain(`{ step: stepFromPart1 } = a\n    this.total ${code}FromPart1`)
  expect(text).toContain('use the new parameter step')
})

test('a method that we gave is a stub if the next part assigns it', () => {
  const exercise = withStub(baseSource)
  expect(carryOver(baseSource, baseSource, { exercise }).text).toBe(exercise)
})

test('a reworded log message needs no update', () => {
  const reworded = ['Counter.add']
  expect(carryOver(studentVersion, changedSource, { reworded }).text).toBe(
    studentVersion,
  )
})

test('a #private member that the next part lacks stays while it is used', () => {
  const own = baseSource
    .replace('private double', '#double')
    .replace('+= n', '+= this.#double(n)')
  const after = baseSource.replace(/\n {2}private double[^}]*\}\n/, '')
  expect(carryOver(own, after).text).toBe(own)
})
