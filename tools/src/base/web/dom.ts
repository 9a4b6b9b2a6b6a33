type Child = Node | string | null

type Listeners = {
  readonly [K in keyof HTMLElementEventMap as `on${K}`]?: (
    event: HTMLElementEventMap[K],
  ) => void
}

export type Attributes = Readonly<Record<string, string | number | boolean>>

/** Creates an element. Strings come from logs, so they are never parsed as markup. */
export function h<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: Attributes = {},
  ...children: Child[]
): HTMLElementTagNameMap[K] {
  const element = document.createElement(tag)
  for (const [name, value] of Object.entries(attributes)) {
    if (value === true) element.setAttribute(name, '')
    else if (value !== false) element.setAttribute(name, String(value))
  }
  for (const child of children) if (child !== null) element.append(child)
  return element
}

export function listen<E extends HTMLElement>(element: E, listeners: Listeners): E {
  for (const [name, listener] of Object.entries(listeners)) {
    element.addEventListener(name.slice(2), listener as EventListener)
  }
  return element
}

export function button(
  label: string,
  onclick: () => void,
  attributes: Attributes = {},
): HTMLButtonElement {
  return listen(h('button', { type: 'button', ...attributes }, label), { onclick })
}

/** Creates an SVG element. Strings become text nodes. */
export function svg<K extends keyof SVGElementTagNameMap>(
  tag: K,
  attributes: Attributes = {},
  ...children: (Node | string)[]
): SVGElementTagNameMap[K] {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag)
  setAttributes(element, attributes)
  element.append(...children)
  return element
}

/** Skips unchanged attributes, since little changes from frame to frame. */
export function setAttributes(element: Element, attributes: Attributes): void {
  for (const [name, value] of Object.entries(attributes)) {
    const text = String(value)
    if (element.getAttribute(name) !== text) element.setAttribute(name, text)
  }
}

/** Rewriting an unchanged text would disturb a click or the focus. */
export function setText(element: Element, text: string): void {
  if (element.textContent !== text) element.textContent = text
}

/** A name and its value, for a `dl`. */
export function definition(name: string, value: string | number = '–'): HTMLElement {
  return h('div', {}, h('dt', {}, name), h('dd', {}, String(value)))
}
