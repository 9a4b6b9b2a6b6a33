import { setAttributes } from 'tools/web/dom'

/** Makes an SVG element act as a button. */
export function makeButton(element: SVGElement, onPress: () => void): void {
  setAttributes(element, { tabindex: '0', role: 'button' })
  element.addEventListener('click', onPress)
  element.addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' && event.key !== ' ') return
    event.preventDefault()
    event.stopPropagation()
    onPress()
  })
}
