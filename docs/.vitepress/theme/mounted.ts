import { defineComponent, h, onBeforeUnmount, onMounted, ref } from 'vue'

/** Renders into an element, and returns a function that unmounts it. */
type Mount = (root: HTMLElement) => Promise<() => void>

/** A Vue wrapper for a widget whose code loads only when the page is shown. */
export function mounted(name: string, text: string | null, load: () => Promise<Mount>) {
  return defineComponent({
    setup() {
      const root = ref<HTMLElement>()
      let unmount = () => {}
      let isGone = false
      onMounted(async () => {
        const mount = await load()
        if (!root.value || isGone) return
        unmount = await mount(root.value)
        if (isGone) unmount()
      })
      onBeforeUnmount(() => {
        isGone = true
        unmount()
      })
      return () => h('div', { ref: root, class: name }, text ?? undefined)
    },
  })
}
