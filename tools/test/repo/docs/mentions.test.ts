/** Scripts, tests and gallery bugs that the docs mention must exist. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../../../src/base/cli/root.ts'
import { markdownFiles } from '../../../src/base/markdown/files.ts'
import { listFilesRecursively } from '../../../src/base/parts/files.ts'

const { scripts } = JSON.parse(read('package.json')) as { scripts: object }

function read(file: string): string {
  return readFileSync(join(ROOT, file), 'utf8')
}

/** Whether the pattern matches a string literal, such as a name, in a part's tests. */
function hasTest(part: string, pattern: string): boolean {
  const folder = join(ROOT, part, 'test')
  const files = existsSync(folder) ? listFilesRecursively(folder) : []
  const sources = files.map((file) => read(join(part, 'test', file)))
  const names = sources.flatMap((source) => [...source.matchAll(/(['`])(.+?)\1/g)])
  return names.some(([, , name = '']) => {
    // A generated name such as `topic: ${details}` can only be checked by its topic.
    const topic = /^(?:[\w ]+:|[\w ]{20,}) (?=\$\{)/.exec(name)?.[0]
    return new RegExp(pattern, 'i').test(name) || (topic && pattern.startsWith(topic))
  })
}

/** Returns a message with a line number for each mention that doesn't resolve. */
function findStaleMentions(text: string): string[] {
  return text.split('\n').flatMap((line, index) => {
    const missing: string[] = []
    for (const [, script = ''] of line.matchAll(/npm run ([a-z][a-z:-]*)/g)) {
      if (!(script in scripts)) missing.push(`npm run ${script}`)
    }
    for (const [, part = '', pattern = ''] of line.matchAll(
      /`(?:RAFT_\w+=1 )?\.\/dotest\.sh (part\d)(?: '([^'`]+)')?[^`]*`/g,
    )) {
      // An all-caps pattern is a placeholder.
      if (pattern && /[a-z]/.test(pattern) && !hasTest(part, pattern))
        missing.push(`${part} '${pattern}'`)
    }
    const bugs = [
      ...line.matchAll(/npm run gallery -- (?:run|show) ([a-z0-9][a-z0-9-]*)/g),
      ...line.matchAll(/^- `([a-z0-9]+-[a-z0-9-]+)`:/g),
    ]
    for (const [, name = ''] of bugs) {
      if (!existsSync(join(ROOT, 'tools/gallery', `${name}.diff`))) missing.push(name)
    }
    return missing.map((mention) => `${index + 1}: there is no ${mention}`)
  })
}

test.each(markdownFiles(ROOT))('everything that %s mentions exists', (file) => {
  expect(findStaleMentions(read(file))).toEqual([])
})

test('stale mentions are reported', () => {
  expect(findStaleMentions('npm run nothing')).toEqual([
    '1: there is no npm run nothing',
  ])
  expect(findStaleMentions("\n`./dotest.sh part1 'no such'`")).toEqual([
    "2: there is no part1 'no such'",
  ])
  expect(findStaleMentions('- `no-such`: x')).toEqual(['1: there is no no-such'])
  expect(
    findStaleMentions("`./dotest.sh part1 'comes back'` and `npm run docs`"),
  ).toEqual([])
})

test('the harness guide lists every method of the harness, with its first part', () => {
  const rows = read('docs/harness.md').split('\n')
  const listedPart = (method: string) => {
    const row = rows.find((row) =>
      new RegExp(`^\\|.*\`(await )?${method}[(\`].*\\| \\d \\|`).test(row),
    )
    return row && Number(/\| (\d) \|/.exec(row)?.[1])
  }
  const firstParts: Record<string, number> = {}
  for (let part = 7; part >= 1; part -= 1) {
    const source = read(`part${part}/test/harness.ts`)
    // `scenario` calls shutdown itself.
    for (const [, name = ''] of source.matchAll(
      /^ {2}(?:async |get )?(?!shutdown)(\w+)\(.*\{$/gm,
    ))
      firstParts[name] = part
  }
  const listed = Object.keys(firstParts).map((method) => [method, listedPart(method)])
  expect(firstParts).toHaveProperty('crashPeer', 3)
  expect(Object.fromEntries(listed)).toEqual(firstParts)
})
