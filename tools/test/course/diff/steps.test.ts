/** How a diff is grouped by idea, and how an outline is checked. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { beforeEach, expect, test } from 'vitest'
import { checkOutline } from '../../../src/course/diff/check-outline.ts'
import { compareParts, filterComparison } from '../../../src/course/diff/compare.ts'
import { renderDiffPage } from '../../../src/course/diff/page.ts'
import { seeded } from '../../../src/sim/harness/index.ts'
import { sharedTempFolder, writeFiles } from '../../support/temp-folder.ts'
import { boxesOf, expectAllChanges, rowsIn, textOf } from './read-page.ts'

const root = sharedTempFolder()

const method = (name: string, ...body: string[]) =>
  `\n  ${name}() {\n${body.map((line) => `    ${line}\n`).join('')}  }\n`
const classOf = (...members: string[]) => `export class A {${members.join('')}}\n`

const BEFORE = classOf(method('appendEntries', 'if (a) {', '}'), method('majority', '2'))
const AFTER = classOf(
  method('appendEntries', 'sync(conflictAt, "sync") // sync'),
  method('sync', 'if (a) {', '}'),
  method('majority', '2'),
)
const CHAPTER = `# Three
## When to persist
## Crash recovery
<!-- excerpt: part3/src/storage.ts#A.load -->
\`\`\`ts
load() {
\`\`\`
`

const NOTE = `## What this part adds
[Recovery](../docs/part3.md#crash-recovery) and [more](../docs/part3.md#three).
`

const write = (path: string, text: string) => writeFiles(root, { [path]: text })

beforeEach(() => {
  for (const part of ['part1', 'part2', 'part3', 'exercises/part3']) {
    write(`${part}/src/raft.ts`, part.endsWith('3') ? AFTER : BEFORE)
    write(`${part}/src/messages.ts`, '')
    write(`${part}/test/lab.ts`, '')
  }
  write('part3/src/storage.ts', classOf(method('load'), method('saveEntries')))
  rmSync(join(root, 'part2/src/storage.ts'), { force: true })
  write('part3/README.md', NOTE)
  write('docs/part3.md', CHAPTER)
})

const render = (from = 'part2', to = 'part3') =>
  renderDiffPage(root, compareParts(root, from, to))
const section = (page: string, id: string) =>
  page.split(`id="${id}"`)[1]?.split('</section>')[0] ?? ''
const captions = (html: string) =>
  html
    .match(/<figcaption>.*?<\/figcaption>/gs)
    ?.map((caption) => textOf(caption).replace(/\s+/g, ' ').trim())

test('a step shows whole declarations, and says which ones it shares', () => {
  const page = render()
  const step = section(page, 'step-1')
  expect(textOf(step)).toContain(
    'Save the log Chapter: When to persist (docs/part3.md:2)',
  )
  expect(captions(step)).toEqual([
    'raft.ts, adds sync',
    'raft.ts, in appendEntries also in step 3',
  ])
  expect(
    rowsIn(step)
      .slice(0, 4)
      .map(({ line }) => line),
  ).toEqual([6, 7, 8, 9])
  expect(section(page, 'other')).toBe('')
})

test('a step shows its central code from any file, and links to the rest', () => {
  const page = render()
  expect(captions(section(page, 'step-2'))).toEqual(['storage.ts, adds load'])
  expect(textOf(section(page, 'file-src-storage-ts'))).toContain(
    'Step 2: Recover after a crash · Chapter: Crash recovery (docs/part3.md:3)',
  )
  const [, id] = /href="#([^"]*)"><code>saveEntries/.exec(section(page, 'step-1')) ?? []
  expect(rowsIn(section(page, id ?? ''))[0]).toMatchObject({ text: '  saveEntries() {' })
})

test('a link leads to a moved method’s new line, and none to a removed one', () => {
  const [load, other] = [method('load', 'a()', 'b()'), method('other', 'c()', 'd()')]
  write(
    'part2/src/storage.ts',
    classOf(method('saveEntries'), method('sync'), load, other),
  )
  write('part3/src/storage.ts', classOf(load, other, method('saveEntries', 'e()')))
  const page = render()
  const step = section(page, 'step-1')
  expect(textOf(step)).toMatch(/More in storage.ts below: saveEntries \(line\W.*12\)\n/)
  const [, id] = /href="#([^"]*)"><code>saveEntries/.exec(step) ?? []
  expect(rowsIn(section(page, id ?? ''))[0]).toMatchObject({ line: 12 })
})

test('a step whose central code is gone shows what it would link to', () => {
  write('part3/src/raft.ts', BEFORE.replace('appendEntries', 'mine'))
  write('part2/src/raft.ts', BEFORE.replace('appendEntries', 'mine'))
  expect(captions(section(render(), 'step-1'))).toEqual(['storage.ts, adds saveEntries'])
})

test('a shared declaration emphasizes the names in each step’s sentence', () => {
  const page = render()
  const marks = (id: string) =>
    /in <code>appendEntries.*?<\/figure>/s
      .exec(section(page, id))?.[0]
      .match(/(?<=<mark>)\w+/g)
  expect(marks('step-1')).toEqual(['sync'])
  expect(marks('step-3')).toEqual(['conflictAt'])
})

test('a note’s link to a section of the chapter leads to its step', () => {
  expect(render()).toContain('<a href="#step-2">Recovery</a> and more <span')
})

test.each([
  [AFTER.replace('2', '1'), 'raft.ts, in majority'],
  [AFTER.replace('sync() {', 'flush() {'), 'raft.ts, adds flush'],
  [`${AFTER}run()\n`, 'raft.ts, outside any declaration'],
  [`${AFTER}}\n`, 'raft.ts, in file order'],
])('a reader’s edit appears under "Other changes": %#', (text, caption) => {
  write('part3/src/raft.ts', text)
  const page = render()
  expect(captions(section(page, 'other'))).toEqual([caption])
  expect(page.includes('Syntax error in part3/src/raft.ts')).toBe(
    caption.endsWith('order'),
  )
})

test.each(['part2/src/raft.ts', 'part3/src/storage.ts'])(
  'the page and the check name a syntax error in %s',
  (file) => {
    write(file, 'class {{\n')
    expect(render()).toContain(`Syntax error in ${file}, line 1`)
    expect(checkOutline(root, 'part2', 'part3', OUTLINE)).toEqual([
      expect.stringContaining(`${file}, line 1`),
    ])
  },
)

test('no edit loses a changed line', { tags: 'slow' }, () => {
  const members = fc.shuffledSubarray([
    method('sync', 'a()'),
    method('sync', 'if (a) {', '}', '', 'b("<i>: &lt;")'),
    method('mine', 'if (a) {', '}'),
    '\n  // A comment.',
    '\n  lastSynced = 0; other = 1\n',
    '\n  static {}\n',
  ])
  const around = fc.constantFrom(
    '',
    '\n',
    'run()\n',
    'const sync = 1\n',
    '-- a\n',
    '++ a\n',
  )
  const source = fc
    .tuple(around, members, around)
    .map(([top, all, end]) => top + classOf(...all) + end)
  const property = fc.property(source, source, (before, after) => {
    write('part2/src/raft.ts', before)
    write('part3/src/raft.ts', after)
    expectAllChanges(boxesOf(render(), 'src/raft.ts'), before, after)
  })
  fc.assert(property, seeded(60))
})

test('one file, an exercise, and reversed or distant parts are in file order', () => {
  const oneFile = filterComparison(compareParts(root, 'part2', 'part3'), ['src/raft.ts'])
  for (const page of [
    renderDiffPage(root, oneFile),
    render('part2', 'exercises/part3'),
    render('part3', 'part2'),
    render('part1', 'part3'),
  ]) {
    expect(page).not.toContain('<figure>')
    expect(page).toContain('open>\n<summary><h3>src/raft.ts')
  }
})

const SAVE = {
  title: 'Save',
  chapter: 'When to persist',
  sentence: 'Call `sync`, for [Load] to read.',
  central: { 'raft.ts': 'sync' },
}
const LOAD = {
  title: 'Load',
  chapter: 'Crash recovery',
  sentence: 'Call `load`.',
  central: { 'storage.ts': 'load' },
}
const OUTLINE = {
  files: 'raft.ts messages.ts storage.ts',
  steps: [SAVE, LOAD],
  other: { 'raft.ts': 'appendEntries' },
}

test('a complete outline passes the check, in any order and with no names', () => {
  const plain = { ...LOAD, sentence: 'Read it back.', rest: SAVE.central }
  for (const steps of [OUTLINE.steps, [plain, SAVE]])
    expect(checkOutline(root, 'part2', 'part3', { ...OUTLINE, steps })).toEqual([])
})

test.each([
  ['#sync changes', { steps: [LOAD] }],
  [
    'no change to src/raft.ts#majority',
    { steps: [SAVE, { ...LOAD, rest: { 'raft.ts': 'majority' } }] },
  ],
  [
    'no change to src/storage.ts#gone',
    { steps: [SAVE, { ...LOAD, rest: { 'storage.ts': 'gone' } }] },
  ],
  ['#gone is unchanged', { other: { 'raft.ts': 'appendEntries gone' } }],
  ['no heading "Gone"', { steps: [{ ...SAVE, chapter: 'Gone' }, LOAD] }],
  [
    'storage.ts is taught',
    { files: 'raft.ts messages.ts', steps: [{ ...SAVE, sentence: '' }] },
  ],
  ['names gone, which', { steps: [SAVE, { ...LOAD, sentence: 'Call `gone`.' }] }],
  ['refers to "Load"', { steps: [SAVE] }],
  ['no src/gone.ts', { files: `${OUTLINE.files} gone.ts` }],
])('the check reports: %s', (problem, edit) => {
  expect(checkOutline(root, 'part2', 'part3', { ...OUTLINE, ...edit })).toEqual([
    expect.stringContaining(problem),
  ])
})
