/** Lists the gallery's bugs on its page, and links the chapters to their stored runs. */
import type { MarkdownRenderer } from 'vitepress'
import cases from '../../playground/src/explorer/cases.json' with { type: 'json' }
import runs from '../../playground/src/sim/runs.json' with { type: 'json' }
import { type GalleryBug, readGallery } from '../../tools/src/base/parts/gallery-bugs.ts'
import { renderFence } from './fences.ts'
import type { Token } from './images.ts'
import { keepWordsWhole } from './whole-words.ts'

const MARKER = /^<!-- bugs -->$/m
const RUN_LINK = /^(.*playground\.md#)mistake=([^&]*)$/
const RUNS: Record<string, { invariant: string; link: string }> = runs
const CASES: Record<string, { violation: { invariant: string } }> = cases

export function listGalleryBugs(md: MarkdownRenderer): void {
  md.core.ruler.before('block', 'gallery-list', (state) => {
    state.src = state.src.replace(MARKER, () => {
      const { bugs } = readGallery()
      const parts = [...new Set(bugs.map(({ part }) => part))].sort()
      return parts
        .flatMap((part) => [
          `## ${part.replace('part', 'Part ')}`,
          ...bugs
            .filter((bug) => bug.part === part)
            .map((bug) => renderBug(bug, md.utils.escapeHtml)),
        ])
        .join('\n\n')
    })
  })
}

/** A chapter names only the bug, because an edit to a part can replace its stored run. */
export function linkGalleryRuns({ tokens }: { tokens: Token[] }): void {
  for (const token of tokens.flatMap(({ children }) => children ?? [])) {
    const [, page, name = ''] = RUN_LINK.exec(token.attrGet('href') ?? '') ?? []
    if (!page) continue
    const run = RUNS[name]
    if (!run) {
      throw new Error(
        `a link names the bug "${name}", which has no run in playground/src/sim/runs.json`,
      )
    }
    token.attrSet('href', page + run.link)
  }
}

/** It has no blank line, so Markdown leaves it alone, and `v-pre` makes Vue do so. */
function renderBug(bug: GalleryBug, text: (raw: string) => string): string {
  const { name, title, description, breaks, seen, path, diff } = bug
  const run = RUNS[name]
  const { invariant = '' } = run ?? CASES[name]?.violation ?? {}
  const hunks = diff.slice(diff.indexOf('@@'))
  const command = keepWordsWhole(`npm run gallery -- run ${text(name)}`)
  const link = run
    ? `<a href="playground.html#${text(run.link)}">Run it beside the original</a>, or in`
    : 'Run it in'
  return [
    `<details class="bug" id="${text(name)}" v-pre>`,
    `<summary>${text(title)} <small>${text(invariant)}</small></summary>`,
    `<p>${text(description)}</p>`,
    `<p><b>Violates</b> ${text(breaks)}<br><b>Seen:</b> ${text(seen)}</p>`,
    `<p>The change to <code>${text(path)}</code>:</p>`,
    `<div class="language-diff">${renderFence(hunks, 'diff')}</div>`,
    `<p>${link} a terminal: <code>${command}</code></p>`,
    '</details>',
  ].join('\n')
}
