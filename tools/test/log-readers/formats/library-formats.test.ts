import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { etcd } from '../../../src/log-readers/formats/known/etcd.ts'
import { hashicorp } from '../../../src/log-readers/formats/known/hashicorp.ts'
import type { LogRecord } from '../../../src/log-readers/line/format.ts'
import { seeded } from '../../../src/sim/harness/seeded.ts'
import { type Line, parse } from './parse-lines.ts'

const ISO_TIME = '2024-03-05T10:20:30.000Z'
const terms = fc.integer({ min: 1, max: 1e12 })

function provenTerms(records: readonly LogRecord[]): number[] {
  return records.flatMap(({ term, isTermInferred }) =>
    isTermInferred ? [] : (term ?? []),
  )
}

describe('etcd', () => {
  const LOG_POSITION = '[logterm: 1, index: 7]'
  const ids = fc.bigInt({ min: 1n, max: 2n ** 64n - 1n }).map((id) => id.toString(16))
  const loggers = fc.constantFrom<(msg: string) => Line>(
    (msg) => `raft2024/03/05 10:20:30 INFO: ${msg}`,
    (msg) => `2024-03-05 10:20:30.000000 I | raft: ${msg}`,
    (msg) => `${ISO_TIME}\tinfo\traft\traft/raft.go:1\t${msg}`,
    (msg) => ({ ts: ISO_TIME, msg }),
  )

  test('reads an election with any IDs, term and logger', () => {
    const property = fc.property(ids, ids, terms, loggers, (a, b, term, formatLine) => {
      fc.pre(a !== b)
      const rpc = (kind: string, peer: string) => ({ kind, peer, term })
      const cases: [string, object][] = [
        [
          `${a} became candidate at term ${term}`,
          { server: a, role: 'Candidate', votedFor: a },
        ],
        [
          `${a} ${LOG_POSITION} sent MsgVote request to ${b} at term ${term}`,
          { event: 'send', rpc: rpc('request', b) },
        ],
        [
          `${b} [term: 0] received a MsgVote message with higher term from ${a} [term: ${term}]`,
          { event: 'receive', rpc: rpc('request', a) },
        ],
        [
          `${b} ${LOG_POSITION} cast MsgVote for ${a} ${LOG_POSITION} at term ${term}`,
          { server: b, votedFor: a, rpc: rpc('reply', a) },
        ],
        [
          `${a} received MsgVoteResp from ${b} at term ${term}`,
          { voteFrom: b, rpc: rpc('reply', b) },
        ],
        [`${a} became leader at term ${term}`, { server: a, role: 'Leader' }],
        [
          `raft.node: ${b} changed leader from ${b} to ${a} at term ${term}`,
          { server: b, knownLeader: a },
        ],
      ]
      expect(
        parse(
          etcd,
          cases.map(([msg]) => formatLine(msg)),
        ),
      ).toMatchObject(
        cases.map(([, facts]) => ({ ...facts, term, time: Date.parse(ISO_TIME) })),
      )
    })
    fc.assert(property, seeded(100))
  })

  test.each([
    'a became pre-candidate at term 4',
    `a ${LOG_POSITION} cast MsgPreVote for b ${LOG_POSITION} at term 4`,
    `a ${LOG_POSITION} rejected MsgVote from b ${LOG_POSITION} at term 4`,
    'a received MsgPreVoteResp from b at term 4',
    'a received MsgVoteResp rejection from b at term 4',
    'a [term: 4] ignored a MsgVote message with lower term from b [term: 2]',
  ])('finds no vote in "%s"', (line) => {
    const [record] = parse(etcd, [line])
    expect(record?.term).toBe(4)
    expect(record?.votedFor ?? record?.voteFrom).toBeUndefined()
  })

  const STARTUP = [
    'a switched to configuration voters=(10)',
    'a became follower at term 2',
    'newRaft a [peers: [a], term: 2, commit: 5, applied: 0, lastindex: 5, lastterm: 2]',
  ]

  test.each<[Line, Line]>([
    ['name = east', 'restarting member a in cluster c1 at commit index 5'],
    [
      { msg: 'starting an etcd server', name: 'east' },
      { msg: 'restarting local member', 'cluster-id': 'c1', 'local-member-id': 'a' },
    ],
  ])('reports a restart once, with the name and cluster ID (%#)', (name, start) => {
    const starts = parse(etcd, [name, start, ...STARTUP]).filter(
      ({ event }) => event === 'start',
    )
    expect(starts).toMatchObject([{ server: 'a', serverName: 'east', clusterId: 'c1' }])
  })

  test('does not count a restored term against the previous incarnation', () => {
    const records = parse(etcd, ['a became follower at term 9', ...STARTUP])
    expect(records.pop()).toMatchObject({ event: 'start', term: 2 })
    expect(provenTerms(records)).toEqual([9])
  })

  const PEER = { 'remote-peer-id': 'b2' }
  const LOST_STREAM_MSG = 'lost TCP streaming connection with remote peer'

  test.each<[Line, object | undefined]>([
    ['received terminated signal, shutting down...', { kind: 'shutdown' }],
    [{ msg: 'received signal; shutting down' }, { kind: 'shutdown' }],
    ['removed member b2 from cluster c1', { kind: 'removed', peer: 'b2' }],
    [
      `${ISO_TIME}\tinfo\tmembership/cluster.go:1\tremoved member\t{"removed-remote-peer-id": "b2"}`,
      { kind: 'removed', peer: 'b2' },
    ],
    [
      'sync duration of 1m2.5s, expected less than 1s',
      { kind: 'slowDisk', stallMs: 62_500 },
    ],
    [
      { msg: 'slow fdatasync', took: '1.5s' },
      { kind: 'slowDisk', stallMs: 1500 },
    ],
    [
      'failed to send out heartbeat on time (exceeded the 100ms timeout for 20.5ms, to b2)',
      { kind: 'lateHeartbeat', stallMs: 20.5 },
    ],
    [
      'lost the TCP streaming connection with peer b2 (stream Message reader)',
      { kind: 'disconnected', peer: 'b2' },
    ],
    [
      'lost the TCP streaming connection with peer b2 (stream Message writer)',
      undefined,
    ],
    [
      { msg: LOST_STREAM_MSG, ...PEER, error: 'EOF' },
      { kind: 'disconnected', peer: 'b2' },
    ],
    [
      { msg: LOST_STREAM_MSG, ...PEER, error: 'i/o timeout' },
      { kind: 'unresponsive', peer: 'b2' },
    ],
    [{ msg: LOST_STREAM_MSG, ...PEER, error: 'context canceled' }, undefined],
  ])('shows a line that can explain an election: %j', (line, clue) => {
    const [record] = parse(etcd, [line])
    expect(record?.event).toBe('note')
    expect(record?.clue).toEqual(clue)
  })

  test('tells a leadership transfer from a timeout', () => {
    const election = 'a is starting a new election at term 2'
    const records = parse(etcd, [
      'a [term 2] received MsgTimeoutNow from b',
      election,
      election,
    ])
    expect(records.map(({ clue }) => clue?.kind)).toEqual([
      'transfer',
      undefined,
      'timeout',
    ])
  })
})

describe('hashicorp', () => {
  const START =
    'initial configuration: index=1 servers="[{Suffrage:Voter ID:west Address:b:1}]"'
  const enter = (role: string, rest = '', address = 'a:1') =>
    `entering ${role.toLowerCase()} state: node="Node at ${address} [${role}]" ${rest}`
  const read = (...messages: string[]) =>
    parse(
      hashicorp,
      messages.map((msg) => `${ISO_TIME} [INFO]  storage.raft: ${msg}`),
    )

  test('proves only terms that the server entered, whichever lines are dropped', () => {
    const lines = [
      START,
      enter('Candidate', 'term=3'),
      'pre-vote successful, starting election: term=3 tally=2',
      'election won: term=3 tally=2',
      enter('Leader'),
      enter('Follower', 'leader-address=b:1 leader-id=west'),
      'rejecting pre-vote request since we have a leader: from=c:1 leader=b:1',
      enter('Candidate', 'term=4'),
      'pre-vote granted: from=west term=4 tally=1',
      'failed to make requestVote RPC: error=EOF term=4',
      'pre-vote campaign failed, waiting for election timeout: term=2',
      'duplicate requestVote for same term: term=3',
    ]
    expect(provenTerms(read(...lines))).toEqual([3, 3, 3])
    const property = fc.property(fc.subarray(lines), (subset) => {
      const records = read(...subset)
      expect(provenTerms(records).filter((term) => term !== 3)).toEqual([])
      expect(records.filter((record) => record.voteFrom ?? record.knownLeader)).toEqual(
        [],
      )
    })
    fc.assert(property, seeded(200))
  })

  test('reads the old wording, in which the leader has an inferred term', () => {
    const property = fc.property(terms, (term) => {
      const lines = [
        'Initial configuration (index=1): [{Suffrage:Voter ID:west Address:b:1}]',
        'Heartbeat timeout from "b:1" reached, starting election',
        `Node at a:1 [Candidate] entering Candidate state in term ${term}`,
        `Vote granted from west in term ${term}. Tally: 2`,
        'Node at a:1 [Leader] entering Leader state',
      ]
      expect(
        parse(
          hashicorp,
          lines.map((msg) => `  2024/03/05 10:20:30 [INFO] raft: ${msg}`),
        ),
      ).toMatchObject([
        { event: 'start', time: Date.parse(ISO_TIME), timeResolutionMs: 1000 },
        { clue: { kind: 'timeout', peer: 'b:1' } },
        { term, votedFor: 'a:1' },
        { term, voteFrom: 'b:1' },
        { term, server: 'a:1', role: 'Leader', isTermInferred: true },
      ])
    })
    fc.assert(property, seeded(50))
  })

  test('reads JSON and names the server after the first member to join', () => {
    const lines = [
      { '@message': 'initial configuration' },
      { '@message': 'serf: EventMemberJoin: east.eu 10.0.0.1', '@module': 'nomad' },
      { '@message': 'serf: EventMemberJoin: west.eu 10.0.0.2', '@module': 'nomad' },
      { '@message': 'election won', '@timestamp': ISO_TIME, tally: 2, term: 8 },
    ]
    const records = parse(hashicorp, lines)
    expect(records.flatMap(({ serverName }) => serverName ?? [])).toEqual(['east'])
    expect(records[3]).toMatchObject({
      role: 'Leader',
      term: 8,
      time: Date.parse(ISO_TIME),
    })
  })

  test.each<[Line, string | undefined]>([
    ['==> Vault shutdown triggered', 'shutdown'],
    ['==> Caught signal: interrupt', 'shutdown'],
    [`${ISO_TIME} [INFO]  agent: Caught: signal=terminated`, 'shutdown'],
    [{ '@message': 'Caught', signal: 'terminated' }, 'shutdown'],
    [`${ISO_TIME} [INFO]  agent: Caught: signal=hangup`, undefined],
    [`${ISO_TIME} [INFO]  core: marked as sealed`, 'sealed'],
    [
      { '@message': 'stepping down from active operation to standby' },
      'stepDownRequest',
    ],
    ['removed ourself, transitioning to follower', 'removed'],
  ])('finds the reason to resign in %j', (line, kind) => {
    expect(parse(hashicorp, [line])[0]?.clue?.kind).toBe(kind)
  })

  test.each<Line>([
    'failed to make requestVote RPC: target="{Voter west b:1}" error="connection refused"',
    'failed to heartbeat to: peer=b:1 backoff time=10ms error="connection refused"',
    'Failed to heartbeat to b:1: dial tcp b:1: connection refused',
    {
      '@message': 'failed to appendEntries to',
      error: 'connection refused',
      peer: { Address: 'b:1' },
    },
  ])('reports a refused connection once: %j', (line) => {
    expect(parse(hashicorp, [line, line]).map(({ clue }) => clue)).toEqual([
      { kind: 'refused', peer: 'b:1' },
      undefined,
    ])
  })

  test('does not guess the winner when servers share a log', () => {
    const records = read(
      enter('Candidate', 'term=2'),
      enter('Candidate', 'term=3', 'b:1'),
      'election won: term=2 tally=2',
      enter('Leader'),
    )
    expect(records.filter(({ role }) => role === 'Leader')).toMatchObject([
      { server: 'a:1', term: 2 },
    ])
  })

  test('resolves the ID that Vault logs in place of its address', () => {
    expect(read(START, enter('Follower', '', 'west'))[1]?.server).toBe('b:1')
  })

  test.each([
    ['election won: tally=2', 1],
    ['election won: term=2 tally=2', 0],
  ])('after "%s", has %i notes about inferred terms', (winLine, count) => {
    const parser = hashicorp.createParser({})
    for (const line of [winLine, enter('Leader')]) parser.parse(line, null)
    expect(parser.notes?.()).toHaveLength(count)
  })

  test('does not identify a server by a wildcard address', () => {
    expect(read(enter('Leader', '', '[::]:7000'))[0]).not.toHaveProperty('server')
  })
})

test.each([
  ['raft2024/03/05 10:20:30 INFO: 1 became leader at term 2', [etcd]],
  ['{"caller":"etcdmain/etcd.go:1","msg":"Running"}', [etcd]],
  [`${ISO_TIME} [WARN]  storage.raft: failed to contact`, [hashicorp]],
  ['{"@message":"failed to contact","@module":"nomad.raft"}', [hashicorp]],
  ['2024/03/05 10:20:30 1 became leader at term 2', []],
  ['{"caller":"raft/raft.go:1","msg":"election won"}', []],
])('detects the format of %s', (line, formats) => {
  expect(
    [etcd, hashicorp].filter((format) => format.recognizes(line, null, {})),
  ).toEqual(formats)
})

test.each([etcd, hashicorp])(
  '$name keeps unknown lines and claims nothing',
  (format) => {
    const keys = fc.constantFrom('msg', 'ts', 'error', '@message', '@timestamp', 'term')
    const lines = fc.oneof(fc.string(), fc.dictionary(keys, fc.jsonValue()))
    const property = fc.property(lines, (line) => {
      const records = parse(format, [line])
      expect(records).toMatchObject([{ event: 'other', msg: expect.any(String) }])
      expect(provenTerms(records)).toEqual([])
    })
    fc.assert(property, seeded(200))
  },
)

test.each([
  ['MsgAppResp', '00.001', 'changed leader from a1 to b2', undefined],
  ['MsgVoteResp', '00.001', 'elected leader b2', undefined],
  ['MsgVoteResp', '00.080', 'elected leader b2', 'b2'],
  ['MsgHeartbeat', '00.001', 'changed leader from a1 to b2', 'b2'],
])('after a %s, etcd’s line at %s, “%s”, proves leader %s', (type, at, text, leader) => {
  const lines = [
    `00.000 I | raft: a1 [term: 2] received a ${type} message with higher term from b2 [term: 3]`,
    '00.000 I | raft: a1 became follower at term 3',
    `${at} I | raft: raft.node: a1 ${text} at term 3`,
  ].map((line) => `2025-01-01 10:00:${line}`)
  const [, , last] = parse(etcd, lines)
  expect(last).toMatchObject({ term: 3 })
  expect(last?.knownLeader).toBe(leader)
})
