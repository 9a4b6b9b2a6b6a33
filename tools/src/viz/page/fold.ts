import { button } from './dom.ts'

/** A button that folds a panel away, and brings it back. */
export function foldButton(label: string, panel: HTMLElement): HTMLButtonElement {
  const toggle = () =>
    element.setAttribute('aria-expanded', String(!panel.classList.toggle('folded')))
  const element = button(label, toggle, { class: 'fold', 'aria-expanded': 'true' })
  return element
}
