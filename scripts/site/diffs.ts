import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../tools/src/cli/root.ts'
import { readChapterPassages } from '../../tools/src/diff/chapter.ts'
import { compareParts } from '../../tools/src/diff/compare.ts'
import { readChangeNote } from '../../tools/src/diff/note.ts'
import { renderDiffPage } from '../../tools/src/diff/page.ts'
import type { PartDiff } from './pages.ts'

/** Writes the page of `npm run diff`, with its links pointing at the site's chapters. */
export function writeDiff({ from, to }: PartDiff, outDir: string): void {
  const note = readChangeNote(ROOT, to)
  const passages = readChapterPassages(ROOT, to, '../..').map((passage) => ({
    ...passage,
    href: passage.href.replace('.md#', '.html#'),
  }))
  const comparison = compareParts(ROOT, from, to)
  const html = renderDiffPage(comparison, note ? [note] : [], passages)
  writeFileSync(join(outDir, 'index.html'), html)
}
