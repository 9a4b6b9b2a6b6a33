import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { sourcePageFor } from '../../docs/.vitepress/source-pages.ts'
import { ROOT } from '../../tools/src/cli/root.ts'
import { readChapterPassages } from '../../tools/src/diff/chapter.ts'
import { compareParts } from '../../tools/src/diff/compare.ts'
import { readChangeNote } from '../../tools/src/diff/note.ts'
import { linkOnPage, renderDiffPage } from '../../tools/src/diff/page.ts'
import type { PartDiff } from './pages.ts'

/** Writes the page of `npm run diff`, with its links pointing at the site's chapters. */
export function writeDiff({ from, to }: PartDiff, outDir: string): void {
  const comparison = compareParts(ROOT, from, to)
  const urlOf = (target: string) => linkOnPage(comparison, target) ?? siteUrl(target)
  const note = readChangeNote(ROOT, to, urlOf)
  const passages = readChapterPassages(ROOT, to, 'docs').map((passage) => ({
    ...passage,
    href: siteUrl(passage.href),
  }))
  const html = renderDiffPage(comparison, note ? [note] : [], passages)
  writeFileSync(join(outDir, 'index.html'), html)
}

/** The site's page for a file in the repository, relative to a diff. */
function siteUrl(target: string): string {
  const source = target.startsWith('docs/') ? null : sourcePageFor(`../${target}`)
  if (source) return `../../source/${source.slug}.html`
  return target.replace(/^docs\//, '../../').replace(/\.md(?=#|$)/, '.html')
}
