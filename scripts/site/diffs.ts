import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { sourcePageFor } from '../../docs/.vitepress/source-pages.ts'
import { ROOT } from '../../tools/src/base/cli/root.ts'
import { git } from '../../tools/src/base/parts/edited.ts'
import { compareParts } from '../../tools/src/course/diff/compare.ts'
import { listSourceFiles } from '../../tools/src/course/diff/files.ts'
import { renderDiffPage } from '../../tools/src/course/diff/page.ts'
import { chapterDiff, type PartDiff } from './pages.ts'

const SITE_FONT =
  'docs/node_modules/vitepress/dist/client/theme-default/fonts/inter-roman-latin.woff2'

/** Writes the page of `npm run diff`, with its links pointing at the site's chapters. */
export function writeDiff({ from, to }: PartDiff, outDir: string): void {
  const comparison = compareParts(ROOT, from, to, [from, to].flatMap(publishedFiles))
  const html = renderDiffPage(ROOT, comparison, {
    urlOf: siteUrl,
    home: { text: 'Raft in TypeScript', href: '../../' },
    links: linksFrom(Number(to.slice('part'.length))),
    style: siteStyle(),
  })
  writeFileSync(join(outDir, 'index.html'), html)
}

/** The site doesn't even name a reader's own files. An unpacked archive has no git. */
function publishedFiles(part: string): string[] {
  const tracked = git(ROOT, ['-C', part, 'ls-files', '-z'])
  return tracked ? tracked.split('\0') : listSourceFiles(join(ROOT, part)).paths
}

/** The chapter, and the diffs before and after this one. */
function linksFrom(part: number): { text: string; href: string }[] {
  const diffLink = (other: number, text: string) => {
    const diff = chapterDiff(`part${other}.md`)
    const exists = diff && existsSync(join(ROOT, 'docs', `${diff.to}.md`))
    return exists ? [{ text, href: `../../${diff.path}/index.html` }] : []
  }
  return [
    { text: `Read part ${part}`, href: `../../part${part}.html` },
    ...diffLink(part - 1, '← Previous diff'),
    ...diffLink(part + 1, 'Next diff →'),
  ]
}

/** The font is embedded, because the site's copy has a name that changes. */
function siteStyle(): string {
  const font = readFileSync(join(ROOT, SITE_FONT)).toString('base64')
  const source = `url(data:font/woff2;base64,${font})`
  const fontFace = `@font-face { font-family: Inter; font-weight: 100 900; src: ${source} }`
  return fontFace + readFileSync(new URL('diff.css', import.meta.url), 'utf8')
}

/** The site's page for a file in the repository, relative to a diff. */
function siteUrl(target: string): string {
  const source = target.startsWith('docs/') ? null : sourcePageFor(`../${target}`)
  if (source) return `../../source/${source.slug}.html`
  return target.replace(/^docs\//, '../../').replace(/\.md(?=#|$)/, '.html')
}
