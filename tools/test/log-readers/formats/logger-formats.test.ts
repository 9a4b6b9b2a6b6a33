// @module-tag slow
import { readFileSync } from 'node:fs'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Fields } from '../../../src/base/events/ndjson.ts'
import { KNOWN_EVENTS } from '../../../src/base/testlog/event.ts'
import { FIELDS } from '../../../src/log-readers/formats/guessed/field-names.ts'
import { json } from '../../../src/log-readers/formats/guessed/json.ts'
import { pattern } from '../../../src/log-readers/formats/guessed/pattern.ts'
import { text } from '../../../src/log-readers/formats/guessed/text.ts'
import { serve } from '../../../src/log-readers/formats/known/serve.ts'
import type { LogRecord } from '../../../src/log-readers/line/format.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { write } from '../../visualizer/logs.ts'
import { parse } from './parse-lines.ts'

const TIME = Date.UTC(2025, 2, 1, 10)
const SYNONYMS = Object.values(FIELDS).flatMap(([, names]) => names.split(' '))

describe('JSON loggers', () => {
  test('finds a leader in any case style, nesting and time format', () => {
    const styles = fc.constantFrom(
      ['node_id', 'current_term', 'role'],
      ['NodeID', 'Term', 'State'],
      ['raft.id', 'raft.term', 'raftState'],
      ['id', 'term', 'status'],
    )
    const roles = fc.constantFrom(
      'LEADER',
      'StateLeader',
      'Role::Leader',
      'RAFT_STATE_LEADER',
    )
    const times = fc.constantFrom<unknown>(
      TIME,
      TIME / 1000,
      '2025-03-01T11:00:00+01:00',
    )
    const ids = fc.oneof(
      fc.nat(),
      fc.nat().map((id) => `n${id}`),
    )
    fc.assert(
      fc.property(
        styles,
        roles,
        times,
        ids,
        fc.nat(),
        fc.boolean(),
        (keys, role, ts, id, term, isNested) => {
          const fields = {
            [keys[0]]: id,
            [keys[1]]: term,
            [keys[2]]: role,
            message: 'state changed',
          }
          const line = {
            ts,
            peer: { id: 'x', term: 7, role: 'follower' },
            ...(isNested ? { fields } : fields),
          }
          expect(json.recognizes('', line, {})).toBe(true)
          expect(parse(json, [line])).toMatchObject([
            { time: TIME, server: String(id), term, role: 'Leader' },
          ])
        },
      ),
      seeded(100),
    )
  })

  test.each<[Fields, Partial<LogRecord>]>([
    [{ event: 'BecameLeader' }, { role: 'Leader', term: 4 }],
    [
      { msg: 'state change', from: 'candidate', to: 'leader' },
      { role: 'Leader', term: 4 },
    ],
    [
      { msg: 'stepping down', role: 'leader', new_term: 6 },
      { role: 'Follower', term: 6 },
    ],
    [
      { msg: 'new leader', leader: 'b' },
      { knownLeader: 'b', term: 4 },
    ],
    [
      { msg: 'voted', votedFor: 0 },
      { votedFor: '0', term: 4 },
    ],
    [{ msg: 'granted vote', to: 'b', pre_vote: false }, { votedFor: 'b' }],
    [{ msg: 'handled RequestVote', candidate: 'b', granted: true }, { votedFor: 'b' }],
    [
      { msg: 'applied entry', idx: 2, cmd: 'x' },
      { event: 'apply', index: 2, command: 'x' },
    ],
    [{ event: 'commit', index: 2 }, { commitIndex: 2 }],
    [
      { event: 'append', entry: { index: 2, term: 3, command: 'x' } },
      { entries: [{ index: 2, term: 3, command: 'x' }] },
    ],
    [
      { msg: 'send AppendEntries reply', peer: 'b' },
      { rpc: { method: 'AppendEntries', kind: 'reply', peer: 'b' } },
    ],
  ])('reads %j', (fields, expected) => {
    expect(parse(json, [{ node: 'a', term: 4, ...fields }])).toMatchObject([
      { server: 'a', ...expected },
    ])
  })

  test.each<Fields>([
    { voted_for: -1 },
    { voted_for: 'None' },
    { candidate: 'b', granted: false },
    { candidate: 'b', result: 'denied' },
    { candidate: 'b', vote: false },
    { candidate: 'b', msg: 'rejected' },
    { candidate: 'b', preVote: true },
    { candidate: 'b', phase: 'pre-vote' },
    { peer: 'b', msg: 'vote granted' },
    { voted_for: 'b', event: 'role' },
  ])('finds no vote in %j', (fields) => {
    const [record] = parse(json, [{ node: 'a', term: 4, event: 'vote', ...fields }])
    expect(record).not.toHaveProperty('votedFor')
  })

  test.each<Fields>([
    { msg: 'received AppendEntries', term: 5 },
    { msg: 'saved', current_term: 5 },
    { msg: 'applied', index: 1, term: 2 },
    { msg: 'sending heartbeat', term: 2 },
    { msg: 'dialing', server: 'b' },
  ])('does not extend a leadership to the term or peer in %j', (fields) => {
    const [, record] = parse(
      json,
      [{ msg: 'became leader', term: 4 }, fields].map((line) => ({
        node: 'a',
        role: 'leader',
        ...line,
      })),
    )
    expect(record?.server).toBe('a')
    expect(record).not.toHaveProperty('term')
  })

  test.each<Fields>([
    { msg: 'b became leader' },
    { msg: 'forwarding', to: 'leader' },
    { msg: 'elected leader', leader: 'b' },
    { msg: 'peer status', state: 'leader' },
    { msg: 'entering leader election' },
  ])('does not make the writer of %j a leader', (fields) => {
    expect(parse(json, [{ node: 'a', term: 4, ...fields }])[0]?.role).toBeUndefined()
  })

  test('applies --field and reports inferred, ignored and missing fields', () => {
    const parser = json.createParser({
      fields: { server: 'origin.host', term: 'epoch', role: 'typo' },
    })
    const line = {
      ts: TIME,
      origin: { host: 'oak' },
      node: 'elm',
      epoch: 3,
      msg: 'started',
    }
    expect(parser.parse('', line)).toMatchObject({ server: 'oak', term: 3 })
    expect(parser.notes?.()).toEqual([
      'inferred fields: time=ts',
      'ignored fields: node',
      'no line has a usable value for --field: role=typo',
    ])
    expect(() => json.createParser({ fields: { sever: 'x' } })).toThrow(
      /"sever".*server/,
    )
  })

  test('stops checking a file that mixes unnamed servers', () => {
    const start = { msg: 'started', term: 0 }
    const vote = { msg: 'voted', term: 1, voted_for: 'a' }
    expect(parse(json, [start, vote])[1]).not.toHaveProperty('isProse')
    expect(parse(json, [start, start, vote])[2]).toHaveProperty('isProse', true)
  })

  test('returns valid records for arbitrary values', () => {
    const lines = fc.array(
      fc.dictionary(fc.constantFrom(...SYNONYMS), fc.jsonValue({ maxDepth: 2 })),
    )
    fc.assert(
      fc.property(lines, fc.constantFrom(json, serve), (objects, format) => {
        for (const { msg, time = 0, term = 0 } of parse(format, objects)) {
          expect([typeof msg, Number.isFinite(time), Number.isInteger(term)]).toEqual([
            'string',
            true,
            true,
          ])
        }
      }),
      seeded(100),
    )
  })
})

test('serve output shows IDs, roles and restarts, even with a reused PID', () => {
  const listenLine = { id: 2, msg: 'server 2 listens at http://127.0.0.1:1' }
  const lines = [
    { role: 'Follower', term: 0, msg: 'is a Follower in term 0' },
    listenLine,
    { cluster: 'ab', msg: 'is of cluster ab' },
    { role: 'Leader', term: 3, msg: 'leads term 3' },
    { role: 'Follower', term: 0, msg: 'is a Follower in term 0' },
    listenLine,
    { role: 'Dead', term: 3, msg: 'takes no part any more' },
    { ...listenLine, cluster: 'cd' },
  ].map((line) => ({ pid: 1, time: TIME, ...line }))
  expect(parse(serve, lines)).toMatchObject([
    { event: 'start', time: TIME },
    { event: 'note', server: '2' },
    { clusterId: 'ab' },
    { role: 'Leader', term: 3 },
    { event: 'start' },
    { event: 'note' },
    { role: 'Dead' },
    { event: 'start', clusterId: 'cd' },
  ])
})

describe('text logs', () => {
  test('finds the time and writer in every layout, and marks the rest as prose', () => {
    const times = fc.constantFrom(
      ['001770 LEAD', 177],
      ['1770 LEAD', 177],
      ['  1770 [LEAD]', 177],
      ['[177ms]', 177],
      ['2025/03/01 10:00:00', TIME],
      ['[raft] 2025/03/01 10:00:00.250000 raft.go:88:', TIME + 250],
    )
    const writers = fc.constantFrom(
      'S#',
      '[#]',
      '[S#]',
      'Server #:',
      '[term 9] [node #]',
      '{Node #}',
      'raft[#]',
      '[Peer-#][T9]',
      'me=#',
      '(#)',
    )
    fc.assert(
      fc.property(times, writers, fc.nat(99), ([stamp, time], writer, id) => {
        const line = `${stamp} ${writer.replace('#', String(id))} became leader at T9, says S100`
        expect(text.recognizes(line, null, {})).toBe(true)
        expect(parse(text, [line])).toMatchObject([
          { time, server: String(id), role: 'Leader', term: 9, isProse: true },
        ])
      }),
      seeded(200),
    )
  })

  test.each([
    ['has a quorum in T4, converting to Leader', 'Leader', 4],
    ['Achieved Majority for T4 (2), converting to Leader', 'Leader', 4],
    ['becomes Leader, 2 of 3 votes, at term 4', 'Leader', 4],
    ['--> Leader at Term 4', 'Leader', 4],
    ['becomes Leader, term: 3 --> 4', 'Leader', 4],
    ['term 4: got a vote from S0 and became the leader!', 'Leader', 4],
    ['1 rejected, 2 granted; is elected leader (T4)', 'Leader', 4],
    ['got enough votes to become leader in term 4', 'Leader', 4],
    ['T4: become new leader', 'Leader', 4],
    ['has 2 votes in term [4] and is leader now', 'Leader', 4],
    ['T4, turning Leader commitIndex=0', 'Leader', 4],
    ['wins the leadership at term 4', 'Leader', 4],
    ['at term 4 wins the election', 'Leader', 4],
    ['Server 2 becomes leader in term 4', 'Leader', 4],
    ['timed out, Follower -> Candidate, T3 -> T4', 'Candidate', 4],
    ['sees S1, converting to Follower oldTerm=3 newTerm=4', 'Follower', 4],
    ['timer triggered while waiting, converting to Candidate at T4', 'Candidate', 4],
    ['T4 is won, became leader with votes of the other two', 'Leader', 4],
    ['became Candidate in term 4 t=1500', 'Candidate', 4],
  ])('“%s” announces a role', (msg, role, term) => {
    expect(parse(text, [`001770 LEAD S2 ${msg}`])).toMatchObject([{ role, term }])
  })

  test.each([
    'is not leader in T4',
    'got a command, not leader',
    'votes for leader S1 in T4',
    'in T4, votes for leader',
    'lost in T4, not becoming leader',
    'has not enough votes to become leader in T4',
    'needs 2 more votes, then becomes leader',
    'wants to become leader in T4',
    'failed to become leader in T4',
    'if it wins, becomes leader',
    'sees that S1 became leader in T4',
    'in T4, S1 has become leader',
    'heard a heartbeat, node 1 won the election',
    'heartbeat from elected leader in T4',
    'in T4, now leader (S1)',
    'in T4, now leader: S1',
    '-> Leader, AppendEntries reply in T4',
    'in T4, S1 is leader now',
    'who is the leader now in T4',
    'did not win the leadership in T4',
    'redirects the client to leader',
    'T4, turning to leader S1 for help',
  ])('“%s” is no election', (msg) => {
    expect(parse(text, [`001770 LEAD S2 ${msg}`])[0]?.role).toBeUndefined()
  })

  const BANNER = 'Test (3A): a ...'
  const PASSED = '  ... Passed --   3.0  3  60  9000  0'
  const END = ['FAIL', 'exit status 1', 'FAIL\texample/raft\t9.1s']

  test.each<[string, string[], string[]]>([
    ['a result after a warning', [BANNER, `warning: odd${PASSED}`, 'PASS'], ['pass']],
    [
      'a race after the pass',
      [BANNER, PASSED, '--- FAIL: TestA (3.01s)', ...END],
      ['fail'],
    ],
    ['a failure after a warning', [BANNER, 'odd--- FAIL: TestA (1.00s)'], ['fail']],
    [
      'a shorter test with no banner',
      [BANNER, PASSED, '--- FAIL: TestB (0.20s)', '--- FAIL: TestC (5.00s)', ...END],
      ['pass', 'fail', 'fail'],
    ],
    [
      'banners without a colon',
      ['Test a (reliable network)...', PASSED, 'One b (unreliable network)...', 'FAIL'],
      ['pass', 'fail'],
    ],
    ['a late panic', [BANNER, PASSED, 'panic: oh', ...END], ['pass', 'fail']],
    [
      'a FAIL that no test explains',
      ['=== RUN   TestA', BANNER, PASSED, '--- PASS: TestA (3.00s)', ...END],
      ['pass', 'fail'],
    ],
    [
      'a FAIL for an earlier test',
      [BANNER, '--- FAIL: TestA (1.00s)', 'Test: b ...', PASSED, ...END],
      ['fail', 'pass'],
    ],
    ['a learner’s own FAIL', [BANNER, 'FAIL to reach a peer', PASSED, 'PASS'], ['pass']],
    [
      'no banner at all',
      ['001770 LEAD S2 became leader', '--- FAIL: TestA (1.00s)', ...END],
      ['fail'],
    ],
  ])('gives each test its result, with %s', async (_, lines, statuses) => {
    const { pages } = await write(lines.join('\n'))
    expect(pages.map(({ status }) => status)).toEqual(statuses)
  })

  test('never shows only passes for output that has a failure', () => {
    const failures = ['--- FAIL: TestA (3.00s)', 'x--- FAIL: TestB (0.00s)', 'FAIL']
    const lines = fc.array(
      fc.constantFrom(
        BANNER,
        PASSED,
        '=== RUN   TestA',
        '--- PASS: TestA (3s)',
        ...failures,
      ),
    )
    const property = fc.property(lines, (rest) => {
      const hasFailed = parse(text, [BANNER, ...rest]).some((r) => r.status === 'fail')
      expect(hasFailed).toBe(rest.some((line) => failures.includes(line)))
    })
    fc.assert(property, seeded(300))
  })

  test('frames each test once, with or without -v', () => {
    const lines = [
      '=== RUN   TestA',
      'Test (3A): a ...',
      '  ... Passed --  1.0',
      '--- PASS: TestA (1s)',
      'Test (3B): b ...',
      '  ... Passed --  1.0',
      'Test: c ...',
      'Fatal: no leader',
      '--- FAIL: TestC (1s)',
      'FAIL',
    ]
    expect(
      parse(text, lines).filter(({ event }) => event.startsWith('test-')),
    ).toMatchObject([
      { test: 'TestA' },
      { status: 'pass' },
      { test: 'Test (3B): b' },
      { status: 'pass' },
      { test: 'Test: c' },
      { status: 'fail', msg: 'Fatal: no leader' },
    ])
  })
})

describe('--pattern', () => {
  test('treats captured roles and terms as evidence, and bare messages as prose', () => {
    const options = {
      pattern: String.raw`^(?<server>\w+) (?<time>\d+) (?:(?<role>\w+)/(?<term>\d+) )?(?<msg>.*)`,
    }
    fc.assert(
      fc.property(fc.nat(1e6), fc.nat(), (time, term) => {
        const records = parse(
          pattern,
          [`oak ${time} LEADER/${term} ready`, `elm ${time} became leader`, '?'],
          options,
        )
        expect(records).toMatchObject([
          { server: 'oak', time, term, role: 'Leader' },
          { isProse: true },
          { event: 'other' },
        ])
        expect(records[0]).not.toHaveProperty('isProse')
      }),
      seeded(50),
    )
  })

  test.each([
    ['(', /RE2 syntax/],
    ['(.*)', /needs named groups/],
    ['(?<who>.*)', /unknown name "who"/],
  ])('rejects %s', (source, message) => {
    expect(() => pattern.createParser({ pattern: source })).toThrow(message)
  })

  test('finishes on an expression that would backtrack exponentially', () => {
    expect(
      pattern.recognizes(`${'a'.repeat(200)}!`, null, { pattern: '^(?<msg>(a+)+)$' }),
    ).toBe(false)
  })
})

test('the reference page lists every event, field name and synonym', () => {
  const page = readFileSync(
    new URL('../../../../docs/log-format.md', import.meta.url),
    'utf8',
  )
  const names = [...KNOWN_EVENTS, ...Object.keys(FIELDS), ...SYNONYMS]
  expect(names.filter((name) => !page.includes(`\`${name}\``))).toEqual([])
})
