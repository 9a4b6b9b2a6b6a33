/** A notice that goes away by itself. */
import { h } from '../../../base/web/dom.ts'

const TOAST_MS = 5000

export class Toast {
  readonly element = h('p', { class: 'toast', role: 'status' })
  private timer = 0

  /** An empty text clears the notice. */
  show(text: string): void {
    clearTimeout(this.timer)
    this.element.textContent = text
    if (text) this.timer = window.setTimeout(() => this.show(''), TOAST_MS)
  }
}
