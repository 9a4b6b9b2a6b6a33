/** Links to the repository's files and folders map to pages on the site. */
import { expect, test } from 'vitest'
import {
  renderSourcePage,
  searchSections,
  sourcePageFor,
  sourcePages,
} from '../../../docs/.vitepress/source-pages.ts'
import { headingAnchor } from '../../src/markdown/anchor.ts'

test('a folder’s page is its README, or a file listing', () => {
  expect(sourcePageFor('../part1')?.file).toBe('part1/README.md')
  expect(sourcePageFor('../tools/src/simulator')?.slug).toBe('tools-src-simulator')
  expect(sourcePageFor('../nowhere')).toBeNull()
  expect(sourcePageFor('part1.md')).toBeNull()
})

test('a listing links to files that have a page, and names the rest', () => {
  const list = renderSourcePage({
    file: 'tools/src/simulator',
    slug: 'tools-src-simulator',
  })
  expect(list).toContain('- [`invariants/`](/source/tools-src-simulator-invariants)\n')
  const slugs = sourcePages().map(({ slug }) => slug)
  for (const [, slug = ''] of list.matchAll(/\/source\/([^)]+)/g)) {
    expect(slugs).toContain(slug)
  }
  const gallery = renderSourcePage({ file: 'tools/gallery', slug: 'tools-gallery' })
  expect(gallery).toMatch(/^- `[\w.-]+`$/m)
})

test('search skips a definition that is unchanged from the previous part', () => {
  const names = (part: string) =>
    searchSections(`source/${part}-src-raft-ts.md`)?.map(({ titles }) => titles.at(-1))
  expect(names('part2')).toContain('commitUpTo')
  expect(names('part4')).not.toContain('commitUpTo')
})

test('heading anchors match the ones that code hosts generate', () => {
  expect(headingAnchor("A follower's patience")).toBe('a-followers-patience')
  expect(headingAnchor('Over HTTP: 409 and 410')).toBe('over-http-409-and-410')
  expect(headingAnchor('`part1`, and a_b')).toBe('part1-and-a_b')
})
