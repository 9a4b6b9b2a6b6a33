// @module-tag slow
/** How `npm run diff` compares two parts and renders the result. */
import { cpSync, mkdtempSync, symlinkSync } from 'node:fs'
import { basename, join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import {
  changedFile,
  compareParts,
  enclosingDefinitionFinder,
  filterComparison,
} from '../../../src/course/diff/compare.ts'
import { highlightHtml, highlightLines } from '../../../src/course/diff/highlight.ts'
import { splitLesson } from '../../../src/course/diff/lesson.ts'
import { linkTo } from '../../../src/course/diff/links.ts'
import { extractChangesSection, readChangeNote } from '../../../src/course/diff/note.ts'
import { renderDiffPage, summarizeComparison } from '../../../src/course/diff/page.ts'
import { markWords } from '../../../src/course/diff/words.ts'
import { makePipe } from '../../support/pipe.ts'
import { sharedTempFolder, writeFiles } from '../../support/temp-folder.ts'
import { rowsIn, textOf } from './read-page.ts'

const root = sharedTempFolder()

const link = (target: string) => linkTo(`/repo/${target}`)
const render = (from: string, to: string) =>
  renderDiffPage(root, compareParts(root, from, to))
const writeFile = (path: string, text: string) => writeFiles(root, { [path]: text })

beforeAll(() => {
  writeFile('part1/src/raft.ts', 'class A {\n  start() {\n    requestVote(1)\n  }\n}\n')
  writeFile('part1/test/lab.ts', 'export const same = 1\n')
  writeFile('part1/package.json', '{}\n')
  writeFile('part1/node_modules/x/index.js', 'x\n')
  cpSync(join(root, 'part1'), join(root, 'part2'), { recursive: true })
  writeFile('part2/package.json', '{ "name": "part2" }\n')
  writeFile(
    'part2/src/raft.ts',
    'class A {\n  start() {\n    requestVote(2, "<b>")\n  }\n}\n',
  )
  writeFile(
    'part2/test/a <script>alert(1)</script>.ts',
    '<img src=x onerror=alert(1)>\n',
  )
  writeFile(
    'part2/README.md',
    [
      '# Part 2',
      '## What changes and why',
      'The **log**, <script>alert(1)</script>, see [here](src/raft.ts).',
      '```sh',
      '# a comment, no heading',
      '```',
      'And [there](../docs/a.md#b), or [outside](https://example.com/).',
      '',
      'The routes:',
      '',
      '| Route |',
      '|---|',
      '### Below it',
      'still of it',
      '## Next',
      'not of it',
    ].join('\n'),
  )
})

test('files are classified as changed, new, removed or unchanged', () => {
  const comparison = compareParts(root, 'part1', 'part2')
  expect(comparison.changed.map(({ path }) => path)).toEqual([
    'src/raft.ts',
    'package.json',
  ])
  expect(comparison.added.map(({ path }) => path)).toEqual([
    'README.md',
    'test/a <script>alert(1)</script>.ts',
  ])
  expect(comparison.unchanged).toEqual(['test/lab.ts'])
  expect(summarizeComparison(comparison)).toBe('2 files changed, 2 new, 1 unchanged')
  const reversed = compareParts(root, 'part2', 'part1')
  expect(summarizeComparison(reversed)).toBe(
    '2 files changed, 0 new, 2 removed, 1 unchanged',
  )
})

test('private, special and oversized files are named, but not shown', () => {
  const folder = join(root, 'part3')
  cpSync(join(root, 'part1'), folder, { recursive: true })
  makePipe(join(folder, 'pipe.ts'))
  symlinkSync('nowhere', join(folder, 'dangling.ts'))
  symlinkSync('src', join(folder, 'linked'))
  writeFile('part3/test/lab.ts', '// a line\n'.repeat(100_000))
  writeFile('part3/src/mine/helper.ts', 'export {}\n')
  const secrets = ['.env', 'keys.json', 'src/.env', 'test/server.key', 'token']
  for (const file of [...secrets, 'tls/ca.pem', 'data/0/raft.log', 'src/.old/raft.ts'])
    writeFile(`part3/${file}`, 'hunter2\n')
  const comparison = compareParts(root, 'part1', 'part3')
  const folders = ['data/', 'src/.old/', 'tls/']
  const unreadable = ['dangling.ts', 'linked', 'pipe.ts', 'test/lab.ts']
  expect(comparison.leftOut).toEqual([...secrets, ...folders, ...unreadable].sort())
  expect(summarizeComparison(comparison)).toBe('0 files changed, 1 new, 2 unchanged')
  const html = render('part1', 'part3')
  expect(html).toContain(comparison.leftOut.join(', '))
  expect(html).not.toContain('hunter2')
})

test('files are sorted by group, then by name', () => {
  const files = {
    'src/raft.ts': '',
    'src/operation/main.ts': '',
    'src/server.ts': '',
    'src/base.ts': '',
    'test/a.test.ts': '',
    'raft.proto': '',
  }
  for (const [file, text] of Object.entries(files)) writeFile(`part8/${file}`, text)
  writeFile('part9/src/raft.ts', '')
  expect(compareParts(root, 'part9', 'part8').paths).toEqual([
    'src/raft.ts',
    'src/base.ts',
    'src/server.ts',
    'src/operation/main.ts',
    'raft.proto',
    'test/a.test.ts',
  ])
})

test.each([
  ['part6', 'part7', 'configuration changes raft'],
  ['part7', 'part6', 'configuration changes raft'],
  ['part5', 'part7', 'raft kv configuration changes'],
  ['part7', 'part8', 'raft changes configuration kv server'],
  ['part7', 'exercises/part7', 'raft changes configuration kv server'],
])('the diff from %s to %s opens on %s', (from, to, expected) => {
  const folder = mkdtempSync(join(root, 'lesson'))
  const sources = 'changes configuration kv raft server operation/gate'.split(' ')
  for (const part of [from, to]) {
    const path = join(basename(folder), part)
    for (const name of sources) writeFile(`${path}/src/${name}.ts`, `'${part}'\n`)
    writeFile(`${path}/src/service.ts`, '')
    writeFile(`${path}/test/raft.test.ts`, `'${part}'\n`)
  }
  const comparison = compareParts(folder, from, to)
  const [lesson, rest] = splitLesson(comparison)
  expect(lesson.paths).toEqual(expected.split(' ').map((name) => `src/${name}.ts`))
  expect([...lesson.paths, ...rest.paths].sort()).toEqual(comparison.paths.toSorted())
  const [named] = splitLesson(filterComparison(comparison, ['test/raft.test.ts']))
  expect(named.paths).toEqual(['test/raft.test.ts'])
})

test('a change is labeled with its enclosing definition', () => {
  const [file] = compareParts(root, 'part1', 'part2').changed
  expect(file?.diff.addedLines).toBe(1)
  expect(enclosingDefinitionFinder(file?.after ?? '', 'raft.ts')(3)).toBe('start()')
})

test('a comparison can be filtered to one file', () => {
  const comparison = compareParts(root, 'part1', 'part2')
  expect(filterComparison(comparison, ['test/lab.ts']).paths).toEqual(['test/lab.ts'])
})

test('changed words are marked, and code is highlighted', () => {
  const page = render('part1', 'part2')
  expect(page).toContain('<del><span class="lit">1</span></del>')
  expect(page).toMatch(/<ins><span class="lit">2<\/span>.*<\/ins>/)
  expect(page).toContain('<span class="kw">class</span>')
  expect(page).toMatch(/\.kw {\s+color: light-dark\(/)
})

test.each([
  [
    'a replaced argument',
    '  send(peer, args, "$&")',
    '  send(peer, a < b, "$&")',
    [
      '  send(peer, <del>args</del>, "$&amp;")',
      '  send(peer, <ins>a &lt; b</ins>, "$&amp;")',
    ],
  ],
  [
    'a line that follows a new one',
    'const sorted = [lastLogIndex]',
    'sync()\nconst sorted = [lastLogIndex, 1]',
    ['const sorted = [lastLogIndex]', 'const sorted = [lastLogIndex<ins>, 1</ins>]'],
  ],
  ['unrelated lines', 'this.startElection()', 'this.noteProgress()', []],
  [
    'a wrapped line',
    'term: this.currentTerm, ok: false',
    'term: this.currentTerm,\nok: false',
    [],
  ],
  [
    'joined lines',
    'term: this.currentTerm,\nok: false',
    'term: this.currentTerm, ok: false',
    [],
  ],
])('words are marked only where lines correspond: %s', (_, before, after, expected) => {
  const { diff } = changedFile('a.ts', `${before}\n`, `${after}\n`)
  expect([...markWords(diff.lines).values()].map((html) => html.trimEnd())).toEqual(
    expected,
  )
})

test('comments and template strings keep their color across lines', () => {
  const text = `/*\nconst a\n*/\n\`\nconst $\{b + 1}\n\`\nconst c`
  const lines = highlightLines('raft.ts', text)
  expect(lines[1]).toBe('<span class="com">const a</span>')
  expect(lines[4]).toBe(
    `<span class="str">const $\{</span>b <span class="kw">+</span> ` +
      '<span class="lit">1</span><span class="str">}</span>',
  )
  expect(lines[6]).toBe('<span class="kw">const</span> c')
})

test.each(['ts', 'proto', 'md', 'sh', 'diff', 'unknown'])(
  'highlighting as %s escapes the text and loses none of it',
  (language) => {
    const text = '$ a <b> "&lt;😀" // c\r\n\n# message `<i>`\n+ 1'
    const html = highlightLines(language, text).join('\n')
    expect(html.includes('<span')).toBe(language !== 'unknown')
    expect(html.replace(/<\/?span[^>]*>/g, '')).toBe(
      '$ a &lt;b&gt; "&amp;lt;😀" // c\r\n\n# message `&lt;i&gt;`\n+ 1',
    )
  },
)

test('blank lines, separators and a missing newline are shown as they are', () => {
  writeFile('part12/a.ts', 'a|1|b\n\nold\n')
  writeFile('part13/a.ts', 'a|1|b\n\n\n{{c}}\nold')
  const page = render('part12', 'part13')
  expect(
    rowsIn(page).map(({ kind = '', line, text }) => `${kind}${line}:${text}`),
  ).toEqual([
    '1:a|1|b',
    '2:',
    'del3:old',
    'ins3:',
    'ins4:{{c}}',
    'ins5:old (no newline at the end)',
  ])
})

test('colored spans are split at tags and keep entities intact', () => {
  const line = [
    { length: 3, style: 's1' },
    { length: 2, style: 's2' },
  ]
  expect(highlightHtml('a&lt;<ins>b</ins>cd', line)).toBe(
    '<span class="s1">a&lt;</span><ins><span class="s1">b</span></ins>' +
      '<span class="s2">cd</span>',
  )
  expect(highlightHtml('whatever', [])).toBe('whatever')
})

test('unchanged lines are folded, except near a change', () => {
  const lines = Array.from({ length: 40 }, (_, i) => `line(${i + 1})\n`)
  writeFile('part3/src/raft.ts', lines.join(''))
  writeFile('part4/src/raft.ts', lines.with(19, 'changed\n').join(''))
  const tableBodies = (page: string) => page.match(/<tbody[\s\S]*?<\/tbody>/g) ?? []
  const page = render('part4', 'part3')
  const folded = tableBodies(page).filter((body) => body.includes(' hidden>'))
  const counts = folded.map((body) => body.match(/<tr>/g)?.length)
  expect(counts).toEqual([14, 15])
})

test('a change names the chapter section that explains it', () => {
  const method = (name: string, body: string) => `  ${name}() {\n    ${body}\n  }\n`
  const classOf = (...members: string[]) => `class A {\n${members.join('')}}\n`
  const gap = '  // nothing\n'.repeat(20)
  writeFile('part5/src/raft.ts', classOf('  n = 1\n', gap, method('start', 'old()')))
  const after = classOf(
    '  n = 2\n',
    gap,
    method('start', 'one()'),
    method('stop', 'two()'),
  )
  writeFile('part6/src/raft.ts', after)
  const excerpt = (address: string, text: string) =>
    `<!-- excerpt: part6/src/raft.ts#${address} -->\n\`\`\`ts\n${text}\n\`\`\`\n`
  writeFile(
    'docs/part6.md',
    `# Six\n\n## What <i>it</i> holds\n\n${excerpt('A from "n" to "n"', 'n = 2')}\n` +
      `## How it starts: at once\n\n${excerpt('A.start', 'start() {')}\n` +
      excerpt('A.gone', 'gone() {'),
  )
  writeFile('part6/test/lab.ts', '')
  const page = render('part5', 'part6')
  const links = [...page.matchAll(/Chapter: (.*?)<tr/g)].map(([, html = '']) =>
    textOf(html),
  )
  expect(links).toEqual([
    'What <i>it</i> holds (docs/part6.md:3)',
    'How it starts: at once (docs/part6.md:10)',
  ])
})

test('file names and contents are HTML-escaped', () => {
  const page = render('part1', 'part2')
  // The page's own script is the only one.
  expect(page.match(/<script/g)).toHaveLength(1)
  expect(page).not.toContain('<img')
  expect(page).not.toContain('<b>"')
  expect(page.replace(/<\/?span[^>]*>/g, '')).toContain('&lt;img src')
})

test('the change note comes from the README’s changes section', () => {
  const { html, detailsHtml } = readChangeNote(root, 'part2', link) ?? {}
  expect(html).toContain('<strong>log</strong>')
  expect(html).toContain('# a comment, no heading')
  expect(html?.match(/(?<=<a href=")[^"]*/g)).toEqual([
    '/repo/part2/src/raft.ts',
    '/repo/docs/a.md#b',
    'https://example.com/',
  ])
  expect(html).not.toMatch(/route/i)
  expect(detailsHtml).toMatch(/^<p>The routes:.*<table>.*still of it/s)
  expect(detailsHtml).not.toContain('not of it')
})

test('the page says so if a part has no change note', () => {
  expect(readChangeNote(root, 'part1', link)).toBeNull()
  expect(extractChangesSection('# Part 1\n\ntext\n')).toBeNull()
  for (const part of ['part30', 'part31']) writeFile(`${part}/test/lab.ts`, '')
  expect(render('part30', 'part31')).toContain('part31/README.md has no section')
})

test('off the site, a note gives the file and line instead of a link', () => {
  writeFile('docs/a.md', '# A\n\n## B\n')
  const page = render('part1', 'part2')
  expect(textOf(page)).toContain('And there (docs/a.md:3), or outside.')
  expect(page.match(/(?<=href=")[^#][^"]*/g)).toEqual(['https://example.com/'])
})

test('a reversed pair leaves out the note about what is added', () => {
  const page = render('part2', 'part1')
  expect(page).toContain('runs backward')
  expect(page).not.toContain('<strong>log</strong>')
})
