import { h, listen } from './dom.ts'

/** The share of the screen that the details take on a phone. */
const MIN_PERCENT = 8
const DEFAULT_PERCENT = 40
const MAX_PERCENT = 88
const STEP_PERCENT = 10
/** A pointer that moves no farther than this counts as a tap. */
const TAP_TOLERANCE_PX = 4

/**
 * The draggable divider between the table and the details on a phone. The details sit in
 * a sheet below the table, so they never cover the row they explain. CSS hides the
 * divider when both fit side by side.
 */
export function sheetHandle(main: HTMLElement): HTMLElement {
  const handle = h('div', {
    class: 'handle',
    role: 'separator',
    tabindex: 0,
    title: 'Drag to resize; tap to collapse or expand',
    'aria-label': 'Height of the details',
    'aria-orientation': 'horizontal',
    'aria-valuemin': MIN_PERCENT,
    'aria-valuemax': MAX_PERCENT,
  })
  let height = DEFAULT_PERCENT
  const setHeight = (percent: number) => {
    height = Math.round(Math.min(MAX_PERCENT, Math.max(MIN_PERCENT, percent)))
    main.style.setProperty('--sheet', `${height}%`)
    handle.setAttribute('aria-valuenow', String(height))
  }
  setHeight(DEFAULT_PERCENT)
  let startY = 0
  const isTap = ({ clientY }: PointerEvent) =>
    Math.abs(clientY - startY) <= TAP_TOLERANCE_PX
  listen(handle, {
    onpointerdown: (event) => {
      handle.setPointerCapture(event.pointerId)
      startY = event.clientY
    },
    onpointermove: (event) => {
      if (!handle.hasPointerCapture(event.pointerId)) return
      if (isTap(event)) return
      const { bottom, height: totalHeight } = main.getBoundingClientRect()
      setHeight((100 * (bottom - event.clientY)) / totalHeight)
    },
    onpointerup: (event) => {
      if (isTap(event)) setHeight(toggledHeight(height))
    },
    onkeydown: (event) => {
      const newHeight = heightAfterKey(event.key, height)
      if (newHeight === null) return
      event.preventDefault()
      event.stopPropagation()
      setHeight(newHeight)
    },
  })
  return handle
}

function heightAfterKey(key: string, height: number): number | null {
  switch (key) {
    case 'ArrowUp':
      return height + STEP_PERCENT
    case 'ArrowDown':
      return height - STEP_PERCENT
    case 'Home':
      return MIN_PERCENT
    case 'End':
      return MAX_PERCENT
    case 'Enter':
    case ' ':
      return toggledHeight(height)
    default:
      return null
  }
}

function toggledHeight(height: number): number {
  return height > MIN_PERCENT ? MIN_PERCENT : DEFAULT_PERCENT
}
