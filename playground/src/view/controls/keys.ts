/** Keyboard shortcuts: RaftScope's, plus a few more. */
import { button, h } from 'tools/web/dom'
import type { Part } from '../../sim/part.ts'

/** Each shortcut's `KeyboardEvent.key` values, label and description. */
const SHORTCUTS = [
  { keys: [' ', '.'], shown: 'space', does: 'play or pause; in a scene, next caption' },
  { keys: ['ArrowRight'], shown: '→', does: 'next event, or a scene’s next caption' },
  { keys: ['ArrowLeft'], shown: '←', does: 'previous event or caption' },
  { keys: ['+', '='], shown: '+', does: 'faster' },
  { keys: ['-'], shown: '−', does: 'slower' },
  { keys: ['c'], shown: 'C', does: 'submit a command; from part 4, send a put' },
  { keys: ['r'], shown: 'R', does: 'crash and restart the leader' },
  { keys: ['t'], shown: 'T', does: 'stagger the election timers' },
  { keys: ['a'], shown: 'A', does: 'align the timers to force a split vote' },
  {
    keys: ['u'],
    shown: 'U',
    does: 'toggle message loss, delay and duplication',
  },
  { keys: ['b'], shown: 'B', does: 'heal all faults' },
  { keys: ['l'], shown: 'L', does: 'load a scene with diverging logs' },
  { keys: ['f'], shown: 'F', does: 'discard later actions' },
  { keys: ['?'], shown: '?', does: 'show this help' },
] as const

export type ShortcutKey = (typeof SHORTCUTS)[number]['shown']

/** The shortcut that was pressed, if it was meant for the playground. */
export function shortcutForEvent(
  event: KeyboardEvent,
  element: HTMLElement,
  isInScene: boolean,
): ShortcutKey | null {
  if (event.ctrlKey || event.metaKey || event.altKey) return null
  const target = event.target as Element
  // After a navigation, the focus is on the site's link, or wherever its router put it.
  const ignoresKeys = target.matches('body, a, button, [tabindex="-1"]')
  const isOutside = !ignoresKeys && !element.contains(target)
  // The scene menu keeps the focus after a choice, and ↑ and ↓ still work in it.
  const isStep = isInScene && /^Arrow(Left|Right)$/.test(event.key)
  const isField = target.matches('input:not([type=range], [type=checkbox]), select')
  if (isOutside || (isField && !isStep)) return null
  // A dialog that has just closed may keep the focus until the next frame.
  if (target.closest('dialog[open], [aria-haspopup=listbox]')) return null
  const pressed = event.key.length === 1 ? event.key.toLowerCase() : event.key
  // The space bar activates a focused button.
  const isButton = target.matches('button, summary, [role=button], [type=checkbox]')
  if (pressed === ' ' && isButton) return null
  return (
    SHORTCUTS.find(({ keys }) => (keys as readonly string[]).includes(pressed))?.shown ??
    null
  )
}

/** A clicked button gives up the focus, or the space bar would press it again. */
export function releaseClickedButton({ detail, target }: MouseEvent): void {
  const clicked = (target as Element).closest<HTMLElement>('button, [role=button]')
  // A key press also fires a click, but with a count of 0.
  if (detail > 0 && !clicked?.closest('dialog')) clicked?.blur()
}

/** A double click on a fault's button would undo the fault, or inject two. */
export function ignoreSecondClick(event: MouseEvent): void {
  const isFault = (event.target as Element).closest('.server, .message, .faults, .stage')
  if (isFault && event.detail === 2) event.stopPropagation()
}

/** Whether a part has what a shortcut needs. */
export function isSupported(key: ShortcutKey, { hasLog, adapter }: Part): boolean {
  if (key === 'C') return hasLog
  return key !== 'R' || adapter.storage !== undefined
}

/** The most common shortcuts. Those that come and go are first, so the rest stay put. */
const SUMMARY_KEYS: readonly (readonly [ShortcutKey, string])[] = [
  ['B', 'heal all'],
  ['R', 'restart leader'],
  ['C', 'command'],
  ['space', 'play'],
  ['←', 'back'],
  ['→', 'step'],
  ['?', 'all keys'],
]

/** One line with the shortcuts that would work right now. */
export class KeySummary {
  private readonly items = SUMMARY_KEYS.map(([key, label]) => {
    return { key, element: h('span', {}, h('kbd', {}, key), ` ${label}`) }
  })
  readonly element = h(
    'p',
    { class: 'keys' },
    ...this.items.map(({ element }) => element),
  )

  render(works: (key: ShortcutKey) => boolean): void {
    for (const { key, element } of this.items) element.hidden = !works(key)
  }
}

export class KeyHelp {
  readonly element = h('dialog', { class: 'key-help', 'aria-label': 'Keys' })

  open(part: Part): void {
    const rows = SHORTCUTS.filter(({ shown }) => isSupported(shown, part)).map(
      ({ shown, does }) =>
        h('div', {}, h('dt', {}, h('kbd', {}, shown)), h('dd', {}, does)),
    )
    this.element.replaceChildren(
      h('h3', {}, 'Keys'),
      h('p', { class: 'note' }, 'These match RaftScope’s shortcuts where it has them.'),
      h('dl', {}, ...rows),
      button('Close', () => this.element.close()),
    )
    this.element.showModal()
  }
}
