/** Excerpts in the chapters must match the code, and a bad address changes nothing. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { transformSync } from 'esbuild'
import { expect, test } from 'vitest'
import {
  type FillResult,
  fillExcerpts,
  main,
} from '../../../../scripts/docs/excerpts.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { findDefinitions } from '../../../src/base/source/definitions.ts'
import { captureOutput } from '../../support/capture-output.ts'
import { tempFolder } from '../../support/temp-folder.ts'

const SOURCE = `import { x } from 'y'

/** A comment. */
export const LIMIT = 10

type Role =
  | 'Follower'
  | 'Leader'

export class Server {
  private readonly id: number
  private lines: string[] = [
    'a',
  ]

  constructor(id: number) {
    this.id = id
  }

  /** Also a comment. */
  private async call(
    id: number,
  ): Promise<void> {
    if (id) {
      this.id = id
    }

    return
  }

  calls = 0
}

scenario('it comes back', 3, async (h) => {
  await h.sleepMs(1)
})

function id(): void {}
`

const fence = '```'
const chapterWith = (address: string, body = '') =>
  `Text.\n\n<!-- excerpt: ${address} -->\n${fence}ts\n${body}${fence}\n\nMore.\n`

function fill(text: string): FillResult {
  return fillExcerpts(text, () => SOURCE)
}

function bodyOf(address: string): string {
  return fill(chapterWith(address)).text.split(`${fence}ts\n`)[1]?.split(fence)[0] ?? ''
}

test('a symbol is quoted in full, without its comment or indentation', () => {
  expect(bodyOf('a.ts#LIMIT')).toBe('export const LIMIT = 10\n')
  expect(bodyOf('a.ts#Role')).toBe("type Role =\n  | 'Follower'\n  | 'Leader'\n")
  expect(bodyOf('a.ts#Server.lines')).toBe("private lines: string[] = [\n  'a',\n]\n")
  expect(bodyOf('a.ts#Server.id')).toBe('private readonly id: number\n')
  expect(bodyOf('a.ts#id')).toBe('function id(): void {}\n')
  expect(bodyOf('a.ts#Server.call')).toMatch(/^private async call\((.|\n)*return\n\}\n$/)
  expect(bodyOf("a.ts#'it comes back'")).toMatch(/^scenario(.|\n)*\n\}\)\n$/)
})

const experiment = (file: string, diff: string) =>
  `<!-- change: ${file} -->\n${fence}diff\n${diff}\n${fence}\n`

test.each([
  ['a.ts', 'Edit [a.ts, lines 6–7](../a.ts#L6-L7)'],
  ['exercises/part1/a.ts', 'Edit exercises/part1/a.ts'],
])('an experiment in %s gets one caption', (file, caption) => {
  const chapter = experiment(file, " type Role =\n-  | 'Follower'\n+  | 'A'\n+  | 'B'")
  const { text } = fill(chapter)
  expect(text).toBe(`${chapter}\n<sub>${caption}</sub>\n`)
  expect(fill(text.replace('6–7', '8–9')).text).toBe(text)
})

test.each([
  ['add: a.ts', 7],
  ['add: b.ts', 6],
  ['change: a.ts', 6],
])('after "%s", a caption says line %i, and links to our line', (marker, line) => {
  const earlier = experiment('a.ts', '+// New\n export const LIMIT = 10')
  const later = experiment('a.ts', '-type Role =')
  const { text } = fill(`${earlier.replace('change: a.ts', marker)}\n${later}`)
  expect(text).toContain(`[a.ts, line ${line}](../a.ts#L6-L6)`)
})

test.each(['-missing', '-  }'])('an experiment must match once, unlike "%s"', (diff) => {
  expect(fill(experiment('a.ts', diff)).problems).toEqual([
    expect.stringContaining('1: this diff must match a.ts in exactly one place'),
  ])
})

test('an excerpt can be limited to a range of lines', () => {
  const address = 'a.ts#Server.call from "if (id)" to "}"'
  expect(bodyOf(address)).toBe('if (id) {\n  this.id = id\n}\n')
})

test('an outdated block is reported with its line, and refreshed', () => {
  const { text, differences } = fill(
    chapterWith('a.ts#LIMIT', 'export const LIMIT = 11\n'),
  )
  expect(differences).toEqual(['5: differs from a.ts#LIMIT'])
  const caption = '<sub>[`LIMIT` in a.ts](../a.ts#L4-L4)</sub>'
  expect(text).toBe(
    chapterWith('a.ts#LIMIT', 'export const LIMIT = 10\n').replace(
      'More',
      `${caption}\n\nMore`,
    ),
  )
  expect(fill(text)).toEqual({ text, differences: [], problems: [] })
})

test('a caption links to the quoted lines, and follows them when they move', () => {
  const { text } = fill(chapterWith('a.ts#Server.call from "if (id)" to "}"'))
  expect(text).toContain('[`Server.call` in a.ts](../a.ts#L24-L26)')
  const moved = fillExcerpts(text, () => `\n${SOURCE}`)
  expect(moved.differences).toHaveLength(1)
  expect(moved.text).toBe(text.replace('L24-L26', 'L25-L27'))
  expect(fillExcerpts(text, () => SOURCE, '').text).toContain('](a.ts#L24-L26)')
})

test.each([
  ['a.ts#Gone', '3: a.ts has no Gone'],
  ['a.ts#Server.gone', '3: a.ts has no Server.gone'],
  ['a.ts#Server.call.id', '3: a.ts has no Server.call.id'],
  // A prefix of a member's name is not a match.
  ['a.ts#Server.cal', '3: a.ts has no Server.cal'],
  ["a.ts#'it comes'", "3: a.ts has no 'it comes'"],
  ['a.ts', '3: "a.ts" is not an address of an excerpt like part1/src/messages.ts#Role'],
  ['a.ts#LIMIT from "no"', '3: a.ts#LIMIT from "no": no line contains "no"'],
  [
    'a.ts#Server from "id" to "}"',
    '3: a.ts#Server from "id" to "}": more than one line contains "id"',
  ],
])('%s is an error, and changes nothing', (address, problem) => {
  const text = chapterWith(address, 'as it was\n')
  expect(fill(text)).toEqual({ text, differences: [], problems: [problem] })
})

test('an address without a block below it is an error', () => {
  const text = 'Text.\n\n<!-- excerpt: a.ts#LIMIT -->\n\nMore.\n'
  expect(fill(text).problems).toEqual(['3: no block of code follows this'])
})

const INVALID_MARKER = 'this comment marks nothing; '

test.each([
  ['a misspelled word', '<!-- excerp: a.ts#LIMIT -->', INVALID_MARKER],
  ['no colon', '<!-- excerpt a.ts#LIMIT -->', INVALID_MARKER],
  ['no address', '<!-- excerpt: -->', INVALID_MARKER],
  ['no spaces', '<!--excerpt: a.ts#LIMIT-->', INVALID_MARKER],
  ['words before it', 'See <!-- excerpt: a.ts#LIMIT -->', INVALID_MARKER],
  ['words after it', '<!-- excerpt: a.ts#LIMIT --> see', INVALID_MARKER],
  ['enough indentation to be code', '    <!-- excerpt: a.ts -->', INVALID_MARKER],
  ['two lines', '<!-- excerpt:\na.ts#LIMIT -->', INVALID_MARKER],
  ['a misspelled run', '<!-- run exit -->', INVALID_MARKER],
  ['a Windows line ending', '<!-- excerpt: a.ts#LIMIT -->\r', 'has a Windows line end'],
])('a marker with %s is an error, and changes nothing', (_what, marker, problem) => {
  const text = `Text.\n\n${marker}\n${fence}ts\nas it was\n${fence}\n`
  const filled = fill(text)
  expect(filled).toMatchObject({ text, differences: [] })
  expect(filled.problems).toEqual([expect.stringContaining(`3: ${problem}`)])
})

test('trailing spaces and markers in inline code are accepted', () => {
  expect(
    fill(chapterWith('a.ts#LIMIT').replace('-->', '-->  ')).differences,
  ).toHaveLength(1)
  expect(fill('Write `<!-- excerp: -->` above it.\n').problems).toEqual([])
})

test('an unterminated block is an error', () => {
  const text = chapterWith('a.ts#LIMIT').replace(/```\n\nMore/, '')
  expect(fill(text)).toMatchObject({ text, problems: ['4: this block does not end'] })
})

test('invalid UTF-8 and paths outside the root are reported with a location', () => {
  const root = tempFolder()
  const stdout = captureOutput()
  const latin = Buffer.from('One.\n\nCaf\xe9.\n', 'latin1')
  writeFileSync(join(root, 'latin.md'), latin)
  writeFileSync(join(root, 'outside.md'), chapterWith('../../etc/passwd#root'))
  expect(main(root, false)).toBe(1)
  expect(stdout()).toBe(
    'latin.md:3: is not UTF-8; save the file in that encoding\n' +
      'outside.md:3: there is no file ../../etc/passwd\n',
  )
  expect(readFileSync(join(root, 'latin.md')).equals(latin)).toBe(true)
})

test('the README’s reading times follow the length of each chapter', () => {
  const root = tempFolder()
  const stdout = captureOutput()
  const table = (short: number, long: number) =>
    `| [A](a.md) | Short | ${short} min | |\n| [B](b.md) | Long | ${long} min | Post |\n`
  const readme = () => readFileSync(join(root, 'README.md'), 'utf8')
  writeFileSync(join(root, 'README.md'), table(5, 5))
  writeFileSync(join(root, 'a.md'), 'word\n')
  writeFileSync(join(root, 'b.md'), 'word '.repeat(2_400))
  expect(main(root, true)).toBe(1)
  expect(stdout()).toMatch(/^README\.md:2: .* b\.md\n/)
  expect(readme()).toBe(table(5, 5))
  expect(main(root, false)).toBe(0)
  expect(readme()).toBe(table(5, 10))
  // Only the filled excerpt makes the chapter long enough to round up.
  writeFileSync(join(root, 'b.ts'), `const TEXT = '${'word '.repeat(200)}'\n`)
  writeFileSync(join(root, 'b.md'), 'word '.repeat(2_400) + chapterWith('b.ts#TEXT'))
  expect(main(root, false)).toBe(0)
  expect(readme()).toBe(table(5, 15))
  expect(main(root, true)).toBe(0)
})

test('a block in a list keeps its indentation', () => {
  const text = `- Text.\n\n  <!-- excerpt: a.ts#Role -->\n  ${fence}ts\n  old\n  ${fence}\n`
  const filled = fill(text)
  expect(filled.differences).toEqual(['5: differs from a.ts#Role'])
  expect(filled.text).toBe(
    `${text.replace('old', "type Role =\n    | 'Follower'\n    | 'Leader'")}\n` +
      '  <sub>[`Role` in a.ts](../a.ts#L6-L8)</sub>\n',
  )
  expect(fill(filled.text).differences).toEqual([])
})

test('an excerpt of more than 22 lines is too long', () => {
  expect(fill(chapterWith('a.ts#Server')).problems[0]).toMatch(
    /has 23 lines, more than 22/,
  )
})

test('every symbol in the parts is found with the right boundaries', {
  tags: 'slow',
}, () => {
  for (const part of ['part1', 'part2', 'part3']) {
    for (const file of ['raft.ts', 'server.ts', 'storage.ts']) {
      if (part !== 'part3' && file === 'storage.ts') continue
      const path = `${part}/src/${file}`
      const source = readFileSync(join(ROOT, path), 'utf8')
      const lines = source.split('\n')
      const definitions = findDefinitions(source, path)
      expect(definitions.map(({ name }) => name)).toEqual(
        expect.arrayContaining(symbolsOf(source)),
      )
      for (const { name, firstLine, lastLine } of definitions) {
        const text = lines.slice(firstLine - 1, lastLine).join('\n')
        // Wrong boundaries would produce a syntax error.
        const code = name.includes('.') ? `class Whole {\n${text}\n}` : text
        expect(() => transformSync(code, { loader: 'ts' }), name).not.toThrow()
      }
    }
  }
})

const TOP_LEVEL_PATTERN = /^(?:export )?(?:class|function|interface|type|const) (\w+)/
const MEMBER_PATTERN = /^ {2}(?:private |readonly )*(\w+)(?:[(:]| =)/

function symbolsOf(source: string): string[] {
  let className = ''
  return source.split('\n').flatMap((line) => {
    const top = TOP_LEVEL_PATTERN.exec(line)?.[1]
    if (top) className = /class/.test(line) ? top : ''
    const member = className && MEMBER_PATTERN.exec(line)?.[1]
    if (top) return [top]
    return member ? [`${className}.${member}`] : []
  })
}
