import { withBase } from 'vitepress'
import { lazyComponent } from './lazy-component.ts'

/** The election demo on the home page. */
export const Election = lazyComponent('election-place', null, async () => {
  const { mountElection } = await import('playground/election')
  const playgroundHref = (hash: string) => withBase(`/playground.html#${hash}`)
  return (root) => mountElection(root, { playgroundHref })
})
