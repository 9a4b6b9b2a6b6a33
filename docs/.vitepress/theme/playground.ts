import { withBase } from 'vitepress'
import { lazyComponent } from './lazy-component.ts'

/** The site's URL for a line in a repository file. */
function sourceHref(file: string, line: number): string {
  const slug = file.replace(/[^A-Za-z0-9]+/g, '-')
  return withBase(`/source/${slug}.html#L${line}`)
}

export const Playground = lazyComponent('playground-place', 'Loading …', async () => {
  const { mountPlayground } = await import('playground')
  return (root) => mountPlayground(root, { sourceHref })
})

export const Puzzles = lazyComponent('playground-place', 'Loading …', async () => {
  const { mountPuzzles } = await import('playground/puzzles')
  return (root) => mountPuzzles(root, { sourceHref })
})
