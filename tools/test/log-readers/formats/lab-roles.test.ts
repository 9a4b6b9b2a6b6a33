/** The ways in which a student's log shows a leader, or only seems to. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { text } from '../../../src/log-readers/formats/guessed/text.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { analyzeLogs } from '../saved-logs.ts'
import { parse } from './parse-lines.ts'

function leaders(...lines: string[]): string[] {
  const stamped = lines.map((line) => `09:30:00.250 ${line}`)
  return parse(text, stamped).flatMap(({ role, term, server }) =>
    role === 'Leader' ? `${term} ${server}` : [],
  )
}

test('a labeled state is read in any order and punctuation', () => {
  const property = fc.property(
    fc.shuffledSubarray(['node 1', 'state Leader', 'term 7'], { minLength: 3 }),
    fc.constantFrom('$1=$2', '$1[$2]', '[$1 $2]', '$1: $2', '$1($2)', '$1 $2'),
    fc.constantFrom(' ', ', ', ' | ', '\t'),
    fc.constantFrom('ticks', 'got no reply', 'hears of term 9 from S2'),
    (fields, form, separator, msg) => {
      const tags = fields.map((field) => field.replace(/(\w+) (\w+)/, form))
      expect(leaders(`${tags.join(separator)} ${msg}`)).toEqual(['7 1'])
    },
  )
  fc.assert(property, seeded(300))
})

test.each([
  '[S1 T7 ROLE] ticks',
  '[1:t7:ROLE] ticks',
  '[1][ROLE][T7] ticks',
  'S1 (ROLE, term 7) ticks',
  'S1 ROLE T7 ticks',
  '[S1 T7 ROLE] -> S2 ticks',
  '[checkTimer] S1 T7 role=ROLE: S2 is slow',
  'S1 T7 ROLE ticks',
  'S1 T7 ROLE: ticks',
  'S1|ROLE|T7 -> S2 ticks',
  'ROLE 1 at term 7 ticks',
  '[ROLE] S1 T7 ticks',
  "{Node 1}'s state is {state StateROLE,term 7} before {Term:9}",
  'me: 1 term:  7 | role:      ROLE ticks',
  'S1 term=7 commit=3 role=ROLE',
  'S1 ticks role=ROLE term=7',
  'msg="no reply" node=1 role=ROLE term=7',
  'node1 - INFO - [State.ROLE] [term=7] ticks',
  'node=1 state=RaftState.ROLE term=7',
  'node=1 role=ROLE_ROLE term=7',
  'node=1 role=ROLE leader=-1 term=7',
])('%s states a role', (layout) => {
  const lines = ['Candidate', 'Leader'].map((role) => layout.replace(/ROLE\b/, role))
  expect(leaders(...lines)).toEqual(['7 1'])
})

test.each([
  'S1 is elected for term 7',
  'Server 1 has been elected in term 7 with 2 votes',
  'S1 T7 elected!',
  '[1] server 1 was elected for term 7',
  'S1 is the leader of term 7',
  'S1 was re-elected: term 7',
  'S1 successfully elected for term 7',
  'S1 has 2 votes and is elected for term 7',
  'S1 wins term 7',
])('%s shows a leader', (line) => {
  expect(leaders(line)).toEqual(['7 1'])
})

test.each([
  'S1 is not elected for term 7',
  'S1 hears that S2 is elected for term 7',
  'S1 S2 is elected for term 7',
  'S1 nobody is elected for term 7',
  'S1 T7 a leader is elected',
  'S1 elected S2 for term 7',
  'if S1 is elected for term 7',
  'S1 is elected for term 7? false',
  'S1 is elected for term 7 only if S2 agrees',
  'S1 elected in term 7: S2',
  'S1 T7 elected: 2',
  'S1 hears that S2 has a quorum and is elected for term 7',
  'S1 follows the new leader, elected in term 7',
  'S1 S2 has a quorum and is elected for term 7',
  'S1 another node has a quorum and is elected for term 7',
  'S1 nobody won term 7',
  'S1 is not leader in term 7',
  'S1 was leader in term 7',
  'checking whether S1 is leader in term 7',
  'S1 T7 is leader: false',
  'S1 is leader in term 7: false',
  'S1 term=7 isLeader=false',
  'S1 term=7 role!=leader',
  'S1 [term 7 leader 2]',
  'S1 [term=7 leader=]',
  'S1 [T7 leader:] waits',
  'S1 T7 leader is S2',
  'S1 T7 state: leader -> follower',
  'S1 T7 leader timed out',
  'S1 T7 Leader timed out',
  'S1 leader term 7 is stale',
  'S1 sees S2 role=leader term=7',
  'S1 accepts S2 as leader for term 7',
  'S1 accepts it as leader for term 7',
  'S1 <- [Leader T7] ping',
  'S1 got reply {role: leader, term: 7}',
  'S1 peer.role=leader term=7',
  'S1 role=leader peerTerm=7',
  'S1 role=follower term=7 peer[2] role=leader term=7',
  'S1 role=leader term=7 steps down',
])('%s shows no leader', (line) => {
  expect(leaders(line)).toEqual([])
  expect(leaders('S1 role=candidate term=7', line)).toEqual([])
})

test('a deposed leader does not lead the term that it adopts', () => {
  const states = ['T3 Leader]', 'T4 Leader]', 'T4 Leader] steps down', 'T4 Leader]']
  const lines = [...states, 'T5 Candidate]', 'T5 Leader]'].map((rest) => `[S1 ${rest}`)
  expect(leaders(...lines)).toEqual(['3 1', '5 1'])
})

test('a server that states its candidacy does not win without one', () => {
  const states = ['candidate in term 3', 'leader in term 3', 'leader in term 4']
  expect(leaders(...states.map((state) => `S1 is ${state}`))).toEqual(['3 1'])
  expect(leaders('S1 is leader in term 3', 'S1 is leader in term 5')).toHaveLength(2)
})

test.each([
  'S1 [Leader] T7 follows S2',
  'S1 [T7 Leader Election] begins',
  'S1 T7 status: leader unreachable',
  'S1 term=7 status=leader-lost',
])('%s is a topic in a log that states no other role', (line) => {
  expect(leaders('S1 [Timer] T7 ticks', line)).toEqual([])
})

test('a leader needs no candidacy if its state is labeled, or one of several', () => {
  expect(leaders('S1 ticks', 'S1 term=7 state=Leader votes=2')).toEqual(['7 1'])
  expect(leaders('S1 ticks', 'S1 T7 is leader with 2 votes')).toEqual(['7 1'])
  expect(leaders('S1 ticks', 'S2 [Follower] T7', 'S1 [Leader] T7')).toEqual(['7 1'])
})

test('a bare role counts only if most lines have one', () => {
  const lines = ['starts', 'ticks', 'Candidate log is short', 'Leader sent entries']
  expect(leaders(...lines.map((msg) => `S1 T7 ${msg}`))).toEqual([])
})

const WINS = 'S1 became leader in term 7'
const TIME = '2024-09-03T09:30:00Z'

test.each([
  { level: 'info', ts: Date.parse(TIME) / 1000, caller: 'node2/raft.go:4', msg: WINS },
  { message: `${WINS}\n`, '@timestamp': TIME },
  { event: WINS, timestamp: TIME },
  { timestamp: TIME, fields: { message: '[1] state=Leader term=7' } },
  { time: TIME, node: 1, msg: 'is elected for term 7' },
  { msg: `${TIME} ${WINS}` },
])('the message in %j is read as text', async (fields) => {
  const { verdict, times, notes } = await analyzeLogs({ log: JSON.stringify(fields) })
  expect([verdict.leaders, times]).toEqual([['7 1'], [Date.parse(TIME)]])
  expect(notes).toContain('not checked')
})

test("a JSON field may spell the writer's name differently", async () => {
  const log = ['n1', 'n2'].map((node) => JSON.stringify({ time: TIME, node, msg: WINS }))
  expect((await analyzeLogs({ log: log.join('\n') })).verdict.leaders).toEqual(['7 n1'])
})

test("another service's JSON is not a Raft log", () => {
  const fields = { time: TIME, msg: 'node 4 pushed a commit' }
  expect(text.recognizes(JSON.stringify(fields), fields, {})).toBe(false)
})
