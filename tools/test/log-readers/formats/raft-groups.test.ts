import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { write } from '../../visualizer/logs.ts'
import { analyzeLogs } from '../saved-logs.ts'

const toLog = (lines: readonly object[]) =>
  lines.map((line, time) => `${JSON.stringify({ time, ...line })}\n`).join('')
const became = (role: string, node: number, term: number, rest: object = {}) => ({
  node,
  role,
  term,
  msg: `became ${role}`,
  ...rest,
})

test('each group is checked on its own, however the lines are spread over files', async () => {
  const group = fc.record({
    firstTerm: fc.integer({ min: 1, max: 3 }),
    leaders: fc.array(fc.nat(2), { minLength: 1, maxLength: 2 }),
    isSplit: fc.boolean(),
  })
  const groups = fc.array(group, { minLength: 2, maxLength: 4 })
  const layouts = fc.constantFrom('one file', 'per server', 'newest first')
  const property = fc.asyncProperty(groups, layouts, async (plans, layout) => {
    const lines = [0, 1]
      .flatMap((round) =>
        plans.flatMap(({ firstTerm, leaders, isSplit }, shard_id) => {
          const leader = leaders[round]
          if (leader === undefined) return []
          const rival = isSplit && round === 0 ? (leader + 1) % 3 : leader
          return [0, 1, 2].map((node) => {
            const role = [leader, rival].includes(node) ? 'leader' : 'follower'
            return became(role, node, firstTerm + round, { shard_id })
          })
        }),
      )
      .map((line, i) => ({ ...line, time: 2000 * i }))
    const ownLog = (id: number) => toLog(lines.filter(({ node }) => node === id))
    const { verdict, unread } = await analyzeLogs(
      layout === 'per server'
        ? { a: ownLog(0), b: ownLog(1), c: ownLog(2) }
        : { all: toLog(layout === 'one file' ? lines : lines.toReversed()) },
    )
    expect(unread).toEqual([])
    expect(verdict).toMatchObject({
      pages: plans.length,
      violations: plans.filter(({ isSplit }) => isSplit).map(() => 'Election Safety'),
    })
  })
  await fc.assert(property, seeded(8))
})

test('each test of a --pattern log has a page for each of its groups', async () => {
  const log = [
    ...['=== RUN   TestA', 'g1 s1 leader 1', 'g2 s1 leader 1', 'g2 s2 leader 1'],
    ...['--- PASS: TestA (0.1s)', '=== RUN   TestB', 'g1 s2 leader 1'],
    '--- FAIL: TestB (0.1s)',
  ]
  const pattern = String.raw`^g(?<cluster>\d) s(?<server>\d) (?<role>\w+) (?<term>\d)`
  const { pages } = await write(log.join('\n'), { pattern })
  expect(
    pages.map(({ test, status, analysis }) => [
      test,
      status,
      analysis.violations.length,
    ]),
  ).toEqual([
    ['TestA (group 1)', 'pass', 0],
    ['TestB (group 1)', 'fail', 0],
    ['TestA (group 2)', 'pass', 1],
  ])
})

const TWO_GROUPS = [1, 2].map((gid) => became('leader', 1, 5, { gid }))

test("a state that could be any group's is unread", async () => {
  const log = toLog([...TWO_GROUPS, became('leader', 2, 5)])
  expect(await analyzeLogs({ log })).toMatchObject({
    verdict: { pages: 2, violations: [] },
    unread: ['log:3'],
  })
})

test('a restart applies to all of the groups', async () => {
  const wiped = [1, 2].map((gid) => became('follower', 1, 1, { gid }))
  const log = toLog([...TWO_GROUPS, { node: 1, msg: 'starting' }, ...wiped])
  const { verdict, warnings } = await analyzeLogs({ log })
  expect([verdict.violations, warnings.length]).toEqual([[], 2])
})

test.each([
  ['a user group', { msg: 'job started', group: 'admins' }, {}],
  ["a logger's category", { msg: 'listening', group: 'http' }, { group: 'raft' }],
])('%s is not a Raft group', async (_, other, rest) => {
  const [a, b] = [1, 2].map((node) => became('leader', node, 1, rest))
  const log = toLog([other, { ...a }, { ...other, group: 'db' }, { ...b }])
  expect((await analyzeLogs({ log })).verdict).toMatchObject({
    pages: 1,
    violations: ['Election Safety'],
  })
})

test('an unknown group field gets a hint to use --field cluster=', async () => {
  const log = toLog([1, 2].map((ring) => became('leader', ring, 6, { ring })))
  expect((await analyzeLogs({ log })).notes).toContain('--field cluster=')
  const { verdict } = await analyzeLogs({ log }, { fields: { cluster: 'ring' } })
  expect(verdict).toMatchObject({ pages: 2, violations: [] })
})
