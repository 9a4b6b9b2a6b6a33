import { useData, useRoute } from 'vitepress'
import { nextTick, onMounted, watch } from 'vue'

/**
 * Images follow the system's color scheme by default. This makes them follow the site's
 * own dark mode toggle instead.
 */
export function syncImagesWithTheme(): void {
  const { isDark } = useData()
  const route = useRoute()
  const update = () => {
    for (const source of document.querySelectorAll<HTMLSourceElement>(
      '.vp-doc picture > source',
    )) {
      source.media = isDark.value ? 'all' : 'not all'
    }
    // Images scroll horizontally on phones; let keyboard users scroll them too.
    for (const box of document.querySelectorAll<HTMLElement>(
      '.vp-doc picture, .vp-doc p:has(> img)',
    )) {
      if (box.scrollWidth > box.clientWidth) box.tabIndex = 0
    }
  }
  onMounted(() => {
    update()
    watch([isDark, () => route.data], () => nextTick(update))
    highlightLinkedLine()
    watch(
      () => route.data,
      () => nextTick(highlightLinkedLine),
    )
    window.addEventListener('hashchange', highlightLinkedLine)
  })
}

/** Highlights the line named in the URL fragment. */
function highlightLinkedLine(): void {
  for (const line of document.querySelectorAll('.linked-line')) {
    line.classList.remove('linked-line')
  }
  const id = /^#(L\d+)$/.exec(window.location.hash)?.[1]
  const line = id === undefined ? null : document.getElementById(id)
  line?.classList.add('linked-line')
  line?.scrollIntoView({ block: 'center' })
}
