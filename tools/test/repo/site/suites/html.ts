/** Checks the built site's HTML files, which needs no browser. */

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { CHAPTERS, GUIDES } from '../../../../../docs/.vitepress/sidebar.ts'
import cases from '../../../../../playground/src/explorer/cases.json' with {
  type: 'json',
}
import { listFilesRecursively } from '../../../../src/base/parts/files.ts'
import { readGallery } from '../../../../src/base/parts/gallery-bugs.ts'
import { chapters, siteDir } from '../built-site.ts'
import { BASE } from '../site.ts'

function readHtml(name: string): string {
  return readFileSync(join(siteDir, `${name}.html`), 'utf8')
}

test('Next and Previous lead through the whole sidebar', () => {
  const links = [...CHAPTERS, ...GUIDES.flatMap(({ items }) => items)]
  const names = links.flatMap(({ link }) => (link.includes('#') ? [] : link.slice(1)))
  for (const [i, name] of names.entries()) {
    const text = readHtml(name)
    const neighbors = ['prev', 'next'].map(
      (side) =>
        new RegExp(`pager-link ${side}" href="${BASE}(.*?).html"`).exec(text)?.[1],
    )
    expect(neighbors, name).toEqual([names[i - 1], names[i + 1]])
    expect(text).toContain('VPNavBarSearch')
    expect(text).toContain(`href="${BASE}playground.html"`)
  }
})

test('pages link to the repository, and show how to clone it before any command', () => {
  for (const name of ['index', 'playground', 'source/part1-src-raft-ts', ...chapters()])
    expect(readHtml(name), name).toContain('href="https://example.org/class/raft"')
  for (const name of ['index', 'part0', 'part1']) {
    const [firstBlock = ''] = /<pre.*?<\/pre>/s.exec(readHtml(name)) ?? []
    expect(firstBlock.replace(/<.*?>/g, ''), name).toBe(
      'git clone https://example.org/class/raft\ncd raft',
    )
  }
})

test('the site loads no external resources', () => {
  for (const name of ['index', 'playground', ...chapters()]) {
    expect(readHtml(name)).not.toMatch(/<(script|link|img)[^>]+(src|href)="https?:/)
  }
})

test('the home page links to the licenses of packages, workers and fonts', () => {
  expect(readHtml('index')).toContain(`href="${BASE}licenses.txt"`)
  const sections = readFileSync(join(siteDir, 'licenses.txt'), 'utf8').split('\n## ')
  // Only a worker imports sucrase.
  for (const name of ['vue', '@codemirror/view', 'sucrase', 'DejaVu', 'Inter']) {
    const section = sections.find((text) => text.startsWith(`${name} `))
    expect(section, name).toMatch(/Copyright.*Permission is hereby granted/s)
  }
})

test('every image has its size, so that loading it moves no heading', () => {
  const images = ['index', 'problems', ...chapters()].flatMap(
    (name) => readHtml(name).match(/<img (?:[^>"]|"[^"]*")*>/g) ?? [],
  )
  expect(images.join()).toMatch(/\.png.*\.svg/s)
  expect(images.filter((tag) => !/ width="\d+" height="\d+"/.test(tag))).toEqual([])
})

test('every link leads to a page, and none to raw Markdown', () => {
  const pages = listFilesRecursively(siteDir).filter((file) => file.endsWith('.html'))
  const problems = pages.flatMap((file) => {
    const html = readFileSync(join(siteDir, file), 'utf8')
    const links = [...html.matchAll(/<a [^>]*?href="(?!https:)([^"#]+)/g)]
    const broken = links.flatMap(([, href = '']) => {
      const { pathname } = new URL(href, `http://localhost${BASE}${file}`)
      return existsSync(join(siteDir, pathname.slice(BASE.length))) ? [] : href
    })
    const isRaw = html.includes('language-md line-numbers-mode')
    return [...broken, ...(isRaw ? ['raw Markdown'] : [])].map(
      (text) => `${file}: ${text}`,
    )
  })
  expect(problems).toEqual([])
  expect(readHtml('source/part1-src-raft-ts')).toContain('part1/src/raft.ts')
  expect(readHtml('source/README-md')).toMatch(/<h2 id="start-here".*part0\.html/s)
})

test('every link and resource stays under the base path', () => {
  for (const name of ['index', 'playground', 'cli', ...chapters()]) {
    const urls = [...readHtml(name).matchAll(/ (?:href|src|srcset)="(\/[^"]*)"/g)]
    const outside = urls.map(([, url]) => url).filter((url) => !url?.startsWith(BASE))
    expect(outside, name).toEqual([])
  }
})

test('the gallery lists every bug, with its invariant and its run', () => {
  const rows = readHtml('gallery').split('<details').slice(1)
  for (const { name } of readGallery().bugs) {
    const row = rows.find((row) => row.includes(`id="${name}"`))
    expect(row, name).toMatch(/<small>\w.*Seen:.*@@/s)
    expect(row?.includes(`mistake=${name}&`), name).toBe(!(name in cases))
  }
})

test('every linked timeline and diff exists', () => {
  for (const chapter of chapters().slice(1)) {
    const links = readHtml(chapter).matchAll(/href="((?:timelines|diffs)\/[^"#]+)/g)
    const paths = [...links].map(([, path = '']) => path)
    expect(paths.length, chapter).toBeGreaterThan(1)
    expect(paths.includes(`diffs/${chapter}/index.html`)).toBe(chapter !== 'part1')
    expect(paths.filter((path) => !existsSync(join(siteDir, path)))).toEqual([])
  }
})

test('the home page’s Compare card opens a diff, past the router', () => {
  const cards = readHtml('index').split('<a ')
  const card = cards.find((card) => card.includes('>Compare<'))
  expect(card).toContain(`href="${BASE}diffs/part2/index.html"`)
  expect(card).toContain('target="_self"')
})

test('a chapter’s timeline link names the moment that its text discusses', () => {
  // The first is the last event that the block quotes, and the second is chosen.
  expect(readHtml('part6')).toContain('index.html#at=598.503"')
  expect(readHtml('part3')).toContain('index.html#at=700.000"')
})
