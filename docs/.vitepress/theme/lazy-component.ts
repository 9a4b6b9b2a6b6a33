import { defineComponent, h, onBeforeUnmount, onMounted, ref } from 'vue'
import { keepPlace } from './history.ts'

/** Renders into an element, and returns a function that unmounts it. */
type Mount = (root: HTMLElement) => Promise<() => void>

const LOAD_ERROR = 'Could not load the code. Check your connection and reload the page.'

/** A Vue wrapper for a widget whose code loads only when the page is shown. */
export function lazyComponent(
  className: string,
  placeholder: string | null,
  load: () => Promise<Mount>,
) {
  return defineComponent({
    setup() {
      const root = ref<HTMLElement>()
      let unmount = () => {}
      let isUnmounted = false
      const hasFailed = ref(false)
      const start = async () => {
        const mount = await load()
        if (!root.value || isUnmounted) return
        unmount = await mount(root.value)
        if (isUnmounted) unmount()
        else keepPlace()
      }
      onMounted(() =>
        start().catch((error) => {
          hasFailed.value = true
          throw error
        }),
      )
      onBeforeUnmount(() => {
        isUnmounted = true
        unmount()
      })
      return () =>
        hasFailed.value
          ? h('p', { role: 'alert' }, LOAD_ERROR)
          : h('div', { ref: root, class: className }, placeholder ?? undefined)
    },
  })
}
