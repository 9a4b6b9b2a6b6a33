/** The Go original's test names, in dotest.sh and in docs/go.md. */
import { readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { fillGoPage, GO_PAGE } from '../../../../scripts/docs/go-page.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { goTestsOf } from '../../../src/course/dotest/go-tests.ts'
import { describeNoMatch, selectGoTests } from '../../../src/course/dotest/select.ts'
import { exhaustiveUnless } from '../../support/sizes.ts'

const read = (file: string) => readFileSync(join(ROOT, file), 'utf8')
const namesIn = (part: string) => [...goTestsOf(part).values()].map(({ name }) => name)
const select = async (part: string, pattern: string, names = namesIn(part)) =>
  (await selectGoTests(names, pattern, part)).map(({ name }) => name)

const PARTS = ['part1', 'part2', 'part3', 'part4', 'part5']

/** Lists the table's test files with the Vitest configuration that is in `cwd`. */
async function expectListed(parts: readonly string[], cwd: string): Promise<void> {
  const wanted = parts.flatMap((part) =>
    [...goTestsOf(part).values()].map(({ file, name }) => ({
      file: join(ROOT, part, file),
      name,
    })),
  )
  const files = [...new Set(wanted.map(({ file }) => relative(cwd, file)))]
  const { stdout } = await execa({ cwd, preferLocal: true })`vitest list ${files} --json`
  const found: typeof wanted = JSON.parse(stdout)
  const keyOf = ({ file, name }: (typeof wanted)[number]) => `${file} ${name}`
  const keys = new Set(found.map(keyOf))
  expect(wanted.filter((each) => !keys.has(keyOf(each)))).toEqual([])
  const isInParts = (file: string) =>
    parts.some((part) => file.startsWith(join(ROOT, part, 'test/')))
  expect(found.filter(({ file }) => !isInParts(file))).toEqual([])
}

test('the parts have every test in the table', { tags: 'slow' }, () =>
  expectListed(PARTS, ROOT),
)

for (const part of PARTS) {
  const tags = ['slow', ...exhaustiveUnless(part === 'part1').tags]
  test(`${part}’s own vitest.config.ts finds them too`, { tags }, () =>
    expectListed([part], join(ROOT, part)),
  )
}

test('a Go name depends on the part, and a whole name beats a prefix', async () => {
  expect(await select('part3', 'TestCrashFollower')).toEqual([
    'the cluster keeps committing after a follower crashes',
  ])
  expect(await select('part5', 'TestCrashFollower')).toEqual([
    'clients are unaffected by a follower crash',
  ])
  expect(await select('part2', 'TestCrashFollower')).toEqual([])
  expect(await select('part1', 'TestElectionLeaderDisconnect')).toHaveLength(1)
  expect(await select('part1', 'ThenReconnect')).toHaveLength(2)
})

test('a mistyped Go name, or one from a later part, gets a suggestion', async () => {
  expect(await describeNoMatch([], 'TestElectionBasik', 'part1')).toContain(
    'are\n  TestElectionBasic',
  )
  expect(await describeNoMatch([], 'TestCrashLeader', 'part1')).toContain(
    './dotest.sh part4',
  )
})

test('the page lists the table, and links to the current lines', {
  tags: 'slow',
}, () => {
  const text = read(GO_PAGE)
  const stale = text.replaceAll(/#L\d+/g, '#L1').replaceAll(/^- `Test.*\n/gm, '')
  expect(fillGoPage(stale, read)).toEqual({ text, problems: [] })
  expect(fillGoPage('[`gone`](../part1/src/raft.ts#L1)', read).problems).toEqual([
    '1: part1/src/raft.ts has no gone',
  ])
})
