/** The Go original's test names, in dotest.sh and in docs/go.md. */
import { readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { fillGoPage, GO_PAGE } from '../../../../scripts/docs/go-page.ts'
import { ROOT } from '../../../src/base/cli/root.ts'
import { goTestsOf } from '../../../src/course/dotest/go-tests.ts'
import { describeNoMatch, selectGoTests } from '../../../src/course/dotest/select.ts'

const read = (file: string) => readFileSync(join(ROOT, file), 'utf8')
const namesIn = (part: string) => [...goTestsOf(part).values()].map(({ name }) => name)
const select = async (part: string, pattern: string, names = namesIn(part)) =>
  (await selectGoTests(names, pattern, part)).map(({ name }) => name)

// Going through the part's own vitest.config.ts checks that too.
test.each(['part1', 'part2', 'part3', 'part4', 'part5'])(
  '%s has every test in the table',
  { tags: 'slow' },
  async (part) => {
    const cwd = join(ROOT, part)
    const wanted = [...goTestsOf(part).values()]
    const files = [...new Set(wanted.map(({ file }) => file))]
    const { stdout } = await execa({
      cwd,
      preferLocal: true,
    })`vitest list ${files} --json`
    const found: string[] = JSON.parse(stdout).map(
      (each: { file: string; name: string }) =>
        `${relative(cwd, each.file)} ${each.name}`,
    )
    expect(
      wanted.filter(({ file, name }) => !found.includes(`${file} ${name}`)),
    ).toEqual([])
    expect(found.filter((each) => !each.startsWith('test/'))).toEqual([])
  },
)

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
