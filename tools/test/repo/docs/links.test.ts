/** Checks for broken links in Markdown files. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { headingAnchor } from '../../../src/base/markdown/anchor.ts'
import { markdownFiles } from '../../../src/base/markdown/files.ts'
import { parseHeadings, parseLinks } from '../../../src/base/markdown/read.ts'

/** Hundreds of links point into the same few chapters. */
const anchorsByFile = new Map<string, string[]>()

function anchorsIn(file: string): string[] {
  const anchors =
    anchorsByFile.get(file) ??
    parseHeadings(readFileSync(file, 'utf8')).map(({ text }) => headingAnchor(text))
  anchorsByFile.set(file, anchors)
  return anchors
}

/** What is wrong with a link, or null. */
function checkLink(file: string, target: string): string | null {
  if (/^[a-z]+:/.test(target)) {
    // External links are checked for syntax only.
    const url = URL.canParse(target) ? new URL(target) : null
    const isWeb = url?.protocol === 'https:' && url.hostname.includes('.')
    return isWeb ? null : 'is not an https URL'
  }
  const [path = '', anchor] = target.split('#')
  const base = path.startsWith('/')
    ? join(ROOT, 'docs', path)
    : join(dirname(file), path)
  const fullPath = path === '' ? file : base
  const targetFile = [
    fullPath,
    `${fullPath}.md`,
    join(dirname(fullPath), 'public', relative(dirname(fullPath), fullPath)),
  ].find((candidate) => existsSync(candidate))
  if (targetFile === undefined) return 'points to a missing file'
  // A fragment with "=" holds a page's initial state, not a heading.
  if (anchor === undefined || anchor.includes('=') || !targetFile.endsWith('.md'))
    return null
  const hasAnchor = anchorsIn(targetFile).includes(anchor)
  return hasAnchor ? null : `points to a missing heading "${anchor}"`
}

test.each(markdownFiles(ROOT))('%s has no broken links', (name) => {
  const file = join(ROOT, name)
  const problems = parseLinks(readFileSync(file, 'utf8')).flatMap(({ target, line }) => {
    const problem = checkLink(file, target)
    return problem === null ? [] : [`${name}:${line}: ${target} ${problem}`]
  })
  expect(problems).toEqual([])
})

test('broken links are reported', () => {
  const readme = join(ROOT, 'README.md')
  expect(checkLink(readme, 'docs/nowhere.md')).toBe('points to a missing file')
  expect(checkLink(readme, 'docs/part1.md#nowhere')).toBe(
    'points to a missing heading "nowhere"',
  )
  expect(checkLink(readme, 'docs/part1.md#the-event-loop')).toBeNull()
  expect(checkLink(readme, 'http://example')).toBe('is not an https URL')
  expect(parseLinks('<img src="a.png">')).toEqual([{ target: 'a.png', line: 1 }])
  expect(parseLinks('`[a](b)` [c](d)\n```\n[e](f)\n```')).toEqual([
    { target: 'd', line: 1 },
  ])
})
