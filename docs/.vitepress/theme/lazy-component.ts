import { defineComponent, h, onBeforeUnmount, onMounted, ref } from 'vue'

/** Renders into an element, and returns a function that unmounts it. */
type Mount = (root: HTMLElement) => Promise<() => void>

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
      onMounted(async () => {
        const mount = await load()
        if (!root.value || isUnmounted) return
        unmount = await mount(root.value)
        if (isUnmounted) unmount()
      })
      onBeforeUnmount(() => {
        isUnmounted = true
        unmount()
      })
      return () => h('div', { ref: root, class: className }, placeholder ?? undefined)
    },
  })
}
