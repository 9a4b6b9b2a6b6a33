import { h, listen } from 'tools/web/dom'
import { highlightLines } from '../code/highlight.ts'

/** How far Page Up and Page Down move. */
const PAGE_LINES = 20

/** A source listing in which one line can be selected by mouse or keyboard. */
export class CodeList {
  readonly element = h('ol', { class: 'listing', tabindex: 0 })
  private readonly onSelect: (line: number) => void
  private rows: HTMLElement[] = []
  private selectedLine: number | null = null

  constructor(onSelect: (line: number) => void) {
    this.onSelect = onSelect
    listen(this.element, {
      onclick: ({ target }) => {
        const row = (target as Element).closest<HTMLElement>('[role=option]')
        if (row) this.select(this.rows.indexOf(row) + 1)
      },
      onkeydown: (event) => {
        const line = this.lineAfterKey(event.key)
        if (line === null) return
        event.preventDefault()
        this.select(line)
      },
    })
  }

  show(file: string, text: string): void {
    this.selectedLine = null
    this.element.setAttribute('role', 'listbox')
    this.element.setAttribute('aria-label', `Source of ${file}`)
    this.element.removeAttribute('aria-activedescendant')
    this.rows = highlightLines(text.trimEnd()).map((tokens, i) => {
      const code = tokens.map(({ text, className: cssClass }) => {
        return cssClass === '' ? text : h('span', { class: cssClass }, text)
      })
      const row = h(
        'li',
        { class: 'line', id: `line-${i + 1}` },
        h('span', { class: 'number', 'aria-hidden': 'true' }, String(i + 1)),
        ...(code.length === 0 ? [' '] : code),
      )
      row.setAttribute('role', 'option')
      if (code.length === 0) row.setAttribute('aria-label', `${i + 1}, empty`)
      row.setAttribute('aria-selected', 'false')
      return row
    })
    this.element.replaceChildren(...this.rows)
    this.element.scrollTop = 0
  }

  /** Highlights the solution's lines. */
  mark(lines: readonly number[]): void {
    for (const line of lines) this.rows[line - 1]?.classList.add('answer')
    this.scrollToLine(lines[0] ?? 1)
  }

  private lineAfterKey(key: string): number | null {
    const current = this.selectedLine ?? 0
    const lastLine = this.rows.length
    const linesByKey: Readonly<Record<string, number>> = {
      ArrowDown: current + 1,
      ArrowUp: current - 1,
      PageDown: current + PAGE_LINES,
      PageUp: current - PAGE_LINES,
      Home: 1,
      End: lastLine,
    }
    const line = linesByKey[key]
    return line === undefined ? null : Math.min(Math.max(line, 1), lastLine)
  }

  private select(line: number): void {
    this.rows[(this.selectedLine ?? 0) - 1]?.setAttribute('aria-selected', 'false')
    this.selectedLine = line
    this.rows[line - 1]?.setAttribute('aria-selected', 'true')
    this.element.setAttribute('aria-activedescendant', `line-${line}`)
    this.scrollToLine(line)
    this.onSelect(line)
  }

  /** Scrolls a line into view, without moving the page. */
  private scrollToLine(line: number): void {
    const row = this.rows[line - 1]
    if (!row) return
    const list = this.element
    const top = row.offsetTop
    const isVisible =
      top >= list.scrollTop &&
      top + row.offsetHeight <= list.scrollTop + list.clientHeight
    if (!isVisible) list.scrollTop = top - list.clientHeight / 2
  }
}
