/** The playground's messages to the user: a status line and an error banner. */
import { h, setText } from 'tools/web/dom'
import { LinkError } from '../../sim/link.ts'
import { describeLoadError } from '../format.ts'

export class Notices {
  readonly caption = h('p', { class: 'caption', 'aria-live': 'polite' })
  readonly errorBanner = h('p', { class: 'problem', role: 'alert', hidden: true })
  /** Appears in the caption on the next render. */
  status = ''

  readonly showLoadError = (error: unknown): void => {
    if (error instanceof LinkError)
      this.showError(`Cannot open this link: ${error.message}.`)
    else this.showError(describeLoadError(error))
  }

  showError(text: string): void {
    this.errorBanner.textContent = text
    this.errorBanner.hidden = false
    this.errorBanner.scrollIntoView({ block: 'center' })
  }

  hideError(): void {
    this.errorBanner.hidden = true
  }

  render(): void {
    this.caption.hidden = this.status === ''
    setText(this.caption, this.status)
  }
}
