/** Keeps docs/go.md in sync with the table of Go tests and with the parts' code. */

import {
  type Definition,
  findDefinitions,
} from '../../tools/src/base/source/definitions.ts'
import { GO_TESTS } from '../../tools/src/course/dotest/go-tests.ts'

export const GO_PAGE = 'docs/go.md'

const TEST_LIST = /^(### Tests in part (\d)\n\n)(?:- .*\n)*/gm
/** A link to a line, whose text names the definition or the member there. */
const CODE_LINK = /\[`([\w.]+)`\]\(\.\.\/(\S+?)#L\d+\)/g

/** Fills the lists of tests, and moves each link to the line of its definition. */
export function fillGoPage(
  page: string,
  readSource: (file: string) => string,
): { text: string; problems: string[] } {
  const parsed = new Map<string, Definition[]>()
  const lineOf = (file: string, symbol: string): number | undefined => {
    const definitions = parsed.get(file) ?? findDefinitions(readSource(file), file)
    parsed.set(file, definitions)
    // A class comes after its options, which have some of the same names.
    return definitions.findLast(({ name }) => `.${name}`.endsWith(`.${symbol}`))
      ?.firstLine
  }
  const rowsOf = (part: string): string[] =>
    GO_TESTS.filter((test) => test.part === part).map(({ goName, name, file }) => {
      // A name that a loop generates has no line of its own.
      const line = lineOf(`${part}/${file}`, `'${name}'`)
      return `- \`${goName}\`: [${name}](../${part}/${file}${line ? `#L${line}` : ''})\n`
    })
  const problems: string[] = []
  const text = page
    .replaceAll(CODE_LINK, (link, symbol: string, file: string, offset: number) => {
      const line = lineOf(file, symbol)
      if (line) return link.replace(/#L\d+/, `#L${line}`)
      problems.push(
        `${page.slice(0, offset).split('\n').length}: ${file} has no ${symbol}`,
      )
      return link
    })
    .replaceAll(TEST_LIST, (_, head, number) => head + rowsOf(`part${number}`).join(''))
  return { text, problems }
}
