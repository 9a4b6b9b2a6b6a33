/** Checks for broken links in Markdown files. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { expect, test } from 'vitest'
import { anchorOf } from '../../src/markdown/anchor.ts'
import { markdownFiles } from '../../src/markdown/files.ts'
import { headingsOf, linksOf } from '../../src/markdown/read.ts'

const ROOT = join(import.meta.dirname, '../../..')

function anchorsIn(text: string): string[] {
  return headingsOf(text).map((heading) => anchorOf(heading.text))
}

/** What is wrong with a link, or null. */
function problemOf(file: string, target: string): string | null {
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
  const full = path === '' ? file : base
  const found = [
    full,
    `${full}.md`,
    join(dirname(full), 'public', relative(dirname(full), full)),
  ].find((candidate) => existsSync(candidate))
  if (found === undefined) return 'points to a missing file'
  // A fragment with "=" holds a page's initial state, not a heading.
  if (anchor === undefined || anchor.includes('=') || !found.endsWith('.md')) return null
  const isThere = anchorsIn(readFileSync(found, 'utf8')).includes(anchor)
  return isThere ? null : `points to a missing heading "${anchor}"`
}

test.each(markdownFiles(ROOT))('%s has no broken links', (name) => {
  const file = join(ROOT, name)
  const problems = linksOf(readFileSync(file, 'utf8')).flatMap(({ target, line }) => {
    const problem = problemOf(file, target)
    return problem === null ? [] : [`${name}:${line}: ${target} ${problem}`]
  })
  expect(problems).toEqual([])
})

test('broken links are reported', () => {
  const readme = join(ROOT, 'README.md')
  expect(problemOf(readme, 'docs/nowhere.md')).toBe('points to a missing file')
  expect(problemOf(readme, 'docs/part1.md#nowhere')).toBe(
    'points to a missing heading "nowhere"',
  )
  expect(problemOf(readme, 'docs/part1.md#one-turn-at-a-time')).toBeNull()
  expect(problemOf(readme, 'http://example')).toBe('is not an https URL')
  expect(linksOf('<img src="a.png">')).toEqual([{ target: 'a.png', line: 1 }])
  expect(linksOf('`[a](b)` [c](d)\n```\n[e](f)\n```')).toEqual([
    { target: 'd', line: 1 },
  ])
})
