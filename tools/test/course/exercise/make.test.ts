// @module-tag slow
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { parseHeadings } from '../../../src/base/markdown/read.ts'
import { listParts } from '../../../src/base/parts/find.ts'
import { findDefinitions } from '../../../src/base/source/definitions.ts'
import { isGoneFor } from '../../../src/course/exercise/carry/carry-folder.ts'
import {
  findBodies,
  isWritten,
  stubOutBodies,
} from '../../../src/course/exercise/editing/bodies.ts'
import { makeExercise } from '../../../src/course/exercise/make.ts'
import {
  parseSymbol,
  partsWithExercise,
  readPlan,
} from '../../../src/course/exercise/plan.ts'
import { quote } from '../../support/quote.ts'
import { runHere } from '../../support/run-here.ts'
import { tempFolder, writeFiles } from '../../support/temp-folder.ts'
import { copySolution, giveMethod, newFolderPath, replaceInFile } from './copy.ts'

test('every part that has a chapter has an exercise', () => {
  const partsWithChapter = listParts(ROOT).filter((part) =>
    existsSync(join(ROOT, `docs/${part}.md`)),
  )
  expect(partsWithExercise(ROOT)).toEqual(partsWithChapter)
})

describe.each(partsWithExercise(ROOT))('the plan for %s', (part) => {
  const { stages, files } = readPlan(ROOT, part)
  const read = (file: string) => readFileSync(join(ROOT, part, file), 'utf8')
  const methods = stages
    .flatMap(({ write }) => write)
    .map(({ symbol, rule }) => ({ ...parseSymbol(symbol), rule }))
  const methodsIn = (file: string) => methods.filter((method) => method.file === file)
  const methodFiles = new Set(methods.map(({ file }) => file))

  test('refers to existing methods and headings, and lists each test once', () => {
    for (const file of methodFiles) {
      const names = findBodies(read(file), file).map(({ name }) => name)
      for (const { name } of methodsIn(file)) expect(names).toContain(name)
    }
    const chapter = readFileSync(join(ROOT, 'docs', `${part}.md`), 'utf8')
    const headings = parseHeadings(chapter).map(({ text }) => text)
    for (const stage of stages) expect(headings).toContain(stage.chapter)
    const testNames = stages.flatMap(({ tests = [] }) => tests)
    expect(new Set(testNames).size).toBe(testNames.length)
    expect(stages.map(({ tests }) => tests === undefined)).toEqual(
      stages.map((_, i) => i === stages.length - 1),
    )
    expect(files.map(read).join('').length).toBeGreaterThan(0)
  })

  test('documents every method that the student must write', () => {
    for (const file of methodFiles) {
      const text = read(file)
      const definitions = findDefinitions(text, file)
      for (const { name, rule } of methodsIn(file)) {
        const { firstLine = 0 } =
          definitions.find((definition) => definition.name === name) ?? {}
        const above = text.split('\n')[firstLine - 2] ?? ''
        const hasText = rule !== undefined || above.trimEnd().endsWith('*/')
        expect(hasText, `${file}#${name} is undocumented`).toBe(true)
      }
    }
  })
})

const SAMPLE_SOURCE = `export class A {
  /** The sum (1.2). */
  sum(a: number): number {
    return a + 1
  }
}
`

test('a stub states its requirement and throws', () => {
  const symbol = { symbol: 'src/a.ts#A.sum', sections: '1.2', rule: 'Add one.' }
  expect(stubOutBodies(SAMPLE_SOURCE, 'src/a.ts', [symbol])).toBe(
    SAMPLE_SOURCE.replace(
      '    return a + 1',
      "    // Add one.\n    throw new Error('not yet: sum (1.2)')",
    ),
  )
  expect(isWritten(stubOutBodies(SAMPLE_SOURCE, 'src/a.ts', [symbol]))).toBe(false)
  expect(() =>
    stubOutBodies(SAMPLE_SOURCE, 'src/a.ts', [
      { symbol: 'src/a.ts#A.no', sections: '' },
    ]),
  ).toThrow('src/a.ts has no function or method A.no')
})

test('provided lines are kept before or after the stub', () => {
  const longSource = SAMPLE_SOURCE.replace(
    'return a + 1',
    'check(a)\n    const b = a\n    return b + 1',
  )
  const symbol = { symbol: 'src/a.ts#A.sum', sections: '1.2' }
  const stubExcept = (given: { from: string; to?: string }) =>
    stubOutBodies(longSource, 'src/a.ts', [{ ...symbol, given }])
  expect(stubExcept({ from: 'check', to: 'const b' })).toMatch(
    /check\(a\)\n +throw new .*\n {2}\}/,
  )
  expect(stubExcept({ from: 'return' })).toMatch(
    /\{\n +throw new .*\n +return b \+ 1\n {2}\}/,
  )
})

test('a BOM and CRLF line endings do not affect carried-over code', () => {
  const results = [
    String,
    (text: string) => `\ufeff${text.replaceAll('\n', '\r\n')}`,
  ].map((encode) => {
    const part1Folder = copySolution('part1')
    const file = join(part1Folder, 'src/raft.ts')
    const studentCode = readFileSync(file, 'utf8').replace('/ 2) + 1', '/ 2) + 2 - 1')
    writeFileSync(file, encode(studentCode))
    writeFiles(part1Folder, { 'test/lab.ts': '' })
    const folder = newFolderPath('part2')
    const options = { root: ROOT, part: 'part2', folder, stage: 1, force: false }
    const { own: names } = makeExercise({ ...options, from: part1Folder })
    return { names, text: readFileSync(join(folder, 'src/raft.ts'), 'utf8') }
  })
  expect(results[0]?.names).toHaveLength(1)
  expect(results[1]).toEqual(results[0])
})

test('a syntax error is rejected before the folder is created', () => {
  const part1Folder = newFolderPath('part1')
  makeExercise({
    root: ROOT,
    part: 'part1',
    folder: part1Folder,
    stage: 1,
    force: false,
  })
  const file = join(part1Folder, 'src/raft.ts')
  writeFileSync(file, `${readFileSync(file, 'utf8')}class {{{\n`)
  const folder = newFolderPath('part2')
  const options = { root: ROOT, part: 'part2', folder, stage: 1, force: false }
  expect(() => makeExercise({ ...options, from: part1Folder })).toThrow(
    /cannot carry over .*raft\.ts: line \d+: Unexpected token/,
  )
  expect(existsSync(folder)).toBe(false)
})

describe('the command', () => {
  test.each([
    [['part99'], 'there is no exercise for "part99"; choose from part1, part2'],
    [['part1', '--stage', '0'], 'It must be a whole number from 1'],
    [
      ['part1', '--stage', '9', '--force'],
      'part1 has nothing left to write from stage 9 on',
    ],
    [
      ['part2', '--from', 'part1'],
      'part1 is not an exercise for part2 or an earlier part',
    ],
    [
      ['part1', '--from', 'exercises/nosuch'],
      'exercises/nosuch is not an exercise for part1',
    ],
  ])('rejects %j with a clear error', async (args, message) => {
    const program = 'tools/src/course/exercise/cli.ts'
    const { exitCode, stdout, stderr } = await runHere(program, ...args)
    expect(exitCode).toBe(2)
    expect(stdout).toBe('')
    expect(stderr).toContain(message)
    expect(stderr).not.toMatch(/\n\s+at /)
  })

  test('only --force replaces an existing folder, and it makes a backup', () => {
    const folder = newFolderPath('part1')
    const options = { root: ROOT, part: 'part1', folder, stage: 1 }
    makeExercise({ ...options, force: false })
    writeFileSync(join(folder, 'src/raft.ts'), '// mine\n')
    expect(() => makeExercise({ ...options, force: false })).toThrow('already exists')
    expect(readFileSync(join(folder, 'src/raft.ts'), 'utf8')).toBe('// mine\n')
    const { kept } = makeExercise({ ...options, force: true })
    expect(readFileSync(join(folder, 'src/raft.ts'), 'utf8')).toContain('not yet: ')
    expect(kept).toBe(`${folder}-before-1`)
    expect(readFileSync(join(`${kept}`, 'src/raft.ts'), 'utf8')).toBe('// mine\n')
    expect(makeExercise({ ...options, force: true }).kept).toBe(`${folder}-before-2`)
  })

  test('--give replaces a method’s body with ours', () => {
    const folder = copySolution('part1')
    replaceInFile(folder, 'src/raft.ts', quote('part1', '/ 2) + 1'), '/ 2)')
    giveMethod('part1', folder, 'majority')
    const read = (base: string) => readFileSync(join(base, 'src/raft.ts'), 'utf8')
    expect(read(folder)).toBe(read(join(ROOT, 'part1')))
  })

  test('an import is gone only if the earlier part exports it and the later doesn’t', () => {
    const root = tempFolder({
      'part1/src/a.ts': 'export const gone = 1, kept = 1',
      'part2/src/a.ts': 'export const kept = 1, added = 1',
      'part1/src/b.ts': 'export const forwarded = 1',
      'part2/src/b.ts': "export * from './a.ts'",
    })
    const isGone = isGoneFor(root, { from: 'part1', to: 'part2' }, 'src/raft.ts')
    const names = ['gone', 'kept', 'added', 'mine']
    expect(names.filter((name) => isGone('./a.ts', name))).toEqual(['gone'])
    expect(isGone('./b.ts', 'forwarded')).toBe(false)
  })

  test('--give fills in one method and backs up the student’s version', () => {
    const folder = newFolderPath('part1')
    makeExercise({ root: ROOT, part: 'part1', folder, stage: 1, force: false })
    const file = join(folder, 'src/raft.ts')
    const give = (method: string) => giveMethod('part1', folder, method)
    expect(give('majority')).toEqual({ file: 'src/raft.ts', kept: null })
    expect(readFileSync(file, 'utf8')).toContain('return Math.floor(servers / 2) + 1')
    const studentCode = readFileSync(file, 'utf8').replace('/ 2) + 1', '/ 2) // mine')
    writeFileSync(file, studentCode)
    const { kept } = give('majority')
    expect(readFileSync(join(`${kept}`, 'src/raft.ts'), 'utf8')).toBe(studentCode)
    expect(readFileSync(file, 'utf8')).toBe(
      studentCode.replace('/ 2) // mine', '/ 2) + 1'),
    )
    expect(() => give('nosuch')).toThrow(
      'has no method nosuch; choose from resetElection',
    )
    writeFileSync(file, 'class {{{\n')
    expect(() => give('majority')).toThrow(/raft\.ts has a syntax error at line 1: /)
  })

  test('code can be carried over from a backup folder', () => {
    const part1Folder = newFolderPath('part1')
    const options = { root: ROOT, part: 'part1', folder: part1Folder, stage: 2 }
    makeExercise({ ...options, force: false })
    replaceInFile(part1Folder, 'src/raft.ts', '/ 2) + 1', '/ 2) + 2 - 1')
    const { kept } = makeExercise({ ...options, force: true })
    const folder = newFolderPath('part2')
    const nextOptions = { root: ROOT, part: 'part2', folder, stage: 1, force: false }
    const { own } = makeExercise({ ...nextOptions, from: `${kept}` })
    expect(own).toEqual(['ConsensusModule.majority'])
  })
})
