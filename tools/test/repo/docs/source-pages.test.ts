/** Links to the repository's files and folders map to pages on the site. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import {
  asLinkInDocs,
  renderSourcePage,
  searchSections,
  sourcePageFor,
  sourcePages,
} from '../../../../docs/.vitepress/source-pages.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { headingAnchor } from '../../../src/base/markdown/anchor.ts'

test('a folder’s page is its README, or a file listing', () => {
  expect(sourcePageFor('../part1')?.file).toBe('part1/README.md')
  expect(sourcePageFor('../tools/src/sim/simulator')?.slug).toBe(
    'tools-src-sim-simulator',
  )
  expect(sourcePageFor('../nowhere')).toBeNull()
  expect(sourcePageFor('part1.md')).toBeNull()
})

test('a listing links to files that have a page, and names the rest', () => {
  const list = renderSourcePage({
    file: 'tools/src/sim/simulator',
    slug: 'tools-src-sim-simulator',
  })
  expect(list).toContain(
    '- [`invariants/`](/source/tools-src-sim-simulator-invariants)\n',
  )
  const slugs = sourcePages().map(({ slug }) => slug)
  for (const [, slug = ''] of list.matchAll(/\/source\/([^)]+)/g)) {
    expect(slugs).toContain(slug)
  }
  const gallery = renderSourcePage({ file: 'tools/gallery', slug: 'tools-gallery' })
  expect(gallery).toMatch(/^- `[\w.-]+`$/m)
})

const hasGit = existsSync(join(ROOT, '.git'))

test.runIf(hasGit)('a listing leaves out what git doesn’t track', () => {
  const list = renderSourcePage({ file: 'playground', slug: 'playground' })
  expect(list.match(/`(src|node_modules)\/`/g)).toEqual(['`src/`'])
})

test.each([
  ['README.md', 'docs/part1.md#what-to-try', 'part1.md#what-to-try'],
  ['README.md', 'docs/public/ring.svg', 'public/ring.svg'],
  ['README.md', 'docs/.vitepress/sidebar.ts', '../docs/.vitepress/sidebar.ts'],
  ['README.md', '#start-here', '#start-here'],
  ['README.md', 'https://example.org/a.md', 'https://example.org/a.md'],
  ['part2/README.md', 'src/raft.ts#L3', '../part2/src/raft.ts#L3'],
  ['deploy/README.md', '../docs/running.md', 'running.md'],
])('in %s, a link to %s leads to %s', (file, href, link) => {
  expect(asLinkInDocs(file, href)).toBe(link)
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
