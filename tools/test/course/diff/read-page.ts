/** Reads the code back out of a diff page. */
import { expect } from 'vitest'

const ENTITIES: Record<string, string> = { amp: '&', lt: '<', gt: '>', quot: '"' }

export function textOf(html: string) {
  return html
    .replace(/<[^>]*>/g, '')
    .replace(
      /&#?(\w+);/g,
      (_, name) => ENTITIES[name] ?? String.fromCharCode(+`0${name}`),
    )
}

/** The rows that aren't folded. */
export function rowsIn(html: string) {
  const rows = html
    .replace(/<tbody hidden>.*?<\/tbody>/g, '')
    .matchAll(/<tr(?: class="(ins|del)")?><td>(\d*)<td>(\d*)<td>(.*?)(?=<tr|<\/tbody)/g)
  return [...rows].map(([, kind, oldLine, newLine, code = '']) => ({
    kind,
    line: Number(newLine || oldLine),
    text: textOf(code),
  }))
}

/** The boxes of a file, in all steps and under "Other changes". */
export function boxesOf(page: string, path: string) {
  const caption = `<span>${path.replace('src/', '')},`
  const boxes = page.match(/<figure>.*?<\/figure>/gs) ?? []
  return boxes.filter((box) => box.includes(caption)).join('')
}

/**
 * Without the lines shown as added and deleted, the two texts must be equal. This holds
 * for any complete diff, however it aligns the lines. Blank lines don't count.
 */
export function expectAllChanges(html: string, before: string, after: string) {
  const rows = rowsIn(html)
  const remainder = (text: string, kind: string) => {
    const lines = text.split('\n')
    const shown = rows.filter((row) => row.kind === kind)
    expect(shown.filter((row) => row.text !== lines[row.line - 1])).toEqual([])
    for (const { line } of shown) lines[line - 1] = ''
    return lines.filter((line) => line.trim() !== '').join('\n')
  }
  expect(remainder(after, 'ins')).toBe(remainder(before, 'del'))
}
