// @module-tag slow
import * as fs from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeAll, describe, expect, test } from 'vitest'
import { changedDiffs, withDiffsRecorded } from '../../../src/repo/checks/part-diffs.ts'
import { stalePatches } from '../../../src/repo/checks/patches.ts'
import { Edit, format } from '../../../src/repo/propagate/edit.ts'
import { propagate } from '../../../src/repo/propagate/propagate.ts'
import { Workspace } from '../../../src/repo/propagate/workspace.ts'
import { gitIn } from '../../support/git.ts'
import { sharedTempFolder, writeFiles } from '../../support/temp-folder.ts'

const CODE = `export class Log {
  commit(index: number): object {
    const sorted = this.matches.toSorted()
    const best = sorted[1]
    this.last = best
    for (const index of sorted) this.note(index)
    return { best, index }
  }

  note(best: number): void {
    this.last = best
  }
}
`
const LONG_NAME = 's'.repeat(60)

type Change = (text: string) => string
const replace = (from: string | RegExp, to: string) => (text: string) => {
  expect(text).toMatch(from)
  return text.replace(from, to)
}
const renameBest: Change = (text) =>
  text
    .replace('{ best,', '{ best: top,')
    .replace(/(const|=) best(?!\n {2}\})/g, '$1 top')
const extractLoop = replace(
  / {4}(for .*)\n(.*\n {2}\}\n)/,
  '    this.all(sorted)\n$2\n  all(sorted: number[]): void {\n    $1\n  }\n',
)

describe('a merge', () => {
  const merge = (edit: Change, other: Change) =>
    new Edit('part1/src/raft.ts', CODE, edit(CODE)).applyTo({
      label: 'x',
      text: other(CODE),
    })

  test.each<[string, Change, Change, string]>([
    [
      'a neighboring line',
      replace('[1]', '[2]'),
      replace('= best', '= 0'),
      '[2]\n    this.last = 0',
    ],
    [
      'a renamed local',
      renameBest,
      replace('[1]', '[1]\n    f({ best }, a.best)'),
      'f({ best: top }, a.best)',
    ],
    [
      'a rename only within its scope',
      renameBest,
      replace(/best\n {2}\}/, '-best\n  }'),
      '= -best',
    ],
    [
      'a renamed variable that shadows another',
      replace(/index of(.*)index/, 'i of$1i'),
      replace('note(index)', 'note(index + 1)\n    f(index)'),
      'note(i + 1)\n    f(index)',
    ],
    [
      'a renamed method',
      replace(/note/g, 'mark'),
      replace('[1]', '[1]\n    this.note(0)'),
      'this.mark(0)',
    ],
    [
      'a rename that wraps a line',
      (text) => format(text.replace(/\bsorted/g, LONG_NAME), 'a.ts'),
      replace('note(index)', 'note(-index)'),
      's)\n      this.note(-index)',
    ],
    [
      'a rename that wraps every line with the name',
      (text) =>
        format(text.replace(/index( of.*)index/, `${LONG_NAME}$1${LONG_NAME}`), 'a.ts'),
      replace('note(index)', 'note(-index)'),
      `note(-${LONG_NAME})`,
    ],
    [
      'a line into an extracted method',
      extractLoop,
      replace('note(index)', 'note(0)'),
      'void {\n    for (const index of sorted) this.note(0)',
    ],
    [
      'a line that the other side has extracted',
      replace('note(index)', 'note(0)'),
      extractLoop,
      'void {\n    for (const index of sorted) this.note(0)',
    ],
    [
      'two new methods in one place',
      replace('  note(', '  a(): void {}\n\n$&'),
      replace('  note(', '  b(): void {}\n\n$&'),
      '  a(): void {}\n\n  b(): void {}\n\n  note(',
    ],
  ])('follows %s', (_, edit, other, expected) => {
    expect(merge(edit, other)).toEqual({
      text: expect.stringContaining(expected),
      hasConflicts: false,
    })
  })

  test.each<[string, Change, Change]>([
    ['change one line', replace('[1]', '[2]'), replace('[1]', '[3]')],
    [
      'add a statement in one place',
      replace('[1]', '[1]\n    f()'),
      replace('[1]', '[1]\n    g()'),
    ],
    [
      'separate a line from its variable',
      extractLoop,
      replace('note(index)', 'note(best)'),
    ],
  ])('conflicts if the two sides %s', (_, edit, other) => {
    expect(merge(edit, other).text).toMatch(/^<{7} x\n.*^={7}\n.*^>{7} part1/ms)
  })
})

describe('in a checkout', () => {
  const PARTS = ['part1', 'part2', 'part3']
  const [FIRST, SECOND, THIRD] = PARTS.map((part) => `${part}/src/raft.ts`) as [
    string,
    string,
    string,
  ]
  const PATCH = 'tools/gallery/bug.diff'
  const CHAPTER = 'docs/part2.md'
  const EQUIVALENTS = 'tools/mutants/equivalents.json'
  const QUOTING_TEST = 'tools/test/slow.ts'
  const CHANGE =
    '-    this.last = best\n+    this.last = -best\n     for (const index of sorted) this.note(index)\n'
  const root = sharedTempFolder()

  const write = (path: string, text: string) => writeFiles(root, { [path]: text })
  const read = (path: string) => fs.readFileSync(join(root, path), 'utf8')
  const edit = (path: string, change: Change) => write(path, change(read(path)))
  const git = gitIn(root)
  const keepFirstSide = replace(/^<{7}.*\n([\s\S]*?)={7}\n[\s\S]*?>{7}.*\n/m, '$1')

  /** @returns the conflicts. */
  function run(): string[] {
    const workspace = new Workspace(root, 'HEAD')
    propagate(workspace, PARTS)
    return [...workspace.conflicts]
  }

  beforeAll(() => {
    write(FIRST, CODE)
    write(SECOND, `${CODE}// log\n`)
    write(THIRD, `${CODE.replace('[1]', '[3]')}// log\n`)
    for (const part of PARTS) write(`${part}/test/lab.ts`, 'old\n')
    write(PATCH, `title: x\n\n--- ${SECOND}\n+++ ${SECOND}\n@@ -5,2 +5,2 @@\n${CHANGE}`)
    write(
      CHAPTER,
      `<!-- excerpt: ${SECOND}#Log.commit from "const best" -->\n\n` +
        `<!-- change: ${SECOND} -->\n\`\`\`diff\n${CHANGE}\`\`\`\n`,
    )
    const entry = {
      files: [FIRST, SECOND],
      symbol: 'Log.commit',
      from: 'const best = …',
      to: 'best',
    }
    write(EQUIVALENTS, JSON.stringify([entry]))
    // In pieces, or npm run check would take this for a real quote.
    write(
      QUOTING_TEST,
      `import '../../support/quote.ts'\n${'quote'}('part2', 'const best')\n`,
    )
    write('tools/part-diffs.json', withDiffsRecorded(root, PARTS))
    git('init -q -b main')
    git('add .')
    git('commit -qm t')
  })
  afterEach(() => {
    git('checkout -q .')
    git('clean -qfd')
  })

  test('a rename is drift until it has reached everything that depends on it', () => {
    const drift = () =>
      [1, 2].flatMap((n) => changedDiffs(root, `part${n}`, `part${n + 1}`))
    edit(SECOND, renameBest)
    expect(drift()).toEqual([SECOND, THIRD])
    expect(stalePatches(root)).toEqual([expect.stringContaining(PATCH)])
    expect(run()).toEqual([])
    expect([...drift(), ...stalePatches(root)]).toEqual([])
    expect(read(THIRD)).toContain('const top = sorted[3]')
    for (const file of [PATCH, CHAPTER])
      expect(read(file)).toContain(CHANGE.replaceAll('best', 'top'))
    for (const file of [CHAPTER, QUOTING_TEST]) expect(read(file)).toContain('const top')
    expect(JSON.parse(read(EQUIVALENTS))).toMatchObject([
      { files: [FIRST], to: 'best' },
      { files: [SECOND], from: 'const top = …', to: 'top' },
    ])
  })

  test('an edit that skips the earliest part stays drift', () => {
    write('part2/test/lab.ts', 'new\n')
    expect(run()).toEqual([])
    expect(read('part3/test/lab.ts')).toBe('new\n')
    expect(changedDiffs(root, 'part1', 'part2')).toEqual(['part2/test/lab.ts'])
  })

  test('new and deleted files are propagated, but a part’s own README is not', () => {
    write('part1/src/new/file.ts', 'new\n')
    write('part1/README.md', 'one\n')
    fs.rmSync(join(root, 'part1/test/lab.ts'))
    write('part3/test/lab.ts', 'edited\n')
    expect(run()).toEqual(['part3/test/lab.ts'])
    expect(read('part3/src/new/file.ts')).toBe('new\n')
    expect(fs.readdirSync(join(root, 'part2/test'))).toEqual([])
    expect(read('part3/test/lab.ts')).toBe('edited\n')
    expect(fs.existsSync(join(root, 'part2/README.md'))).toBe(false)
  })

  test('a conflict stays until it is resolved, and doesn’t come back', () => {
    edit(FIRST, replace('[1]', '[2]'))
    expect(run()).toEqual([THIRD])
    const conflicted = read(THIRD)
    expect(run()).toEqual([THIRD])
    expect(read(THIRD)).toBe(conflicted)
    edit(THIRD, keepFirstSide)
    expect(run()).toEqual([])
    expect(read(THIRD)).toContain('[3]')
  })

  test('an edit that conflicts can be discarded', () => {
    edit(SECOND, replace('[1]', '[2]'))
    expect(run()).toEqual([THIRD])
    git(`checkout -q ${SECOND} ${THIRD}`)
    expect(run()).toEqual([])
  })

  test('an edit can be revised, or discarded and made again', () => {
    for (const text of ['// one', '// two', '// two']) {
      if (read(THIRD).includes(text)) git('checkout -q .')
      write(SECOND, `${CODE}${text}\n`)
      expect(run()).toEqual([])
      expect(read(THIRD)).toContain(text)
    }
  })

  test('a patch whose own line changed gets markers, and applies once resolved', () => {
    edit(SECOND, replace('this.last = best', 'this.last = best + 1'))
    expect(run()).toEqual([PATCH, CHAPTER])
    for (const file of [PATCH, CHAPTER]) edit(file, keepFirstSide)
    expect(run()).toEqual([])
    expect(stalePatches(root)).toEqual([])
    for (const file of [PATCH, CHAPTER])
      expect(read(file)).toContain(
        '-    this.last = best + 1\n+    this.last = -best\n ',
      )
  })

  test('a patch that applies but uses a missing variable is stale', () => {
    edit(PATCH, replace('-best', '-worst'))
    expect(stalePatches(root)).toEqual([expect.stringContaining('uses worst')])
  })

  test('an unknown base commit is a usage error', () => {
    expect(() => new Workspace(root, '--output=x')).toThrow('cannot compare with')
  })
})
