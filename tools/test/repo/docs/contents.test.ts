/** The README and the site's sidebar list every page, in the same groups. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { CHAPTERS, GUIDES } from '../../../../docs/.vitepress/sidebar.ts'
import { DOCS_DIR, sourcePageFor } from '../../../../docs/.vitepress/source-pages.ts'
import { fillReadingTimes } from '../../../../scripts/docs/reading-times.ts'
import { parseLinks } from '../../../src/base/markdown/read.ts'
import { listFolder } from '../../../src/base/parts/files.ts'

const README = readFileSync(join(DOCS_DIR, '../README.md'), 'utf8')

/** Where the site shows a file that the README links to. */
function siteLink(target: string): string {
  return target.startsWith('docs/')
    ? target.replace(/^docs(.+)\.md/, '$1')
    : `/source/${sourcePageFor(`../${target}`)?.slug}`
}

/** The pages in one row of the README's table of guides. */
function pagesFor(group: string): string[] {
  const row = README.split('\n').find((line) => line.startsWith(`| ${group} |`))
  return parseLinks(row ?? '').map(({ target }) => siteLink(target))
}

test('the sidebar lists every page', () => {
  const listed = [...CHAPTERS, ...GUIDES.flatMap(({ items }) => items)]
  const pages = listFolder(DOCS_DIR)
    .filter((name) => name.endsWith('.md') && name !== 'index.md')
    .map((name) => siteLink(`docs/${name}`))
  expect(pages.filter((page) => !listed.some(({ link }) => link === page))).toEqual([])
})

test.each(GUIDES)('the README has the sidebar’s group $text', ({ text, items }) => {
  expect(pagesFor(text)).toEqual(items.map(({ link }) => link))
})

test('the README gives a reading time for every chapter', () => {
  const timed: string[] = []
  fillReadingTimes(README, (file) => {
    timed.push(siteLink(file))
    return null
  })
  expect(timed).toEqual(CHAPTERS.map(({ link }) => link))
})
