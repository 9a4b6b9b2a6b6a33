/** A keyboard shortcut, with the description shown in the `?` dialog. */
export interface KeyCommand {
  readonly keys: readonly string[]
  readonly does: string
  readonly run: () => void
}

/** Installs the shortcuts. While a form field has focus, only Escape is handled. */
export function listenToKeys(commands: readonly KeyCommand[]): void {
  const byKey = new Map(commands.flatMap((c) => c.keys.map((key) => [key, c] as const)))
  document.addEventListener('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return
    const target = event.target as HTMLElement
    const isField = target.matches('input:not([type=checkbox]), select, textarea')
    if (isField && event.key !== 'Escape') return
    if (document.querySelector('dialog[open]')) return
    if (isActivation(event.key) && target.matches('button, summary, input, a')) return
    // Leave the scrolling keys to elements that scroll on their own.
    const isInScroller = target.closest('.logs, pre, aside') !== null
    if (isInScroller && SCROLL_KEYS.has(event.key)) return
    const command = byKey.get(event.key)
    if (!command) return
    event.preventDefault()
    command.run()
  })
}

function isActivation(key: string): boolean {
  return key === 'Enter' || key === ' '
}

const SCROLL_KEYS: ReadonlySet<string> = new Set([
  'ArrowUp',
  'ArrowDown',
  'ArrowLeft',
  'ArrowRight',
  'PageUp',
  'PageDown',
  'Home',
  'End',
])

/** How far each key moves in a list. */
const KEY_STEPS: Readonly<Record<string, number>> = {
  ArrowDown: 1,
  ArrowUp: -1,
  PageDown: 10,
  PageUp: -10,
  Home: Number.NEGATIVE_INFINITY,
  End: Number.POSITIVE_INFINITY,
}

/** Handles the keys that move within an element, and keeps them from the shortcuts. */
export function listenToSteps(
  element: HTMLElement,
  move: (step: number, target: HTMLElement) => void,
  steps = KEY_STEPS,
): void {
  element.addEventListener('keydown', (event) => {
    const step = steps[event.key]
    if (step === undefined) return
    event.preventDefault()
    event.stopPropagation()
    move(step, event.target as HTMLElement)
  })
}
