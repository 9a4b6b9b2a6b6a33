import { useRoute } from 'vitepress'
import { nextTick, onMounted, watch } from 'vue'
import oldAnchors from '../old-anchors.json'

/** For each page, where its old anchors lead: `anchor`, or `page#anchor` if it moved. */
const RENAMED_ANCHORS: Readonly<Record<string, Readonly<Record<string, string>>>> =
  oldAnchors

/** Keeps links to renamed headings working. */
export function redirectOldAnchors(): void {
  const route = useRoute()
  const redirect = () => {
    const page = route.data.relativePath.replace(/\.md$/, '')
    const [old, current] =
      Object.entries(RENAMED_ANCHORS[page] ?? {}).find(
        ([anchor]) => `#${encodeURIComponent(anchor)}` === window.location.hash,
      ) ?? []
    // A heading that exists today wins over an old one with the same name.
    if (!old || !current || document.getElementById(old)) return
    if (current.includes('#')) {
      window.location.replace(current.replace('#', '.html#'))
      return
    }
    window.history.replaceState(window.history.state, '', `#${current}`)
    // The heading's own link scrolls it clear of the navigation bar.
    const heading = document.getElementById(current)
    const link = heading?.querySelector<HTMLElement>('.header-anchor')
    if (link) link.click()
    else heading?.scrollIntoView({ block: 'center' })
  }
  onMounted(() => {
    redirect()
    watch(
      () => route.data,
      () => nextTick(redirect),
    )
    window.addEventListener('hashchange', redirect)
  })
}
