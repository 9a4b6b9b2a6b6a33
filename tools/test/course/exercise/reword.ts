/** Replaces the messages in source code, like a student who uses their own wording. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseSync, type Span, Visitor } from 'oxc-parser'
import { listFilesRecursively } from '../../../src/base/parts/files.ts'

/** A word next to a space. */
const PROSE_PATTERN = /[a-z]{2} | [a-z]{2}/i

/** Replaces every prose string below `folder`, including its interpolated values. */
export function rewordMessages(folder: string): void {
  // Strings that appear in types, such as 'not done', are part of the API.
  const apiStrings = new Set<string>()
  const files = listFilesRecursively(folder).map((file) => {
    const path = join(folder, file)
    const text = readFileSync(path, 'utf8')
    const spans: Span[] = []
    new Visitor({
      TSLiteralType({ start, end }) {
        apiStrings.add(text.slice(start, end))
      },
      Literal(node) {
        if (typeof node.value === 'string' && PROSE_PATTERN.test(node.value))
          spans.push(node)
      },
      TemplateLiteral(node) {
        if (node.quasis.some(({ value }) => PROSE_PATTERN.test(value.raw)))
          spans.push(node)
      },
    }).visit(parseSync(path, text).program)
    return { path, text, spans }
  })
  for (const { path, text, spans } of files) {
    let reworded = ''
    let position = 0
    for (const { start, end } of spans) {
      const isNested = start < position
      if (isNested || apiStrings.has(text.slice(start, end))) continue
      reworded += `${text.slice(position, start)}'reworded'`
      position = end
    }
    writeFileSync(path, reworded + text.slice(position))
  }
}
