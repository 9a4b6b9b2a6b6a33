/** The start-up decision, row by row, for server 2. */
import { expect, test } from 'vitest'
import { decide, type Facts, type Peer } from '../../src/part7/node/start-up.ts'
import { memberAt } from '../support/data-center.ts'

const BLANK: Facts = {
  ...{ id: 2, directory: 'data/2', isEmpty: true, cluster: null, isStarted: false },
  ...{ rejection: null, flag: '--cluster', isJoining: false, peers: [], failures: [] },
  ...{ hasLeader: false, hasWaited: true },
}
const LEARNER = { isEmpty: false, cluster: 'ours' }
const MEMBER = { ...LEARNER, isStarted: true }
const JOIN = { flag: '--join' } as const
const REJECTED = { rejection: { cluster: 'ours', by: 'server 1 at b:1' } }
const REFUSED = { failures: [{ reason: 'a:1 responded with 401', isFinal: true }] }
const FOREIGN = { failures: [{ reason: 'b:1 runs a counter', isOtherMachine: true }] }
const SILENT = { failures: [{ reason: 'b:1 cannot be reached' }] }

/** Server 0, which leads the cluster and hasn't heard of server 2. */
const LEADER: Peer = {
  ...{
    id: 0,
    address: 'a:1',
    raft: 'a:2',
    listedId: 0,
    cluster: 'ours',
    leader: 0,
    log: { last: 9 },
  },
  ...{ members: [memberAt(0)], removed: [], unstarted: [], listsOurAddress: false },
}
const LISTS_US = { members: [memberAt(0), memberAt(2)], listsOurAddress: true }
const EMPTY = { cluster: null, leader: null, log: { last: 0 } }

const peers = (...all: Partial<Peer>[]) => ({
  peers: all.map((each) => ({ ...LEADER, ...each })),
})
/** The message must name the directory, and match the pattern. */
const says = (state: string, pattern: string) => ({
  state,
  why: expect.stringMatching(new RegExp(`(?=.*data/2).*${pattern}`)),
})
const REQUESTS_JOIN = { state: 'join', requestsJoin: true, contact: { address: 'a:1' } }
const MOVED = { ...LISTS_US, listsOurAddress: false }
const RESUMES = { state: 'resume' }
const WAITS = { state: 'wait' }
const CLOSED = { ...WAITS, isClosed: true }

/** `--join` leads to another cluster, while these of our own respond without a leader. */
const beside = (...ids: number[]) => ({
  ...{ ...MEMBER, ...JOIN, memberIds: [0, 1, 2] },
  ...peers({ cluster: 'x' }, ...ids.map((id) => ({ ...LISTS_US, id, leader: null }))),
})
const ASIDE = says('stop', 'a:1.*move data/2 aside')

const CASES: [number, string, Partial<Facts>, object][] = [
  [1, 'a deleted log', { ...MEMBER, isEmpty: true }, says('stop', 'log is missing')],
  [2, 'a lost disk', peers(LISTS_US), says('stop', 'a:1.*Quorum loss')],
  [2, 'a removed ID', peers({ removed: [2] }), says('stop', 'a:1')],
  [
    3,
    'an old copy',
    { ...REJECTED, ...MEMBER },
    says('stop', 'old copy.*delete data/2/rejected'),
  ],
  [4, 'before asking', { ...REJECTED, peers: null }, CLOSED],
  [5, 'nobody to ask', REJECTED, says('stop', 'b:1.*move data/2 aside')],
  [5, 'the same cluster', { ...REJECTED, ...peers({}) }, says('stop', 'b:1')],
  [6, 'a quorum of its own', beside(1), says('resume', 'a:1')],
  [6, 'no quorum yet', { ...beside(), hasWaited: false }, WAITS],
  [6, 'a wrong --join', beside(), ASIDE],
  [6, 'a peer that is no member', beside(7), ASIDE],
  [6, 'half of the members', { ...beside(1, 1), memberIds: [0, 1, 2, 3] }, ASIDE],
  [6, 'a cluster of one', { ...beside(), memberIds: [2], hasWaited: false }, ASIDE],
  [7, 'no credentials', { ...JOIN, ...REFUSED }, says('stop', 'a:1 responded')],
  [7, 'another state machine', FOREIGN, says('stop', 'b:1 runs')],
  [
    8,
    'a leader’s old copy',
    { ...MEMBER, ...JOIN, ...peers({}) },
    says('resume', 'old copy'),
  ],
  [9, 'a move', { ...MEMBER, ...JOIN, ...peers(MOVED) }, REQUESTS_JOIN],
  [10, 'a new server', peers({}), REQUESTS_JOIN],
  [10, 'a join cut short', { ...LEARNER, ...peers({}) }, REQUESTS_JOIN],
  [10, 'a replaced ID', peers({ listedId: 1, removed: [1] }), REQUESTS_JOIN],
  [10, 'after a restore', { ...REJECTED, ...peers({ cluster: 'new' }) }, REQUESTS_JOIN],
  [11, 'no move without --join', { ...MEMBER, ...peers(MOVED) }, RESUMES],
  [11, 'a lagging peer', { ...MEMBER, ...JOIN, ...peers({ leader: 1 }) }, RESUMES],
  [
    11,
    'one peer lists it',
    { ...LEARNER, ...peers({}, { ...LISTS_US, leader: null }) },
    RESUMES,
  ],
  [11, 'another machine at a peer’s address', { ...LEARNER, ...FOREIGN }, RESUMES],
  [11, 'a log from part 6', { isEmpty: false, ...peers({}) }, RESUMES],
  [11, 'a snapshot is arriving', { cluster: 'ours', hasLeader: true }, RESUMES],
  [12, 'an empty log', { cluster: 'ours' }, says('wait', 'log is empty')],
  [
    13,
    'a late founder',
    peers({ ...LISTS_US, unstarted: [2] }),
    { ...REQUESTS_JOIN, requestsJoin: false },
  ],
  [14, 'no leader', { ...JOIN, ...peers({ ...LISTS_US, leader: null }) }, CLOSED],
  [14, 'no flags', { flag: null }, { ...WAITS, isClosed: false }],
  [14, 'its contact is gone', { ...REJECTED, isJoining: true }, WAITS],
  [15, 'a wrong address', peers({ listedId: 12 }), says('wait', 'server 12 at a:1')],
  [16, 'a silent peer', { ...peers(EMPTY), ...SILENT, hasWaited: false }, WAITS],
  [
    17,
    'empty peers',
    { ...peers(EMPTY), hasWaited: false },
    { state: 'found', mayLead: true },
  ],
  [17, 'silent peers', SILENT, { state: 'found', mayLead: true }],
  [
    17,
    'a peer with entries',
    peers({ ...EMPTY, log: { last: 1 } }),
    { state: 'found', mayLead: false },
  ],
]

test.each(CASES)('row %i: %s', (row, _, facts, expected) => {
  expect(decide({ ...BLANK, ...facts })).toMatchObject({ row, ...expected })
})
