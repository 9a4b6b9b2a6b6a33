import { onMounted } from 'vue'

/**
 * VitePress marks its search box as a button, and its results as options that contain
 * links. For screen readers, we make the box a dialog and each link an option.
 */
export function fixSearchAccessibility(): void {
  onMounted(() => {
    const observer = new MutationObserver(() => {
      const box = document.querySelector<HTMLElement>(
        '.VPLocalSearchBox:not([data-fixed])',
      )
      if (!box) return
      box.dataset.fixed = ''
      fixAriaRoles(box)
      new MutationObserver(() => fixAriaRoles(box)).observe(box, {
        attributeFilter: ['aria-owns', 'aria-selected'],
        childList: true,
        subtree: true,
      })
    })
    observer.observe(document.body, { childList: true })
  })
}

function fixAriaRoles(box: HTMLElement): void {
  box.setAttribute('role', 'dialog')
  for (const name of ['aria-owns', 'aria-expanded', 'aria-haspopup']) {
    box.removeAttribute(name)
  }
  for (const key of box.querySelectorAll('kbd[aria-label]:not([role])')) {
    key.setAttribute('role', 'img')
  }
  for (const item of box.querySelectorAll('#localsearch-list > li')) {
    const link = item.querySelector('a')
    if (!link) continue
    if (item.id !== '') link.id = item.id
    item.removeAttribute('id')
    item.removeAttribute('aria-selected')
    item.setAttribute('role', 'presentation')
    link.setAttribute('role', 'option')
    link.removeAttribute('aria-label')
    const isSelected = String(link.classList.contains('selected'))
    // Setting an attribute retriggers the observer, even if the value is unchanged.
    if (link.getAttribute('aria-selected') !== isSelected) {
      link.setAttribute('aria-selected', isSelected)
    }
  }
}
