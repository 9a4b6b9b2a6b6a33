/** Draws the Logs panel without a browser, and reads it back. */
import { vi } from 'vitest'
import type { Timeline } from '../../../../src/visualizer/model/timeline.ts'
import { renderLogs } from '../../../../src/visualizer/page/panels/log-panel.ts'

export interface Box {
  readonly index: number
  readonly term: number
  readonly command: string
  readonly isCommitted: boolean
  readonly isMarked: boolean
}

export interface PanelRow {
  readonly id: number
  readonly note: string
  readonly boxes: readonly Box[]
  /** The indexes that the panel says the server lacks. */
  readonly missing: readonly number[]
  readonly hasNextIndex: boolean
}

/** Wide enough for every entry of these tests' logs. */
const WIDTH = 1_000_000

/** As much of an element as the panel uses. */
class FakeElement {
  title = ''
  readonly classes = new Set<string>()
  readonly children: (FakeElement | string)[] = []
  readonly style = { setProperty() {} }
  readonly classList = {
    toggle: (name: string, isOn: boolean) => isOn && this.classes.add(name),
  }

  setAttribute(name: string, value: string): void {
    if (name === 'title') this.title = value
    if (name === 'class') for (const each of value.split(' ')) this.classes.add(each)
  }

  append(child: FakeElement | string): void {
    this.children.push(child)
  }

  get elements(): FakeElement[] {
    return this.children.filter((child) => child instanceof FakeElement)
  }

  withClass(name: string): FakeElement[] {
    const inner = this.elements.flatMap((child) => child.withClass(name))
    return this.classes.has(name) ? [this, ...inner] : inner
  }
}

export function readPanel(timeline: Timeline, row = timeline.rows - 1): PanelRow[] {
  vi.stubGlobal('document', { createElement: () => new FakeElement() })
  try {
    const [, table] = renderLogs(timeline, row, { width: WIDTH, caption: '' })
    const [, body] = (table as unknown as FakeElement).elements
    return body?.elements.map(readRow) ?? []
  } finally {
    vi.unstubAllGlobals()
  }
}

function readRow(row: FakeElement): PanelRow {
  const boxes = row.withClass('entry').flatMap(({ title, classes }) => {
    const [, index, term, command] =
      /^entry (\d+), term (\d+): (.*?)(?: \((?:committed|differs).*)?$/.exec(title) ?? []
    if (command === undefined) return []
    const [isCommitted, isMarked] = [classes.has('committed'), classes.has('differs')]
    return { index: Number(index), term: Number(term), command, isCommitted, isMarked }
  })
  const missing = [...row.withClass('lacks'), ...row.withClass('missing')]
  return {
    id: Number(`${row.elements[0]?.children[0]}`.slice(1)),
    note: `${row.withClass('note')[0]?.children[0]}`.trim(),
    boxes,
    hasNextIndex: row.withClass('next').length > 0,
    missing: missing.map(({ title }) => Number(/\d+/.exec(title)?.[0])),
  }
}
