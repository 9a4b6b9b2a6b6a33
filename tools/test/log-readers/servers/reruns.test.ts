/** Several runs in one file, and the faults that resemble them. */
import { expect, test } from 'vitest'
import { analyzeLogs } from '../saved-logs.ts'

const follow = (term: number, ids = [0, 1, 2]): string[] =>
  ids.map((id) => `S${id} became follower in T${term}`)
const elect = (id: number, term: number): string[] => [
  `S${id} became candidate in T${term}`,
  `S${id} became leader in T${term}`,
  ...follow(term, [(id + 1) % 3, (id + 2) % 3]),
]
const vote = (id: number, term: number): string[] => [
  ...[0, 1, 2].map((voter) => `S${voter} voted for S${id} in T${term}`),
  `S${id} became leader in T${term}`,
]
const all = (msg: string): string[] => [0, 1, 2].map((id) => `S${id} ${msg}`)
const timed = (...lines: string[][]): string =>
  lines
    .flat()
    .map((line, i) => `${200 + 9 * i}ms ${line}\n`)
    .join('')
const idle = all('ticks')
  .map((line) => `900ms ${line}\n`)
  .join('')
const byServer = (log: string): string[] =>
  [0, 1, 2].map((id) => log.match(new RegExp(`.* S${id} .*\n`, 'g'))?.join('') ?? '')
const asJson = (log: string): string =>
  log.replace(
    /(\d+)ms S(\d) (?:became (\w+) in T(\d)|ticks)/g,
    (_, time, node, role, term) =>
      JSON.stringify({
        time: 10 * time,
        node,
        role,
        term,
        msg: role ? `became ${role}` : 'timer',
      }),
  )

const FIRST = [...follow(0), ...elect(0, 1)]
const TWO_RUNS = timed(FIRST, follow(0), elect(1, 1))
const RELATIVE = timed(elect(0, 1)) + idle + timed(elect(1, 1))

async function hasNote(logs: string | string[]): Promise<boolean> {
  const files = Object.fromEntries([logs].flat().map((log, i) => [`${i}.log`, log]))
  return (await analyzeLogs(files)).notes.includes('several runs')
}

test.each(
  Object.entries({
    'terms that fall to 0': TWO_RUNS,
    'terms that fall to 1': timed(elect(0, 1), elect(1, 2), elect(2, 1)),
    'votes that fall to term 1': timed(vote(0, 1), vote(1, 2), vote(2, 1)),
    'the same winner': timed(FIRST, FIRST),
    'startup lines': timed(all('started'), elect(0, 1), all('started'), elect(1, 1)),
    'other lines in term 0': timed(elect(0, 1), all('is up, term=0'), elect(1, 1)),
    'a relative clock': RELATIVE,
    'a relative clock in JSON': asJson(RELATIVE),
    'a repeating clock in JSON': asJson(timed(FIRST) + timed(follow(0), elect(1, 1))),
    'fewer servers': timed(follow(0, [3, 4]), FIRST, FIRST),
    'a file per server': byServer(TWO_RUNS),
  }),
)('runs with %s get a note', async (_, logs) => {
  expect(await hasNote(logs)).toBe(true)
})

test.each(
  Object.entries({
    'a split brain': timed(FIRST, elect(1, 1)),
    'a split brain in joined files': byServer(timed(FIRST, elect(1, 1)) + idle).join(''),
    'a double vote': timed(vote(0, 1), vote(1, 1)),
    'a restart': timed(FIRST, follow(0), follow(1), elect(1, 2)),
    'a restart in joined files': byServer(
      timed(FIRST, follow(0), elect(1, 2), elect(0, 3)),
    ).join(''),
    'a split brain after a restart': timed(FIRST, follow(0), elect(1, 2), elect(2, 2)),
    'one wiped server': timed(FIRST, follow(0, [1]), elect(1, 1)),
    'two wiped servers': timed(FIRST, follow(0, [1, 2]), elect(1, 1)),
    'lost state within a test': `Test (3C): crash ...\n${TWO_RUNS}`,
    'a repeated excerpt': asJson(timed(FIRST).repeat(2)),
  }),
)('%s is one run', async (_, logs) => {
  expect(await hasNote(logs)).toBe(false)
})

test('the note cites the election, and leaves the violation', async () => {
  const { verdict, notes } = await analyzeLogs({ log: asJson(TWO_RUNS) })
  expect(verdict.violations).toEqual(['Election Safety'])
  expect(notes).toContain('term 1 at line 12')
})
