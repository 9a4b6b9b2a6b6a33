/** Whole outputs of the 6.5840 tester, with what real runs print around the events. */
import { expect, test } from 'vitest'
import { write } from '../../visualizer/logs.ts'
import { analyzeLogs } from '../saved-logs.ts'

const BANNER = 'Test (3A): one leader ...'
const PASSED = '  ... Passed --   3.0  3  60  9000  0'
const FAILED = '--- FAIL: TestA (1.00s)'
const END = ['exit status 1', 'FAIL\texample/raft\t9.1s']

const stamped = (lines: string[]) =>
  lines.map((line, i) => (/^S\d/.test(line) ? `${i * 7} INFO ${line}` : line)).join('\n')

test('servers that start before a banner belong to its test', async () => {
  const run = ['S0 started', 'connect(0)', 'S1 started', BANNER, PASSED]
  const stragglers = ['S1 became leader in term 8', 'S0 was killed']
  const { pages } = await write(stamped([...run, ...stragglers, ...run]))
  expect(pages).toMatchObject([
    { status: 'pass', events: 7 },
    { status: 'pass', events: 5 },
  ])
})

test.each([
  [[FAILED, '    a.go:1: seed 4', '    a.go:2: stuck', 'FAIL'], 'a.go:2: stuck'],
  [[FAILED, '\ta.go:2: stuck', '\ttesting.go:9: race detected'], 'a.go:2: stuck'],
  [[PASSED, '--- FAIL: TestA (3.0s)', '    testing.go:9: race'], 'testing.go:9: race'],
  [['Fatal: stuck', FAILED, '    a.go:1: seed 4'], 'Fatal: stuck'],
  [[FAILED, 'panic: oh [recovered]', '\t/src/a.go:2 +0x1'], 'panic: oh [recovered]'],
  [['apply error: index 2 differs', 'S1 ticks'], 'apply error: index 2 differs'],
  [['bad snapshot'], 'The test exited after: bad snapshot'],
])('the reason in %j', async (lines, failure) => {
  const { pages } = await write(stamped([BANNER, 'S0 started', ...lines, ...END]))
  expect(pages).toMatchObject([{ status: 'fail', failure }])
})

const WINS = 'S1 became leader'

test.each([
  [['S1 asks for votes in T3', 'S2 is in T4', WINS], ['3 1']],
  [['S1 became candidate in T3', 'S1 drops a reply of T2', WINS], ['3 1']],
  [['S1 is in T3', `${WINS}, log [{Term:1}]`], ['3 1']],
  [
    ['S1 is in T3', 'S2 is in T3', WINS, 'S2 became leader'],
    ['3 1', '3 2'],
  ],
  [['S1 voted for 1 in T3', 'S1 became candidate', WINS], ['3 1']],
  [['S1 T3 now leader id=2'], []],
  [['S1 voted for 2 in T3', 'S1 became candidate', WINS], []],
  [['S1 is in T3', PASSED, BANNER, WINS], []],
  [['S1 takes the leader’s crown in T3'], []],
])('the leaders in %j', async (lines, leaders) => {
  const { verdict, notes } = await analyzeLogs({ log: stamped([BANNER, ...lines]) })
  expect(verdict).toMatchObject({ leaders, violations: [] })
  expect(/no leader.*--pattern.*log:\d: .*S1/.test(notes)).toBe(leaders.length === 0)
})

test('no leader is missed if only the tester mentions one', async () => {
  const log = stamped([BANNER, 'S1 is in T3', FAILED, '    a.go:2: found no leader'])
  expect((await analyzeLogs({ log })).notes).not.toContain('recognized')
})
